package api

import (
	"cmp"
	"maps"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// fixRoutes serves the locations of units.
type fixRoutes struct {
	base
	watchLocations func()
	locations      *dispatch.Locations
	teamPlaces     bool
}

func (s *fixRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "PUT /units/{n}/fix", handler: withReader(s.putFix), limit: 1 << 10,
				summary: "Report a unit's location. The newest report counts."},
			{pattern: "GET /fixes", handler: answer(s.listFixes), query: "limit cursor q unit",
				summary: "The last location of each unit. Dispatchers get all, others their own. Use `limit` and " +
					"`cursor` for pages. Locations from other branches of the tree of sites stay fresh for two " +
					"minutes after each request."},
		},
		events: eventRules{
			"fix": seenIf((*visibility).SeesFix),
		},
	}
}

// listFixes lists the last locations of units. Callers who aren't dispatchers see their own, and their
// teammates' if the site allows it.
func (s *fixRoutes) listFixes(r *http.Request) (page[state.Fix], error) {
	if r.URL.Query().Has("unit") {
		return s.listOneFix(r)
	}
	seesOthers := false
	list, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]state.Fix, error) {
		mates, err := s.viewer.Teammates(v, vis)
		if err != nil {
			return nil, err
		}
		if seesOthers = vis.SeesAll() || len(mates) > 0; vis.SeesAll() {
			return v.Fixes()
		}
		units := slices.AppendSeq(append([]fusion.Number{vis.Unit.Number}, vis.Helped...), maps.Keys(mates))
		return dispatch.FixesOf(v, units)
	})
	if err != nil {
		return page[state.Fix]{}, err
	}
	if seesOthers {
		s.watchLocations()
	}
	return pageByQuery(r, list, fixRow)
}

// listOneFix reads no group's members, since thousands of them may ask after an alert.
func (s *fixRoutes) listOneFix(r *http.Request) (page[state.Fix], error) {
	q := query{r: r}
	unit := q.number(s, "unit")
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[state.Fix], error) {
		own, err := v.MembershipsOf(vis.Unit.Number)
		isMate := s.teamPlaces && slices.ContainsFunc(own, func(m state.Member) bool {
			_, noMember := v.Member(m.Group, unit)
			return noMember == nil
		})
		sees := isMate || vis.SeesAll() || vis.IsOwn(unit) || slices.Contains(vis.Helped, unit)
		if err = cmp.Or(q.err, err); err != nil || !sees {
			return pageOf[state.Fix](nil), err
		}
		list, err := dispatch.FixesOf(v, []fusion.Number{unit})
		return pageOf(list), err
	})
}

func (s *fixRoutes) putFix(r *http.Request, read bodyReader[state.Fix]) (f state.Fix, _ error) {
	n, readErr := readNumbered(r, read, &f, func(f *state.Fix) *fusion.Number { return &f.Unit })
	id, err := s.requestID(r)
	if err = cmp.Or(readErr, err); err == nil {
		err = s.locations.Report(r.Context(), actorOf(r), id, f)
	}
	if err != nil {
		return state.Fix{}, err
	}
	return getObject(s, (*state.View).Fix, n)
}
