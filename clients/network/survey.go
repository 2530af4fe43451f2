package network

import (
	"cmp"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// survey holds all that this site knows of the others.
type survey struct {
	self          fusion.Site
	tree          *tree.Tree
	routes        tree.Routes
	knowsFarLinks bool
	conditions    map[fusion.Site]*state.SiteCondition
	sightings     map[fusion.Site][]sighting // by the site that is seen
	current       tree.Set                   // the sites whose conditions aren't stale
	rows          map[fusion.Site]*wire.NetworkSite
}

// sighting is what a site says of its link to a neighbour.
type sighting struct {
	state.LinkCondition
	by fusion.Site
}

// Survey describes every site of the tree. neighbours is the present state of this site's own links.
func Survey(v *state.View, neighbours []wire.SiteState) (wire.Network, error) {
	s, err := newSurvey(v, neighbours)
	entries, entriesErr := v.TreeSites()
	revoked, revokedErr := v.Revocations()
	if err := cmp.Or(err, entriesErr, revokedErr); err != nil {
		return wire.Network{}, err
	}
	out := wire.Network{Sites: s.layOut(entries), Contested: s.tree.Contested.List()}
	for i := range out.Sites {
		s.rows[out.Sites[i].Site] = &out.Sites[i]
	}
	for _, x := range neighbours {
		if row := s.rows[x.Site]; row != nil {
			row.Release, row.Silence = x.Release, x.Silence
		}
	}
	for _, e := range entries {
		row := s.describe(e.Site)
		if row.Below {
			s.addLacks(row)
		}
		if err := cmp.Or(s.addForgottenLinks(v, row), s.explainOutsider(v, row, neighbours)); err != nil {
			return wire.Network{}, err
		}
	}
	for _, x := range revoked {
		out.Revoked = append(out.Revoked, wire.RevokedSite{Site: x.Site, Name: x.Name, At: state.Millis(x.At)})
	}
	out.Orphans, err = orphans(v)
	return out, err
}

func orphans(v *state.View) (names []wire.NetworkName, _ error) {
	entries, err := v.Orphans()
	for _, e := range entries {
		names = append(names, wire.NetworkName{Site: e.Site, Name: e.Name})
	}
	return names, err
}

func newSurvey(v *state.View, neighbours []wire.SiteState) (*survey, error) {
	self, err1 := v.Site()
	t, err2 := v.Tree()
	routes, err3 := v.Routes()
	knowsFarLinks, err4 := v.KnowsFarLinks()
	conditions, err5 := v.Conditions()
	s := &survey{self: self.Number, tree: t, routes: routes, knowsFarLinks: knowsFarLinks,
		conditions: make(map[fusion.Site]*state.SiteCondition), sightings: make(map[fusion.Site][]sighting),
		rows: make(map[fusion.Site]*wire.NetworkSite)}
	s.addSightings(s.self, linkConditions(neighbours))
	for i, c := range conditions {
		if s.conditions[c.Site] = &conditions[i]; c.Site != s.self {
			s.addSightings(c.Site, c.Condition.Links)
		}
	}
	if err := cmp.Or(err1, err2, err3, err4, err5); err != nil {
		return nil, err
	}
	s.findCurrent()
	return s, nil
}

func (s *survey) addSightings(by fusion.Site, links []state.LinkCondition) {
	for _, l := range links {
		s.sightings[l.Site] = append(s.sightings[l.Site], sighting{l, by})
	}
}

// link returns what one site has last said of its link to another. It is zero if it has said nothing.
func (s *survey) link(from, to fusion.Site) state.LinkCondition {
	for _, x := range s.sightings[to] {
		if x.by == from {
			return x.LinkCondition
		}
	}
	return state.LinkCondition{}
}

func (s *survey) findCurrent() {
	var passing tree.Set // the sites that pass conditions on
	for site := range s.routes.Fast.All() {
		parent := s.tree.Parents.Get(site)
		isStalled := s.routes.Fast.Has(parent) && s.link(parent, site).Stalled != 0
		if !isStalled && s.link(s.self, site).State != cutOff {
			passing.Add(site)
		}
	}
	s.current.Add(s.self)
	for site, c := range s.conditions {
		if c.Path.Minus(passing).Empty() {
			s.current.Add(site)
		}
	}
}

// layOut makes a row for each site, depth first.
func (s *survey) layOut(entries []tree.Entry) []wire.NetworkSite {
	children := make(map[fusion.Site][]tree.Entry)
	for _, e := range entries {
		parent := s.tree.Parents.Get(e.Site)
		children[parent] = append(children[parent], e)
	}
	rows := make([]wire.NetworkSite, 0, len(entries))
	var add func(parent fusion.Site, depth int)
	add = func(parent fusion.Site, depth int) {
		for _, e := range children[parent] {
			rows = append(rows, wire.NetworkSite{Site: e.Site, Name: e.Name, Code: e.Code, Parent: parent, Depth: depth,
				Below: s.tree.Within(parent, s.self)})
			add(e.Site, depth+1)
		}
	}
	add(0, 0)
	return rows
}

// Names lists the sites of the tree, and those that were cut out of it.
func Names(v *state.View) (names []wire.NetworkName, _ error) {
	entries, err := v.TreeSites()
	revoked, revokedErr := v.Revocations()
	var listed tree.Set
	for _, e := range entries {
		listed.Add(e.Site)
		names = append(names, wire.NetworkName{Site: e.Site, Name: e.Name, Member: e.Version > 0})
	}
	for _, x := range revoked {
		if !listed.Has(x.Site) {
			listed.Add(x.Site)
			names = append(names, wire.NetworkName{Site: x.Site, Name: x.Name})
		}
	}
	outside, outsideErr := orphans(v)
	return append(names, outside...), cmp.Or(err, revokedErr, outsideErr)
}
