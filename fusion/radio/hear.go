package radio

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
)

const (
	// After a talker has stopped, the floor has this long to answer their request.
	answerWithin = 2 * time.Second
	// Our own speech may take up to this long to return by another gateway. A later carrier is a talker.
	maxEchoDelay = 1500 * time.Millisecond
)

// These causes, besides those of the floor, say why somebody on the radio side isn't heard.
const (
	NoGroup = "no_group" // the net has no group here
	InQueue = "busy"     // somebody else talks
)

// Carrier says that somebody talks on the radio side. It may be repeated when more is known about the same
// call.
func (m *Machine) Carrier(now time.Time, c Call) []Action {
	m.step(now)
	if !m.up {
		return m.acts
	}
	if m.rx != rxIdle && !m.talkerStopped {
		m.updateCall(c)
		return m.acts
	}
	m.call = c
	if m.rx == rxIdle {
		m.route = m.routeOf(c)
		m.rx, m.refusal = rxMaybeEcho, ""
		m.began = now
		if m.route < 0 {
			m.route = 0
			m.refuse(NoGroup)
		}
		m.classifyCarrier()
	}
	if m.talkerStopped { // they pressed again before the floor answered, so both presses are one burst
		m.talkerStopped, m.rxAt = false, time.Time{}
	}
	m.choose()
	return m.acts
}

// updateCall updates a call with new information. If it turns out to be an emergency, the floor is requested
// again.
func (m *Machine) updateCall(c Call) {
	urgent := c.Emergency && !m.call.Emergency
	m.call = c
	if urgent && m.cfg.MayEmergency &&
		(m.rx == rxRequesting || m.rx == rxTalking || m.rx == rxRefused && m.refusal != NoGroup) {
		m.requestFloor()
	}
}

// routeOf chooses the route of a call. Of the routes that fit its address it takes the one that spoke last,
// or else the most important.
func (m *Machine) routeOf(c Call) int {
	best := -1
	for i, r := range m.cfg.Routes {
		switch {
		case c.Address != 0 && r.Address != 0 && r.Address != c.Address:
		case i == m.hangRoute && m.hangUntil.After(m.now):
			return i
		case best < 0 || r.Priority > m.cfg.Routes[best].Priority:
			best = i
		}
	}
	return best
}

// classifyCarrier classifies a carrier: our own echo, a talker whom another gateway brings already, or a new
// talker.
func (m *Machine) classifyCarrier() {
	if m.rx == rxRequesting && m.talkerStopped { // the floor didn't answer in time
		m.do(Action{Act: LetGo, Route: m.route})
		m.resetRx()
	}
	if m.rx != rxOwn && m.rx != rxMaybeEcho {
		return
	}
	net := m.cfg.Routes[m.route].Net
	if m.covered(net) {
		if m.rx == rxMaybeEcho {
			m.count.echoes++
		}
		m.rx, m.rxAt = rxOwn, time.Time{}
		return
	}
	stop := m.lastUsed[net]
	if !m.cfg.Duplex && m.unkeyed.After(stop) {
		stop = m.unkeyed
	}
	if until := stop.Add(max(m.cfg.Echo, m.echoDelay)); !stop.IsZero() && until.After(m.now) {
		m.rx, m.rxAt = rxMaybeEcho, until
		return
	}
	m.requestFloor()
}

// covered reports whether speech on a net is our own, or already reaches us through another gateway.
func (m *Machine) covered(net string) bool {
	if m.sentByOthers[net] || !m.cfg.Duplex && m.tx != txOff {
		return true
	}
	for i := range m.streams {
		if s := &m.streams[i]; s.info.Net == net && s.ended.IsZero() {
			return true
		}
	}
	return false
}

func (m *Machine) requestFloor() {
	m.rx, m.rxAt, m.burst = rxRequesting, time.Time{}, m.newID()
	m.do(Action{Act: Ask, Route: m.route, Burst: m.burst, Emergency: m.call.Emergency && m.cfg.MayEmergency})
}

func (m *Machine) refuse(why string) {
	m.rx, m.rxAt, m.refusal = rxRefused, time.Time{}, why
	m.count.refused++
	m.do(Action{Act: Shut, Route: m.route, Cause: why})
	if m.talkerStopped {
		m.resetRx()
	}
}

// Gone says that the talker on the radio side has stopped.
func (m *Machine) Gone(now time.Time) []Action {
	m.step(now)
	m.measureEcho()
	switch m.rx {
	case rxIdle:
	case rxRequesting:
		if !m.talkerStopped {
			m.talkerStopped, m.rxAt = true, now.Add(answerWithin)
		}
	case rxTalking:
		m.do(Action{Act: LetGo, Route: m.route})
		m.startHang(m.route)
		m.resetRx()
	default:
		m.resetRx()
	}
	m.choose()
	return m.acts
}

// heardNet returns the net on which somebody talks, or "".
func (m *Machine) heardNet() string {
	if m.rx == rxRequesting && !m.talkerStopped || m.rx == rxTalking || m.rx == rxRefused {
		return m.cfg.Routes[m.route].Net
	}
	return ""
}

func (m *Machine) resetRx() {
	m.rx, m.talkerStopped, m.rxAt, m.call, m.refusal = rxIdle, false, time.Time{}, Call{}, ""
}

// measureEcho learns how long our own speech takes to return by another gateway. If it was a real talker
// instead, no harm is done: people who talk right after us wait slightly longer for the floor, and lose
// nothing.
func (m *Machine) measureEcho() {
	if m.rx == rxIdle || m.talkerStopped {
		return
	}
	stop := m.lastUsed[m.cfg.Routes[m.route].Net]
	if after := m.now.Sub(stop); !stop.IsZero() && m.began.Before(stop.Add(maxEchoDelay)) && after > 0 &&
		after < maxEchoDelay {
		m.echoDelay = max(m.echoDelay, after*5/4)
	}
}

// startHang reserves the channel for a route for a while, so that an answer gets through.
func (m *Machine) startHang(route int) { m.hangRoute, m.hangUntil = route, m.now.Add(m.cfg.Hang) }

// Told handles an indication from the floor of a route's group.
func (m *Machine) Told(now time.Time, route int, i talk.Indication) []Action {
	m.step(now)
	mine := route == m.route && (i.Request == m.burst || i.Burst == m.burst) && !m.burst.IsZero()
	switch i.Kind {
	case talk.Granted:
		m.granted(route, mine)
	case talk.Denied, talk.Queued:
		if i.Kind == talk.Queued { // radios don't queue: nobody there would learn that their turn has come
			m.do(Action{Act: LetGo, Route: route})
			i.Cause = InQueue
		}
		if !mine || m.rx != rxRequesting {
			break
		}
		if m.covered(m.cfg.Routes[route].Net) {
			m.rx = rxOwn
			break
		}
		m.refuse(i.Cause)
	case talk.Revoked, talk.Ended:
		if (mine || i.Kind == talk.Ended && route == m.route) && (m.rx == rxTalking || m.rx == rxRequesting) {
			m.refuse(i.Cause)
		}
	}
	m.choose()
	return m.acts
}

func (m *Machine) granted(route int, mine bool) {
	switch {
	case !mine || m.rx != rxRequesting && m.rx != rxTalking:
		m.do(Action{Act: LetGo, Route: route})
	case m.talkerStopped: // the talker has finished, and all of their speech is here
		m.rx = rxTalking
		m.count.bursts++
		m.do(Action{Act: Flush, Route: route})
		m.do(Action{Act: LetGo, Route: route})
		m.startHang(route)
		m.resetRx()
	default:
		m.rx = rxTalking
		m.count.bursts++
		m.do(Action{Act: Flush, Route: route})
	}
}

// Sending says that another of our gateways starts or stops sending a burst to a net.
func (m *Machine) Sending(now time.Time, net string, burst fusion.ID, on bool) []Action {
	m.step(now)
	m.markServed(net, burst, on)
	if on {
		m.sentByOthers[net] = true
	} else if m.sentByOthers[net] {
		delete(m.sentByOthers, net)
		m.noteSilent(net)
	}
	if m.rx == rxMaybeEcho || m.rx == rxOwn {
		m.classifyCarrier()
	}
	m.choose()
	return m.acts
}

// Busy says whether a modem hears others on a net. While it does, speech from here waits.
func (m *Machine) Busy(now time.Time, net string, on bool) []Action {
	m.step(now)
	m.busy[net] = on
	m.choose()
	return m.acts
}
