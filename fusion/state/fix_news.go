package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	// MaxFixes limits the fixes of one FixNews.
	MaxFixes = 256
	// watchLife is how long a FixWatch lasts.
	watchLife = Millis(3 * 60e3)
)

// FixNews is what a node has learned of locations. The node has checked the signatures.
type FixNews struct {
	Fixes   []SharedFix `cbor:"1,keyasint,omitempty"`
	Watches []FixWatch  `cbor:"2,keyasint,omitempty"`
	// Framed and Unframed are added to FixRoutes.Framed, and taken from it.
	Framed   tree.Set `cbor:"3,keyasint"`
	Unframed tree.Set `cbor:"4,keyasint"`
}

// FixWatch names the sites at which somebody looks at locations.
type FixWatch struct {
	By    fusion.Site `cbor:"1,keyasint"` // this site, or the neighbour that asks for them
	Sites tree.Set    `cbor:"2,keyasint"`
	At    Millis      `cbor:"3,keyasint,omitempty"` // set by the record
}

// FixRoutes has all that decides where fixes go.
type FixRoutes struct {
	Tree    *tree.Tree
	Routes  tree.Routes
	Framed  tree.Set                 // the members whose last fast link to us carried our own frames
	Watches map[fusion.Site]tree.Set // by FixWatch.By
	// Renewing asks for a FixNews, even an empty one: see renewFixes.
	Renewing bool
}

// takeFixNews skips a bad fix, so that it doesn't hold up the others.
func (c *change) takeFixNews(x FixNews) error {
	if len(x.Fixes) > MaxFixes {
		return bad("bad_payload", "more than %d locations at once", MaxFixes)
	}
	t, self := treeOf(c), c.self().Number
	for _, s := range x.Fixes {
		home := s.Fix.Unit.Site()
		if home == self || !t.Members.Has(s.Signer) || !t.Within(home, s.Signer) || s.Fix.Check(c.at()) != nil {
			continue
		}
		c.feedFix(s)
		if s.Audience.Has(self) {
			c.extendTrack(s.Fix)
			c.saveFix(s.Fix)
			c.askNameOnMap(s.Fix.Unit)
		}
	}
	for _, w := range x.Watches {
		w.At = c.at()
		c.Save(fixWatchesKey().Site(w.By), w)
	}
	if !x.Framed.Or(x.Unframed).Empty() {
		c.Save(framedKey(), framedSites(c).Or(x.Framed).Minus(x.Unframed))
	}
	c.renewFixes()
	return nil
}

func framedSites(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, framedKey())
	return sites
}

// beyondFeed returns those of some sites that get fixes as ops: the neighbours that no batch reaches. While a
// unit calls for help, so do such sites further above.
func (c *change) beyondFeed(unit fusion.Number, sites []fusion.Site) []fusion.Site {
	routes, framed, far := routesOf(c), framedSites(c), farSites(c)
	linked := linksOf(c, c.self().Number).Fast
	if !far.Empty() && hasOpenAlert(c, unit) {
		far = far.Minus(tree.SetOf(treeOf(c).Above(unit.Site())...))
	}
	return slices.DeleteFunc(sites, func(s fusion.Site) bool {
		if far.Has(s) {
			return true
		}
		if linked.Has(s) && routes.Fast.Has(s) {
			return framed.Has(s)
		}
		// We can't see whether the links beyond a configured forwarder carry batches.
		forwarded := routes.Next.Get(s) != s && len(c.neighbour(s).Via) > 0
		return !forwarded && routes.Fast.Has(s) && framed.Has(routes.Next.Get(s))
	})
}

// FixRoutes returns what decides where fixes go now.
func (v *View) FixRoutes(now Millis) (FixRoutes, error) {
	return kv.Ask(v.r, func(r kv.Source) FixRoutes {
		x := FixRoutes{Tree: treeOf(r), Routes: routesOf(r), Framed: framedSites(r), Watches: map[fusion.Site]tree.Set{}}
		x.Renewing = !renewalOf(r, x.Tree).Done
		for _, w := range kv.List[FixWatch](r, fixWatchesKey()) {
			if max(now-w.At, w.At-now) < watchLife { // the clock may have been set back
				x.Watches[w.By] = w.Sites
			}
		}
		return x
	})
}

// MemberKey returns the key of another member of the tree. It is nil if the site is no member, is cut out, or is
// enrolled here with another key.
func (v *View) MemberKey(t *tree.Tree, s fusion.Site) ([]byte, error) {
	return kv.Ask(v.r, func(r kv.Source) []byte {
		if !t.Members.Has(s) {
			return nil
		}
		e := entryOf(r, t, s)
		if p, near := kv.Get[Peer](r, tPeer.OfSite(s)); near && (!p.enrolled() || p.identity() != e.Identity) {
			return nil
		}
		return e.Key[:]
	})
}
