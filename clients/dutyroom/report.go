package dutyroom

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Reports drafts, signs and takes incident reports (信息报告).
type Reports struct {
	Record state.Record
	Commit *dispatch.Committer
	Viewer *dispatch.Viewer
}

// SeesReportRules reports whether the actor may read the site's rules for reports.
func SeesReportRules(by *dispatch.Actor) bool { return by.SeesAll() || by.May(identity.AdminObjects) }

// Rules returns the site's rules for reports.
func (r *Reports) Rules(_ context.Context, by *dispatch.Actor) (state.ReportRules, error) {
	if !SeesReportRules(by) {
		return state.ReportRules{}, dispatch.Lacks(identity.ReplayAll)
	}
	return state.Look(r.Record, (*state.View).ReportRules)
}

// SetRules replaces the site's rules for reports.
func (r *Reports) SetRules(
	ctx context.Context, by *dispatch.Actor, request fusion.ID, q state.ReportRules,
) (state.ReportRules, error) {
	if err := r.Commit.Propose(ctx, by, request, command.ReportRules, q); err != nil {
		return state.ReportRules{}, err
	}
	return state.Look(r.Record, (*state.View).ReportRules)
}

// OfIncident returns an incident with its reports, to an actor who sees all.
func (r *Reports) OfIncident(_ context.Context, by *dispatch.Actor, id fusion.ID) (wire.IncidentReports, error) {
	if err := by.NeedSeesAll(); err != nil {
		return wire.IncidentReports{}, err
	}
	return state.Look(r.Record, func(v *state.View) (x wire.IncidentReports, err error) {
		if x.Incident, err = v.Incident(id); err != nil {
			return x, err
		}
		if chain, err := v.ReportChain(id); err == nil {
			x.Chain = &chain
		} else if fusion.FaultOf(err) != fusion.NotFound {
			return x, err
		}
		x.Reports, err = v.Reports(id)
		return x, err
	})
}

// SetTimes sets when an incident's reports are due.
func (r *Reports) SetTimes(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q state.ReportTimes,
) (state.ReportChain, error) {
	return dispatch.Change(ctx, r.Commit, by, request, command.ReportTimes,
		state.ReportTiming{Incident: id, Times: q}, (*state.View).ReportChain, id)
}

// Merge closes a duplicate incident, and moves its reports to the other one.
func (r *Reports) Merge(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.ReportMerge,
) (state.ReportChain, error) {
	return dispatch.Change(ctx, r.Commit, by, request, command.ReportMerge,
		state.ReportMerging{Incident: id, Into: q.Into},
		(*state.View).ReportChain, q.Into)
}

// Draft begins a report, which has the request's ID.
func (r *Reports) Draft(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q wire.ReportDraft,
) (state.Report, error) {
	err := r.Commit.Propose(ctx, by, id, command.ReportDraft,
		state.ReportDrafting{Incident: q.Incident, Final: q.Final, Form: q.Form})
	if err != nil {
		return state.Report{}, err
	}
	return dispatch.Read(r.Record, (*state.View).Report, id)
}

// Change changes a draft.
func (r *Reports) Change(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.ReportDraft,
) (state.Report, error) {
	return dispatch.Change(ctx, r.Commit, by, request, command.ReportDraft,
		state.ReportDrafting{ID: id, Revision: q.Revision, Final: q.Final, Form: q.Form}, (*state.View).Report, id)
}

// Get returns a report that the actor may see. Any other one is reported as missing.
func (r *Reports) Get(_ context.Context, by *dispatch.Actor, id fusion.ID) (state.Report, error) {
	return dispatch.Look(r.Viewer, by, func(v *state.View, vis *dispatch.Visibility) (state.Report, error) {
		x, err := v.Report(id)
		if err == nil && !vis.SeesReport(x) {
			return state.Report{}, fusion.E(fusion.NotFound, "report_unknown", "there is no such report")
		}
		return x, err
	})
}

// Sign signs a draft, if the site's rules name the actor as a signer, or name nobody.
func (r *Reports) Sign(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.ReportSignature,
) (state.Report, error) {
	rules, err := state.Look(r.Record, (*state.View).ReportRules)
	if err != nil {
		return state.Report{}, err
	}
	if len(rules.Signers) > 0 && !slices.Contains(rules.Signers, by.User.Name) {
		return state.Report{}, fusion.E(fusion.NotAllowed, "not_a_signer",
			"the site's rules name other users to sign reports")
	}
	return dispatch.Change(ctx, r.Commit, by, request, command.ReportSign,
		state.ReportSigning{ID: id, Revision: q.Revision, Signer: q.Signer},
		(*state.View).Report, id)
}

// Receive acknowledges an incoming report, or records who has confirmed ours by telephone.
func (r *Reports) Receive(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.ReportTakeOver,
) (state.Report, error) {
	return dispatch.Change(ctx, r.Commit, by, request, command.ReportReceive,
		state.ReportReceiving{ID: id, Name: q.Name, Note: q.Note},
		(*state.View).Report, id)
}

// FieldReports takes the reports of people in the field.
type FieldReports struct {
	Reports *Reports
	Commit  *dispatch.Committer
	Poster  *dispatch.Poster
}

// Give records the actor's report. It checks the form itself, because a node without a quorum answers before
// the record has seen it.
func (f *FieldReports) Give(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q wire.FieldReportRequest,
) (dispatch.Added[state.Report], error) {
	x := state.FieldReport{Unit: by.Unit.Number, Thread: q.Thread, Stage: cmp.Or(q.Stage, state.FollowUpReport),
		Form: q.Form}
	x.Written = f.Poster.WrittenAt(q.Age)
	if q.Stage == "" && q.Thread.IsZero() {
		x.Stage = state.FirstReport
	}
	if err := cmp.Or(x.Stage.Check(), x.Form.Check(), f.mayAttach(by, q.Form.Photos)); err != nil {
		return dispatch.Added[state.Report]{}, err
	}
	held, err := f.Commit.Submit(ctx, by, id, command.ReportGive, x)
	if err != nil {
		// If a full disk has refused a report that reads like a call for help, that raises an alert.
		f.Poster.AlertIfPlea(by, id, state.Message{From: x.Unit, Text: x.Form.AsText()}, err)
	}
	return f.ownReport(ctx, by, id, held, err)
}

// AddPhotos adds photos to one of the actor's reports.
func (f *FieldReports) AddPhotos(
	ctx context.Context, by *dispatch.Actor, request, id fusion.ID, q wire.ReportPhotoList,
) (dispatch.Added[state.Report], error) {
	if err := f.mayAttach(by, q.Photos); err != nil {
		return dispatch.Added[state.Report]{}, err
	}
	held, err := f.Commit.Submit(ctx, by, request, command.ReportAttach,
		state.ReportPhotos{ID: id, Unit: by.Unit.Number, Photos: q.Photos})
	return f.ownReport(ctx, by, id, held, err)
}

func (f *FieldReports) mayAttach(by *dispatch.Actor, photos []state.Attachment) error {
	if len(photos) > state.MaxFiles {
		return fusion.E(fusion.BadRequest, "too_many_files", "a report carries at most %d files", state.MaxFiles)
	}
	return f.Poster.MaySend(by, nil, photos)
}

// ownReport answers a request that may be held. A request ID of somebody else doesn't show their report.
func (f *FieldReports) ownReport(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, held bool, err error,
) (dispatch.Added[state.Report], error) {
	if err != nil {
		return dispatch.Added[state.Report]{}, err
	}
	if held {
		return dispatch.Added[state.Report]{Held: id}, nil
	}
	recorded, err := f.Reports.Get(ctx, by, id)
	return dispatch.Added[state.Report]{Recorded: recorded}, err
}
