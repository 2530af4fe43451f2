package intersite

import "time"

// A link rests while neither end needs it: no heartbeats (control messages without news) are sent, and the bearer's own
// keep-alives watch it. Both ends must agree first, or one would take the other's silence for a failure.

// pace is what a control message says about heartbeats.
type pace uint8

const (
	needsBeats pace = iota // also what older releases say
	mayRest                // the sender needs no heartbeats, but sends them until the other end needs none either
	resting                // the sender has stopped, and wants no answer
)

// ridesFor is how long a link stays awake after the Rider has sent video on it.
const ridesFor = 5 * time.Second

// needsBeats reports whether this end must notice at once that the link fails.
func (l *session) needsBeats(now time.Time) bool {
	return !l.up || l.speechMayCross || len(l.interests.unacked) > 0 || l.busy() || l.out.ridden(now) ||
		l.bridge.disputed.Load().Has(l.site)
}

// updatePace lets the link rest, or wakes it.
func (l *session) updatePace(now time.Time) {
	was := l.pace
	switch {
	case l.needsBeats(now):
		l.pace = needsBeats
	case l.theirPace == needsBeats || !l.settingsKnown():
		l.pace = mayRest
	default:
		l.pace = resting
	}
	if was == resting && l.pace != resting {
		l.heardAt, l.nextBeat = now.Add(l.delay), time.Time{} // silence counts from when the neighbour knows
	}
	if was != resting && l.pace == resting {
		l.nextBeat = time.Time{}
	}
}

// The bits of controlMessage.Echo.
const (
	echoAside = 1 << iota
	echoTree
)

func echoOf(aside, inTree bool) (echo uint8) {
	if aside {
		echo |= echoAside
	}
	if inTree {
		echo |= echoTree
	}
	return echo
}

// settingsKnown reports whether the neighbour has echoed our Aside and Tree (see controlMessage). The link must not
// rest before that, since nothing would repeat them if they were lost.
func (l *session) settingsKnown() bool { return l.theirEcho == echoOf(l.weSaidStandby, l.weSaidTree) }

// handlePace notes the neighbour's pace. A resting end answers until the other one rests too.
func (l *session) handlePace(msg controlMessage) {
	l.theirPace, l.theirEcho = msg.Pace, msg.Echo
	if msg.PeerLife != l.life {
		l.theirPace = needsBeats // the neighbour doesn't know yet that we have started afresh
	}
	if l.pace == resting && msg.Pace != resting {
		l.nextBeat = time.Time{}
	}
}

// beatDue reports whether a control message must be sent even without news.
func (l *session) beatDue(now time.Time) bool {
	return l.nextBeat.IsZero() || (l.pace != resting && !l.nextBeat.After(now))
}

// ridden reports whether pictures or calls were sent lately.
func (s *outbound) ridden(now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return now.Sub(s.riderMaySendAt) < ridesFor || len(s.calls) > 0
}
