package dangerzone

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	interval    = 3 * time.Second
	messageLife = 3600 // seconds; a later delivery would mislead
)

// Record is the site's replicated state.
type Record interface {
	state.Record
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Watch reports the people in danger zones.
type Watch struct {
	Record Record
	Leads  func() bool
	Author func(context.Context) (fusion.Number, error) // returns the sender of the messages
	Log    *slog.Logger
	// Checked gets the result of each check. It may be nil.
	Checked func(error)
}

// Run checks the zones while this node leads, until ctx ends.
func (w Watch) Run(ctx context.Context) error {
	for now := range jobs.Every(ctx, interval) {
		if !w.Leads() {
			continue
		}
		err := w.check(ctx, state.Millis(now.UnixMilli()))
		if w.Checked != nil {
			w.Checked(err)
		}
		if err != nil && ctx.Err() == nil {
			w.Log.Warn("people in danger zones could not be reported; trying again", "error", err)
		}
	}
	return nil
}

// check stores the visits last, so that a report which was interrupted is made again.
func (w Watch) check(ctx context.Context, now state.Millis) error {
	list, failures := state.Look(w.Record, func(v *state.View) ([]news, error) { return findNews(v, now) })
	for _, n := range list {
		err := errors.Join(w.report(ctx, n, onEntry(), n.entered, now), w.report(ctx, n, afterOrder(), n.stayed, now))
		if err == nil {
			err = w.Record.Write(ctx, command.ZoneVisitsSet, fusion.ID{}, n.visits)
		}
		failures = errors.Join(failures, err)
	}
	return failures
}

// report alerts the desks and writes to the people. A second try has the same request IDs, and adds nothing.
func (w Watch) report(ctx context.Context, n news, words wording, people []finding, now state.Millis) error {
	if len(people) == 0 {
		return nil
	}
	var units []fusion.Number
	for _, p := range people {
		units = append(units, p.fix.Unit)
	}
	id := n.zone.ID.Derive(fmt.Sprint(n.site.Incarnation, n.zone.At, n.visits.Revision, words.desk, units))
	// The alert is the duty room's: under the person's number, their phone would show it as their own SOS.
	alert := state.Alert{Unit: fusion.NewNumber(n.site.Number, 0), Device: state.ZoneDevice + n.zone.ID.String(),
		Text: n.alertText(words, people, now), Lat: &people[0].fix.Lat, Lon: &people[0].fix.Lon,
		Exercise: n.zone.Exercise}
	if err := w.Record.Write(ctx, command.AlertRaise, id, alert); err != nil {
		return fmt.Errorf("raise the alert: %w", err)
	}
	from, err := w.Author(ctx)
	if err != nil {
		return fmt.Errorf("find the messages' sender: %w", err)
	}
	units = slices.DeleteFunc(units, fusion.Number.InBook) // one of them would get the whole message refused
	for to := range slices.Chunk(units, state.MaxRecipients) {
		m := state.Message{From: from, To: to, Text: n.messageText(words), Precedence: fusion.Flash,
			Lifetime: messageLife, Exercise: n.zone.Exercise, Real: n.zone.Exercise == ""}
		err = errors.Join(err, w.post(ctx, id.Derive(to[0].String()), m))
	}
	return err
}

// post only logs a refusal that the record has stored, since every further try would get the same.
func (w Watch) post(ctx context.Context, id fusion.ID, m state.Message) error {
	err := w.Record.Write(ctx, command.MessagePost, id, m)
	if err == nil {
		return nil
	}
	if final, _ := state.Look(w.Record, func(v *state.View) (bool, error) { return v.Used(id) }); final {
		w.Log.Error("a message to people in a danger zone was refused", "to", m.To, "error", err)
		return nil
	}
	return fmt.Errorf("post the message: %w", err)
}
