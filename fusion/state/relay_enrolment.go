package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Outside the tree, a site sends only to the sites that it has enrolled. So two sites may share a group and still
// not reach each other; this file finds such gaps. Each site tells the group's home site which of the other sharing
// sites it has enrolled, and is told the names of the rest.

// SharingGap says that the messages, orders and recordings of one site in a shared group don't reach some others.
type SharingGap struct {
	Group      fusion.Number `json:"group"`                 // the group's number
	From       fusion.Site   `json:"from"`                  // the site that sends
	NotReached []fusion.Site `json:"not_reached,omitempty"` // From hasn't enrolled them
	// Unknown are the sites of which From hasn't said yet whether it has enrolled them.
	Unknown []fusion.Site `json:"unknown,omitempty"`
}

// SharingGaps lists this site's own gaps, and for its own groups those of all sites that share them.
func (v *View) SharingGaps() ([]SharingGap, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []SharingGap) {
		self, _ := kv.Get[Site](r, table.Site.Key())
		for _, x := range Sharings(r) {
			gaps := []SharingGap{{Group: x.Group, From: self.Number}}
			for _, s := range InDoubt(r, x) {
				if p := PeerOf(r, s); !p.Enrolled() {
					gaps[0].NotReached = append(gaps[0].NotReached, s)
				} else if x.Group.Site() == self.Number {
					gaps = append(gaps, gapOf(r, x, s))
				}
			}
			out = append(out, slices.DeleteFunc(gaps, func(g SharingGap) bool {
				return len(g.NotReached)+len(g.Unknown) == 0
			})...)
		}
		return out
	})
}

// InDoubt returns the sites of a group that may not reach each other. For a group of very many sites (IsWide) it
// leaves out the members of the tree, which reach each other anyway.
func InDoubt(r kv.Source, x GroupSharing) []fusion.Site {
	if !IsWide(x.Sites) {
		return x.Sites
	}
	return tree.SetOf(x.Sites...).Minus(TreeOf(r).Members).List()
}

// gapOf returns the gap of another site in one of our groups, from that site's latest EnrolmentOp.
func gapOf(r kv.Source, x GroupSharing, from fusion.Site) SharingGap {
	heard, _ := kv.Get[HeardEnrolment](r, HeardEnrolmentKey(from))
	rest := Without(Without(x.Sites, from), heard.Op.Enrolled...)
	gap := SharingGap{Group: x.Group, From: from, Unknown: Without(rest, heard.Op.Missing...)}
	gap.NotReached = Without(rest, gap.Unknown...)
	if members := TreeOf(r).Members; members.Has(from) { // members reach each other unless they say otherwise
		gap.Unknown = slices.DeleteFunc(gap.Unknown, members.Has)
	}
	return gap
}

// EnrolmentOp sorts the other sites that share the receiver's groups by whether the sender has enrolled them.
type EnrolmentOp struct {
	Enrolled []fusion.Site `cbor:"1,keyasint,omitempty"`
	Missing  []fusion.Site `cbor:"2,keyasint,omitempty"`
}

// HeardEnrolment is a site's latest EnrolmentOp.
type HeardEnrolment struct {
	Op   EnrolmentOp `cbor:"1,keyasint"`
	From Stamp       `cbor:"2,keyasint"`
}

// Sharings lists all shared groups, with the other sites that share each.
func Sharings(r kv.Source) (out []GroupSharing) {
	const siteOctets = 4 // the site at the end of a key
	for _, k := range kv.Keys(r, table.Share.Key(), kv.NoLimit) {
		group := k[:len(k)-siteOctets].LastNumber()
		if n := len(out); n == 0 || out[n-1].Group != group {
			out = append(out, GroupSharing{Group: group})
		}
		last := &out[len(out)-1]
		last.Sites = append(last.Sites, k.LastSite())
	}
	kv.Each(r, table.WideShare.Key(), nil, kv.Ascending, func(k kv.Key, sites tree.Set) bool {
		out = append(out, GroupSharing{Group: k.LastNumber(), Sites: sites.List()})
		return true
	})
	return out
}

func HeardEnrolmentKey(s fusion.Site) kv.Key { return table.Edit.Named("h").Site(s) }
func ReportedNameKey(s fusion.Site) kv.Key   { return table.Edit.Named("n").Site(s) }
