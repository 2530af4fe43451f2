package api

import (
	"context"
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// positionRoutes serves the dispatchers' positions and their shifts.
type positionRoutes struct {
	base
	positions *dutyroom.Positions
	shiftLogs *dutyroom.ShiftLogs
}

func (s *positionRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /positions", handler: listOf(s, (*state.View).Positions, nil, nil),
				summary: "All dispatcher positions."},
			{pattern: "PUT /positions/{n}", handler: withReader(s.putPosition), right: identity.AdminObjects,
				summary: "Create or change a position."},
			{pattern: "DELETE /positions/{n}", handler: s.deleteNumbered(command.PositionDelete),
				right: identity.AdminObjects, query: "revision",
				summary: "Delete a position."},
			{pattern: "GET /positions/{n}/groups", handler: answer(s.getPositionGroups),
				summary: "The groups that a position's console listens to when somebody takes it. For its occupant " +
					"and for administrators."},
			{pattern: "PUT /positions/{n}/groups", handler: withReader(s.putPositionGroups),
				summary: "Set the groups that a position's console listens to."},
			{pattern: "POST /positions/{n}/take", handler: s.withHandover(s.positions.Take),
				right: identity.AdmitCall, summary: "Take a position."},
			{pattern: "POST /positions/{n}/leave", handler: s.withHandover(s.positions.Leave),
				right: identity.AdmitCall, summary: "Leave a position."},
			{pattern: "GET /positions/{n}/handovers", handler: withNumber(s.listHandovers),
				right: identity.ReplayAll, query: "limit cursor",
				summary: "The hand-overs at a position, the newest first."},
			{pattern: "GET /positions/{n}/log", handler: withNumber(s.shiftLog),
				right: identity.ReplayAll, query: "from to",
				summary: "The duty log of a position, by default for the last twelve hours."},
		},
		events: eventRules{
			"position": seenBy[state.Position](everybody),
			"handover": seenIf(seesHandover),
		},
	}
}

func (s *positionRoutes) putPosition(r *http.Request, read bodyReader[state.Position]) (state.Position, error) {
	var p state.Position
	n, err := readNumbered(r, read, &p, func(p *state.Position) *fusion.Number { return &p.Number })
	if err != nil {
		return state.Position{}, err
	}
	p.Name = strings.TrimSpace(p.Name)
	p.Incident = fusion.ID{} // only the position itself chooses it
	return changeAndGet(s, r, command.PositionSet, p, (*state.View).Position, n)
}

type noteBody struct {
	Note string `json:"note"` // for the handover
}

// withHandover serves a function that takes a position and the note in the body.
func (s *positionRoutes) withHandover(
	f func(context.Context, *dispatch.Actor, fusion.ID, fusion.Number, string) (state.Position, error),
) handler {
	act := asRequest2(s, f)
	return withNumberBody(func(r *http.Request, n fusion.Number, q noteBody) (state.Position, error) {
		return act(r, n, q.Note)
	})
}

func (s *positionRoutes) listHandovers(r *http.Request, n fusion.Number) (page[state.Handover], error) {
	q := query{r: r}
	before, limit := q.cursor(), q.limit()
	if q.err != nil {
		return page[state.Handover]{}, q.err
	}
	return view(s, func(v *state.View) (page[state.Handover], error) {
		if _, err := v.Position(n); err != nil {
			return page[state.Handover]{}, err
		}
		read := func(before fusion.ID) ([]state.Handover, error) { return v.Handovers(n, before, limit) }
		return visiblePage(read, handoverID, before, limit, func(state.Handover) bool { return true })
	})
}

func handoverID(h state.Handover) fusion.ID { return h.ID }

func seesHandover(vis *visibility, h state.Handover) bool {
	return vis.SeesAll() || vis.IsOwn(h.Position)
}

func (s *positionRoutes) shiftLog(r *http.Request, n fusion.Number) (wire.ShiftLog, error) {
	q := query{r: r}
	from, to := q.millis("from"), q.millis("to")
	if q.err != nil {
		return wire.ShiftLog{}, q.err
	}
	return s.shiftLogs.Of(actorOf(r), n, from, to)
}

// ownPosition gives the position in the path. Only its occupant and administrators may arrange it.
func ownPosition(r *http.Request) (fusion.Number, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return 0, err
	}
	c := actorOf(r)
	if c.Position != nil && c.Position.Number == n {
		return n, nil
	}
	return n, c.Need(identity.AdminObjects)
}

func (s *positionRoutes) getPositionGroups(r *http.Request) (state.PositionGroups, error) {
	n, err := ownPosition(r)
	if err != nil {
		return state.PositionGroups{}, err
	}
	return getObject(s, (*state.View).PositionGroups, n)
}

func (s *positionRoutes) putPositionGroups(
	r *http.Request, read bodyReader[state.PositionGroups],
) (state.PositionGroups, error) {
	if _, err := ownPosition(r); err != nil {
		return state.PositionGroups{}, err
	}
	var p state.PositionGroups
	n, err := readNumbered(r, read, &p, func(p *state.PositionGroups) *fusion.Number { return &p.Position })
	if err != nil {
		return state.PositionGroups{}, err
	}
	return changeAndGet(s, r, command.PositionGroups, p, (*state.View).PositionGroups, n)
}
