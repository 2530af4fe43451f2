package network

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

// explainOutsider says why a listed site takes no part in the tree. An older release gives its parent no roll, but
// by a thin link or by files a roll may only be late.
func (s *survey) explainOutsider(v *state.View, row *wire.NetworkSite, neighbours []wire.SiteState) error {
	if row.Site == 0 || s.tree.Members.Has(row.Site) {
		return nil
	}
	release, err1 := v.AssumedRelease(row.Site)
	links, err2 := v.StatedLinks(row.Parent)
	isSlow := links.Thin.Or(links.Untried).Or(links.Carried).Minus(links.Fast).Has(row.Site) ||
		slices.ContainsFunc(neighbours, func(x wire.SiteState) bool { return x.Site == row.Site && x.Thin })
	if isSlow || release.Version >= state.PreviousVersion-1 {
		row.Problems = append(row.Problems, "outside_tree")
	} else {
		row.Older = true
	}
	return cmp.Or(err1, err2)
}
