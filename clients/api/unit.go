package api

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// unitRoutes serves units and their presence.
type unitRoutes struct {
	base
	presence  *presence.Board
	people    *enrolment.People
	lines     func() Lines
	sameUnits func(from, to uint64) bool

	units unitListCache
}

func (s *unitRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /units", handler: answer(s.listUnits).through(s.wholeOrPage),
				query: "limit cursor q",
				summary: "All units. Use `limit` and `cursor` for pages, and `q` to search names and numbers. A far " +
					"site's member of a large group has its number as its name, until a search has fetched that."},
			{pattern: "GET /units/{n}", handler: withNumber(s.getUnit),
				summary: "One unit, with the `revision` that a change needs."},
			{pattern: "PUT /units/{n}", handler: withReader(s.putUnit), right: identity.AdminObjects, query: "instead",
				summary: "Create or change a unit. With `instead`, a person without a dialled number gets " +
					"this number or ID."},
			{pattern: "DELETE /units/{n}", handler: s.deleteNumbered(command.UnitDelete),
				right: identity.AdminObjects, query: "revision",
				summary: "Delete a unit."},
			{pattern: "POST /people/vet",
				handler: withBody(asRequest1(s, noReply2(s.people.Vet))),
				right:   identity.Patch, limit: 1 << 10,
				summary: "Let a self-named person into the groups that they wait for, and reject their claim to be " +
					"somebody in the address book. `vouch` also ends their mark and limits."},
			{pattern: "POST /people/merge",
				handler: withBody(asRequest1(s, s.people.Merge)),
				limit:   1 << 10,
				summary: "Make one person of two entries. It needs `patch` if `from` came with a team's code, " +
					"`admin_objects` if it has no log-in, and otherwise, or for people with rights, `admin_users`."},
			{pattern: "GET /presence", handler: answer(s.listPresence), query: "group limit cursor", canWait: true,
				summary: "For all units, or for a `group`'s members: who is online and by what, and when the others " +
					"were last seen."},
			{pattern: "GET /numbers/free", handler: answer(s.freeNumber), right: identity.AdminObjects, query: "kind",
				summary: "The next free number. `kind` is unit, group, position, or undialled for a person's ID."},
		},
		events: eventRules{
			"unit": seenIfFound(seesUnit),
		},
	}
}

func (s *unitRoutes) listUnits(r *http.Request) (page[state.Unit], error) {
	if r.URL.Query().Get("q") != "" {
		fetchAllNames(&s.base, r)
	}
	units, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]state.Unit, error) { return visibleUnits(vis, v) })
	if err != nil {
		return page[state.Unit]{}, err
	}
	return pageByQuery(r, units, unitRow)
}

// getUnit answers for a unit that the caller may not see as for one that doesn't exist.
func (s *unitRoutes) getUnit(r *http.Request, n fusion.Number) (state.Unit, error) {
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (state.Unit, error) {
		if sees, err := seesUnit(vis, v, state.Unit{Number: n}); err != nil || !sees {
			return state.Unit{}, cmp.Or[error](err, fusion.E(fusion.NotFound, "unit_unknown", "there is no such unit"))
		}
		return v.Unit(n)
	})
}

// wholeOrPage answers a request for all units with the list that is already encoded.
func (s *unitRoutes) wholeOrPage(w http.ResponseWriter, r *http.Request, servePage serveFunc) error {
	if q, by := r.URL.Query(), actorOf(r); q.Get("limit") == "" && q.Get("q") == "" && !by.Unit.SelfNamed && !by.Masked {
		return s.units.serve(s, w, r)
	}
	return servePage(w, r)
}

func (s *unitRoutes) putUnit(r *http.Request, read bodyReader[state.Unit]) (state.Unit, error) {
	u := state.Unit{Kind: state.PersonUnit}
	n, err := readNumbered(r, read, &u, func(u *state.Unit) *fusion.Number { return &u.Number })
	if err != nil {
		return state.Unit{}, err
	}
	u.Name = strings.TrimSpace(u.Name)
	if q := (query{r: r}); q.text("instead") != "" {
		var request fusion.ID
		if request, err = s.requestID(r); err == nil {
			err = s.people.Renumber(r.Context(), actorOf(r), request, u, fusion.Number(q.integer("instead")))
		}
	} else {
		_, err = s.change(r, command.UnitSet, u)
	}
	if err != nil {
		return state.Unit{}, err
	}
	return getObject(s, (*state.View).Unit, n)
}

// freeNumber suggests a number for a new unit, group or position.
func (s *unitRoutes) freeNumber(r *http.Request) (wire.FreeNumber, error) {
	q := query{r: r}
	kind := q.text("kind")
	if kind == "undialled" {
		return freeOrFull(getObject(s, (*state.View).NextUndialled, 0))
	}
	if kind != "unit" && kind != "group" && kind != "position" {
		return wire.FreeNumber{}, bad("bad_query", "kind is unit, group, position or undialled")
	}
	f, err := view(s, func(v *state.View) (*roster.FreeNumbers, error) {
		return roster.NewFreeNumbers(v, s.lines().Emergency, kind)
	})
	if err != nil {
		return wire.FreeNumber{}, err
	}
	return freeOrFull(f.Next(), nil)
}

func freeOrFull(n fusion.Number, err error) (wire.FreeNumber, error) {
	if n == 0 && err == nil {
		return wire.FreeNumber{}, fusion.E(fusion.Full, "no_number_left", "all numbers of the site are used")
	}
	return wire.FreeNumber{Number: n}, err
}

// listOfUnit gives a list about a unit to dispatchers, to the system administrator, and to the unit itself.
func listOfUnit[T any](
	s hasBase, r *http.Request, n fusion.Number, read func(*state.View, state.Unit) ([]T, error),
) (page[T], error) {
	if c := actorOf(r); n != c.Unit.Number && !c.May(identity.TalkAnywhere) && !c.May(identity.AdminObjects) {
		return page[T]{}, dispatch.Lacks(identity.TalkAnywhere)
	}
	list, err := view(s, func(v *state.View) ([]T, error) {
		u, err := v.Unit(n)
		if err != nil {
			return nil, err
		}
		return read(v, u)
	})
	return pageOf(list), err
}
