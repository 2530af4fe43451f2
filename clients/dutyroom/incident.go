package dutyroom

import (
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Incidents opens and changes incidents (警情).
type Incidents struct {
	Record    state.Record
	Commit    *dispatch.Committer
	LiveCalls func() []wire.CallInfo
}

// Open opens an incident, which has the request's ID.
func (i *Incidents) Open(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q wire.IncidentRequest,
) (state.Incident, error) {
	err := i.Commit.Propose(ctx, by, id, command.IncidentOpen,
		state.IncidentOpening{Title: q.Title, Place: q.Place, Level: q.Level,
			Kind: q.Kind, Key: q.Key, Position: by.PositionNumber(),
			RealCall: q.Kind == state.CallItem && i.isRealCall(q.Key)})
	if err != nil {
		return state.Incident{}, err
	}
	return dispatch.Read(i.Record, (*state.View).Incident, id)
}

// isRealCall reports whether a call is in progress and has no exercise's mark. It is always false before the
// cluster version that can record this.
func (i *Incidents) isRealCall(key string) bool {
	id, _ := fusion.ParseID(key)
	return slices.ContainsFunc(i.LiveCalls(), func(c wire.CallInfo) bool { return c.ID == id && c.Exercise == "" })
}

// Change changes an incident's details or its state.
func (i *Incidents) Change(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.IncidentPatch,
) (state.Incident, error) {
	x := state.IncidentChange{ID: id, Title: q.Title, Place: q.Place, Level: q.Level, State: q.State, Result: q.Result,
		Position: by.PositionNumber()}
	return dispatch.Change(ctx, i.Commit, by, request, command.IncidentSet, x, (*state.View).Incident, id)
}

// File files a call, a message or another item under an incident.
func (i *Incidents) File(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.IncidentThing,
) error {
	return i.Commit.Propose(ctx, by, request, command.IncidentFile,
		state.IncidentItem{Incident: id, Kind: q.Kind, Key: q.Key, Position: by.PositionNumber()})
}

// SetAtDesk sets the incident on which the actor's own position works.
func (i *Incidents) SetAtDesk(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, n fusion.Number, q wire.DeskIncident,
) (state.Position, error) {
	if by.PositionNumber() != n {
		return state.Position{}, fusion.E(fusion.NotAllowed, "not_yours", "you do not sit at position %s", n)
	}
	return dispatch.Change(ctx, i.Commit, by, request, command.PositionIncident,
		state.PositionIncidentChange{Position: n, Incident: q.Incident},
		(*state.View).Position, n)
}
