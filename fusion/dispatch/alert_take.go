package dispatch

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Take acknowledges an alert for the actor's position. It needs the right TalkAnywhere.
func (x *Alerts) Take(ctx context.Context, a *Actor, id fusion.ID, q state.AlertChange) (state.Alert, error) {
	q.Result, q.Press, q.Presses = "", fusion.ID{}, 0
	return x.change(ctx, a, id, command.AlertAck, q)
}

// answerTimeout limits how long answering a call waits for the record.
const answerTimeout = 2 * time.Second

// TakeOfCaller takes the untaken SOS of somebody whose call a dispatcher has answered. If that fails, the SOS goes
// on sounding, which is the safe side.
func (x *Alerts) TakeOfCaller(ctx context.Context, a *Actor, caller fusion.Number) {
	if caller == 0 || caller == a.Unit.Number || !a.May(identity.TalkAnywhere) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	open, _ := state.Look(x.commit.Record, (*state.View).OpenAlerts)
	for _, alert := range open {
		// An alert for a text from outside has the gateway's unit, which stands for many people.
		isCallers := alert.PersonInNeed() == caller && !strings.HasPrefix(alert.Device, state.OutsideText)
		if isCallers && alert.State == state.AlertRaised {
			_, _ = x.Take(ctx, a, x.newID(), state.AlertChange{ID: alert.ID})
		}
	}
}

// Clear ends an alert with its result. Dispatchers may clear any. Other people may undo their own as long as nobody has
// taken it. Clear is refused if the SOS key was pressed again since the last press that q names.
func (x *Alerts) Clear(ctx context.Context, a *Actor, id fusion.ID, q state.AlertChange) (state.Alert, error) {
	if err := x.mayClear(a, q.ID); err != nil {
		return state.Alert{}, err
	}
	upgraded, err := state.Look(x.commit.Record, (*state.View).Upgraded)
	if err != nil {
		return state.Alert{}, err
	}
	if !a.May(identity.TalkAnywhere) {
		q.Presses = 1 // undoing one press must not end the next
	}
	if !upgraded { // during a rolling upgrade the record can't compare the presses, so this node does
		alert, _ := state.Find(x.commit.Record, (*state.View).Alert, q.ID)
		if err := alert.CheckSeen(q); err != nil {
			return state.Alert{}, err
		}
		q.Press, q.Presses = fusion.ID{}, 0
	}
	return x.change(ctx, a, id, command.AlertClear, q)
}

// DeclarePlay takes an alert as a part of the present exercise. It needs the right Exercise.
func (x *Alerts) DeclarePlay(ctx context.Context, a *Actor, id fusion.ID, q state.AlertChange) (state.Alert, error) {
	q.Result = ""
	return x.change(ctx, a, id, command.AlertPlay, q)
}

func (x *Alerts) change(
	ctx context.Context, a *Actor, id fusion.ID, t command.Type, q state.AlertChange,
) (state.Alert, error) {
	if q.Position = cmp.Or(q.Position, a.PositionNumber()); q.Position != a.PositionNumber() {
		return state.Alert{}, fusion.E(fusion.NotAllowed, "not_yours", "you do not sit at position %s", q.Position)
	}
	alert, err := Change(ctx, x.commit, a, id, t, q, (*state.View).Alert, q.ID)
	if err == nil {
		x.readTypedCalls(ctx, a, alert)
	}
	return alert, err
}

// undoWindow is how long people can end an alert that they raised by mistake. The page offers it for some
// seconds; a thin link takes longer.
const undoWindow = time.Minute

func (x *Alerts) mayClear(a *Actor, id fusion.ID) error {
	if a.May(identity.TalkAnywhere) {
		return nil
	}
	alert, err := Read(x.commit.Record, (*state.View).Alert, id)
	if err != nil || alert.Unit == 0 || alert.Unit != a.Unit.Number {
		return a.Need(identity.TalkAnywhere)
	}
	knownSince := max(alert.Raised, alert.Came) // Came is set if the alert reached this site late
	late := x.now().UnixMilli()-int64(knownSince) > undoWindow.Milliseconds()
	mayUndo := !late && alert.Presses <= 1       // undoing one press must not end the others
	cleared := alert.State == state.AlertCleared // a repeated request changes nothing, so it may pass
	if alert.State == state.AlertAcknowledged || (!mayUndo && !cleared) {
		return fusion.E(fusion.NotAllowed, "alert_taken", "tell the dispatcher that it was a mistake")
	}
	return nil
}
