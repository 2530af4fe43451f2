package link

import "time"

// turnOwner says who may send on a half-duplex path.
type turnOwner uint8

const (
	nobody turnOwner = iota // either end may begin
	ours
	theirs // until deadline
)

// turn is the state of a half-duplex path.
type turn struct {
	owner     turnOwner
	notBefore time.Time // while nobody has the turn: when we may begin
	deadline  time.Time // while it is theirs: when it ends if they send nothing
	used      int       // octets that we have sent in our turn
	spoke     bool      // the other end has sent something in its turn
}

// mayTalk reports whether we may send a frame.
func (m *Machine) mayTalk(now time.Time) bool {
	t := &m.turn
	if t.owner == theirs {
		if now.Before(t.deadline) {
			return false
		}
		m.giveUp(now)
	}
	if t.owner == nobody {
		if now.Before(t.notBefore) {
			return false
		}
		t.used = 0
	}
	return true
}

// giveUp ends the other end's turn, because it didn't answer or didn't pass the turn back.
func (m *Machine) giveUp(now time.Time) {
	t := &m.turn
	t.owner, t.notBefore = nobody, now
	if !t.spoke {
		m.misses++
		t.notBefore = now.Add(m.backoff())
		m.helloAt = t.notBefore
		m.pollAll(t.notBefore) // then ask what has arrived
	}
}

// fallSilent ends our turn when we have nothing to send.
func (m *Machine) fallSilent(now time.Time) {
	if m.turn.owner == ours {
		m.freePath(now)
	}
}

// freePath frees the path. The end with Config.Caller may begin first.
func (m *Machine) freePath(now time.Time) {
	m.turn.owner, m.turn.notBefore = nobody, now.Add(m.cfg.RoundTrip)
	if !m.cfg.Caller {
		m.turn.notBefore = m.turn.notBefore.Add(m.airTime(2 * FrameSize))
	}
}

// handOver marks a frame as the last one of our turn, if nothing follows or the turn was long enough.
func (m *Machine) handOver(now time.Time, f *frame, size int) {
	if !m.cfg.HalfDuplex {
		return
	}
	t := &m.turn
	sentAt := now.Add(m.airTime(size))
	t.owner, t.used = ours, t.used+size
	_, more := m.choose(sentAt)
	if more && t.used+FrameSize <= turnOctets {
		return
	}
	f.endsTurn = true
	if m.Idle() && !f.wantsAnswer { // we expect no answer
		m.freePath(sentAt)
		return
	}
	t.owner, t.spoke = theirs, false
	t.deadline = sentAt.Add(m.cfg.RoundTrip + m.airTime(2*FrameSize))
}

// updateTurn updates the turn after a frame from the other end.
func (m *Machine) updateTurn(now time.Time, endsTurn bool) {
	if !m.cfg.HalfDuplex {
		return
	}
	t := &m.turn
	if endsTurn {
		t.owner, t.used = ours, 0
		m.reportAll() // tell the other end what has arrived
		return
	}
	t.owner, t.spoke = theirs, true
	t.deadline = now.Add(m.cfg.RoundTrip + m.airTime(FrameSize))
}
