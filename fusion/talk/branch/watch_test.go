package branch_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/talk/branch"
)

func TestARequestForCamerasGoesOnlyTowardsTheSiteThatItNames(t *testing.T) {
	t.Parallel()
	group := fusion.NewNumber(city, 100)
	plan := planAtCounty(map[fusion.Number]said{group: {
		city:     {Admits: true, Definition: branch.Definition{Sharers: sites(city, township, sibling)}, Watches: sites(township)},
		township: {Joins: true, Sites: sites(township)},
		sibling:  {Joins: true, Sites: sites(sibling)},
	}})
	for neighbour, want := range map[fusion.Site]branch.Sites{township: sites(township), sibling: {}, city: {}} {
		if got := plan.Branches[neighbour][group].Say.Watches; got != want {
			t.Errorf("site %d is asked for %v", neighbour, got.List())
		}
	}
}

func TestASiteOutsideAGroupGetsNoneOfItsCameras(t *testing.T) {
	t.Parallel()
	group := fusion.NewNumber(city, 100)
	plan := planAtCounty(map[fusion.Number]said{group: {
		city:     {Admits: true, Definition: branch.Definition{Sharers: sites(city, township)}},
		township: {Joins: true, Sites: sites(township)},
		sibling:  {Joins: true, Sites: sites(sibling), Watches: sites(township)},
	}})
	if w := plan.Watching; len(w.Theirs)+len(w.Ours) > 0 {
		t.Errorf("%+v", w)
	}
}

func TestALiveWayLeadsPastADeadSiteBeforeTheRoutesKnow(t *testing.T) {
	t.Parallel()
	const province fusion.Site = 5
	m := &branch.Map{Self: township, Tree: tree.Tree{Members: tree.SetOf(province, city, county, township, sibling),
		Parents: tree.Table{2*city + 1: byte(province), 2*county + 1: byte(city), 2*township + 1: byte(county),
			2*sibling + 1: byte(county)}}}
	m.Routes = tree.FindRoutes(&m.Tree, township, nil)
	m.Routes.Fast = m.Tree.Members
	for want, live := range map[fusion.Site]tree.Set{county: tree.SetOf(county, city), city: tree.SetOf(city, sibling), 0: tree.SetOf(sibling)} {
		if got := m.LiveWay(province, live); got != want {
			t.Errorf("with %v live, the way leads to %d, want %d", live.List(), got, want)
		}
	}
}
