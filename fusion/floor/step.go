package floor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// The guards and actions of the state machine in table.go. m.in is the input being handled, m.seat its seat,
// m.reqRank its rank, and m.hold the burst that has the floor. The input Carry reports a burst that is already
// on the air at a node; Meet reports one that another site has granted.

// A participant may take part by several legs. A field seat is the participant, while a field Seat is the ID
// of one leg. A seat may also stand for a whole other site. Clauses (§) and timers (T1 …) are from 3GPP TS
// 24.380.

var transitions = newIndex(table())

func cond(name string, holds func(*Machine) bool) guard { return guard{name, holds} }

func act(name string, do func(*Machine), outputs ...Type) action {
	return action{name, outputs, do}
}

// Guards of a request.
var (
	mayNotTalk    = cond("may not talk", func(m *Machine) bool { return !m.entitled() })
	notDispatcher = cond("is no dispatcher", func(m *Machine) bool { return !m.seat.Dispatcher || m.seat.ReceiveOnly })
	noBurst       = cond("gives no burst ID", func(m *Machine) bool { return m.in.Burst.IsZero() })
	dupBurst      = cond("gives the burst ID of another", func(m *Machine) bool { return m.usedByAnother() })
	tooSoon       = cond("T9 (retry after) runs",
		func(m *Machine) bool { return !m.reqRank.emergency && m.now.Before(m.seat.retryAt) })
	alone = cond("is alone, and that is denied",
		func(m *Machine) bool { return m.cfg.DenyAlone && !m.reqRank.emergency && m.countOthers(m.seat) == 0 })
	duringBroadcast = cond("a broadcast is on the air",
		func(m *Machine) bool { return m.cfg.Kind == Broadcast && !m.reqRank.emergency && !m.reqRank.breakIn })
	isEmergency    = cond("is an emergency", func(m *Machine) bool { return m.reqRank.emergency })
	preemptsAtOnce = cond("is an emergency, the talker is not; or the talker yields",
		func(m *Machine) bool { return m.reqRank.displaces(m.hold.rank) })
	firstEmergency = cond("is an emergency, none waits",
		func(m *Machine) bool { return m.reqRank.emergency && !m.waitingEmergency(m.seat) })
	preempting = cond("pre-empts the talker", func(m *Machine) bool { return m.preempts(m.reqRank) })
	isQueued   = cond("waits already", func(m *Machine) bool { return m.queueIndex(m.seat) >= 0 })
	displaces  = cond("queue full, but goes before the last",
		func(m *Machine) bool { return m.queueFull() && m.outranksLast() })
	noQueue   = cond("there is no queue", func(m *Machine) bool { return m.cfg.QueueDepth <= 0 && !m.reqRank.emergency })
	queueFull = cond("queue full", func(m *Machine) bool { return m.queueFull() && !m.reqRank.emergency })
	resumes   = cond("is the talker's unit, which goes on by another leg",
		func(m *Machine) bool { return m.resumesBurst() })
	resumesMissed = cond("is the unit of the burst that was on the air, and goes on",
		func(m *Machine) bool { return m.resumesMissedBurst() })
	talksOnOtherLeg = cond("holds the floor by another leg",
		func(m *Machine) bool { return m.hold.seat == m.seat && m.hold.Seat != m.in.Seat })
)

// Guards of other inputs. m.Forwards(leg) reports whether that leg has the floor.
var (
	isTalker = cond("is the talker", func(m *Machine) bool { return m.inputLegTalks() })
	newBurst = cond("is the talker, asks under another burst ID, nobody is next",
		func(m *Machine) bool { return m.asksAgain() && !m.canGrantNext() })
	newBurstWithNext = cond("is the talker, asks under another burst ID, somebody is next",
		func(m *Machine) bool { return m.asksAgain() && m.canGrantNext() })
	newEmergencyBurst = cond("is the talker, an emergency under another burst ID, none waits",
		func(m *Machine) bool { return m.asksAgain() && m.reqRank.emergency && !m.waitingEmergency(m.seat) })
	talkerEmergency = cond("is the talker, is an emergency, none waits",
		func(m *Machine) bool { return m.inputLegTalks() && m.reqRank.emergency && !m.waitingEmergency(m.seat) })
	releases = cond("is the talker, nobody is next",
		func(m *Machine) bool { return m.releasesBurst() && !m.canGrantNext() })
	releasesToNext = cond("is the talker, somebody is next",
		func(m *Machine) bool { return m.releasesBurst() && m.canGrantNext() })
	withdrawsRequest = cond("waits", func(m *Machine) bool { return m.withdrawnIndex() >= 0 })
	hasNext          = cond("somebody is next", func(m *Machine) bool { return m.canGrantNext() })
	fromTalker       = cond("is the talker", func(m *Machine) bool { return m.Forwards(m.in.Seat) })
	talkerWithNext   = cond("is the talker, somebody is next",
		func(m *Machine) bool { return m.Forwards(m.in.Seat) && m.canGrantNext() })
	inTail = cond("has just let go",
		func(m *Machine) bool { return m.tail.seat == m.in.Seat && m.now.Before(m.tail.until) })
	lastToLeave  = cond("is the last one", func(m *Machine) bool { return m.lastLeaves() })
	talkerIsLast = cond("is the talker and the last one",
		func(m *Machine) bool { return m.Forwards(m.in.Seat) && m.lastLeaves() })
	endsCall       = cond("leaves fewer than two to a private call", func(m *Machine) bool { return m.endsPrivateCall() })
	talkerEndsCall = cond("is the talker, leaves fewer than two to a private call",
		func(m *Machine) bool { return m.Forwards(m.in.Seat) && m.endsPrivateCall() })
	legQueued     = cond("waits", func(m *Machine) bool { return m.legWaits() })
	stillSettling = cond("a new arbiter still waits", func(m *Machine) bool { return m.Settling() })
	noSeats       = cond("nobody is there", func(m *Machine) bool { return len(m.seats) == 0 })
	soleEmergency = cond("the talker is an emergency, no other waits",
		func(m *Machine) bool { return m.hold.rank.emergency && !m.waitingEmergency(nil) })
	emergencyIsNext = cond("the next one is an emergency, the talker is not",
		func(m *Machine) bool { return m.emergencyWaitsForOrdinary() })
	nextPreempts = cond("the next one pre-empts the talker",
		func(m *Machine) bool { return len(m.queue) > 0 && m.preempts(m.queue[0].rank) })
	sameBurst       = cond("is the burst on the air", func(m *Machine) bool { return m.hold.Burst == m.in.Burst })
	carriesNewBurst = cond("is the talker, carries its next burst", func(m *Machine) bool { return m.asksAgain() })
	invalidCarry    = cond("may not talk, or gives no burst ID of its own",
		func(m *Machine) bool { return !m.entitled() || m.in.Burst.IsZero() || m.usedByAnother() })
	notEmergency      = cond("is no emergency", func(m *Machine) bool { return !m.reqRank.emergency })
	yieldsToEmergency = cond("says that its burst on the air is no emergency any more, the next one is",
		func(m *Machine) bool { return m.siteChangedRank() && m.nextIsEmergency() })
	rankChanged = cond("says another precedence of its burst on the air",
		func(m *Machine) bool { return m.siteChangedRank() })
	invalidMeet = cond("stands for no site, or gives no burst ID of its own",
		func(m *Machine) bool { return !m.seat.standsForSite() || m.in.Burst.IsZero() || m.usedByAnother() })
	justEnded = cond("says a burst that its site has just ended: another way to that site is slower", func(m *Machine) bool {
		return m.tail.endReported && m.tail.burst == m.in.Burst && m.now.Before(m.tail.until)
	})
	siteMovedOn = cond("is the talker's site, which has gone on to another burst",
		func(m *Machine) bool { return m.inputLegTalks() && m.hold.Burst != m.in.Burst })
	outranked     = cond("loses by the rule of sites", func(m *Machine) bool { return !m.otherSiteWins() })
	notMoreUrgent = cond("is not more urgent than the talker", func(m *Machine) bool { return !m.moreUrgent() })
)

// entitled reports whether the seat may have what it asks for (§6.3.5.4.4). A dispatcher's break-in that is
// already on the air may continue.
func (m *Machine) entitled() bool {
	s := m.seat
	switch {
	case s.ReceiveOnly:
		return false
	case s.standsForSite(): // another site never requests the floor
		return m.in.Kind == Carry
	case m.in.Kind == Carry && s.Dispatcher:
		return true
	case s.Monitor:
		return false
	}
	return s.MayTalk || (m.reqRank.emergency && s.MayEmergency)
}

// usedByAnother reports whether another participant talks or waits with the input's burst ID.
func (m *Machine) usedByAnother() bool {
	if m.in.Burst.IsZero() {
		return false
	}
	usedByTalker := m.hold.seat != nil && m.hold.seat != m.seat && m.hold.Burst == m.in.Burst
	return usedByTalker ||
		slices.ContainsFunc(m.queue, func(e entry) bool { return e.seat != m.seat && e.Burst == m.in.Burst })
}

func (m *Machine) inputLegTalks() bool { return m.hold.seat == m.seat && m.hold.Seat == m.in.Seat }

// asksAgain reports whether the talker asks for the next burst: the Release was lost.
func (m *Machine) asksAgain() bool {
	return m.inputLegTalks() && !m.in.Burst.IsZero() && m.in.Burst != m.hold.Burst && m.entitled() && !m.usedByAnother()
}

// resumesBurst reports whether the input comes from the talker's unit, which lost its node, has returned by
// another leg, and names its burst.
func (m *Machine) resumesBurst() bool {
	h := &m.hold
	if m.in.Resume.IsZero() || h.Burst != m.in.Resume {
		return false
	}
	sameUnitOnOtherLeg := h.Unit == m.seat.Unit && h.Unit != 0 && h.Seat != m.in.Seat
	hasNewBurstID := !m.in.Burst.IsZero() && m.in.Burst != h.Burst
	return sameUnitOnOtherLeg && hasNewBurstID && m.entitled() && !m.usedByAnother()
}

// resumesMissedBurst is like resumesBurst, for a talker whose node was lost together with the arbiter, or
// while there was no arbiter.
func (m *Machine) resumesMissedBurst() bool {
	lost := m.missed
	if m.in.Resume.IsZero() || m.in.Resume != lost.burst {
		return false
	}
	sameUnit := lost.unit != 0 && lost.unit == m.seat.Unit
	return sameUnit && !m.in.Burst.IsZero() && m.entitled() && !m.usedByAnother()
}

// moreUrgent reports whether a burst reported by another node takes the floor from the present one. Between
// equals the present talker stays: the arbiter alone decides, so no tie-break between nodes is needed.
func (m *Machine) moreUrgent() bool {
	reported, h := m.requested(), m.hold.Holding
	return (reported.Emergency != h.Emergency || reported.Precedence != h.Precedence) && Outranks(reported, h, m.cfg.Home)
}

// siteChangedRank reports whether a site has changed the precedence of its burst on the air.
func (m *Machine) siteChangedRank() bool {
	h := &m.hold
	changed := h.Emergency != m.reqRank.emergency || h.Precedence != m.reqRank.precedence
	return m.inputLegTalks() && m.seat.standsForSite() && h.Burst == m.in.Burst && changed
}

// nextIsEmergency reports whether the first queued request is an emergency while the input isn't.
func (m *Machine) nextIsEmergency() bool {
	return len(m.queue) > 0 && m.queue[0].rank.emergency && !m.reqRank.emergency
}

// otherSiteWins reports whether another site's burst takes the floor from the present one. That site comes to
// the same result.
func (m *Machine) otherSiteWins() bool {
	h := m.hold.Holding
	h.Site = cmp.Or(h.Site, m.cfg.Self)
	reported, home := m.requested(), m.cfg.Home
	if reported.Group != 0 {
		home = reported.Group.Site() // the group in which the bursts meet: the other site doesn't know our patches
	}
	return Outranks(reported, h, home)
}

// releasesBurst reports whether a Release ends the present burst, and not an earlier one.
func (m *Machine) releasesBurst() bool {
	return m.inputLegTalks() && (m.in.Burst.IsZero() || m.in.Burst == m.hold.Burst)
}

// withdrawnIndex returns the index of the queued request that a Release withdraws, or -1.
func (m *Machine) withdrawnIndex() int {
	i := m.queueIndex(m.seat)
	if i >= 0 && m.queue[i].Seat == m.in.Seat && (m.in.Burst.IsZero() || m.in.Burst == m.queue[i].Burst) {
		return i
	}
	return -1
}

func (m *Machine) lastLeaves() bool { return len(m.seats) == 1 && len(m.seat.legs) == 1 }

// endsPrivateCall reports whether a private call loses one of its two sides.
func (m *Machine) endsPrivateCall() bool {
	if m.cfg.Kind != Private || m.seat.Monitor || len(m.seat.legs) > 1 {
		return false
	}
	for _, s := range m.seats {
		if s != m.seat && s.Unit == m.seat.Unit && s.Unit != 0 {
			return false // the unit's other device stays
		}
	}
	return m.countOthers(m.seat) == 1
}

func (m *Machine) legWaits() bool {
	i := m.queueIndex(m.seat)
	return i >= 0 && m.queue[i].Seat == m.in.Seat
}

func (m *Machine) emergencyWaitsForOrdinary() bool {
	return len(m.queue) > 0 && m.queue[0].rank.emergency && !m.hold.rank.emergency
}

func deny(c DenyCause) action {
	return act(fmt.Sprintf("deny #%d %v", uint8(c), c), func(m *Machine) {
		o := Output{Type: FloorDeny, To: m.in.Seat, Burst: m.in.Burst, Deny: c, Indicator: m.indicator(m.reqRank.emergency)}
		if c == RetryAfter {
			o.Retry = max(m.seat.retryAt.Sub(m.now), m.t3Grace.Sub(m.now), m.settleUntil.Sub(m.now))
		}
		m.emit(o)
	}, FloorDeny)
}

// Values for endBurst. The tail is a burst's last packets, which arrive after its end.
const keepTail, dropTail = false, true

// end closes the burst; its last packets may still come.
func end(why EndCause) action {
	return act("end burst: "+why.String(), func(m *Machine) {
		namesCause := (m.in.Kind == Release || m.in.Kind == Leave) && m.in.Ended != 0
		if namesCause && m.hold.grantedElsewhere() {
			m.endBurst(m.in.Ended, keepTail) // its site knows the cause
			m.tail.endReported = m.in.Ended != LinkLost
			return
		}
		m.endBurst(why, keepTail)
	}, BurstEnd)
}

// revokeAtOnce revokes the floor without grace time.
func revokeAtOnce(why RevokeCause, ended EndCause) action {
	return act(fmt.Sprintf("revoke #%d at once, end burst: %v", uint8(why), ended), func(m *Machine) {
		m.tellRevoke(why, 0)
		m.endBurst(ended, dropTail)
	}, FloorRevoke, BurstEnd)
}

// revokeWithGrace starts the grace time (T3).
func revokeWithGrace(why RevokeCause, ended EndCause) action {
	return act(fmt.Sprintf("revoke #%d with grace", uint8(why)), func(m *Machine) {
		m.tellRevoke(why, m.cfg.RevokeGrace)
		m.t2TalkLimit = time.Time{}
		m.talkWarningAt = time.Time{}
		m.t3Grace = m.now.Add(m.cfg.RevokeGrace)
		m.pendingEndCause = ended
	}, FloorRevoke)
}

// Actions.
var (
	addLeg         = act("seat", func(m *Machine) { m.seat = m.addLeg(m.in.Who) })
	unseat         = act("unseat", (*Machine).unseat)
	replyIdle      = act("tell it Idle", func(m *Machine) { m.sendIdle(m.seat, m.answerTo()) }, FloorIdle)
	replyTaken     = act("tell it Taken", func(m *Machine) { m.sendTaken(m.seat, m.answerTo()) }, FloorTaken)
	allIdle        = act("tell all Idle; a broadcast ends", (*Machine).tellIdle, FloorIdle, CallEnd)
	allTaken       = act("tell all others Taken", (*Machine).tellTaken, FloorTaken)
	tellPositions  = act("tell changed positions", (*Machine).tellPositions, QueuePositionInfo)
	repeatPosition = act("tell its position", func(m *Machine) {
		if i := m.queueIndex(m.seat); i >= 0 {
			m.queue[i].reportedPosition = 0 // makes tellPositions send it again
		}
	})
	notQueued = act("tell it is not queued", func(m *Machine) {
		m.emit(Output{Type: QueuePositionInfo, To: m.in.Seat, Waiting: len(m.queue), Indicator: m.indicator(false)})
	}, QueuePositionInfo)

	grant = act("grant", func(m *Machine) {
		m.noteEmergency()
		m.grant(m.requested(), m.reqRank, m.seat)
	}, BurstStart, FloorGranted, FloorTaken)
	grantNext = act("grant the next", func(m *Machine) {
		e := m.queue[0]
		e.Since = m.now
		m.grant(e.Holding, e.rank, e.seat)
	}, BurstStart, FloorGranted, FloorTaken)
	regrant = act("grant again, raise its rank", func(m *Machine) {
		m.raiseRank()
		m.tellGranted()
	}, FloorTaken, FloorGranted)
	undoRevoke = act("take the revocation back", func(m *Machine) {
		m.t2TalkLimit = time.Time{}
		m.t3Grace = time.Time{}
		m.talkWarningAt = time.Time{}
		m.pendingEndCause = 0
	})

	enqueue  = act("queue", (*Machine).enqueue)
	displace = act("cancel the last, queue", func(m *Machine) {
		m.cancel(len(m.queue) - 1)
		m.enqueue()
	}, QueueCancel)
	// An interrupting request always gets a place, if need be the last one's.
	enqueueFirst = act("queue; the last makes room", func(m *Machine) {
		if m.queueIndex(m.seat) < 0 && m.queueFull() && m.outranksLast() {
			m.cancel(len(m.queue) - 1)
		}
		m.enqueue()
	}, QueueCancel)
	withdraw      = act("take its request back", func(m *Machine) { m.drop(func(e *entry) bool { return e.seat == m.seat }) })
	cancelRequest = act("cancel its request", func(m *Machine) { m.cancel(m.queueIndex(m.seat)) }, QueueCancel)
	cancelAll     = act("cancel every request", (*Machine).cancelAll, QueueCancel)
	expire        = act("cancel who waited too long", func(m *Machine) {
		for i := len(m.queue) - 1; i >= 0; i-- {
			if at := m.queue[i].expires(m.cfg.QueueTimeout); !at.IsZero() && !at.After(m.now) {
				m.cancel(i)
			}
		}
	}, QueueCancel)

	endRevoked = act("end burst, as revoked", func(m *Machine) { m.endBurst(m.pendingEndCause, keepTail) }, BurstEnd)
	endCall    = act("end call", func(m *Machine) {
		m.cancelAll()
		m.stopAllTimers()
		m.broadcasting = false
		m.tellEnd()
	}, QueueCancel, CallEnd)
	// A new arbiter keeps waiting: there may be participants on nodes that haven't reported yet.
	reset = act("stop every timer but a new arbiter's", func(m *Machine) {
		m.stopTalkTimers()
		m.queue, m.tail = m.queue[:0], tail{}
	})

	await = act("wait for what nodes carry", func(m *Machine) {
		m.t4Inactivity = time.Time{}
		m.settleUntil = m.now.Add(m.cfg.Settle)
	})
	stopT4      = act("stop T4", func(m *Machine) { m.t4Inactivity = time.Time{} })
	notePacket  = act("restart T1, start T2", (*Machine).heardTalker)
	restartT1   = act("restart T1", func(m *Machine) { m.t1EndOfMedia = m.after(m.cfg.EndOfMedia) })
	forwardTail = act("it is the tail",
		func(m *Machine) { m.emit(Output{Type: MediaTail, To: m.in.Seat, Burst: m.tail.burst}) }, MediaTail)
	refusePacket = act("discard; revoke #3 once per T8", (*Machine).refusePacket, MediaDiscard, FloorRevoke)
	warnTalker   = act("warn it", func(m *Machine) {
		o := m.burstOutput(TalkWarning)
		o.To, o.Left = m.hold.Seat, m.talkTimeLeft()
		m.emit(o)
	}, TalkWarning)
	restartT2  = act("start T2 again", (*Machine).startT2)
	updateRank = act("take its precedence over", func(m *Machine) {
		m.hold.rank = m.reqRank
		m.hold.Precedence = m.reqRank.precedence
		m.hold.Emergency = m.reqRank.emergency
	})
	noteEmergency = act("note the emergency", (*Machine).noteEmergency)
	removeRights  = act("take its rights", func(m *Machine) {
		p := &m.seat.legs[m.seat.legIndex(m.in.Seat)]
		p.MayTalk = false
		p.MayEmergency = false
		p.Dispatcher = false
		m.seat.mergeRights()
	})

	adopt = act("take over the burst", func(m *Machine) {
		h := m.requested()
		if !m.in.Since.IsZero() && m.in.Since.Before(m.now) {
			h.Since = m.in.Since
		}
		m.install(h, m.reqRank, m.seat)
		if m.cfg.TalkLimit > 0 {
			m.t2TalkLimit = h.Since.Add(m.talkLimit())
		}
		m.tellGranted()
		m.tellTaken()
	}, FloorGranted, FloorTaken)
	reject = act("end the reported burst, revoke #4", func(m *Machine) {
		h := m.requested()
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
	m.t1EndOfMedia = m.after(m.cfg.EndOfMedia)
	if m.t2TalkLimit.IsZero() {
		m.startT2()
	}
}

// remoteExtraTime is how much longer than our limit a talker at another site may talk: that site's own limit
// should end the burst first.
const remoteExtraTime = 5 * time.Second

// talkLimit gives the talk limit of the present burst.
func (m *Machine) talkLimit() time.Duration {
	if m.hold.grantedElsewhere() && m.cfg.TalkLimit > 0 {
		return m.cfg.TalkLimit + remoteExtraTime
	}
	return m.cfg.TalkLimit
}

func (m *Machine) startT2() {
	m.t2TalkLimit, m.talkWarningAt = m.after(m.talkLimit()), time.Time{}
	if w := m.cfg.TalkWarning; w > 0 && w < m.cfg.TalkLimit {
		m.talkWarningAt = m.t2TalkLimit.Add(-w)
	}
}

// refusePacket refuses a packet, and tells its sender from time to time (§6.3.5.7).
func (m *Machine) refusePacket() {
	m.emit(Output{Type: MediaDiscard, To: m.in.Seat})
	m.seat.lastUnpermitted = m.now
	if !m.seat.warnedAt.IsZero() && m.now.Sub(m.seat.warnedAt) < m.cfg.RevokeEvery {
		return
	}
	m.seat.warnedAt = m.now
	m.emit(Output{Type: FloorRevoke, To: m.in.Seat, Revoked: NoPermission, Indicator: m.indicator(false)})
}
