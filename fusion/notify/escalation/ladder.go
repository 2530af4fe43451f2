package escalation

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// The stages of an alert.
const (
	Consoles  uint8 = 1 // every console sounds
	DutyPhone uint8 = 2
	Parent    uint8 = 3 // the parent site is called, and at each further stage the next site above
)

// Ladder has the times after which an untaken alert reaches each of a site's own stages: Consoles, DutyPhone
// and Parent. A new alert is at stage 0, so its present stage is the index of its next time.
type Ladder [3]time.Duration

// Due is an alert that must go to its next stage.
type Due struct {
	Alert state.Alert
	Stage uint8
}

// Step returns the alerts that are due, with one stage each, and the time until the next one will be. The
// time is 0 if none is waiting. A state.Climb is an open alert with the state of its escalation to the sites
// above.
func (l Ladder) Step(now time.Time, open []state.Climb) (due []Due, wait time.Duration) {
	for _, a := range open {
		at, waits := l.next(a)
		if !waits {
			continue
		}
		left := at.Sub(now)
		switch {
		case left <= 0:
			due = append(due, Due{Alert: a.Alert, Stage: a.Stage + 1})
		case wait == 0 || left < wait:
			wait = left
		}
	}
	return due, wait
}

// next returns when an alert reaches its next stage if nobody takes it. For a unit of another site the time
// counts from the alert's arrival here, which our own clock has measured.
func (l Ladder) next(a state.Climb) (time.Time, bool) {
	switch {
	// LeftToParent: the parent gets the alert by a thin link, which further calls would only slow down.
	case a.State != state.AlertRaised, a.LeftToParent && a.Stage+1 >= Parent:
		return time.Time{}, false
	case int(a.Stage) < len(l):
		since := a.Raised
		if a.Came != 0 {
			since = a.Came
		}
		at := time.UnixMilli(int64(since)).Add(l[a.Stage])
		// The system raised this alert for something that has waited at the desk, so the duty phones ring at once.
		if !a.Matter().IsZero() {
			at = at.Add(-l[DutyPhone-1])
		}
		return at, true
	case a.Next == 0: // there is no further site above
		return time.Time{}, false
	case a.Silent: // the site above hasn't confirmed the alert since it was asked, so wait only briefly
		return time.UnixMilli(int64(a.Asked)).Add(l[0]), true
	}
	// The site above has the alert. Give it twice the whole ladder before going past it.
	return time.UnixMilli(int64(a.Asked)).Add(2 * l[len(l)-1]), true
}

// Deeds are the functions that a Watch needs.
type Deeds struct {
	// Open returns the alerts that aren't cleared, with their progress.
	Open func() ([]state.Climb, error)
	// Leads reports whether this node should act: it is the leader, or on its own.
	Leads func() bool
	// Escalate records a stage.
	Escalate func(ctx context.Context, alert fusion.ID, stage uint8) error
	// RingDutyPhones calls the duty phones of the positions. CallParent calls a site above. Neither waits for
	// an answer.
	RingDutyPhones func(ctx context.Context, a state.Alert) error
	CallParent     func(ctx context.Context, a state.Alert) error
	Now            func() time.Time
	Log            *slog.Logger
}

// Watch escalates all alerts.
type Watch struct {
	ladder    Ladder
	deeds     Deeds
	poke      chan struct{}
	firstSeen map[futureTime]state.Millis // when this node first saw a time in the future
}

// futureTime is a time that an alert has from a clock that was ahead.
type futureTime struct {
	alert fusion.ID
	at    state.Millis
}

// NewWatch makes a Watch. It acts only while Run runs.
func NewWatch(l Ladder, d Deeds) *Watch {
	return &Watch{ladder: l, deeds: d, poke: make(chan struct{}, 1)}
}

// Changed says that an alert was raised or taken. It doesn't block.
func (w *Watch) Changed() { jobs.Poke(w.poke) }

// maxCheckInterval is the maximum pause between two checks, in case a call of Changed is missing.
const maxCheckInterval = 5 * time.Second

// retryAfter is the pause after a failure.
const retryAfter = time.Second

// Run escalates alerts until ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-timer.C:
		case <-w.poke:
		}
		timer.Reset(w.handleDue(ctx))
	}
}

// handleDue handles the alerts that are due, and returns the time until the next check.
func (w *Watch) handleDue(ctx context.Context) time.Duration {
	if !w.deeds.Leads() {
		return retryAfter
	}
	open, err := w.deeds.Open()
	if err != nil {
		w.deeds.Log.Error("alerts cannot be read", "error", err)
		return retryAfter
	}
	now := w.deeds.Now()
	w.clampFutureTimes(open, state.Millis(now.UnixMilli()))
	due, wait := w.ladder.Step(now, open)
	for _, d := range due {
		w.act(ctx, d)
	}
	switch {
	case len(due) > 0:
		return retryAfter
	case wait == 0:
		return maxCheckInterval
	}
	return min(wait, maxCheckInterval)
}

// clampFutureTimes replaces times in the future, for which an alert would wait too long, by the time when
// this node first saw them.
func (w *Watch) clampFutureTimes(open []state.Climb, now state.Millis) {
	seen := make(map[futureTime]state.Millis)
	for i := range open {
		a := &open[i]
		for _, at := range []*state.Millis{&a.Raised, &a.Came, &a.Asked} {
			if *at <= now {
				continue
			}
			k := futureTime{a.ID, *at}
			seen[k] = cmp.Or(w.firstSeen[k], now)
			*at = seen[k]
		}
	}
	w.firstSeen = seen
}

func (w *Watch) act(ctx context.Context, d Due) {
	action := func(context.Context, state.Alert) error { return nil }
	switch d.Stage {
	case Consoles:
	case DutyPhone:
		action = w.deeds.RingDutyPhones
	default:
		action = w.deeds.CallParent
	}
	log := w.deeds.Log.With("alert", d.Alert.ID.String(), "stage", d.Stage)
	if err := action(ctx, d.Alert); err != nil {
		log.Error("alert not carried on", "error", err)
	}
	if err := w.deeds.Escalate(ctx, d.Alert.ID, d.Stage); err != nil {
		log.Error("stage of an alert not written down", "error", err)
	}
}
