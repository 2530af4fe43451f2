package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A unit that stands still may report nothing. So its last fix is fed again when new sites above may see it.

const (
	renewedAtOnce = 32            // fixes; finding each one's audience may take a millisecond
	catchUpLife   = 30 * feedLife // an older fix isn't fed again
)

func fixRenewalKey() kv.Key { return tFixRelay.Named("r") } // fixRenewal

// fixRenewal is the work of going through the fixes of our own units.
type fixRenewal struct {
	Above tree.Set      `cbor:"1,keyasint"` // the members for which it was begun
	Next  fusion.Number `cbor:"2,keyasint"`
	Done  bool          `cbor:"3,keyasint,omitempty"`
}

// renewalOf returns a new renewal if the sites above have changed.
func renewalOf(r kv.Source, t *tree.Tree) fixRenewal {
	self, _ := kv.Get[Site](r, tSite.Key())
	above := tree.SetOf(t.Above(self.Number)...).And(t.Members)
	if x, there := kv.Get[fixRenewal](r, fixRenewalKey()); there && x.Above == above {
		return x
	}
	return fixRenewal{Above: above, Next: fusion.NewNumber(self.Number, 0)}
}

func (c *change) renewFixesLater() { c.Delete(kv.Keys(c, fixRenewalKey(), 1)...) }

// renewFixesFor is called when the sites of a group change.
func (c *change) renewFixesFor(group fusion.Number, before, now []fusion.Site) {
	isNew := func(s fusion.Site) bool { return slices.Contains(now, s) && !slices.Contains(before, s) }
	if slices.ContainsFunc(treeOf(c).Above(c.self().Number), isNew) && kv.Any(c, tMember.Of(group)) {
		c.renewFixesLater()
	}
}

// renewFixes does one command's share of the renewal.
func (c *change) renewFixes() {
	x, self := renewalOf(c, treeOf(c)), c.self().Number
	if x.Done {
		return
	}
	var fixes []Fix
	kv.Each(c, tFix.Key(), tFix.Of(x.Next), ascending, func(_ kv.Key, f Fix) bool {
		if f.Unit.Site() != self {
			return false
		}
		fixes = append(fixes, f)
		return len(fixes) < renewedAtOnce
	})
	for _, f := range fixes {
		if x.Next = f.Unit + 1; c.at()-f.At < catchUpLife {
			c.renewFix(f)
		}
	}
	x.Done = len(fixes) < renewedAtOnce
	if first := fusion.NewUndialled(self, 1); x.Done && x.Next < first && highestUndialled(c) >= first {
		x.Done, x.Next = false, first
	}
	c.Save(fixRenewalKey(), x)
}

// renewFix keeps the fix's former audience, since only a larger one replaces it at other sites.
func (c *change) renewFix(f Fix) {
	x, shared := c.ownSharedFix(f, c.sitesSeeingUnit(f.Unit))
	if !shared {
		return
	}
	if old, _ := kv.Get[fedFix](c, fedFixKey(f.Unit)); old.Shared.Fix.At == f.At {
		x.Audience = x.Audience.Or(old.Shared.Audience)
	}
	c.feedFix(x)
}
