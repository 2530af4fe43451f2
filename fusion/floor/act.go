package floor

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// asked describes the burst that the input requests.
func (m *Machine) asked() Holding {
	unit, site := m.seat.Unit, m.seat.Site
	if site != 0 {
		unit, site = m.in.Unit, cmp.Or(m.in.Site, site)
	}
	return Holding{
		Site: site, Seat: m.in.Seat, Unit: unit, Group: m.seat.parts[m.seat.part(m.in.Seat)].Group, Burst: m.in.Burst,
		Precedence: m.ask.precedence, Emergency: m.ask.emergency, BreakIn: m.ask.breakIn, Since: m.now,
	}
}

// indicator gives the floor indicator of a message (§8.2.3.15).
func (m *Machine) indicator(emergency bool) Indicator {
	var i Indicator
	if m.cfg.Kind == Broadcast {
		i |= BroadcastCall
	}
	if m.cfg.Kind == Temporary {
		i |= TemporaryGroupCall
	}
	if emergency || len(m.alarms) > 0 {
		i |= EmergencyCall
	}
	if i == 0 || i == TemporaryGroupCall {
		i |= NormalCall
	}
	if m.cfg.QueueDepth > 0 {
		i |= QueueingSupported
	}
	return i
}

// grant grants the floor: the stream opens, the talker is told, then everybody else (§6.3.4.4.2).
func (m *Machine) grant(h Holding, r rank, s *seat) {
	m.install(h, r, s)
	m.emit(m.stream(BurstStart))
	m.tellGranted()
	m.tellTaken()
}

// install makes h the floor's holder and starts T1; T2 starts with the first packet (§6.3.4.4.5).
func (m *Machine) install(h Holding, r rank, s *seat) {
	m.drop(func(e *entry) bool { return e.seat == s })
	m.hold = holding{Holding: h, rank: r, seat: s}
	m.ending = 0
	m.stopTalk()
	m.t1 = m.after(m.cfg.EndOfMedia)
	m.inCall = m.cfg.Kind == Broadcast
}

// stopTalk stops all timers except that of a new arbiter.
func (m *Machine) stopTalk() {
	m.t1, m.t2, m.warn, m.t3, m.t4 = time.Time{}, time.Time{}, time.Time{}, time.Time{}, time.Time{}
}

func (m *Machine) stopAll() {
	m.stopTalk()
	m.settle = time.Time{}
}

// stream makes an instruction about the stream of the present burst.
func (m *Machine) stream(t Type) Output {
	h := &m.hold
	return Output{Type: t, Burst: h.Burst, Talker: h.Seat, Unit: h.Unit, Group: h.Group, Site: h.Site, Precedence: h.Precedence, Emergency: h.Emergency}
}

func (m *Machine) tellGranted() {
	o := m.stream(FloorGranted)
	o.To, o.Left, o.Indicator, o.MayRequest = m.hold.Seat, m.talkTimeLeft(), m.indicator(m.hold.Emergency), true
	m.emit(o)
}

// talkTimeLeft gives the remaining talk time: all of it before the first packet (§6.3.4.4.8).
func (m *Machine) talkTimeLeft() time.Duration {
	if m.t2.IsZero() {
		return m.cfg.TalkLimit
	}
	return m.t2.Sub(m.now)
}

// tellTaken tells everybody else who talks, with one message sequence number (§8.2.3.10).
func (m *Machine) tellTaken() {
	m.seq++
	for _, s := range m.seats {
		if s != m.hold.seat {
			m.taken(s, s.ID)
		}
	}
}

func (m *Machine) taken(s *seat, to fusion.ID) {
	o := m.stream(FloorTaken)
	o.To, o.Seq, o.Indicator, o.MayRequest = to, m.seq, m.indicator(m.hold.Emergency), m.mayRequest(s)
	m.emit(o)
}

// tellIdle tells everybody that the floor is free, except those who wait for a new arbiter: the message would
// end their wait (§6.2.4.9.8).
func (m *Machine) tellIdle() {
	m.seq++
	for _, s := range m.seats {
		if m.queued(s) < 0 {
			m.idle(s, s.ID)
		}
	}
	m.t4 = m.after(m.cfg.Inactivity)
	if m.inCall { // §6.2.4.6.4: a broadcast ends with its talker's release
		m.inCall = false
		m.tellEnd()
	}
}

func (m *Machine) idle(s *seat, to fusion.ID) {
	m.emit(Output{Type: FloorIdle, To: to, Seq: m.seq, Indicator: m.indicator(false), MayRequest: m.mayRequest(s)})
}

func (m *Machine) tellEnd() {
	for _, s := range m.seats {
		m.emit(Output{Type: CallEnd, To: s.ID, Indicator: m.indicator(false)})
	}
}

// endBurst closes the stream. Unless it is cut, its last packets may still come.
func (m *Machine) endBurst(why EndCause, cut bool) {
	o := m.stream(BurstEnd)
	o.Ended, o.Cut = why, cut
	m.emit(o)
	m.tail = tail{}
	if !cut {
		m.tail = tail{seat: m.hold.Seat, burst: m.hold.Burst, until: m.now.Add(m.cfg.Tail)}
	}
	if why == TooLong || why == Forced {
		m.hold.seat.retry = m.after(m.cfg.RetryAfter)
	}
	m.hold, m.ending = holding{}, 0
	m.stopTalk()
}

// tellRevoke tells the talker to stop. During the grace time the talker is still heard (§6.3.4.5.2).
func (m *Machine) tellRevoke(why RevokeCause, grace time.Duration) {
	o := m.stream(FloorRevoke)
	o.To, o.Revoked, o.Grace, o.Indicator = m.hold.Seat, why, grace, m.indicator(m.hold.Emergency)
	if why == BurstTooLong || why == RevokedByAnother {
		o.Retry = m.cfg.RetryAfter
	}
	m.emit(o)
}

// raise gives the present burst the requested rank, if that is higher.
func (m *Machine) raise() {
	m.declare()
	if _, above := m.ask.above(m.hold.rank); !above {
		return
	}
	m.hold.rank = m.ask
	m.hold.Emergency, m.hold.BreakIn, m.hold.Precedence = m.ask.emergency, m.ask.breakIn, m.ask.precedence
	m.tellTaken()
}

// declare notes the emergency of the input's unit.
func (m *Machine) declare() {
	if m.in.Kind != EmergencyRaise || m.alarmed(m.seat) {
		return
	}
	a := alarm{unit: m.seat.Unit}
	if a.unit == 0 {
		a.seat = m.in.Seat
	}
	m.alarms = append(m.alarms, a)
}

func (a alarm) of(s *seat) bool {
	if a.unit != 0 {
		return a.unit == s.Unit
	}
	return s.part(a.seat) >= 0
}

func (m *Machine) alarmed(s *seat) bool {
	return slices.ContainsFunc(m.alarms, func(a alarm) bool { return a.of(s) })
}

// clearAlarms ends the emergencies that the input names. Their units continue to talk or wait with ordinary
// rank.
func (m *Machine) clearAlarms() {
	s, unit, all := m.byID[m.in.Seat], m.in.Unit, m.in.Unit == 0 && m.in.Seat.IsZero()
	if unit == 0 && s != nil {
		unit = s.Unit
	}
	meant := func(of *seat, u fusion.Number) bool {
		return all || (u != 0 && u == unit) || (of != nil && of == s)
	}
	m.alarms = slices.DeleteFunc(m.alarms, func(a alarm) bool { return meant(m.byID[a.seat], a.unit) })
	// A burst that another site granted is for that site to change.
	if h := &m.hold; h.seat != nil && h.Site == 0 && meant(h.seat, h.Unit) {
		h.Emergency, h.rank.emergency = false, false
	}
	for i := range m.queue {
		if e := &m.queue[i]; meant(e.seat, e.Unit) {
			e.Emergency, e.rank.emergency = false, false
		}
	}
	m.sort()
}
