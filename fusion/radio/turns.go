package radio

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// Speech and data often share a transceiver, and always a frequency, so they take turns. Data waits for a
// pause in the talk, but not for ever. Speech waits until data's turn ends, and then goes first. The sender
// of data keeps its turns short.

const (
	// Ordinary data may begin after such a silence. Another station calls with urgent data after 1.5 s of
	// silence, so it goes first, and the two don't collide.
	pauseOf = 3 * time.Second
	// Ordinary data waits for a pause this long at most, and then goes between two talkers.
	patience  = 20 * time.Second
	deafTo    = time.Minute            // a carrier that stays for longer is noise, not a talker
	afterData = 500 * time.Millisecond // after data's turn, waiting speech has this long to get on the air
)

// Turn is data's time on a net. Until End, no channel of ours sends there, and nothing heard there counts as
// speech.
type Turn struct {
	n         *Nets
	net       string
	speech    chan struct{}
	emergency chan struct{}
}

// Speech is closed when somebody's speech waits for this turn to end.
func (t *Turn) Speech() <-chan struct{} { return t.speech }

// Emergency is closed when an emergency waits. The turn must then end at once, at whatever cost.
func (t *Turn) Emergency() <-chan struct{} { return t.emergency }

// nobody is the burst ID that stands for data.
var nobody fusion.ID

// claim is data that waits for its turn.
type claim struct {
	urgent  bool
	since   time.Time
	granted *Turn
	stir    chan struct{} // signals a change
}

// shared is the state of a net that carries data too. It is never removed, since nets are few.
type shared struct {
	turn   *Turn // the data that is on the air
	claims []*claim
	heard  map[*Channel]time.Time // the channels that hear a talker there, and since when
	busy   time.Time              // since when a modem hears others; zero: it doesn't
	quiet  time.Time              // when the last talker stopped
	first  time.Time              // until then only speech may begin
}

// due returns when a claim may have the net if nothing changes.
func (s *shared) due(c *claim) time.Time {
	at := c.since
	if !c.urgent {
		at = s.quiet.Add(pauseOf)
		if late := c.since.Add(patience); late.Before(at) {
			at = late
		}
	}
	for _, since := range s.heard {
		at = later(at, since.Add(deafTo))
	}
	if !s.busy.IsZero() {
		at = later(at, s.busy.Add(deafTo))
	}
	return later(at, s.first)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// next returns the claim whose turn it is, urgent ones first, or nil.
func (s *shared) next(now time.Time) (best *claim) {
	for _, c := range s.claims {
		if !s.due(c).After(now) && (best == nil || c.urgent && !best.urgent) {
			best = c
		}
	}
	return best
}

// of returns the shared state of a net, and creates it if needed. n.mu is held.
func (n *Nets) of(net string) *shared {
	s := n.shared[net]
	if s == nil {
		s = &shared{heard: make(map[*Channel]time.Time)}
		n.shared[net] = s
	}
	return s
}

// Turn waits for data's turn on a net. Urgent data goes as soon as the current talker has finished.
func (n *Nets) Turn(ctx context.Context, net string, urgent bool) (*Turn, error) {
	c := &claim{urgent: urgent, since: time.Now(), stir: make(chan struct{}, 1)}
	n.mu.Lock()
	s := n.of(net)
	s.claims = append(s.claims, c)
	n.mu.Unlock()
	for {
		n.mu.Lock()
		n.pass(net)
		granted, at := c.granted, s.due(c)
		if granted == nil && ctx.Err() != nil {
			s.claims = slices.DeleteFunc(s.claims, func(x *claim) bool { return x == c })
			n.mu.Unlock()
			return nil, ctx.Err()
		}
		n.mu.Unlock()
		if granted != nil {
			return granted, nil
		}
		var due <-chan time.Time // nil if it is due already: the current user of the net wakes the claim
		if wait := time.Until(at); wait > 0 {
			due = time.After(wait)
		}
		select {
		case <-c.stir:
		case <-due:
		case <-ctx.Done():
		}
	}
}

// Begun says that a modem is on the air already, because another station has called it. Any speech of ours on
// the net ends. If data has the turn already, Begun returns that turn.
func (n *Nets) Begun(net string) *Turn {
	n.mu.Lock()
	defer n.mu.Unlock()
	if t := n.of(net).turn; t != nil {
		return t
	}
	if h := n.here[net]; h != nil {
		h.c.note(event{kind: yields})
		delete(n.here, net)
	}
	return n.begin(net)
}

// Busy says whether a modem hears others on a net, be it speech or data. While it does, nobody here talks
// over them except in an emergency.
func (n *Nets) Busy(net string, on bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.of(net)
	if on == !s.busy.IsZero() {
		return
	}
	if s.busy = (time.Time{}); on {
		since := time.Now()
		s.busy = since
		time.AfterFunc(deafTo, func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			if s.busy.Equal(since) { // it is noise, and must not hold anybody up
				n.tellBusy(net, false)
			}
		})
	}
	n.tellBusy(net, on)
	n.stir(net)
}

func (n *Nets) tellBusy(net string, on bool) {
	for c := range n.all {
		c.note(event{kind: netBusy, net: net, on: on})
	}
}

// begin gives the net to data. n.mu is held.
func (n *Nets) begin(net string) *Turn {
	t := &Turn{n: n, net: net, speech: make(chan struct{}), emergency: make(chan struct{})}
	n.of(net).turn = t
	n.tell(net, nobody, true, nil)
	n.share(net, nobody, true)
	return t
}

// End releases the net. Further calls do nothing.
func (t *Turn) End() {
	n := t.n
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.of(t.net)
	if s.turn != t {
		return
	}
	s.turn = nil
	if closed(t.speech) {
		s.first = time.Now().Add(afterData)
	}
	if len(n.others[t.net]) == 0 {
		n.tell(t.net, nobody, false, nil)
	}
	n.share(t.net, nobody, false)
	n.stir(t.net)
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// stir calls pass after a change, and wakes the claims so that they compute their time again. n.mu is held.
func (n *Nets) stir(net string) {
	n.pass(net)
	if s := n.shared[net]; s != nil {
		for _, c := range s.claims {
			c.wake()
		}
	}
}

// pass gives the net to data if it is free and data's turn. n.mu is held.
func (n *Nets) pass(net string) {
	s := n.shared[net]
	if s == nil || len(s.claims) == 0 {
		return
	}
	if c := s.next(time.Now()); c != nil && n.here[net] == nil && s.turn == nil && len(n.others[net]) == 0 {
		s.claims = slices.DeleteFunc(s.claims, func(x *claim) bool { return x == c })
		c.granted = n.begin(net)
		c.wake()
	}
}

func (c *claim) wake() { jobs.Poke(c.stir) }

// yieldsTo reports whether speech must wait for data, which is on the air or due between two talkers. n.mu is
// held.
func (n *Nets) yieldsTo(net string, emergency bool) bool {
	s := n.shared[net]
	return s != nil && (s.turn != nil || !emergency && s.next(time.Now()) != nil)
}

// waits says that a channel has speech for a net but can't send it, because the net is in use.
func (n *Nets) waits(net string, emergency bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.shared[net]
	if s == nil || s.turn == nil {
		return
	}
	if !closed(s.turn.speech) {
		close(s.turn.speech)
	}
	if emergency && !closed(s.turn.emergency) {
		close(s.turn.emergency)
	}
}

// hears says whether a channel hears somebody on a net.
func (n *Nets) hears(net string, c *Channel, on bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.of(net)
	if on {
		s.heard[c] = time.Now()
		return
	}
	delete(s.heard, c)
	s.quiet = time.Now()
	n.stir(net)
}
