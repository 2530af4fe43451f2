package dispatch

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Answers takes what recipients of a notice say beyond "received".
type Answers struct {
	commit *Committer
	alerts *Alerts
	audit  *Auditor
}

// Answer is a recipient's own answer.
type Answer struct {
	Notice  fusion.ID
	Said    state.Statement
	Means   state.Medium
	Age     int64 // milliseconds that it has waited at the device
	Alerted bool  // the device raises the alert for a call for help itself
}

// Give records the actor's own answers. A call for help raises an alert, even if the rest is invalid.
func (x *Answers) Give(ctx context.Context, a *Actor, id fusion.ID, q Answer) (none Added[state.Answers], _ error) {
	needsHelp := q.Said.NeedsHelp()
	if needsHelp && !q.Alerted {
		n, _ := Read(x.commit.Record, (*state.View).Notice, q.Notice)
		r, err := listedRecipient(x.commit.Record, q.Notice, a.Unit.Number)
		if err != nil { // the actor may not know this notice, but needs help all the same
			n, r = state.Notice{Title: "预警"}, state.Recipient{Unit: a.Unit.Number, Name: a.Unit.Name}
		}
		if err := x.raiseHelp(ctx, a, id, state.HelpAlert(n, r, "")); err != nil {
			return none, err
		}
	}
	if needsHelp && q.Said.Check() != nil {
		q.Said.Moved = nil
	}
	added, err := x.submit(ctx, a, id, state.Answering{Notice: q.Notice, Unit: a.Unit.Number, Said: q.Said,
		Means: q.Means, Age: state.Millis(min(q.Age, MaxAge.Milliseconds()))})
	if needsHelp && fusion.FaultOf(err) == fusion.NotFound {
		return none, nil
	}
	return added, err
}

// Enter records what a person of this site has told a dispatcher. It needs the right Warn.
func (x *Answers) Enter(
	ctx context.Context, a *Actor, id, notice fusion.ID, unit fusion.Number, said state.Statement,
) (none Added[state.Answers], _ error) {
	n, noticeErr := Read(x.commit.Record, (*state.View).Notice, notice)
	r, err := listedRecipient(x.commit.Record, notice, unit)
	if err = cmp.Or(noticeErr, err); err == nil && said.NeedsHelp() {
		err = x.raiseHelp(ctx, a, id, state.HelpAlert(n, r, "值班员登记"))
	}
	if err != nil {
		return none, err
	}
	added, err := x.submit(ctx, a, id, state.Answering{Notice: notice, Unit: unit, Said: said, Means: state.ByOperator})
	if err == nil {
		detail, _ := json.Marshal(said)
		x.audit.Action(a, "notice.answer", unit.String(), notice.String()+" "+string(detail))
	}
	return added, err
}

// raiseHelp raises the alert of a request. If that isn't recorded at once, it still sounds at this node.
func (x *Answers) raiseHelp(ctx context.Context, a *Actor, request fusion.ID, alert state.Alert) error {
	id := request.Derive("help")
	held, err := x.commit.Submit(ctx, a, id, command.AlertRaise, alert)
	if held || err != nil {
		x.alerts.soundFor(a, id, alert)
	}
	return err
}

// submit checks first, since nobody would learn of the refusal of a command that was held.
func (x *Answers) submit(
	ctx context.Context, a *Actor, id fusion.ID, q state.Answering,
) (none Added[state.Answers], _ error) {
	_, err := listedRecipient(x.commit.Record, q.Notice, q.Unit)
	if err := cmp.Or(err, q.Said.Check()); err != nil {
		return none, err
	}
	if held, err := x.commit.Submit(ctx, a, id, command.NoticeAnswer, q); held || err != nil {
		return Added[state.Answers]{Held: id}, err
	}
	row, err := listedRecipient(x.commit.Record, q.Notice, q.Unit)
	return Added[state.Answers]{Recorded: row.Answers}, err
}
