package health

import (
	"context"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/outage"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	// lastLedFile isn't in a backup, since a restored site would take the backup's age for a downtime.
	lastLedFile = "last-led"
	// outagePause keeps an unstable link from filling the history.
	outagePause = 15 * time.Second
)

// recordDowntimes notes for reviews when no node led this site.
func (h *History) recordDowntimes(ctx context.Context) {
	d := outage.Downtimes{File: filepath.Join(h.Config.Data, lastLedFile), Now: time.Now, Log: h.Log,
		Leader: func() (known, here bool) { return h.Record.Leader() != "", h.Record.Leads() },
		Write: func(ctx context.Context, x state.Downtime) error {
			return h.Record.Write(ctx, command.DowntimeAdd, fusion.ID{}, x)
		}}
	d.Run(ctx)
}

// recordOutages keeps the history of links and power at a site that reports no conditions, while this node leads.
func (h *History) recordOutages(ctx context.Context) {
	for range jobs.Every(ctx, network.ReportEvery) {
		own, due, err := h.unrecordedOutage()
		if due && err == nil {
			err = h.Record.Write(ctx, command.OutageNote, fusion.ID{}, own)
			jobs.Pause(ctx, outagePause)
		}
		if err != nil && ctx.Err() == nil {
			h.Log.WarnContext(ctx, "a change of links or power is not in the history yet", "error", err)
		}
	}
}

func (h *History) unrecordedOutage() (own state.Condition, due bool, err error) {
	t, err := state.Look(h.Record, (*state.View).Tree)
	if err != nil || !h.Record.Leads() {
		return own, false, err
	}
	if h.HasRelay && t.Members.Has(h.Config.Site.Number) { // ReportConditions keeps the history
		return own, false, nil
	}
	neighbours, err := h.Sites.All()
	if err != nil {
		return own, false, err
	}
	own = network.ConditionOf(h.Problems.SiteStatus(), neighbours)
	now := state.MillisOf(time.Now())
	due, err = state.Look(h.Record, func(v *state.View) (bool, error) { return v.OutageDue(own, now) })
	return own, due, err
}
