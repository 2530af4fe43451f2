package api

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// An emergency press is a request for the floor with the emergency key. Maybe no dispatcher listens to that
// group, so the server also raises an alert, unless the client raises one itself.

const (
	// pageClientName is what our own pages call themselves in their hello. They retry their alert until the
	// site has it.
	pageClientName = "guantong-page"

	ownAlertWait      = 2 * time.Second  // how long after its press a client's own alert is waited for
	ownAlertBefore    = 30 * time.Second // how long before the press it may have come
	pressAlertRetry   = 5 * time.Second  // between two attempts to record the alert
	pressAlertTimeout = 30 * time.Second // limits each attempt
)

// pressAlerts is what a connection knows about the alerts for its emergency presses.
type pressAlerts struct {
	byClient bool        // the client raises them; only the reading goroutine uses it
	busy     atomic.Bool // an alert is being raised
	done     atomic.Bool // an earlier press has its alert
}

// emergencyPress is a press that needs an alert.
type emergencyPress struct {
	by      *caller
	group   fusion.Number
	at      state.Millis
	ongoing bool // the unit's emergency call began with an earlier press
}

// alertForPress raises an emergency press's alert in the background, whether or not the press gets the floor.
func (c *conn) alertForPress(ctx context.Context, vis *visibility, talks []fusion.Talk) {
	p := emergencyPress{by: vis.caller, at: msOf(c.server.deps.Now())}
	for _, t := range talks {
		now, _ := c.server.deps.Talks.State(t)
		p.ongoing = p.ongoing || slices.Contains(now.Alarms, vis.unit.Number)
		if p.group == 0 {
			p.group = t.Group
		}
	}
	alerts := &c.pressAlerts
	alreadyRaised := p.ongoing && alerts.done.Load()
	if alerts.byClient || alreadyRaised {
		return
	}
	if !alerts.busy.CompareAndSwap(false, true) { // an earlier press's alert is still being raised
		return
	}
	c.server.tasks.Go(func() {
		defer alerts.busy.Store(false)
		alerts.done.Store(c.server.raiseForPress(ctx, p))
	})
}

// raiseForPress reports whether the press has an alert in the end. It makes a last attempt when ctx ends.
func (s *Server) raiseForPress(ctx context.Context, p emergencyPress) bool {
	id := s.deps.NewID()
	for wait := ownAlertWait; ; wait = pressAlertRetry {
		connected := jobs.Pause(ctx, wait)      // ctx ends with the client's connection
		if has, _ := view(s, p.hasAlert); has { // false after an error
			return true
		}
		attemptCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pressAlertTimeout)
		_, err := s.raise(attemptCtx, p.by, id, wire.AlertRequest{Group: p.group, Age: int64(msOf(s.deps.Now()) - p.at)})
		cancel()
		if err == nil || !connected {
			return err == nil
		}
	}
}

// hasAlert reports whether the dispatchers have an alert for this emergency. An alert that was taken long
// before doesn't stand for a new emergency, and an exercise's alert doesn't stand for a real one.
func (p emergencyPress) hasAlert(v *state.View) (bool, error) {
	site, err := v.Site()
	if err != nil {
		return false, err
	}
	open, err := v.OpenAlerts()
	if err != nil {
		return false, err
	}
	newest, err := v.Alerts(state.AlertFilter{})
	return slices.ContainsFunc(append(open, newest...), func(a state.Alert) bool {
		switch {
		case a.Unit != p.by.unit.Number, a.Exercise != "" && a.Exercise != site.Exercise:
			return false
		case a.State == state.AlertCleared:
			return a.ClearedAt > p.at
		}
		lastActive := max(a.Raised, a.Pressed, a.Came) // raised, pressed again, or arrived at this site
		return p.ongoing || lastActive >= p.at-state.Millis(ownAlertBefore.Milliseconds())
	}), err
}
