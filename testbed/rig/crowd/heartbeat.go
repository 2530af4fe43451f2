package crowd

import "time"

// These times are those of wire/heartbeat.ts and phone/pace.ts.
const (
	quickPace      = 400 * time.Millisecond
	idlePace       = 5 * time.Second
	maxQuickPace   = 1500 * time.Millisecond
	paceChangeTime = 1500 * time.Millisecond
	minPongGap     = 1500 * time.Millisecond
	lookInterval   = 250 * time.Millisecond
	afterSpeech    = 20 * time.Second // the pace stays quick for this long
	maxLapses      = 4
)

// heartbeat decides when a page leaves a silent socket.
type heartbeat struct {
	welcomed, slow  bool
	interval, grace time.Duration
	giveUp          time.Time // without a welcome
	waitUntil       time.Time // as the server has asked
	heardAt, pongAt time.Time
	paceDueAt       time.Time // when a new pace must have taken effect
	speech          uint      // a bit for each slot with speech, and one for the talk key
}

func (h *heartbeat) deadline() time.Time {
	dead := later(h.heardAt, h.paceDueAt)
	if !h.welcomed {
		dead = later(dead, h.waitUntil)
	}
	dead = dead.Add(2*h.interval + h.grace + lookInterval)
	if !h.welcomed && h.giveUp.Before(dead) {
		return h.giveUp
	}
	return dead
}

func (h *heartbeat) wait(more time.Duration, now time.Time) {
	h.waitUntil, h.giveUp = now.Add(more), h.giveUp.Add(more)
}

func (h *heartbeat) follow(slow bool, now time.Time) {
	h.slow, h.interval, h.paceDueAt = slow, quickPace, now.Add(paceChangeTime)
	if slow {
		h.interval = idlePace
	}
}

// grace returns the additional silence that a page accepts after repeated lapses.
func grace(lapses []time.Time, now time.Time) time.Duration {
	allowed := 2 * quickPace
	for i, at := range lapses {
		if i > 0 && now.Sub(at) < time.Minute {
			allowed *= 2
		}
	}
	return allowed - 2*quickPace
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (l *link) armDeadline() { _ = l.socket.NetConn().SetReadDeadline(l.deadline()) } // fails only when closed

func (l *link) takePing(f *frame) {
	if l.phone.isNewPage() && l.welcomed {
		l.phone.seq = max(l.phone.seq, f.Seq)
	}
	l.locked(func() {
		if next := time.Duration(f.Next) * time.Millisecond; l.slow {
			l.interval = max(next, idlePace)
		} else if next > 0 {
			l.interval = min(next, maxQuickPace)
		}
	})
	if time.Since(l.pongAt) >= minPongGap {
		l.pongAt = time.Now()
		l.tell(fields{"t": "pong"})
	}
}

// Idle reports whether no speech has begun or ended lately.
func (p *Phone) Idle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.speechAt) >= afterSpeech
}

func (l *link) noteSpeech(slot int, on bool) {
	l.locked(func() {
		if bit := uint(1) << uint(slot); on != (l.speech&bit != 0) {
			l.speech ^= bit
			l.phone.speechAt = time.Now()
		}
	})
	l.setPace()
}

// setPace asks for quick heartbeats around speech, and for slow ones otherwise.
func (l *link) setPace() {
	if l.phone.isConsole() || l.ctx.Err() != nil {
		return
	}
	l.locked(func() {
		left := time.Until(l.phone.speechAt.Add(afterSpeech))
		if left > 0 && l.speech == 0 {
			time.AfterFunc(left, l.setPace)
		}
		if slow := left <= 0 && l.speech == 0; slow != l.slow {
			l.follow(slow, time.Now())
			l.armDeadline()
			l.tell(fields{"t": "pace", "ms": l.interval.Milliseconds()})
		}
	})
}
