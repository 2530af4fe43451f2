package floor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// The guards and actions of the table.

var transitions = newIndex(table())

func g(name string, holds func(*Machine) bool) guard { return guard{name, holds} }

func act(name string, do func(*Machine), says ...Type) action {
	return action{name, says, do}
}

// Guards of a request.
var (
	barred     = g("may not talk", func(m *Machine) bool { return !m.entitled() })
	noBreakIn  = g("is no dispatcher", func(m *Machine) bool { return !m.seat.Dispatcher || m.seat.ReceiveOnly })
	noBurst    = g("gives no burst ID", func(m *Machine) bool { return m.in.Burst.IsZero() })
	dupBurst   = g("gives the burst ID of another", func(m *Machine) bool { return m.usedByAnother() })
	tooSoon    = g("T9 (retry after) runs", func(m *Machine) bool { return !m.ask.emergency && m.now.Before(m.seat.retry) })
	alone      = g("is alone, and that is denied", func(m *Machine) bool { return m.cfg.DenyAlone && !m.ask.emergency && m.others(m.seat) == 0 })
	listens    = g("a broadcast is on the air", func(m *Machine) bool { return m.cfg.Kind == Broadcast && !m.ask.emergency && !m.ask.breakIn })
	urgent     = g("is an emergency", func(m *Machine) bool { return m.ask.emergency })
	cutsIn     = g("is an emergency, the talker is not", func(m *Machine) bool { return m.ask.emergency && !m.hold.rank.emergency })
	firstAlarm = g("is an emergency, none waits", func(m *Machine) bool { return m.ask.emergency && !m.waitingEmergency(m.seat) })
	preempting = g("pre-empts the talker", func(m *Machine) bool { return m.preempts(m.ask) })
	waits      = g("waits already", func(m *Machine) bool { return m.queued(m.seat) >= 0 })
	displaces  = g("queue full, but goes before the last", func(m *Machine) bool { return m.full() && m.outranksLast() })
	noQueue    = g("there is no queue", func(m *Machine) bool { return m.cfg.QueueDepth <= 0 && !m.ask.emergency })
	noRoom     = g("queue full", func(m *Machine) bool { return m.full() && !m.ask.emergency })
	moves      = g("is the talker's unit, which goes on by another leg", func(m *Machine) bool { return m.goesOn() })
	returns    = g("is the unit of the burst that was on the air, and goes on", func(m *Machine) bool { return m.comesBack() })
	ownOther   = g("holds the floor by another leg", func(m *Machine) bool { return m.hold.seat == m.seat && m.hold.Seat != m.in.Seat })
)

// Guards of other inputs.
var (
	holder      = g("is the talker", func(m *Machine) bool { return m.talks() })
	again       = g("is the talker, asks under another burst ID, nobody is next", func(m *Machine) bool { return m.asksAgain() && !m.ready() })
	againWaits  = g("is the talker, asks under another burst ID, somebody is next", func(m *Machine) bool { return m.asksAgain() && m.ready() })
	againRival  = g("is the talker, an emergency under another burst ID, none waits", func(m *Machine) bool { return m.asksAgain() && m.ask.emergency && !m.waitingEmergency(m.seat) })
	holderRival = g("is the talker, is an emergency, none waits", func(m *Machine) bool { return m.talks() && m.ask.emergency && !m.waitingEmergency(m.seat) })
	lets        = g("is the talker, nobody is next", func(m *Machine) bool { return m.letsGo() && !m.ready() })
	passes      = g("is the talker, somebody is next", func(m *Machine) bool { return m.letsGo() && m.ready() })
	gives       = g("waits", func(m *Machine) bool { return m.withdraws() >= 0 })
	someone     = g("somebody is next", func(m *Machine) bool { return m.ready() })
	mine        = g("is the talker", func(m *Machine) bool { return m.Forwards(m.in.Seat) })
	minePasses  = g("is the talker, somebody is next", func(m *Machine) bool { return m.Forwards(m.in.Seat) && m.ready() })
	late        = g("has just let go", func(m *Machine) bool { return m.tail.seat == m.in.Seat && m.now.Before(m.tail.until) })
	last        = g("is the last one", func(m *Machine) bool { return m.lastLeaves() })
	mineLast    = g("is the talker and the last one", func(m *Machine) bool { return m.Forwards(m.in.Seat) && m.lastLeaves() })
	parts       = g("leaves fewer than two to a private call", func(m *Machine) bool { return m.callParts() })
	mineParts   = g("is the talker, leaves fewer than two to a private call", func(m *Machine) bool { return m.Forwards(m.in.Seat) && m.callParts() })
	waitsHere   = g("waits", func(m *Machine) bool { return m.legWaits() })
	unsettled   = g("a new arbiter still waits", func(m *Machine) bool { return m.Settling() })
	nobody      = g("nobody is there", func(m *Machine) bool { return len(m.seats) == 0 })
	stillAlarm  = g("the talker is an emergency, no other waits", func(m *Machine) bool { return m.hold.rank.emergency && !m.waitingEmergency(nil) })
	nextCuts    = g("the next one is an emergency, the talker is not", func(m *Machine) bool { return m.nextUrgent() })
	nextTakes   = g("the next one pre-empts the talker", func(m *Machine) bool { return len(m.queue) > 0 && m.preempts(m.queue[0].rank) })
	known       = g("is the burst on the air", func(m *Machine) bool { return m.hold.Burst == m.in.Burst })
	speaksOn    = g("is the talker, carries its next burst", func(m *Machine) bool { return m.asksAgain() })
	refused     = g("may not talk, or gives no burst ID of its own", func(m *Machine) bool { return !m.entitled() || m.in.Burst.IsZero() || m.usedByAnother() })
	calm        = g("is no emergency", func(m *Machine) bool { return !m.ask.emergency })
	yields      = g("says that its burst on the air is no emergency any more, the next one is", func(m *Machine) bool { return m.otherRank() && m.nextIsEmergency() })
	reweighed   = g("says another precedence of its burst on the air", func(m *Machine) bool { return m.otherRank() })
	noMeeting   = g("stands for no site, or gives no burst ID of its own", func(m *Machine) bool { return m.seat.Site == 0 || m.in.Burst.IsZero() || m.usedByAnother() })
	justOver    = g("says a burst that its site has just ended: another way to that site is slower", func(m *Machine) bool {
		return m.tail.told && m.tail.burst == m.in.Burst && m.now.Before(m.tail.until)
	})
	sameSite  = g("is the talker's site, which has gone on to another burst", func(m *Machine) bool { return m.talks() && m.hold.Burst != m.in.Burst })
	outranked = g("loses by the rule of sites", func(m *Machine) bool { return !m.wins() })
	loses     = g("is not more urgent than the talker", func(m *Machine) bool { return !m.moreUrgent() })
)

// entitled reports whether the seat may have what it asks for (§6.3.5.4.4). A dispatcher's break-in that is
// already on the air may continue.
func (m *Machine) entitled() bool {
	s := m.seat
	switch {
	case s.ReceiveOnly:
		return false
	case s.Site != 0:
		return m.in.Kind == Carry
	case m.in.Kind == Carry && s.Dispatcher:
		return true
	case s.Monitor:
		return false
	}
	return s.MayTalk || m.ask.emergency && s.MayEmergency
}

// usedByAnother reports whether another participant talks or waits with the input's burst ID.
func (m *Machine) usedByAnother() bool {
	if m.in.Burst.IsZero() {
		return false
	}
	return m.hold.seat != nil && m.hold.seat != m.seat && m.hold.Burst == m.in.Burst ||
		slices.ContainsFunc(m.queue, func(e entry) bool { return e.seat != m.seat && e.Burst == m.in.Burst })
}

func (m *Machine) talks() bool { return m.hold.seat == m.seat && m.hold.Seat == m.in.Seat }

// asksAgain reports whether the talker asks for the next burst: the Release was lost.
func (m *Machine) asksAgain() bool {
	return m.talks() && !m.in.Burst.IsZero() && m.in.Burst != m.hold.Burst && m.entitled() && !m.usedByAnother()
}

// goesOn reports whether the input comes from the talker's unit, which lost its node, has returned by another
// leg, and names its burst.
func (m *Machine) goesOn() bool {
	h := &m.hold
	return !m.in.Resume.IsZero() && h.Burst == m.in.Resume && h.Unit == m.seat.Unit && h.Unit != 0 && h.Seat != m.in.Seat &&
		!m.in.Burst.IsZero() && m.in.Burst != h.Burst && m.entitled() && !m.usedByAnother()
}

// comesBack does the same for a talker whose node was lost together with the arbiter, or while there was
// none.
func (m *Machine) comesBack() bool {
	was := m.missed
	return !m.in.Resume.IsZero() && m.in.Resume == was.burst && was.unit != 0 && was.unit == m.seat.Unit && !m.in.Burst.IsZero() && m.entitled() && !m.usedByAnother()
}

// moreUrgent reports whether a burst reported by another node takes the floor from the present one. Between
// equals the present talker stays: the arbiter alone decides, so no other node must come to the same result.
func (m *Machine) moreUrgent() bool {
	a, h := m.asked(), m.hold.Holding
	return (a.Emergency != h.Emergency || a.Precedence != h.Precedence) && Outranks(a, h, m.cfg.Home)
}

// otherRank reports whether a site has changed the precedence of its burst on the air.
func (m *Machine) otherRank() bool {
	h := &m.hold
	return m.talks() && m.seat.Site != 0 && h.Burst == m.in.Burst && (h.Emergency != m.ask.emergency || h.Precedence != m.ask.precedence)
}

func (m *Machine) nextIsEmergency() bool {
	return len(m.queue) > 0 && m.queue[0].rank.emergency && !m.ask.emergency
}

// wins reports whether another site's burst takes the floor from the present one. That site comes to the same
// result.
func (m *Machine) wins() bool {
	h := m.hold.Holding
	h.Site = cmp.Or(h.Site, m.cfg.Self)
	a, home := m.asked(), m.cfg.Home
	if a.Group != 0 {
		home = a.Group.Site() // the group in which the bursts meet: the other site doesn't know our patches
	}
	return Outranks(a, h, home)
}

// letsGo reports whether a Release ends the present burst, and not an earlier one.
func (m *Machine) letsGo() bool {
	return m.talks() && (m.in.Burst.IsZero() || m.in.Burst == m.hold.Burst)
}

// withdraws finds the queued request that a Release withdraws.
func (m *Machine) withdraws() int {
	i := m.queued(m.seat)
	if i >= 0 && m.queue[i].Seat == m.in.Seat && (m.in.Burst.IsZero() || m.in.Burst == m.queue[i].Burst) {
		return i
	}
	return -1
}

func (m *Machine) lastLeaves() bool { return len(m.seats) == 1 && len(m.seat.parts) == 1 }

// callParts reports whether a private call loses one of its two sides.
func (m *Machine) callParts() bool {
	if m.cfg.Kind != Private || m.seat.Monitor || len(m.seat.parts) > 1 {
		return false
	}
	for _, s := range m.seats {
		if s != m.seat && s.Unit == m.seat.Unit && s.Unit != 0 {
			return false // the unit's other device stays
		}
	}
	return m.others(m.seat) == 1
}

func (m *Machine) legWaits() bool {
	i := m.queued(m.seat)
	return i >= 0 && m.queue[i].Seat == m.in.Seat
}

func (m *Machine) nextUrgent() bool {
	return len(m.queue) > 0 && m.queue[0].rank.emergency && !m.hold.rank.emergency
}

func deny(c DenyCause) action {
	return act(fmt.Sprintf("deny #%d %v", uint8(c), c), func(m *Machine) {
		o := Output{Type: FloorDeny, To: m.in.Seat, Burst: m.in.Burst, Deny: c, Indicator: m.indicator(m.ask.emergency)}
		if c == RetryAfter {
			o.Retry = max(m.seat.retry.Sub(m.now), m.t3.Sub(m.now), m.settle.Sub(m.now))
		}
		m.emit(o)
	}, FloorDeny)
}

// end closes the burst; its last packets may still come.
func end(why EndCause) action {
	return act("end burst: "+why.String(), func(m *Machine) {
		if (m.in.Kind == Release || m.in.Kind == Leave) && m.in.Ended != 0 && m.hold.Site != 0 {
			m.endBurst(m.in.Ended, false) // its site knows the cause
			m.tail.told = m.in.Ended != LinkLost
			return
		}
		m.endBurst(why, false)
	}, BurstEnd)
}

// cut revokes the floor without grace time.
func cut(why RevokeCause, ended EndCause) action {
	return act(fmt.Sprintf("revoke #%d at once, end burst: %v", uint8(why), ended), func(m *Machine) {
		m.tellRevoke(why, 0)
		m.endBurst(ended, true)
	}, FloorRevoke, BurstEnd)
}

// revoke starts the grace time (T3).
func revoke(why RevokeCause, ended EndCause) action {
	return act(fmt.Sprintf("revoke #%d with grace", uint8(why)), func(m *Machine) {
		m.tellRevoke(why, m.cfg.RevokeGrace)
		m.t2, m.warn, m.t3, m.ending = time.Time{}, time.Time{}, m.now.Add(m.cfg.RevokeGrace), ended
	}, FloorRevoke)
}

var (
	sit       = act("seat", func(m *Machine) { m.seat = m.sit(m.in.Who) })
	rise      = act("unseat", (*Machine).unseat)
	sayIdle   = act("tell it Idle", func(m *Machine) { m.idle(m.seat, m.answerTo()) }, FloorIdle)
	sayTaken  = act("tell it Taken", func(m *Machine) { m.taken(m.seat, m.answerTo()) }, FloorTaken)
	allIdle   = act("tell all Idle; a broadcast ends", (*Machine).tellIdle, FloorIdle, CallEnd)
	allTaken  = act("tell all others Taken", (*Machine).tellTaken, FloorTaken)
	positions = act("tell changed positions", (*Machine).tellPositions, QueuePositionInfo)
	position  = act("tell its position", func(m *Machine) {
		if i := m.queued(m.seat); i >= 0 {
			m.queue[i].reportedPosition = 0
		}
	})
	notQueued = act("tell it is not queued", func(m *Machine) {
		m.emit(Output{Type: QueuePositionInfo, To: m.in.Seat, Waiting: len(m.queue), Indicator: m.indicator(false)})
	}, QueuePositionInfo)

	grant = act("grant", func(m *Machine) {
		m.declare()
		m.grant(m.asked(), m.ask, m.seat)
	}, BurstStart, FloorGranted, FloorTaken)
	grantNext = act("grant the next", func(m *Machine) {
		e := m.queue[0]
		e.Since = m.now
		m.grant(e.Holding, e.rank, e.seat)
	}, BurstStart, FloorGranted, FloorTaken)
	regrant = act("grant again, raise its rank", func(m *Machine) {
		m.raise()
		m.tellGranted()
	}, FloorTaken, FloorGranted)
	keep = act("take the revocation back", func(m *Machine) { m.t2, m.t3, m.warn, m.ending = time.Time{}, time.Time{}, time.Time{}, 0 })

	enqueue  = act("queue", (*Machine).put)
	displace = act("cancel the last, queue", func(m *Machine) {
		m.cancel(len(m.queue) - 1)
		m.put()
	}, QueueCancel)
	// An interrupting request always gets a place, if need be the last one's.
	enqueueFirst = act("queue; the last makes room", func(m *Machine) {
		if m.queued(m.seat) < 0 && m.full() && m.outranksLast() {
			m.cancel(len(m.queue) - 1)
		}
		m.put()
	}, QueueCancel)
	withdraw = act("take its request back", func(m *Machine) { m.drop(func(e *entry) bool { return e.seat == m.seat }) })
	cancelIt = act("cancel its request", func(m *Machine) { m.cancel(m.queued(m.seat)) }, QueueCancel)
	clearAll = act("cancel every request", (*Machine).cancelAll, QueueCancel)
	expire   = act("cancel who waited too long", func(m *Machine) {
		for i := len(m.queue) - 1; i >= 0; i-- {
			if at := m.queue[i].expires(m.cfg.QueueTimeout); !at.IsZero() && !at.After(m.now) {
				m.cancel(i)
			}
		}
	}, QueueCancel)

	endRevoked = act("end burst, as revoked", func(m *Machine) { m.endBurst(m.ending, false) }, BurstEnd)
	endCall    = act("end call", func(m *Machine) {
		m.cancelAll()
		m.stopAll()
		m.inCall = false
		m.tellEnd()
	}, QueueCancel, CallEnd)
	// The next to join may be the first that a new arbiter hears of, and not the only one.
	reset = act("stop every timer but a new arbiter's", func(m *Machine) {
		m.stopTalk()
		m.queue, m.tail = m.queue[:0], tail{}
	})

	await   = act("wait for what nodes carry", func(m *Machine) { m.t4, m.settle = time.Time{}, m.now.Add(m.cfg.Settle) })
	goBack  = act("stop T4", func(m *Machine) { m.t4 = time.Time{} })
	heard   = act("restart T1, start T2", (*Machine).heardTalker)
	heardT1 = act("restart T1", func(m *Machine) { m.t1 = m.after(m.cfg.EndOfMedia) })
	passOn  = act("it is the tail",
		func(m *Machine) { m.emit(Output{Type: MediaTail, To: m.in.Seat, Burst: m.tail.burst}) }, MediaTail)
	scold   = act("discard; revoke #3 once per T8", (*Machine).refusePacket, MediaDiscard, FloorRevoke)
	warning = act("warn it", func(m *Machine) {
		o := m.stream(TalkWarning)
		o.To, o.Left = m.hold.Seat, m.talkTimeLeft()
		m.emit(o)
	}, TalkWarning)
	extend  = act("start T2 again", (*Machine).startT2)
	reweigh = act("take its precedence over", func(m *Machine) {
		m.hold.rank, m.hold.Precedence, m.hold.Emergency = m.ask, m.ask.precedence, m.ask.emergency
	})
	raise   = act("note the emergency", (*Machine).declare)
	deprive = act("take its rights", func(m *Machine) {
		p := &m.seat.parts[m.seat.part(m.in.Seat)]
		p.MayTalk, p.MayEmergency, p.Dispatcher = false, false, false
		m.seat.sum()
	})

	adopt = act("take over the burst", func(m *Machine) {
		h := m.asked()
		if !m.in.Since.IsZero() && m.in.Since.Before(m.now) {
			h.Since = m.in.Since
		}
		m.install(h, m.ask, m.seat)
		if m.cfg.TalkLimit > 0 {
			m.t2 = h.Since.Add(m.limit())
		}
		m.tellGranted()
		m.tellTaken()
	}, FloorGranted, FloorTaken)
	reject = act("end the reported burst, revoke #4", func(m *Machine) {
		h := m.asked()
		if m.hold.seat == nil || m.hold.Seat != h.Seat {
			m.emit(Output{Type: FloorRevoke, To: h.Seat, Burst: h.Burst, Revoked: BurstPreempted, Talker: h.Seat,
				Unit: h.Unit, Indicator: m.indicator(h.Emergency)})
		}
		m.emit(Output{Type: BurstEnd, Burst: h.Burst, Talker: h.Seat, Unit: h.Unit, Group: h.Group,
			Precedence: h.Precedence, Emergency: h.Emergency, Ended: Superseded, Cut: true})
	}, FloorRevoke, BurstEnd)
)

// answerTo gives the leg that the input came from.
func (m *Machine) answerTo() fusion.ID {
	if m.in.Kind == Join {
		return m.in.Who.ID
	}
	return m.in.Seat
}

func (m *Machine) heardTalker() {
	m.t1 = m.after(m.cfg.EndOfMedia)
	if m.t2.IsZero() {
		m.startT2()
	}
}

// foreignTime is how much longer than our limit a talker at another site may talk: that site's own limit
// should end the burst first.
const foreignTime = 5 * time.Second

// limit gives the talk limit of the present burst.
func (m *Machine) limit() time.Duration {
	if m.hold.Site != 0 && m.cfg.TalkLimit > 0 {
		return m.cfg.TalkLimit + foreignTime
	}
	return m.cfg.TalkLimit
}

func (m *Machine) startT2() {
	m.t2, m.warn = m.after(m.limit()), time.Time{}
	if w := m.cfg.TalkWarning; w > 0 && w < m.cfg.TalkLimit {
		m.warn = m.t2.Add(-w)
	}
}

// refusePacket refuses a packet, and tells its sender from time to time (§6.3.5.7).
func (m *Machine) refusePacket() {
	m.emit(Output{Type: MediaDiscard, To: m.in.Seat})
	m.seat.strayed = m.now
	if !m.seat.warnedAt.IsZero() && m.now.Sub(m.seat.warnedAt) < m.cfg.RevokeEvery {
		return
	}
	m.seat.warnedAt = m.now
	m.emit(Output{Type: FloorRevoke, To: m.in.Seat, Revoked: NoPermission, Indicator: m.indicator(false)})
}
