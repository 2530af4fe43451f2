package api

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"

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
			{pattern: "GET /past-names", handler: listOf(s, (*state.View).AllPastNames, listsPastNames, nil),
				summary: "The earlier names of renamed units, with their times. Show a record with the name of its time."},
			{pattern: "GET /presence", handler: answer(s.listPresence), query: "group limit cursor", canWait: true,
				summary: "For all units, or for a `group`'s members: who is online and by what, and when the others " +
					"were last seen."},
			{pattern: "GET /numbers/free", handler: answer(s.freeNumber), right: identity.AdminObjects, query: "kind",
				summary: "The next free number. `kind` is unit, group, position, or undialled for a person's ID."},
		},
		events: eventRules{
			"unit": seenIfFound(seesUnit),
			"past_names": seenIfFound(func(vis *visibility, v *state.View, p state.PastNames) (bool, error) {
				return seesUnit(vis, v, state.Unit{Number: p.Unit})
			}),
		},
	}
}

// listsPastNames leaves out self-named callers, who may know only some units. They get those on the WebSocket.
func listsPastNames(vis *visibility, _ state.PastNames) bool { return !vis.Unit.SelfNamed }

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

// unitListCache is the list of all units that consoles get at log-in. It is encoded once for all: after a
// power cut hundreds log in at the same moment, and each list would cost tens of milliseconds.
type unitListCache struct {
	mu            sync.Mutex
	built         bool
	seq           uint64 // the last event that it includes
	body, gzipped []byte
}

// get gives the present list, plain and compressed.
func (u *unitListCache) get(s *unitRoutes) (body, gzipped []byte, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	err = s.record.View(func(v *state.View) error {
		lastEvent, err := v.LastEvent()
		if err != nil || (u.built && s.sameUnits(u.seq, lastEvent)) { // the cache stays while no unit has changed
			return err
		}
		units, err := v.UnitsWithUnnamed()
		if err != nil {
			return err
		}
		u.built, u.seq = true, lastEvent
		return u.encode(units)
	})
	return u.body, u.gzipped, err
}

func (u *unitListCache) encode(units []state.Unit) error {
	body, err := json.Marshal(pageOf(units))
	if err != nil {
		return err
	}
	var gzipped bytes.Buffer
	z, err := gzip.NewWriterLevel(&gzipped, gzip.BestSpeed)
	if err != nil {
		return err
	}
	_, _ = z.Write(body) // writing to a buffer never fails
	_ = z.Close()
	u.body, u.gzipped = body, gzipped.Bytes()
	return nil
}

func (u *unitListCache) serve(s *unitRoutes, w http.ResponseWriter, r *http.Request) error {
	body, gzipped, err := u.get(s)
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Add("Vary", "Accept-Encoding")
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body = gzipped
	}
	h.Set("Content-Length", strconv.Itoa(len(body)))
	_, _ = w.Write(body) // it fails only if the client is gone
	return nil
}

// listPresence tells for all units, or for the members of a group, who is online and since when the others
// aren't.
func (s *unitRoutes) listPresence(r *http.Request) (page[wire.Presence], error) {
	q := query{r: r}
	group := q.number(s, "group")
	after, limit := fusion.Number(q.integer("cursor")), int(min(q.integer("limit"), state.MaxLimit))
	if q.err != nil {
		return page[wire.Presence]{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[wire.Presence], error) {
		out := pageOf[wire.Presence](nil)
		if group != 0 && !vis.SeesGroup(group) {
			return out, fusion.E(fusion.NotFound, "group_unknown", "there is no such group")
		}
		units, more, err := v.ReachableUnits(group, after, limit)
		if more {
			out.Next = units[limit-1].Number.String()
		}
		for _, u := range units {
			if group == 0 && !seesPresenceOf(vis, v, u.Number) {
				continue
			}
			p, err := s.presenceIn(v, vis, u)
			if err != nil {
				return out, err
			}
			out.Items = append(out.Items, p)
		}
		return out, err
	})
}

// presenceIn tells whether a unit is online. The record knows of those who left before this node started.
func (s *unitRoutes) presenceIn(v *state.View, vis *visibility, u state.Unit) (wire.Presence, error) {
	p := presenceOf(s.presence.Of(u.Number))
	if p.Online {
		return p, nil
	}
	seen, err := v.SeenOf(u.Number)
	if err == nil && seen.At > p.Since {
		p.Since, p.Via = seen.At, seen.Via
	}
	if err == nil && u.Kind == state.TerminalUnit {
		var heard state.Millis
		heard, err = v.Heard(u.Number.Terminal()) // when the field terminal was last heard from
		if heard > p.Since {
			p.Since, p.Via = heard, "terminal"
		}
	}
	if err != nil {
		return p, err
	}
	last, err := v.Bursts(state.BurstFilter{Talker: u.Number, Limit: 1})
	if len(last) > 0 && vis.SeesBurst(last[0]) {
		p.Heard = last[0].Start + state.Millis(last[0].Duration)
	}
	return p, err
}
