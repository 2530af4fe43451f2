package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site's place is its parent and the code of its administrative division. Each site tells its neighbours its own.

func (c *Change) Place() state.SitePlace {
	p, _ := kv.Get[state.SitePlace](c, state.PlaceKey())
	return p
}

// setPlace sets the site's place in the tree, and tells the other sites.
func (c *Change) setPlace(p state.SitePlace) error {
	c.Target = "site"
	self := c.Self()
	if err := state.CheckCode(p.Code); err != nil {
		return err
	}
	if self.Number == 0 || p.Parent == self.Number || p.Parent > fusion.MaxSite {
		return refuse.Bad("bad_parent", "the site above is another one, 1 to %d", fusion.MaxSite)
	}
	if p.Parent != 0 {
		above := c.PeerOf(p.Parent)
		switch {
		case above.Uninvited:
			return refuse.Conflict("bad_parent", "site %d is only linked with this one; join it with an invitation", p.Parent)
		case above.Parent == self.Number:
			return refuse.Conflict("parent_loop", "site %d names this one as the site above it", p.Parent)
		case p.Code != "" && above.Code != "" && !state.DivisionOf(p.Code).Within(state.DivisionOf(above.Code)):
			return refuse.Conflict("code_not_below", "%s does not lie in %s, the division of site %d", p.Code,
				above.Code, p.Parent)
		}
	}
	if p.Parent != c.Place().Parent {
		c.Rules.On.NeighbourChanged.Run(c, p.Parent)
	} else {
		c.findRootAnew()
	}
	c.Save(state.PlaceKey(), p)
	c.tellSite(nil)
	c.Rules.On.ParentSet.run(c)
	c.Emit("place", state.SiteName(self.Number), p)
	return nil
}

// siteOp carries a site's description of itself.
type siteOp struct {
	Name   string      `cbor:"1,keyasint"`
	Code   string      `cbor:"2,keyasint,omitempty"`
	Parent fusion.Site `cbor:"3,keyasint,omitempty"`
}

// tellSite sends this site's name and place to other sites; if to is nil, to all enrolled ones.
func (c *Change) tellSite(to []fusion.Site) {
	self := c.Self()
	p := c.Place()
	if to == nil {
		for _, p := range kv.List[state.Peer](c, table.Peer.Key()) {
			to = append(to, p.Site)
		}
	}
	for batch := range slices.Chunk(to, op.MaxAudience) {
		o := op.Op{ID: c.AnswerID("site for " + state.SiteName(batch[0])), Type: op.SiteDescribed,
			Precedence: uint8(fusion.Priority)}
		c.Send(ledger.Letter{Op: o, About: state.SiteRef, Stays: true}, siteOp{self.Name, p.Code, p.Parent}, batch)
	}
}

// describeSite applies another site's description of itself. The latest counts.
func (c *Change) describeSite(x siteOp, o *op.Op, seq uint64) error {
	if err := state.CheckName("site's name", x.Name); err != nil {
		return err
	}
	if err := state.CheckCode(x.Code); err != nil {
		return err
	}
	if x.Parent > fusion.MaxSite || x.Parent == o.Origin {
		return refuse.Bad("bad_parent", "site %d cannot be above site %d", x.Parent, o.Origin)
	}
	p := c.PeerOf(o.Origin)
	if !p.Enrolled() || !c.IsLaterOp(o, seq, p.Described) {
		return nil
	}
	if asksToBeChild(c, p.Site) {
		c.Save(state.MereNeighbourKey(p.Site), state.MereNeighbour{})
	}
	if !p.Uninvited {
		x.Parent = c.acceptedParent(p.Site, x.Parent)
	}
	if x.Parent == c.Self().Number {
		c.Rules.On.NeighbourChanged.Run(c, o.Origin)
	}
	p.Name, p.Code, p.Parent, p.Described = x.Name, x.Code, x.Parent, state.Described{Incarnation: o.Incarnation, Seq: seq}
	c.savePeer(p)
	c.Rules.On.SitesBelowChanged.Run(c, 0) // warnings in force may concern the site now
	return nil
}
