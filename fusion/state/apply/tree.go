package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The sites of a province form a tree, and each site keeps the whole of it. It is built from statements, two of which
// every site signs and passes on: its roll names its parent and its children, and its links name the neighbours that
// it reaches now. An entry is what a roll says of one site: number, name and key.
//
// A site is listed once a roll names it. It is a member if its release also takes part in the tree, so that
// letters can be routed to it.

// TreeSubject declares the statements from which the tree and its routes follow.
func TreeSubject() Subject {
	return Subject{
		Commands: Commands{
			command.TreeState: OnCommand[state.TreeStatements]{
				Run: (*Change).makeStatements, Class: Passing, Reserve: UseWholeReserve,
			},
			command.ReachSet: OnCommand[state.Reach]{Run: (*Change).setReach, Class: Housekeeping},
			command.PeerMeet: OnCommand[state.Meeting]{Run: (*Change).meetPeer, Reserve: UseWholeReserve},
		},
		Events: Events{"tree": EventOf[state.TreeSummary]},
		Ops:    Ops{op.TreeTold: OnOp[treeOp]{Thin: op.Later, FromSite: (*Change).takeStatements, Vital: true}},
		Again:  Resenders{state.TreeRef: func(c *Change, dest fusion.Site, _ string) { c.oweAllStatements(dest) }},
	}
}

// WithinReach returns the sites that are reachable, or to which an untried link or a carried file may lead.
func WithinReach(r tree.Routes) tree.Set { return r.Reachable.Or(r.Detour) }

// ReportsGoTo returns our parent, or the nearest site above it that we reach while the parent is cut off.
func (c *Change) ReportsGoTo() state.Peer {
	parent, routes := c.PeerOf(c.Place().Parent), state.RoutesOf(c)
	if !parent.Enrolled() || WithinReach(routes).Has(parent.Site) {
		return parent
	}
	for _, s := range state.TreeOf(c).Above(parent.Site) {
		if p := c.PeerOf(s); routes.Detour.Has(s) && p.Enrolled() {
			return p
		}
	}
	return parent
}
