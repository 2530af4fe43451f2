package dutyroom

import (
	"context"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Evidence tells whom a notice has reached, and takes what dispatchers find out.
type Evidence struct {
	Record state.Record
	Commit *dispatch.Committer
	Audit  *dispatch.Auditor
}

// maxRecipientsScanned limits how many recipients one request looks at. A province may have a million.
const maxRecipientsScanned = 50_000

// RecipientQuery chooses a page of a notice's recipients.
type RecipientQuery struct {
	Site     fusion.Site // 0: all
	Division warning.Division
	State    func(state.Recipient) bool
	Text     string
	Limit    int
	From     state.Recipient // its Site and Unit say where the page begins
}

func (x RecipientQuery) matches(r state.Recipient) bool {
	unanswered := r
	unanswered.Answers = state.Answers{}
	if r.Why == state.MergedAway && x.State(unanswered) { // such a row is shown only for its answers
		return false
	}
	return x.State(r) && (x.Division == "" || x.Division.Contains(r.Division)) &&
		(strings.Contains(r.Name, x.Text) || strings.Contains(r.Duty, x.Text) || r.Unit.String() == x.Text)
}

// readAll runs a query for an actor who may see everything.
func readAll[T any](e *Evidence, by *dispatch.Actor, query func(*state.View) (T, error)) (none T, _ error) {
	if err := by.NeedSeesAll(); err != nil {
		return none, err
	}
	return state.Look(e.Record, query)
}

// Recipients lists a page of a notice's recipients. The next page begins with next, which is nil at the end.
func (e *Evidence) Recipients(
	by *dispatch.Actor, id fusion.ID, q RecipientQuery,
) (list []state.Recipient, next *state.Recipient, err error) {
	list, err = readAll(e, by, func(v *state.View) (out []state.Recipient, _ error) {
		if _, err := v.Notice(id); err != nil {
			return nil, err
		}
		unread, err := v.UnreadWriters()
		if err != nil {
			return nil, err
		}
		read := 0
		err = v.EachWithAnswers(id, q.From.Site, q.From.Unit, func(x state.Recipient) bool {
			read++
			x.UnreadText = unread[x.Unit]
			switch {
			case q.Site != 0 && x.Site != q.Site: // the list is sorted by site, so the wanted part is over
				return false
			case len(out) == q.Limit || read > maxRecipientsScanned:
				next = new(x)
				return false
			case q.matches(x):
				out = append(out, x)
			}
			return true
		})
		return out, err
	})
	return list, next, err
}

// Places gives a notice's coverage for each division of a level.
func (e *Evidence) Places(
	by *dispatch.Actor, id fusion.ID, level warning.Level, within warning.Division,
) ([]state.PlaceTally, error) {
	return readAll(e, by, func(v *state.View) ([]state.PlaceTally, error) {
		if _, err := v.Notice(id); err != nil {
			return nil, err
		}
		return v.NoticePlaces(id, level, within)
	})
}

// AnswerSums adds up the answers to all messages of a warning.
func (e *Evidence) AnswerSums(_ context.Context, by *dispatch.Actor, id fusion.ID) (state.AnswerSums, error) {
	return readAll(e, by, func(v *state.View) (state.AnswerSums, error) {
		n, err := v.Notice(id)
		if err != nil {
			return state.AnswerSums{}, err
		}
		return v.AnswerSums(n)
	})
}

// Divisions lists the divisions of this site, its people and its enrolled sites.
func (e *Evidence) Divisions(_ context.Context, by *dispatch.Actor) ([]notify.KnownDivision, error) {
	return readAll(e, by, notify.Divisions)
}

// Listed names a person of this site on a notice's list. The functions that take it need the right Warn.
type Listed struct {
	Notice fusion.ID
	Unit   fusion.Number
}

// ConfirmByVoice records that a person has confirmed to a dispatcher.
func (e *Evidence) ConfirmByVoice(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, who Listed, note string,
) (state.Recipient, error) {
	f := state.Finding{What: state.FoundConfirmed, Means: state.ByOperator, Note: notify.Label(note)}
	return e.record(ctx, by, request, who, f, "notice.confirm")
}

// TakeCall lets the actor call a person in the system's place.
func (e *Evidence) TakeCall(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, who Listed,
) (state.Recipient, error) {
	x, err := e.record(ctx, by, request, who, state.Finding{What: state.FoundTaken, Other: by.Unit.Number}, "notice.take")
	switch {
	case err != nil:
		return state.Recipient{}, err
	case x.Settled():
		return state.Recipient{}, fusion.E(fusion.Conflict, "already_reached", "the person needs no call any more")
	case x.Taken.By != by.User.Name:
		return state.Recipient{}, fusion.E(fusion.Conflict, "call_taken", "%s has taken this call", x.Taken.By)
	}
	return x, nil
}

// ReleaseCall lets the system call a person again.
func (e *Evidence) ReleaseCall(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, who Listed,
) (state.Recipient, error) {
	return e.record(ctx, by, request, who, state.Finding{What: state.FoundReleased}, "notice.release")
}

// record commits and audits a finding.
func (e *Evidence) record(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, who Listed, f state.Finding, action string,
) (x state.Recipient, err error) {
	f.Notice, f.Unit, f.Via = who.Notice, who.Unit, by.User.Name
	read := func(v *state.View) (state.Recipient, error) { return dispatch.OwnRecipient(v, f.Notice, f.Unit) }
	if x, err = state.Look(e.Record, read); err != nil {
		return x, err
	}
	if err = e.Commit.Propose(ctx, by, request, command.NoticeFind, state.Findings{Items: []state.Finding{f}}); err != nil {
		return x, err
	}
	e.Audit.Action(by, action, f.Unit.String(), f.Notice.String())
	return state.Look(e.Record, read)
}
