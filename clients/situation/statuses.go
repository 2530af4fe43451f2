package situation

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// readStatuses finds the statuses that people have chosen and that still hold.
func (g *collector) readStatuses(now state.Millis) error {
	site, siteErr := g.view.Site()
	all, err := g.view.PersonStatuses()
	g.statuses = make(map[fusion.Number]state.PersonStatus)
	for _, x := range all {
		if x.Current(now, site.Exercise) {
			g.statuses[x.Unit] = x
		}
	}
	return cmp.Or(siteErr, err)
}

// activities counts the statuses, and lists the people who wait for support.
func (g *collector) activities() {
	g.out.Activities = make(map[string]int)
	var items []wire.SituationItem
	for n, x := range g.statuses {
		g.out.Activities[string(x.Activity)]++
		if x.AwaitsSupport() {
			items = append(items, wire.SituationItem{ID: n.String(), Who: g.name(n), Since: x.At})
		}
	}
	slices.SortFunc(items, func(a, b wire.SituationItem) int {
		return cmp.Or(cmp.Compare(a.Since, b.Since), cmp.Compare(a.ID, b.ID))
	})
	g.add("support", items)
}
