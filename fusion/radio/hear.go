package radio

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/talk"
)

// This is the receiving half of Machine. A carrier (a signal from the radio side) may be an echo
// (rxMaybeEcho), or speech that we have already (rxOwn). Otherwise it is a new talker, who needs the floor.
// Inputs end with chooseBurst, because they may have freed the channel for our own transmitter.

// A route connects a radio net with a talk group. Each input returns actions for the caller: Ask requests the
// group's floor, LetGo releases it, Flush passes the buffered speech to the group, and Shut tells the radio
// side that its talker isn't heard.

const (
	// After a talker has stopped, the floor has this long to answer their request.
	floorAnswerTimeout = 2 * time.Second
	// Our own speech may take up to this long to return by another gateway. A later carrier is a talker.
	maxEchoDelay = 1500 * time.Millisecond
	// Nobody answers sooner than this after our transmission.
	quickestAnswer = 200 * time.Millisecond
)

// These causes, besides those of the floor, say why somebody on the radio side isn't heard.
const (
	NoGroup = "no_group" // the net has no group here
	InQueue = "busy"     // somebody else talks
)

// Carrier says that somebody talks on the radio side. It may be repeated when more is known about the same
// call.
func (m *Machine) Carrier(now time.Time, c Call) []Action {
	m.beginInput(now)
	if !m.up { // out of service
		return m.actions
	}
	if m.rx != rxIdle && !m.talkerStopped {
		m.updateCall(c)
		return m.actions
	}
	m.updateCall(c)
	if m.rx == rxIdle {
		m.route = m.routeOf(c)
		m.rx, m.refusal = rxMaybeEcho, ""
		m.carrierSince, m.beganDuringOtherSpeech = now, false
		if m.route < 0 {
			m.route = 0 // it must stay a valid index
			m.refuse(NoGroup)
		}
		m.classifyCarrier()
	}
	if m.talkerStopped { // they pressed again before the floor answered, so both presses are one burst
		m.talkerStopped, m.rxDeadline = false, time.Time{}
	}
	m.chooseBurst()
	return m.actions
}

// updateCall updates a call with new information. If it turns out to be an emergency, the floor is requested
// again.
func (m *Machine) updateCall(c Call) {
	becameEmergency := c.Emergency && !m.call.Emergency
	m.call = c
	refusedByFloor := m.rx == rxRefused && m.refusal != NoGroup
	if becameEmergency && m.cfg.MayEmergency && (m.wantsOrHasFloor() || refusedByFloor) {
		m.requestFloor()
	}
}

func (m *Machine) wantsOrHasFloor() bool { return m.rx == rxRequesting || m.rx == rxTalking }

// routeOf chooses the route of a call. Of the routes that fit its address it takes the one that spoke last,
// or else the most important. It returns -1 if none fits.
func (m *Machine) routeOf(c Call) int {
	best := -1
	for i, r := range m.cfg.Routes {
		switch {
		case c.Address != 0 && r.Address != 0 && r.Address != c.Address: // the route is for another address
		case i == m.hangRoute && m.hangUntil.After(m.now): // reserved for an answer: see startHang
			return i
		case best < 0 || r.Priority > m.cfg.Routes[best].Priority:
			best = i
		}
	}
	return best
}

// classifyCarrier classifies a carrier: our own echo, a talker whom another gateway brings already, or a new
// talker. It also runs when rxDeadline passes, and then gives up an unanswered floor request.
func (m *Machine) classifyCarrier() {
	if m.rx == rxRequesting && m.talkerStopped { // the floor didn't answer in time
		m.emit(Action{Act: LetGo, Route: m.route})
		m.resetRx()
	}
	if m.rx != rxOwn && m.rx != rxMaybeEcho {
		return
	}
	net := m.cfg.Routes[m.route].Net
	if m.alreadyHeard(net) {
		if m.rx == rxMaybeEcho {
			m.count.echoes++
		}
		m.rx, m.rxDeadline = rxOwn, time.Time{}
		return
	}
	// Shortly after the net was last used, or our transmitter went off (unkeyedAt), a carrier may be an echo.
	// Wait for the configured or the measured echo delay, whichever is longer.
	silentSince := m.lastUsed[net]
	if !m.cfg.Duplex && m.unkeyedAt.After(silentSince) {
		silentSince = m.unkeyedAt
	}
	if until := silentSince.Add(max(m.cfg.Echo, m.echoDelay)); !silentSince.IsZero() && until.After(m.now) {
		m.rx, m.rxDeadline = rxMaybeEcho, until
		return
	}
	m.requestFloor()
}

// alreadyHeard reports whether speech on a net is our own, or already reaches us through another gateway.
func (m *Machine) alreadyHeard(net string) bool {
	if m.sentByOthers[net] || (!m.cfg.Duplex && m.tx != txOff) {
		return true
	}
	for i := range m.streams {
		// A stream is a group's burst. This looks for one that comes from this net and still goes on.
		if s := &m.streams[i]; s.info.Net == net && s.ended.IsZero() {
			return true
		}
	}
	return false
}

func (m *Machine) requestFloor() {
	if !m.cfg.Duplex && m.carrierSince.Before(m.unkeyedAt.Add(quickestAnswer)) {
		m.beganDuringOtherSpeech = true // the talker began while we were sending and couldn't receive
	}
	m.rx, m.rxDeadline, m.floorRequestID = rxRequesting, time.Time{}, m.newID()
	m.emit(Action{Act: Ask, Route: m.route, Burst: m.floorRequestID, Emergency: m.call.Emergency && m.cfg.MayEmergency})
}

func (m *Machine) refuse(cause string) {
	m.rx, m.rxDeadline, m.refusal = rxRefused, time.Time{}, cause
	m.awaitsFreeFloor = false
	m.count.refused++
	m.emit(Action{Act: Shut, Route: m.route, Cause: cause})
	if m.talkerStopped {
		m.resetRx()
	}
}

// Gone says that the talker on the radio side has stopped.
func (m *Machine) Gone(now time.Time) []Action {
	m.beginInput(now)
	m.measureEcho()
	switch m.rx {
	case rxIdle: // nothing to end
	case rxRequesting:
		if !m.talkerStopped {
			m.talkerStopped, m.rxDeadline = true, now.Add(floorAnswerTimeout)
		}
	case rxTalking:
		m.emit(Action{Act: LetGo, Route: m.route})
		m.startHang(m.route)
		m.resetRx()
	default:
		m.resetRx()
	}
	m.chooseBurst()
	return m.actions
}

// heardNet returns the net on which somebody talks, or "".
func (m *Machine) heardNet() string {
	if (m.rx == rxRequesting && !m.talkerStopped) || m.rx == rxTalking || m.rx == rxRefused {
		return m.cfg.Routes[m.route].Net
	}
	return ""
}

// stuckAt returns from when the carrier counts as stuck. It is zero while the group hears it, since a group may allow
// long bursts, and the floor doesn't cut an emergency off.
func (m *Machine) stuckAt() time.Time {
	if m.rx != rxRefused {
		return time.Time{}
	}
	return m.carrierSince.Add(noiseAfter)
}

func (m *Machine) resetRx() {
	m.rx, m.talkerStopped, m.rxDeadline, m.call, m.refusal = rxIdle, false, time.Time{}, Call{}, ""
}

// measureEcho learns how long our own speech takes to return by another gateway. If the carrier was a real
// talker instead, no harm is done: people who talk right after us wait slightly longer for the floor, and
// lose nothing.
func (m *Machine) measureEcho() {
	if m.rx == rxIdle || m.talkerStopped {
		return
	}
	silentSince := m.lastUsed[m.cfg.Routes[m.route].Net]
	// The carrier may be an echo if it began and ended within maxEchoDelay of the net's last use.
	delay := m.now.Sub(silentSince)
	beganInTime := !silentSince.IsZero() && m.carrierSince.Before(silentSince.Add(maxEchoDelay))
	endedInTime := delay > 0 && delay < maxEchoDelay
	if beganInTime && endedInTime {
		m.echoDelay = max(m.echoDelay, delay*5/4) // with a margin of a quarter
	}
}

// startHang reserves the channel for a route for a while, so that an answer gets through.
func (m *Machine) startHang(route int) { m.hangRoute, m.hangUntil = route, m.now.Add(m.cfg.Hang) }

// Told handles an indication from the floor of a route's group.
func (m *Machine) Told(now time.Time, route int, i talk.Indication) []Action {
	m.beginInput(now)
	ourRequest := route == m.route && (i.Request == m.floorRequestID || i.Burst == m.floorRequestID) && !m.floorRequestID.IsZero()
	switch i.Kind {
	case talk.Granted:
		m.handleGranted(route, ourRequest)
	case talk.Denied, talk.Queued:
		if i.Kind == talk.Queued { // radios don't queue: nobody there would learn that their turn has come
			m.emit(Action{Act: LetGo, Route: route})
			i.Cause = InQueue
		}
		if !ourRequest || m.rx != rxRequesting {
			break
		}
		if m.alreadyHeard(m.cfg.Routes[route].Net) {
			m.rx = rxOwn
			break
		}
		m.refuse(i.Cause)
		m.awaitsFreeFloor = i.Cause != NoGroup
	case talk.Idle:
		if m.rx == rxRefused && m.awaitsFreeFloor && route == m.route {
			// The floor is free: ask again if the carrier outlasts any echo. The speech is kept meanwhile.
			m.rx, m.rxDeadline, m.refusal = rxMaybeEcho, now.Add(maxEchoDelay), ""
			m.beganDuringOtherSpeech = true
		}
	case talk.Revoked, talk.Ended:
		conversationEnded := i.Kind == talk.Ended && route == m.route
		if (ourRequest || conversationEnded) && m.wantsOrHasFloor() {
			m.refuse(i.Cause)
			m.awaitsFreeFloor = i.Revoked == floor.BurstPreempted
		}
	}
	m.chooseBurst()
	return m.actions
}

func (m *Machine) handleGranted(route int, ourRequest bool) {
	switch {
	case !ourRequest || !m.wantsOrHasFloor():
		m.emit(Action{Act: LetGo, Route: route})
	case m.talkerStopped: // the talker has finished, and all of their speech is here
		m.rx = rxTalking
		m.count.bursts++
		m.emit(Action{Act: Flush, Route: route})
		m.emit(Action{Act: LetGo, Route: route})
		m.startHang(route)
		m.resetRx()
	default:
		m.rx = rxTalking
		m.count.bursts++
		m.emit(Action{Act: Flush, Route: route})
	}
}

// Sending says that another of our gateways starts or stops sending a burst to a net.
func (m *Machine) Sending(now time.Time, net string, burst fusion.ID, on bool) []Action {
	m.beginInput(now)
	m.markSentElsewhere(net, burst, on)
	if on {
		m.sentByOthers[net] = true
	} else if m.sentByOthers[net] {
		delete(m.sentByOthers, net)
		m.noteSilent(net)
	}
	if m.rx == rxMaybeEcho || m.rx == rxOwn {
		m.classifyCarrier()
	}
	m.chooseBurst()
	return m.actions
}

// Busy says whether a modem hears others on a net. While it does, speech from here waits.
func (m *Machine) Busy(now time.Time, net string, on bool) []Action {
	m.beginInput(now)
	m.busy[net] = on
	m.chooseBurst()
	return m.actions
}
