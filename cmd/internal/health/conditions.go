package health

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ReportConditions tells the site above how this site and those below it are, while this node leads.
func (h *History) ReportConditions(ctx context.Context) error {
	reporter := &network.Reporter{Self: h.Config.Site.Number}
	for now := range jobs.Every(ctx, network.ReportEvery) {
		if !h.Record.Leads() {
			continue
		}
		if err := h.reportIfDue(ctx, now, reporter); err != nil && ctx.Err() == nil {
			h.Log.WarnContext(ctx, "the site above is not told of this site's condition yet", "error", err)
		}
	}
	return nil
}

func (h *History) reportIfDue(ctx context.Context, now time.Time, reporter *network.Reporter) error {
	if t, err := state.Look(h.Record, (*state.View).Tree); err != nil || !t.Members.Has(reporter.Self) {
		return err
	}
	neighbours, err := h.Sites.All()
	if err != nil {
		return err
	}
	status := h.Problems.SiteStatus()
	room, staffed, err := h.Readiness.dutyRoom()
	if err == nil && !staffed {
		status.Degraded = append(slices.Clip(status.Degraded), network.DeskEmpty)
	}
	own, due := network.ConditionOf(status, neighbours), false
	own.Lines = network.ProblemLines(h.Problems.List())
	if state.Upgraded(h.Record) {
		hasTaker := staffed || room.DutyPhoneOnline || room.DutyMobile
		own.Provisions = &state.Provisions{Backup: h.HasBackup(), SOSTaker: hasTaker}
	}
	report, err := state.Look(h.Record, func(v *state.View) (x state.ConditionReport, err error) {
		x, due, err = reporter.Due(now, v, own)
		return x, err
	})
	if !due {
		return err
	}
	return h.Record.Write(ctx, command.ConditionReport, fusion.ID{}, report)
}

// ReportContacts gives the parent the telephone numbers that it needs when this site is cut off, while this node leads.
func (h *History) ReportContacts(ctx context.Context) error {
	reporter, failed := &network.ContactsReporter{DutyRoom: h.Config.Alerts.DutyNumber}, false
	for now := range jobs.Every(ctx, network.ContactsEvery) {
		if !h.Record.Leads() {
			continue
		}
		due := false
		contacts, err := state.Look(h.Record, func(v *state.View) (x state.KeyContacts, err error) {
			x, due, err = reporter.Due(now, v)
			return x, err
		})
		if due {
			err = h.Record.Write(ctx, command.KeyContactsSend, fusion.ID{}, contacts)
		}
		if err != nil && !failed && ctx.Err() == nil {
			h.Log.WarnContext(ctx, "the parent isn't given this site's telephone numbers yet", "error", err)
		}
		failed = err != nil
	}
	return nil
}
