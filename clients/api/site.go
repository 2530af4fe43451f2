package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// siteRoutes serves this site.
type siteRoutes struct {
	base
	site *siteDescriber
}

func (s *siteRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /site", handler: answer(s.siteInfo),
				summary: "This site, with the nodes that a client can switch to."},
			{pattern: "PUT /site/exercise", handler: withBody(s.setExercise), right: identity.Exercise,
				summary: "Begin an exercise. An empty name ends it."},
			{pattern: "PUT /site/division", handler: withBody(s.setDivision), right: identity.AdminObjects,
				summary: "Set the code of this site's division (行政区划), which decides which warnings it takes."},
		},
		events: eventRules{
			"site":  seenBy[state.Site](everybody),
			"place": seenBy[state.SitePlace](everybody),
		},
	}
}

func (s *siteRoutes) siteInfo(_ *http.Request) (wire.SiteInfo, error) {
	return s.site.info()
}

func (s *siteRoutes) setDivision(r *http.Request, q wire.DivisionRequest) (empty, error) {
	place, err := view(s, (*state.View).Place)
	if err != nil {
		return empty{}, err
	}
	place.Code = input.Code(q.Code)
	return s.do(r, command.SitePlaceSet, place)
}

// siteDescriber gathers what a client is told about its site.
type siteDescriber struct {
	base
	nodes      *siteNodes
	lines      func() Lines
	version    string
	node       string
	telephones wire.TelephoneAddress
	kinds      wire.Kinds
	dutyNumber string
	teamPlaces bool
}

func (s *siteDescriber) info() (wire.SiteInfo, error) {
	site, err := view(s, (*state.View).Site)
	if err != nil {
		return wire.SiteInfo{}, err
	}
	place, err := view(s, (*state.View).Place)
	info := wire.SiteInfo{Number: site.Number, Name: site.Name, Code: place.Code, Parent: place.Parent,
		Exercise: site.Exercise, Version: s.version, Node: s.node,
		Nodes: s.nodes.recent(), Trunks: s.lines().Trunks, Telephones: s.telephones,
		ConferenceTrunks: s.lines().ConferenceTrunks,
		Emergency:        s.lines().Emergency, Incarnation: site.Incarnation,
		Kinds: &s.kinds, DutyNumber: s.dutyNumber, TeamHidden: !s.teamPlaces}
	origin, _ := state.Find(s.record, (*state.View).Recovery, site.Incarnation) // how this incarnation began
	switch origin.Kind {
	case state.Restored:
		info.Restore = &wire.Restore{Backup: origin.Backup, At: origin.At}
	case state.Recovered:
		if nodes, _ := view(s, (*state.View).Nodes); !allAreBack(nodes) {
			info.Recovered = origin.At
		}
	}
	return info, err
}

// allAreBack reports whether a recovered site has its other nodes again, and with them what only they had.
func allAreBack(nodes []state.Node) bool {
	return len(nodes) > 1 && !slices.ContainsFunc(nodes, func(n state.Node) bool { return n.Role == state.NodeRemoved })
}

type exerciseBody struct {
	Exercise string `json:"exercise"` // the name of the exercise to begin; empty: end any
}

func (s *siteRoutes) setExercise(r *http.Request, q exerciseBody) (wire.SiteInfo, error) {
	site, err := view(s, (*state.View).Site)
	if err != nil {
		return wire.SiteInfo{}, err
	}
	site.Exercise = q.Exercise
	if present, _ := view(s, (*state.View).PresentExercise); q.Exercise == "" && !present.ID.IsZero() {
		_, err = s.change(r, command.ExerciseEnd, state.IDKey{ID: present.ID}) // unlike a site's change, it needs no quorum
	} else {
		_, err = s.change(r, command.SiteSet, site)
	}
	if err != nil {
		return wire.SiteInfo{}, err
	}
	return s.siteInfo(r)
}
