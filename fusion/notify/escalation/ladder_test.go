package escalation_test

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

var defaultLadder = escalation.Ladder{15 * time.Second, 30 * time.Second, time.Minute}

func TestTheLadderIsClimbedOnceEvenThroughARestart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		began := time.Now()
		var mu sync.Mutex
		a := state.Climb{Alert: state.Alert{ID: fusion.ID{1}, State: state.AlertRaised, Raised: state.Millis(began.UnixMilli())}}
		var events []string
		note := func(what string) {
			events = append(events, time.Since(began).Round(time.Second).String()+" "+what)
		}
		d := escalation.Deeds{
			Open:  func() ([]state.Climb, error) { mu.Lock(); defer mu.Unlock(); return []state.Climb{a}, nil },
			Leads: func() bool { return true },
			Escalate: func(_ context.Context, _ fusion.ID, stage uint8) error {
				mu.Lock()
				defer mu.Unlock()
				a.Stage = stage
				note("stage")
				return nil
			},
			RingDutyPhones: func(context.Context, state.Alert) error { note("phones"); return nil },
			CallParent:     func(context.Context, state.Alert) error { note("parent"); return nil },
			Now:            time.Now, Log: slog.New(slog.NewTextHandler(io.Discard, nil)),
		}
		run := func(until time.Duration) {
			ctx, cancel := context.WithTimeout(t.Context(), until-time.Since(began))
			defer cancel()
			if err := escalation.NewWatch(defaultLadder, d).Run(ctx); err != nil {
				t.Error(err)
			}
		}
		run(40 * time.Second)
		run(3 * time.Minute)
		want := []string{"15s stage", "30s phones", "30s stage", "1m0s parent", "1m0s stage"}
		if !slices.Equal(events, want) {
			t.Errorf("%q", events)
		}
	})
}

func TestATakenAlertClimbsNoFurther(t *testing.T) {
	l := defaultLadder
	now := time.Unix(1e9, 0)
	old := state.Millis(now.Add(-time.Hour).UnixMilli())
	due, wait := l.Step(now, climbs(state.Alert{State: state.AlertAcknowledged, Raised: old}, state.Alert{State: state.AlertRaised, Raised: old, Stage: 3}))
	if len(due) != 0 || wait != 0 {
		t.Errorf("%v %v", due, wait)
	}
	// Untaken alerts do climb: the old one is due, and the new one will be in 10 s.
	due, wait = l.Step(now, climbs(state.Alert{State: state.AlertRaised, Raised: old}, state.Alert{State: state.AlertRaised, Raised: state.Millis(now.Add(-5 * time.Second).UnixMilli())}))
	if len(due) != 1 || due[0].Stage != escalation.Consoles || wait != 10*time.Second {
		t.Errorf("%v %v", due, wait)
	}
}

func climbs(all ...state.Alert) (out []state.Climb) {
	for _, a := range all {
		out = append(out, state.Climb{Alert: a})
	}
	return out
}

func TestASiteAboveIsClimbedOverWhenItIsSilentAndWaitedForWhenItIsNot(t *testing.T) {
	now := time.Unix(1e9, 0)
	ago := func(d time.Duration) state.Millis { return state.Millis(now.Add(-d).UnixMilli()) }
	a := state.Climb{Alert: state.Alert{State: state.AlertRaised, Raised: ago(time.Hour), Came: ago(10 * time.Second)}, Next: 1}
	if due, wait := defaultLadder.Step(now, []state.Climb{a}); len(due) != 0 || wait != 5*time.Second {
		t.Errorf("an old alert that has just come: %v, %v", due, wait)
	}
	a.Stage, a.Asked = escalation.Parent, ago(20*time.Second)
	if due, wait := defaultLadder.Step(now, []state.Climb{a}); len(due) != 0 || wait != 100*time.Second {
		t.Errorf("the site above has it: %v, %v", due, wait)
	}
	a.Silent = true
	if due, _ := defaultLadder.Step(now, []state.Climb{a}); len(due) != 1 || due[0].Stage != escalation.Parent+1 {
		t.Errorf("the site above says nothing: %v", due)
	}
	a.Next = 0
	if due, wait := defaultLadder.Step(now, []state.Climb{a}); len(due) != 0 || wait != 0 {
		t.Errorf("nobody is above: %v, %v", due, wait)
	}
}

func TestAnAlertFromAClockThatWasAheadStillClimbs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		began := time.Now()
		a := state.Climb{Alert: state.Alert{ID: fusion.ID{1}, State: state.AlertRaised, Raised: state.Millis(began.Add(8 * time.Hour).UnixMilli())}}
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		after := time.Duration(0)
		d := escalation.Deeds{
			Open:     func() ([]state.Climb, error) { return []state.Climb{a}, nil },
			Leads:    func() bool { return true },
			Escalate: func(context.Context, fusion.ID, uint8) error { after = time.Since(began); cancel(); return nil },
			Now:      time.Now, Log: slog.New(slog.DiscardHandler),
		}
		if err := escalation.NewWatch(defaultLadder, d).Run(ctx); err != nil || after != defaultLadder[0] {
			t.Errorf("consoles sound after %v, %v", after, err)
		}
	})
}
