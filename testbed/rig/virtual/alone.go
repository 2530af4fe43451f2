package virtual

import (
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// outbox holds what a site has done with a provisional record.
type outbox struct{ held []command.Command }

// hold keeps an accepted command, as a node does. A nil outbox keeps none.
func (o *outbox) hold(cmd command.Command) {
	if o != nil && rulebook.Current.ClassOf(cmd).IsKept() {
		cmd.Flags |= command.HandedIn
		o.held = append(o.held, cmd)
	}
}

// GoAlone leaves the site one node without a quorum, which keeps its links. reunite brings the others back.
func (s *Site) GoAlone() (reunite func()) {
	committed := s.Record
	s.beginProvisional()
	return func() {
		s.Record = committed
		s.handIn(s)
	}
}

// Part returns a node that is parted from its site, and has no links yet. reunite ends it.
func (s *Site) Part() (node *Site, reunite func()) {
	const otherIDs = 1 << 31 // an ID holds 32 bits of the count
	node = &Site{Number: s.Number, Key: s.Key, Record: s.Record, net: s.net, links: make(map[queue.LinkID]*Site),
		commands: s.commands + otherIDs, stamp: s.stamp}
	node.beginProvisional()
	node.openQueues()
	return node, func() {
		node.Isolate()
		node.noQuorum = true
		s.handIn(node)
	}
}

func (s *Site) beginProvisional() {
	s.Record, s.outbox, s.changed = s.Record.Clone(), new(outbox), true
	s.net.fail(apply.BeginProvisional(s.Record, uint32(s.net.planned)))
	s.wake(0)
}

func (s *Site) handIn(from *Site) {
	held := from.outbox.held
	from.outbox, s.changed = nil, true
	for _, cmd := range held {
		s.commands++
		_ = s.applyCommand(cmd) // the site may refuse what the node took
		if s.HandInPause > 0 {
			s.net.fail(s.net.Run(s.HandInPause))
		}
	}
	s.wake(0)
}
