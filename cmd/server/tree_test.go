package server

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// joinBelow founds a site, and joins it to the tree with the manual's two commands.
func joinBelow(parent *realSite, number, code string) *realSite {
	s := newOtherSite(parent, number, "")
	s.Until(time.Minute, "its cluster version", func() bool { return s.Status(s.Nodes[0]).Record.Version == state.ClusterVersion })
	s.Command(s.Nodes[0], "site", "join", parent.Command(parent.Nodes[0], "site", "invite", number), code)
	return s
}

func TestATownshipReachesAnotherCountyThroughTheTree(t *testing.T) {
	t.Parallel()
	city := newRealSite(t)
	top := city.StartFirstNode()
	placeSite(city, "331100")
	county, otherCounty := joinBelow(city, "2", "331124"), joinBelow(city, "3", "331125")
	town := joinBelow(county, "4", "331124101")
	city.Until(time.Minute, "the tree", func() bool {
		return new(Program).run(t.Context(), []string{"site", "-config", top.Config, "share", "10001", "below=1", "3", "4"},
			new(bytes.Buffer), new(bytes.Buffer)) == nil
	})
	n := town.Nodes[0]
	town.Until(time.Minute, "the group and its sites", func() bool {
		return town.hasGroup(t, 10001) && !strings.Contains(town.Command(n, "site", "list"), "do not reach")
	})
	m := callAPI[state.Message](t, n, http.MethodPost, "/messages",
		wire.MessageRequest{To: []fusion.Number{10001}, Text: "山洪来了", Precedence: fusion.Flash})
	town.Until(time.Minute, "three acknowledgements", func() bool {
		list := callAPI[struct{ Items []wire.CarriageInfo }](t, n, http.MethodGet, "/messages/"+m.ID.String()+"/carriage", nil).Items
		return len(slices.DeleteFunc(list, func(c wire.CarriageInfo) bool { return c.State != state.Arrived })) == 3
	})
	otherCounty.Until(time.Minute, "the message", func() bool {
		list := callAPI[struct{ Items []state.Message }](t, otherCounty.Nodes[0], http.MethodGet, "/messages?to=10001", nil).Items
		return len(list) == 1 && list[0].Text == m.Text
	})
	_, address, _ := strings.Cut(otherCounty.Command(otherCounty.Nodes[0], "site", "invite", "99"), "@")
	town.Command(n, "site", "link", address)
	town.Until(time.Minute, "the extra link", func() bool { return town.siteHasState(n, 3, "reachable") })
	city.Command(top, "site", "cut", "4")
	otherCounty.Until(time.Minute, "the cut", func() bool { return otherCounty.siteHasState(otherCounty.Nodes[0], 4, "expelled") })
	err := new(Program).run(t.Context(), []string{"site", "-config", n.Config, "link", address}, new(bytes.Buffer), new(bytes.Buffer))
	if err == nil || !strings.Contains(err.Error(), "member of its tree") {
		t.Errorf("a site that was cut out links again: %v", err)
	}
	county.Until(time.Minute, "the cut", func() bool { return county.siteHasState(county.Nodes[0], 4, "expelled") })
}

// hasGroup reports whether a site knows a group.
func (r *realSite) hasGroup(t *testing.T, n fusion.Number) bool {
	groups := callAPI[struct{ Items []state.Group }](t, r.Nodes[0], http.MethodGet, "/groups", nil).Items
	return slices.ContainsFunc(groups, func(g state.Group) bool { return g.Number == n })
}

func TestANeighbourBecomesAChildOnlyWhenItIsAdopted(t *testing.T) {
	t.Parallel()
	county := newRealSite(t)
	top := county.StartFirstNode()
	placeSite(county, "331124")
	town, enrolled, joined := joinBelow(county, "2", "331124101"), newOtherSite(county, "3", ""), newOtherSite(county, "4", "")
	placeSite(enrolled, "331124102")
	placeSite(joined, "331124103")
	enrolWith(county, enrolled, 3)
	enrolled.Command(enrolled.Nodes[0], "site", "place", "331124102", "under", "1")
	joined.Command(joined.Nodes[0], "site", "join", county.Command(top, "site", "invite", "4", "neighbour"))
	county.Until(time.Minute, "both to ask, and the township to be below", func() bool {
		list := county.Command(top, "site", "list")
		return strings.Contains(list, "site adopt 3") && strings.Contains(list, "site adopt 4") &&
			strings.Contains(county.Command(top, "site", "tree"), "\n  2 ")
	})
	county.Command(top, "site", "share", "10001", "below=1")
	town.Until(time.Minute, "the group", func() bool { return town.hasGroup(t, 10001) })
	county.Until(time.Minute, "the problem", func() bool {
		return slices.Contains(callAPI[wire.Status](t, top, http.MethodGet, "/status", nil).Degraded, "child_unadopted")
	})
	tree := county.Command(top, "site", "tree")
	if strings.Contains(tree, "\n  3 ") || strings.Contains(tree, "\n  4 ") || enrolled.hasGroup(t, 10001) || joined.hasGroup(t, 10001) {
		t.Fatalf("a neighbour has made itself a child:\n%s", tree)
	}
	county.Command(top, "site", "adopt", "3")
	enrolled.Until(time.Minute, "the group", func() bool { return enrolled.hasGroup(t, 10001) })
	if list := county.Command(top, "site", "list"); strings.Contains(list, "site adopt 3") || joined.hasGroup(t, 10001) {
		t.Errorf("after the adoption of site 3:\n%s", list)
	}
}
