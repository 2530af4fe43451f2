package overview

import (
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// thinRate is the rate in bit/s below which a link counts as thin for the tree's routes.
const thinRate = 9600

// Links names the enrolled sites that this site reaches without the tree's help, by any of its nodes. The fast
// links to the silent ones are dead, although their bearers haven't ended them yet.
func (c *Sites) Links(peers []state.Peer, silent tree.Set) (links tree.Links) {
	for _, p := range peers {
		for _, l := range c.contactWith(p.Site).Links {
			switch {
			case p.Cut != 0:
			case l.Thin && l.Down == 0 && !usable(l):
				links.Untried.Add(p.Site)
			case l.Trouble == relay.Unanswered || (!usable(l) && !viaForeignNode(l)):
			case l.Rate > thinRate:
				links.Fast.Add(p.Site)
			default:
				links.Thin.Add(p.Site)
			}
		}
	}
	links.Fast = links.Fast.Minus(silent)
	links.Thin = links.Thin.Minus(links.Fast)
	return links
}
