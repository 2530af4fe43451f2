package state

import (
	"bytes"
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// These queries are about other sites: which are known, which share a group, and how far a message has come to them.

// Peers lists the other sites that were enrolled, by number, including those that were cut out (revoked).
func (v *View) Peers() ([]Peer, error) { return all[Peer](v, table.Peer.Key()) }

// Peer returns another site: one that was enrolled here, or a member of the tree.
func (v *View) Peer(s fusion.Site) (Peer, error) {
	if p, err := kv.Ask(v.r, func(r kv.Source) Peer { return PeerOf(r, s) }); err != nil || p.Site != 0 {
		return p, err
	}
	return one[Peer](v, table.Peer.OfSite(s), "peer_unknown", "site")
}

// Sharers lists the other sites that share a group.
func (v *View) Sharers(group fusion.Number) ([]fusion.Site, error) {
	return kv.Ask(v.r, func(r kv.Source) []fusion.Site { return SharersOf(r, group) })
}

// FarSites returns the members of the tree that are neither this site nor its neighbours. A neighbour that was only
// met (Peer.OnlyMet) counts as far while the route to it leads through other sites.
func (v *View) FarSites() (tree.Set, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Set {
		far := FarSites(r)
		next := RoutesOf(r).Next
		for s := range TreeOf(r).Members.Minus(far).All() {
			if next.Get(s) != s && PeerOf(r, s).OnlyMet() {
				far.Add(s)
			}
		}
		return far
	})
}

// KnowsFarLinks reports whether this site is told of other sites' links. A leaf with one neighbour isn't, so its
// Routes assume that they all work.
func (v *View) KnowsFarLinks() (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		self, _ := kv.Get[Site](r, table.Site.Key())
		return RollOf(r, self.Number).Public
	})
}

// MessageBranch is the first hop of a message that travels as a circular (an op that is passed on through the tree),
// with the sites that still lack it.
type MessageBranch struct {
	op.Branch
	Parcel fusion.ID // the op that waits for the neighbour; zero if none does
}

// MessageBranches lists the first hops of one of our messages. A message for neighbours alone has none.
func (v *View) MessageBranches(message fusion.ID) ([]MessageBranch, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []MessageBranch) {
		kv.Scan(r, HeldCircularsKey(), nil, kv.Ascending, func(k kv.Key, data []byte) bool {
			var h HeldCircular
			mentionsIt := bytes.Contains(data, message[:]) // thousands may be held, and decoding is slow
			if !mentionsIt || !kv.Decode(r, k, data, &h) || h.Own == nil || h.Own.Message != message {
				return true
			}
			for _, b := range h.Branches {
				about := ParcelRef(h.ID)
				SetIf(&about, VouchedRef(h.ID), h.Vouched.Has(b.Via))
				list = append(list, MessageBranch{Branch: b, Parcel: ledger.OpAbout(r, b.Via, about)})
			}
			return true
		})
		return list
	})
}

// SiteName returns the name of another site, also of one that only shares a group with us. It is empty if the name
// isn't known.
func (v *View) SiteName(s fusion.Site) (string, error) {
	return kv.Ask(v.r, func(r kv.Source) string {
		if p, there := kv.Get[Peer](r, table.Peer.OfSite(s)); there {
			return p.Name
		}
		name, _ := kv.Get[string](r, ReportedNameKey(s))
		if name = cmp.Or(EntryOf(r, TreeOf(r), s).Name, PeerOf(r, s).Name, name); name != "" {
			return name
		}
		return formerSiteName(r, s)
	})
}
