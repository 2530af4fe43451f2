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
	pauseBeforeData = 3 * time.Second
	// Ordinary data waits for a pause this long at most, and then goes between two talkers.
	maxDataWait     = 20 * time.Second
	noiseAfter      = time.Minute            // a carrier that stays for longer is noise, not a talker
	speechHeadStart = 500 * time.Millisecond // after data's turn, waiting speech has this long to get on the air
)

// Turn is data's time on a net. Until End, no channel of ours sends there, and nothing heard there counts as
// speech.
type Turn struct {
	nets      *Nets
	net       string
	speech    chan struct{}
	emergency chan struct{}
}

// Speech is closed when somebody's speech waits for this turn to end.
func (t *Turn) Speech() <-chan struct{} { return t.speech }

// Emergency is closed when an emergency waits. The turn must then end at once, at whatever cost.
func (t *Turn) Emergency() <-chan struct{} { return t.emergency }

// dataBurst is the burst ID that stands for data.
var dataBurst fusion.ID

// dataRequest is data that waits for its turn.
type dataRequest struct {
	urgent  bool
	since   time.Time
	granted *Turn
	changed chan struct{} // signals a change
}

// sharedNet is the state of a net that carries data too. It is never removed, since nets are few.
type sharedNet struct {
	turn            *Turn // the data that is on the air
	requests        []*dataRequest
	heard           map[*Channel]time.Time // the channels that hear a talker there, and since when
	busySince       time.Time              // since when a modem hears others; zero: it doesn't
	quietSince      time.Time              // when the last talker stopped
	speechOnlyUntil time.Time              // until then only speech may begin
}

// due returns when a request may have the net if nothing changes.
func (s *sharedNet) due(c *dataRequest) time.Time {
	at := c.since
	if !c.urgent {
		at = s.quietSince.Add(pauseBeforeData)
		if deadline := c.since.Add(maxDataWait); deadline.Before(at) {
			at = deadline
		}
	}
	for _, since := range s.heard {
		at = later(at, since.Add(noiseAfter))
	}
	if !s.busySince.IsZero() {
		at = later(at, s.busySince.Add(noiseAfter))
	}
	return later(at, s.speechOnlyUntil)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// next returns the request whose turn it is, urgent ones first, or nil.
func (s *sharedNet) next(now time.Time) (best *dataRequest) {
	for _, c := range s.requests {
		if !s.due(c).After(now) && (best == nil || (c.urgent && !best.urgent)) {
			best = c
		}
	}
	return best
}

// sharedNet returns the shared state of a net, and creates it if needed. n.mu is held.
func (n *Nets) sharedNet(net string) *sharedNet {
	s := n.shared[net]
	if s == nil {
		s = &sharedNet{heard: make(map[*Channel]time.Time)}
		n.shared[net] = s
	}
	return s
}

// Turn waits for data's turn on a net. Urgent data goes as soon as the current talker has finished.
func (n *Nets) Turn(ctx context.Context, net string, urgent bool) (*Turn, error) {
	c := &dataRequest{urgent: urgent, since: time.Now(), changed: make(chan struct{}, 1)}
	n.mu.Lock()
	s := n.sharedNet(net)
	s.requests = append(s.requests, c)
	n.mu.Unlock()
	for {
		n.mu.Lock()
		n.grantToData(net)
		granted, at := c.granted, s.due(c)
		if granted == nil && ctx.Err() != nil {
			s.requests = slices.DeleteFunc(s.requests, func(x *dataRequest) bool { return x == c })
			n.mu.Unlock()
			return nil, ctx.Err()
		}
		n.mu.Unlock()
		if granted != nil {
			return granted, nil
		}
		var due <-chan time.Time // nil if it is due already: the current user of the net wakes the request
		if wait := time.Until(at); wait > 0 {
			due = time.After(wait)
		}
		select {
		case <-c.changed:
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
	if t := n.sharedNet(net).turn; t != nil {
		return t
	}
	if h := n.holders[net]; h != nil {
		h.channel.post(event{kind: onYield})
		delete(n.holders, net)
	}
	return n.beginTurn(net)
}

// Busy says whether a modem hears others on a net, be it speech or data. While it does, nobody here talks
// over them except in an emergency.
func (n *Nets) Busy(net string, on bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sharedNet(net)
	wasBusy := !s.busySince.IsZero()
	if on == wasBusy {
		return
	}
	s.busySince = time.Time{}
	if on {
		since := time.Now()
		s.busySince = since
		time.AfterFunc(noiseAfter, func() {
			n.mu.Lock()
			defer n.mu.Unlock()
			if s.busySince.Equal(since) { // it is noise, and must not hold anybody up
				n.notifyBusy(net, false)
			}
		})
	}
	n.notifyBusy(net, on)
	n.reconsider(net)
}

func (n *Nets) notifyBusy(net string, on bool) {
	for c := range n.channels {
		c.post(event{kind: onNetBusy, net: net, on: on})
	}
}

// beginTurn gives the net to data. n.mu is held.
func (n *Nets) beginTurn(net string) *Turn {
	t := &Turn{nets: n, net: net, speech: make(chan struct{}), emergency: make(chan struct{})}
	n.sharedNet(net).turn = t
	n.notifyChannels(net, dataBurst, true, nil)
	n.share(net, dataBurst, true)
	return t
}

// End releases the net. Further calls do nothing.
func (t *Turn) End() {
	n := t.nets
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sharedNet(t.net)
	if s.turn != t {
		return
	}
	s.turn = nil
	if isClosed(t.speech) {
		s.speechOnlyUntil = time.Now().Add(speechHeadStart)
	}
	if len(n.remoteSenders[t.net]) == 0 {
		n.notifyChannels(t.net, dataBurst, false, nil)
	}
	n.share(t.net, dataBurst, false)
	n.reconsider(t.net)
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// reconsider calls grantToData after a change, and wakes the requests so that they compute their time again.
// n.mu is held.
func (n *Nets) reconsider(net string) {
	n.grantToData(net)
	if s := n.shared[net]; s != nil {
		for _, c := range s.requests {
			c.wake()
		}
	}
}

// grantToData gives the net to data if it is free and data's turn. n.mu is held.
func (n *Nets) grantToData(net string) {
	s := n.shared[net]
	if s == nil || len(s.requests) == 0 {
		return
	}
	free := n.holders[net] == nil && s.turn == nil && len(n.remoteSenders[net]) == 0
	if c := s.next(time.Now()); c != nil && free {
		s.requests = slices.DeleteFunc(s.requests, func(x *dataRequest) bool { return x == c })
		c.granted = n.beginTurn(net)
		c.wake()
	}
}

func (c *dataRequest) wake() { jobs.Poke(c.changed) }

// yieldsToData reports whether speech must wait for data, which is on the air or due between two talkers.
// n.mu is held.
func (n *Nets) yieldsToData(net string, emergency bool) bool {
	s := n.shared[net]
	return s != nil && (s.turn != nil || (!emergency && s.next(time.Now()) != nil))
}

// speechWaits says that a channel has speech for a net but can't send it, because the net is in use.
func (n *Nets) speechWaits(net string, emergency bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.shared[net]
	if s == nil || s.turn == nil {
		return
	}
	if !isClosed(s.turn.speech) {
		close(s.turn.speech)
	}
	if emergency && !isClosed(s.turn.emergency) {
		close(s.turn.emergency)
	}
}

// setHearing says whether a channel hears somebody on a net.
func (n *Nets) setHearing(net string, c *Channel, on bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sharedNet(net)
	if on {
		s.heard[c] = time.Now()
		return
	}
	delete(s.heard, c)
	s.quietSince = time.Now()
	n.reconsider(net)
}
