package situation

import (
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// surveyFarSites reads the sites of the tree that are neither this one nor its neighbours.
func (g *collector) surveyFarSites() error {
	var neighbours tree.Set
	for _, x := range g.Sites {
		neighbours.Add(x.Site)
	}
	n, err := network.Survey(g.view, g.Sites)
	g.tree = n.Sites
	g.far = slices.DeleteFunc(slices.Clone(n.Sites), func(x wire.NetworkSite) bool {
		return x.State == "here" || neighbours.Has(x.Site)
	})
	return err
}

// withSitesBelow adds the sites further down to the unreachable neighbours. A site that is cut off behind another
// is only counted there, or one city would fill the screen.
func (g *collector) withSitesBelow(items []wire.SituationItem) []wire.SituationItem {
	id := func(s fusion.Site) string { return strconv.Itoa(int(s)) }
	behind := make(map[string]int)
	for _, x := range g.far {
		item := wire.SituationItem{ID: id(x.Site), State: x.State, Who: x.Name, Since: x.Since, Count: x.Urgent}
		switch {
		case !x.Below:
		case x.Behind != 0:
			behind[id(x.Behind)]++
		case x.State == "cut_off" && x.Since == 0: // a screen would take it for a site that was never heard
			item.State = "undated"
			items = append(items, item)
		case x.State == "cut_off" || x.State == "stalled":
			items = append(items, item)
		}
	}
	for i := range items {
		items[i].Behind = behind[items[i].ID]
	}
	// The largest cuts come first, since a screen shows only some.
	slices.SortStableFunc(oldestFirst(items), func(a, b wire.SituationItem) int { return b.Behind - a.Behind })
	return items
}

// neighbours tells how each neighbouring site is reached. A screen gets no addresses, versions, errors or notes.
func (g *collector) neighbours() {
	for _, x := range g.Sites {
		shown := wire.SiteState{Site: x.Site, Name: x.Name, State: x.State, Via: x.Via, Heard: x.Heard,
			OurParent: x.OurParent, Stalled: x.Stalled, Silence: x.Silence, Thin: x.Thin,
			Queue: append([]wire.SiteQueue{}, x.Queue...), Links: []wire.SiteLink{}}
		if x.Lost != nil {
			shown.Lost = &state.Lost{Site: x.Site, At: x.Lost.At, Heard: x.Lost.Heard, Tried: []string{}}
		}
		for _, l := range x.Links {
			shown.Links = append(shown.Links, wire.SiteLink{Bearer: l.Bearer, Since: l.Since, Down: l.Down,
				Ready: l.Ready, Rate: l.Rate, Drain: l.Drain, Others: l.Others, OneWay: l.OneWay, Trouble: l.Trouble,
				Thin: l.Thin, Frames: l.Frames, Queue: []wire.SiteQueue{}})
		}
		g.out.Sites = append(g.out.Sites, shown)
	}
}
