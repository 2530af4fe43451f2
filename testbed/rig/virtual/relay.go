package virtual

import (
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// This file does for a Site what package relay does for a server.

// maxProposals is far more than a site proposes at one instant, unless its work never ends.
const maxProposals = 10_000

func (s *Site) handle(in queue.Input) {
	if x, is := in.(queue.Received); is && s.net.Framed != nil && s.links[x.Link] != nil {
		s.net.Framed(s.links[x.Link].Number, s.Number, len(x.Data))
	}
	s.carryOut(s.letters.Handle(s.net.Now, in))
	s.busyAt = s.net.Now
	s.wake(0)
}

func (s *Site) wake(after time.Duration) {
	at := s.net.Now.Add(after)
	if !s.wakeAt.IsZero() && !at.Before(s.wakeAt) {
		return
	}
	s.wakeAt = at
	s.net.After(after, func() {
		if s.wakeAt.Equal(at) {
			s.work()
		}
	})
}

func (s *Site) work() {
	if s.noQuorum {
		return
	}
	now := s.net.Now
	if now.Sub(s.tickedAt) >= busyTick {
		s.tick()
	}
	due, pause := s.proposeAll(), idleTick
	if now.Sub(s.busyAt) < busyFor {
		pause = busyTick - now.Sub(s.tickedAt)
	}
	if due.After(now) {
		pause = min(pause, due.Sub(now))
	}
	s.wakeAt = time.Time{}
	s.wake(pause)
}

func (s *Site) tick() {
	s.tickedAt = s.net.Now
	s.carryOut(s.letters.Handle(s.net.Now, queue.Tick{}))
	var links []tree.Link
	for _, l := range s.letters.Machine().Links() {
		links = append(links,
			tree.Link{To: l.Neighbour, Thin: l.Thin, Ready: l.Ready, Unanswered: l.Unanswered, Relays: l.Relays})
	}
	sum := tree.Sum(links)
	if s.net.Leisurely && !s.needsLook(sum) {
		s.changed = s.changed || s.net.Now.Sub(s.appliedAt) <= busyFor // a command may have started a short timer
		return
	}
	s.changed = true
	due, err := s.herald.Due(s.net.Now, s.State(), sum)
	if s.net.fail(err); len(due.Statements) > 0 {
		s.Do(command.TreeState, due)
	} else if len(links) >= 3 && s.outbox == nil { // fewer neighbours get no broadcasts
		s.handOutNetKey()
	}
}

func (s *Site) handOutNetKey() {
	var devices []tree.Set
	for _, c := range s.cards {
		devices = append(devices, c.stream.Hearers())
	}
	key, err := thin.NetKeyDue(s.State(), s.Number, s.Box(), devices)
	if s.net.fail(err); key != nil {
		s.Do(command.NetKeyAdd, *key)
	}
}

// needsLook reports whether a site of a leisurely network looks at the tree and at its record's timers now.
func (s *Site) needsLook(links tree.Links) bool {
	now := s.net.Now
	if links != s.linksSeen {
		s.linksSeen, s.linksChangedAt = links, now
	}
	if now.Sub(s.linksChangedAt) > 2*idleTick && now.Sub(s.lookedAt) < leisurelyLook {
		return false
	}
	s.lookedAt = now
	return true
}

// proposeAll applies the proposals that are due, and returns when the next one is.
func (s *Site) proposeAll() time.Time {
	for range maxProposals {
		if s.changed {
			out, err := s.letters.Sync(s.net.Now)
			s.net.fail(err)
			s.carryOut(out)
			s.changed = false
		}
		p, due := s.letters.Next(s.net.Now)
		if p == nil {
			return due
		}
		s.propose(p)
	}
	s.net.fail(fmt.Errorf("site %d proposes without end", s.Number))
	return time.Time{}
}

func (s *Site) propose(p *queue.Proposal) {
	if x, is := p.Payload.(state.RelayTaking); is && s.net.Taken != nil {
		for _, letter := range x.Letters {
			s.net.Taken(x.From, s.Number, letter)
		}
	}
	s.Do(p.Type, p.Payload)
	s.carryOut(s.letters.Settled(s.net.Now, p, nil))
}
