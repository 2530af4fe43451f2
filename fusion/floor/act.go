package floor

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// These are the steps that the floor's state machine takes. m.in is the input being handled, m.seat its seat,
// and m.hold the burst that has the floor. Clauses (§) and timers (T1 …) are those of 3GPP TS 24.380.
// A field seat is a participant, and a field Seat the ID of one of its legs. An alarm is an open emergency.

// requested describes the burst that the input requests.
func (m *Machine) requested() Holding {
	unit, site := m.seat.Unit, m.seat.Site
	if m.seat.standsForSite() { // the input names the talker, and the granting site if that is a third one
		unit, site = m.in.Unit, cmp.Or(m.in.Site, site)
	}
	return Holding{
		Site: site, Seat: m.in.Seat, Unit: unit, Group: m.seat.legs[m.seat.legIndex(m.in.Seat)].Group, Burst: m.in.Burst,
		Precedence: m.reqRank.precedence, Emergency: m.reqRank.emergency, BreakIn: m.reqRank.breakIn, Since: m.now,
		Yields: m.reqRank.yields,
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
	m.emit(m.burstOutput(BurstStart))
	m.tellGranted()
	m.tellTaken()
}

// install makes h the floor's holder and starts T1; T2 starts with the first packet (§6.3.4.4.5).
func (m *Machine) install(h Holding, r rank, s *seat) {
	m.drop(func(e *entry) bool { return e.seat == s }) // removes the seat's queued request
	m.hold = holding{Holding: h, rank: r, seat: s}
	m.pendingEndCause = 0 // no revocation is pending
	m.stopTalkTimers()
	m.t1EndOfMedia = m.after(m.cfg.EndOfMedia)
	m.broadcasting = m.cfg.Kind == Broadcast
}

// stopTalkTimers stops all timers except settleUntil, by which a new arbiter waits for the nodes' reports.
func (m *Machine) stopTalkTimers() {
	m.t1EndOfMedia = time.Time{}
	m.t2TalkLimit = time.Time{}
	m.talkWarningAt = time.Time{}
	m.t3Grace = time.Time{}
	m.t4Inactivity = time.Time{}
}

func (m *Machine) stopAllTimers() {
	m.stopTalkTimers()
	m.settleUntil = time.Time{}
}

// burstOutput makes an output of type t that describes the current burst.
func (m *Machine) burstOutput(t Type) Output {
	h := &m.hold
	return Output{Type: t, Burst: h.Burst, Talker: h.Seat, Unit: h.Unit, Group: h.Group, Site: h.Site, Precedence: h.Precedence, Emergency: h.Emergency}
}

func (m *Machine) tellGranted() {
	o := m.burstOutput(FloorGranted)
	o.To = m.hold.Seat
	o.Left = m.talkTimeLeft()
	o.Indicator = m.indicator(m.hold.Emergency)
	o.MayRequest = true
	m.emit(o)
}

// talkTimeLeft gives the remaining talk time: all of it before the first packet (§6.3.4.4.8).
func (m *Machine) talkTimeLeft() time.Duration {
	if m.t2TalkLimit.IsZero() {
		return m.cfg.TalkLimit
	}
	return m.t2TalkLimit.Sub(m.now)
}

// tellTaken tells everybody else who talks, with one message sequence number (§8.2.3.10).
func (m *Machine) tellTaken() {
	m.seq++
	for _, s := range m.seats {
		if s != m.hold.seat {
			m.sendTaken(s, s.ID)
		}
	}
}

func (m *Machine) sendTaken(s *seat, to fusion.ID) {
	o := m.burstOutput(FloorTaken)
	o.To = to
	o.Seq = m.seq
	o.Indicator = m.indicator(m.hold.Emergency)
	o.MayRequest = m.mayRequest(s)
	m.emit(o)
}

// tellIdle tells everybody that the floor is free, except those whose requests are queued until a new arbiter
// is ready: the message would end their wait (§6.2.4.9.8).
func (m *Machine) tellIdle() {
	m.seq++
	for _, s := range m.seats {
		if m.queueIndex(s) < 0 {
			m.sendIdle(s, s.ID)
		}
	}
	m.t4Inactivity = m.after(m.cfg.Inactivity)
	if m.broadcasting { // §6.2.4.6.4: a broadcast ends with its talker's release
		m.broadcasting = false
		m.tellEnd()
	}
}

func (m *Machine) sendIdle(s *seat, to fusion.ID) {
	m.emit(Output{Type: FloorIdle, To: to, Seq: m.seq, Indicator: m.indicator(false), MayRequest: m.mayRequest(s)})
}

func (m *Machine) tellEnd() {
	for _, s := range m.seats {
		m.emit(Output{Type: CallEnd, To: s.ID, Indicator: m.indicator(false)})
	}
}

// endBurst closes the stream. Unless it is cut, its last packets may still come.
func (m *Machine) endBurst(why EndCause, cut bool) {
	o := m.burstOutput(BurstEnd)
	o.Ended, o.Cut = why, cut
	m.emit(o)
	m.tail = tail{}
	if !cut {
		m.tail = tail{seat: m.hold.Seat, burst: m.hold.Burst, until: m.now.Add(m.cfg.Tail)}
	}
	if why == TooLong || why == Forced { // this talker must wait before the next request
		m.hold.seat.retryAt = m.after(m.cfg.RetryAfter)
	}
	m.hold, m.pendingEndCause = holding{}, 0
	m.stopTalkTimers()
}

// tellRevoke tells the talker to stop. During the grace time the talker is still heard (§6.3.4.5.2).
func (m *Machine) tellRevoke(why RevokeCause, grace time.Duration) {
	o := m.burstOutput(FloorRevoke)
	o.To = m.hold.Seat
	o.Revoked = why
	o.Grace = grace
	o.Indicator = m.indicator(m.hold.Emergency)
	if why == BurstTooLong || why == RevokedByAnother {
		o.Retry = m.cfg.RetryAfter
	}
	m.emit(o)
}

// raiseRank gives the present burst the requested rank, if that is higher.
func (m *Machine) raiseRank() {
	m.noteEmergency()
	if _, above := m.reqRank.above(m.hold.rank); !above {
		return
	}
	m.hold.rank = m.reqRank
	m.hold.Emergency = m.reqRank.emergency
	m.hold.BreakIn = m.reqRank.breakIn
	m.hold.Precedence = m.reqRank.precedence
	m.tellTaken()
}

// noteEmergency notes the emergency of the input's unit.
func (m *Machine) noteEmergency() {
	if m.in.Kind != EmergencyRaise || m.hasEmergency(m.seat) {
		return
	}
	a := alarm{unit: m.seat.Unit}
	if a.unit == 0 { // an unknown unit, such as an outside caller, is remembered by its seat
		a.seat = m.in.Seat
	}
	m.alarms = append(m.alarms, a)
}

func (a alarm) belongsTo(s *seat) bool {
	if a.unit != 0 {
		return a.unit == s.Unit
	}
	return s.legIndex(a.seat) >= 0
}

func (m *Machine) hasEmergency(s *seat) bool {
	return slices.ContainsFunc(m.alarms, func(a alarm) bool { return a.belongsTo(s) })
}

// clearAlarms ends the emergencies that the input names. Their units continue to talk or wait with ordinary
// rank.
func (m *Machine) clearAlarms() {
	s, unit := m.byID[m.in.Seat], m.in.Unit
	all := m.in.Unit == 0 && m.in.Seat.IsZero() // the input names nobody
	if unit == 0 && s != nil {
		unit = s.Unit
	}
	matches := func(candidate *seat, u fusion.Number) bool {
		return all || (u != 0 && u == unit) || (candidate != nil && candidate == s)
	}
	m.alarms = slices.DeleteFunc(m.alarms, func(a alarm) bool { return matches(m.byID[a.seat], a.unit) })
	// A burst that another site granted is for that site to change.
	if h := &m.hold; h.seat != nil && !h.grantedElsewhere() && matches(h.seat, h.Unit) {
		h.Emergency, h.rank.emergency = false, false
	}
	for i := range m.queue {
		if e := &m.queue[i]; matches(e.seat, e.Unit) {
			e.Emergency, e.rank.emergency = false, false
		}
	}
	m.sort() // the queue, since ranks have changed
}
