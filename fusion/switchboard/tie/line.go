package tie

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
)

const (
	tickEvery   = 20 * time.Millisecond
	repeatEvery = 250 * time.Millisecond // a status that hasn't arrived
	aliveEvery  = time.Second            // any status, if there is no speech
	// openingLimit allows for two satellite hops and several losses.
	openingLimit = 4 * time.Second
	// silenceLimit allows a bearer to notice that its link is dead, and the sites to find another route.
	silenceLimit = 20 * time.Second
	// awayAfter is when people are told that the other end is silent.
	awayAfter = 3 * aliveEvery
	// An ended line is kept, so that a late datagram doesn't ring again.
	keptFor = 10 * time.Second
)

var errGone = fusion.E(fusion.CutOff, "call_unknown", "the caller has hung up")

// line is our end of a call. It implements switchboard.Line. The switchboard is never called with mu held.
type line struct {
	lines    *Lines
	id       fusion.ID
	number   uint64
	far      switchboard.Caller
	outgoing bool
	over     atomic.Bool // it has ended; Lines reads this without mu

	mu           sync.Mutex
	in, out      *seal // in is nil until the other end is heard
	ours, theirs status
	heardAt      time.Time
	sentAt       time.Time // of anything
	statusSentAt time.Time
	endedAt      time.Time
	seat         talk.Seat
	speech       speech
	away         switchboard.Away // as the switchboard was told
}

// ID implements switchboard.Line.
func (l *line) ID() fusion.ID { return l.id }

// Caller implements switchboard.Line.
func (l *line) Caller() switchboard.Caller { return l.far }

// Unit implements talk.Leg.
func (l *line) Unit() fusion.Number { return l.far.Unit }

// Indicate implements talk.Leg. A tie line has no talk key.
func (l *line) Indicate(talk.Indication) {}

// Ringing implements switchboard.Line.
func (l *line) Ringing() { l.change(func(s *status) { s.Phase = max(s.Phase, ringing) }) }

// Answer implements switchboard.Line. The other site isn't told yet: a waiting caller's line is answered too.
func (l *line) Answer(context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ours.Phase == ended {
		return errGone
	}
	return nil
}

// Sit implements switchboard.Line.
func (l *line) Sit(seat talk.Seat, _ bool) {
	l.change(func(s *status) {
		if l.seat = seat; seat != nil {
			s.Phase = max(s.Phase, answered)
		}
	})
}

// Play implements switchboard.Line. The other end makes the tone, so that the links needn't carry it.
func (l *line) Play(t switchboard.Tone) {
	waits := t == switchboard.OnHold || t == switchboard.RingBack || t == switchboard.Waiting
	l.change(func(s *status) { s.Waits = waits && s.Phase == answered })
}

// Hang implements switchboard.Line.
func (l *line) Hang(cause switchboard.Cause) {
	var isNews bool
	l.change(func(s *status) {
		if isNews = s.Phase != ended; isNews {
			s.Phase, s.Cause, l.seat, l.endedAt = ended, cause, nil, time.Now()
		}
	})
	if isNews {
		l.over.Store(true)
		l.lines.cfg.Board.Ended(l, cause)
	}
}

// change calls f with mu held, and tells the other end if that has changed our status.
func (l *line) change(f func(*status)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.ours
	if f(&l.ours); l.ours != before || l.ours.Rev == 0 {
		l.ours.Rev++
		l.sendStatus(time.Now())
	}
}

// sendStatus is called with mu held, as is send.
func (l *line) sendStatus(now time.Time) {
	st := l.ours
	st.Has, st.Asks = l.theirs.Rev, l.theirs.Has != st.Rev
	if plain, err := command.Marshal(st); err == nil {
		l.statusSentAt = now
		l.send(kindStatus, plain, now)
	}
}

func (l *line) send(kind byte, plain []byte, now time.Time) {
	l.sentAt = now
	l.lines.cfg.Network.Route(intersite.Routed{From: l.lines.cfg.Self, To: l.far.Site, Line: l.number,
		Opens: l.in == nil, Body: l.out.close(kind, plain)})
}

// meet notes the other end. It returns false if one has answered already, as when two nodes there have got the call.
func (l *line) meet(peer uint64, in *seal) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.in != nil {
		return false
	}
	l.in, l.ours.Peer, l.ours.Setup, l.heardAt = in, peer, nil, time.Now()
	return true
}

// noWay ends a call that a site on the way has turned back. Any site could say so, so an open call isn't ended.
func (l *line) noWay() {
	l.mu.Lock()
	unheard := l.in == nil
	l.mu.Unlock()
	if unheard {
		l.Hang(switchboard.NoWay)
	}
}

// hear handles a datagram of the other end.
func (l *line) hear(r intersite.Routed) {
	now := time.Now()
	l.mu.Lock()
	kind, plain, ok := l.in.open(r.Body)
	if ok {
		l.heardAt = now
	}
	l.mu.Unlock()
	if !ok {
		return
	}
	l.change(func(s *status) { s.Rung = l.speech.rungFor(s.Rung, r.Rung, now) })
	var st status
	if kind == kindSpeech {
		l.hearSpeech(plain, now)
	} else if kind == kindStatus && command.UnmarshalLoose(plain, &st) == nil {
		l.take(st)
	}
}

// take applies a status of the other end.
func (l *line) take(st status) {
	l.mu.Lock()
	before := l.theirs
	if st.Rev > before.Rev {
		l.theirs = st
	}
	l.theirs.Has = max(before.Has, st.Has)
	now, over := l.theirs, l.ours.Phase == ended
	if st.Asks {
		l.sendStatus(time.Now())
	}
	l.mu.Unlock()
	cfg := l.lines.cfg
	if now.Rung.Format() != before.Rung.Format() {
		cfg.Reformat(l)
	}
	switch {
	case over || now.Phase <= before.Phase:
	case now.Phase >= ended:
		l.Hang(causeOf(now.Cause))
	case l.outgoing:
		cfg.Board.Answered(l, now.Phase == ringing)
	}
}

// awayAt is called with mu held.
func (l *line) awayAt(now time.Time) switchboard.Away {
	switch {
	case l.theirs.Phase != answered && l.ours.Phase != answered:
	case now.Sub(l.heardAt) > awayAfter:
		return switchboard.AwaySilent
	case l.theirs.Waits:
		return switchboard.AwayHolding
	}
	return ""
}

// tick does what is due, and reports whether the line can be forgotten.
func (l *line) tick(now time.Time) (forgotten bool) {
	l.mu.Lock()
	over, limit := l.ours.Phase == ended, silenceLimit
	if l.in == nil {
		limit = openingLimit
	}
	lost := now.Sub(l.heardAt) > limit
	repeats := l.theirs.Has != l.ours.Rev && now.Sub(l.statusSentAt) >= repeatEvery && l.theirs.Phase != ended
	if repeats || (!over && now.Sub(l.sentAt) >= aliveEvery) {
		l.sendStatus(now)
	}
	forgotten = over && now.Sub(l.endedAt) > keptFor
	away, before := l.awayAt(now), l.away
	l.away = away
	l.mu.Unlock()
	if away != before {
		l.lines.cfg.Board.SetAway(l, away)
	}
	if lost {
		l.Hang(switchboard.NoWay)
	}
	l.playWaiting(now)
	return forgotten
}
