package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A site may write into another site's group before we know that the home site shares it with them. Such an
// op waits for the home site's definition, or it would be lost. It is refused if the home site has ended the
// sharing.

// shareRef names what such an op waits for.
func shareRef(group fusion.Number, s fusion.Site) string {
	return sharesRef(group) + siteName(s)
}

func sharesRef(group fusion.Number) string { return "share " + group.String() + "/" }

// unsharedKey marks that the home site has stopped sharing a group with a site.
func unsharedKey(group fusion.Number, s fusion.Site) kv.Key {
	return tEdit.Named("x").Number(group).Site(s)
}

// awaitShare returns what an op must wait for if its site isn't known to share a group, or "" if there is
// nothing to wait for.
func (c *change) awaitShare(group fusion.Number, origin fusion.Site) string {
	if copied := kv.Has(c, tCopy.Of(group)); !copied || group.Site() == origin {
		return ""
	}
	if kv.Has(c, unsharedKey(group, origin)) {
		return ""
	}
	return shareRef(group, origin)
}

// noteUnshared records the sites with which a home site no longer shares its group.
func (c *change) noteUnshared(group fusion.Number, before, now []fusion.Site) {
	for _, s := range without(before, now...) {
		c.Set(unsharedKey(group, s), kv.Present)
	}
	for _, s := range now {
		if !isWide(now) || kv.Has(c, unsharedKey(group, s)) {
			c.Delete(unsharedKey(group, s))
		}
	}
}

// sharedWith reports whether a group is shared with a site, or belongs to it.
func (c *change) sharedWith(group fusion.Number, s fusion.Site) bool {
	return sharedBy(c, group, s)
}

func sharedBy(r kv.Source, group fusion.Number, s fusion.Site) bool {
	if group.Site() == s {
		return kv.Has(r, tCopy.Of(group))
	}
	return kv.Has(r, tShare.Of(group).Site(s)) || wideSharersOf(r, group).Has(s)
}

// without returns a list without some of its items.
func without[T cmp.Ordered](all []T, excluded ...T) []T {
	sorted := slices.Sorted(slices.Values(excluded))
	return slices.DeleteFunc(slices.Clone(all), func(s T) bool {
		_, found := slices.BinarySearch(sorted, s)
		return found
	})
}

// groupRefs returns what a group's definition brings: the group, and that each of its sites shares it.
func groupRefs(o *op.Op) []string {
	x, _ := opPayload[groupOp](o) // it was read when the op was applied
	refs := []string{groupRef(x.Number)}
	for _, s := range x.Sites {
		refs = append(refs, shareRef(x.Number, s))
	}
	return refs
}
