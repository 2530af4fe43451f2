package dispatch

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Alert is a call for help.
type Alert struct {
	Group    fusion.Number // of the emergency call
	Text     string
	Lat, Lon *float64     // WGS 84 degrees
	Age      int64        // milliseconds since the key was pressed; the device's clock may be wrong
	Pressed  state.Millis // the device's estimate of the site's time at the press
	// Disclosed says that a partner's device may alert Group, though it is no member.
	Disclosed bool
}

// Alerts raises, sounds, takes and clears alerts.
type Alerts struct {
	commit     *Committer
	viewer     *Viewer
	sound      func(state.Alert)
	newID      func() fusion.ID
	now        func() time.Time
	unrecorded unrecordedAlerts
}

// alertAttempts limits the request IDs under which one alert is proposed.
const alertAttempts = 3

// Raise accepts every call for help, and leaves out the details that don't fit. Without a quorum this node
// holds the alert. One that it can't show still sounds at this node, also if Raise returns an error.
func (x *Alerts) Raise(ctx context.Context, a *Actor, id fusion.ID, q Alert) (none Added[state.Alert], err error) {
	var alert state.Alert
	for range alertAttempts {
		var held bool
		alert = x.Compose(a, q)
		held, err = x.commit.Submit(ctx, a, id, command.AlertRaise, alert)
		if held {
			if _, err := x.recorded(a, id); err != nil { // this node can't read its own record
				x.soundFor(a, id, alert)
			}
			return Added[state.Alert]{Held: id}, nil
		}
		if err == nil {
			var recorded state.Alert
			if recorded, err = x.recorded(a, id); err == nil {
				return Added[state.Alert]{Recorded: recorded}, nil
			}
		}
		if f := fusion.FaultOf(err); f != fusion.NotFound && f != fusion.Conflict {
			break
		}
		// The group has just ended, or the ID was used before. The record would give the same ID the same
		// answer, so the next attempt needs a new one.
		id = id.Derive("alert again")
	}
	x.soundFor(a, id, alert)
	return none, err
}

// Compose makes the alert that a request asks for. It has a group only while the actor may join that.
func (x *Alerts) Compose(a *Actor, q Alert) state.Alert {
	if q.Lat != nil && q.Lon != nil && input.NoFix(*q.Lat, *q.Lon) {
		q.Lat, q.Lon = nil, nil
	}
	alert := state.Alert{Unit: a.Unit.Number, Text: q.Text, Lat: q.Lat, Lon: q.Lon, Device: DeviceOf(a, q)}
	// Age is how long ago the key was pressed. Came is when the alert arrived here, and Raised the press itself.
	if q.Age > 0 {
		alert.Came = state.MillisOf(x.now())
		alert.Raised = alert.Came - state.Millis(min(q.Age, MaxAge.Milliseconds()))
		// Pressed is the press by the site's clock. It corrects Age if the client's clock was set forward since.
		if q.Pressed < alert.Came {
			alert.Raised = max(alert.Raised, q.Pressed)
		}
	}
	// If the record can't be read, the alert goes without a group.
	group, _ := Look(x.viewer, a, func(v *state.View, vis *Visibility) (fusion.Number, error) {
		if alert.Lat == nil {
			alert.Lat, alert.Lon = placeSinceLastPress(v, alert)
		}
		if _, err := v.Group(q.Group); err == nil && (vis.MayJoin(q.Group) || q.Disclosed) {
			return q.Group, nil
		}
		return 0, nil
	})
	alert.Group = group
	return alert.Mended() // Mended drops the details that the record would refuse
}

// placeSinceLastPress returns a person's newer location, if a press without a place continues an alert that
// has one. The alert would otherwise show the new call at the old place.
func placeSinceLastPress(v *state.View, press state.Alert) (lat, lon *float64) {
	open, _ := v.OpenAlerts() // without them the alert keeps its place
	f, noFix := v.Fix(press.Unit)
	isContinued := func(a state.Alert) bool {
		return a.Unit == press.Unit && a.Device == press.Device && a.Lat != nil && f.At > max(a.Raised, a.Pressed)
	}
	if press.Device == "" || noFix != nil || !slices.ContainsFunc(open, isContinued) {
		return nil, nil
	}
	return &f.Lat, &f.Lon
}

// DeviceOf returns the key by which repeated presses are merged into one alert. A dispatcher's alert with a
// text is about somebody else, so it has no key and stays separate.
func DeviceOf(a *Actor, q Alert) string {
	switch {
	case a.OnPhone():
		return "phone " + a.Phone.String()
	case q.Text != "" && a.May(identity.TalkAnywhere):
		return ""
	}
	return "user " + a.User.Name
}

// recorded returns the actor's alert that a request has raised, or was merged into.
func (x *Alerts) recorded(a *Actor, id fusion.ID) (state.Alert, error) {
	alert, err := Read(x.commit.Record, (*state.View).AlertOfRequest, id)
	if err == nil && alert.By != a.User.Name {
		err = errIDTaken
	}
	return alert, err
}

const (
	ownAlertWait      = 2 * time.Second  // how long after its press a client's own alert is waited for
	ownAlertBefore    = 30 * time.Second // how long before the press it may have come
	clearedSince      = 12 * time.Hour   // an older alert that is cleared just after a press doesn't stand for it
	pressAlertRetry   = 5 * time.Second  // between two attempts to record the alert
	pressAlertTimeout = 30 * time.Second // limits each attempt
)

// Press is a request for the floor with the emergency key.
type Press struct {
	Group   fusion.Number
	At      state.Millis
	Ongoing bool // the unit's emergency call began with an earlier press
}

// RaiseForPress raises an alert unless the client raises one itself, and reports whether the press has one in the
// end. It makes a last attempt when ctx ends.
func (x *Alerts) RaiseForPress(ctx context.Context, a *Actor, p Press) bool {
	id := x.newID()
	for wait := ownAlertWait; ; wait = pressAlertRetry {
		connected := jobs.Pause(ctx, wait)                                   // ctx ends with the client's connection
		if has, _ := Read(x.commit.Record, p.hasAlert, a.Unit.Number); has { // false after an error
			return true
		}
		attemptCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pressAlertTimeout)
		_, err := x.Raise(attemptCtx, a, id, Alert{Group: p.Group, Age: int64(state.MillisOf(x.now()) - p.At)})
		cancel()
		if err == nil || !connected {
			return err == nil
		}
	}
}

// hasAlert reports whether the dispatchers have an alert for this emergency. An alert that was taken long
// before doesn't stand for a new emergency, and an exercise's alert doesn't stand for a real one.
func (p Press) hasAlert(v *state.View, unit fusion.Number) (bool, error) {
	site, err := v.Site()
	if err != nil {
		return false, err
	}
	open, err := v.OpenAlerts()
	if err != nil {
		return false, err
	}
	newest, err := state.Collect(v.AlertsIn(p.At-state.Millis(clearedSince.Milliseconds()), 0))
	return slices.ContainsFunc(append(open, newest...), func(a state.Alert) bool {
		switch {
		case a.Unit != unit, a.Exercise != "" && a.Exercise != site.Exercise:
			return false
		case a.State == state.AlertCleared:
			return a.ClearedAt > p.At
		}
		lastActive := max(a.Raised, a.Pressed, a.Came) // raised, pressed again, or arrived at this site
		return p.Ongoing || lastActive >= p.At-state.Millis(ownAlertBefore.Milliseconds())
	}), err
}

// TypedAlertID returns the ID of the request by which a typed SOS raises its alert.
func TypedAlertID(text fusion.ID) fusion.ID { return text.Derive("typed SOS") }

// readTypedCalls marks the messages that have raised an alert as read, since the dispatcher has their words with the
// alert. After a failure they go on sounding, which is the safe side.
func (x *Alerts) readTypedCalls(ctx context.Context, a *Actor, alert state.Alert) {
	if !a.May(identity.TalkAnywhere) {
		return
	}
	unread, _ := state.Look(x.commit.Record, func(v *state.View) ([]state.Message, error) {
		return state.Collect(v.UnreadTextsOf(alert.Unit))
	})
	for _, m := range unread {
		if id := TypedAlertID(m.ID); (alert.ID == id || alert.Holds(id)) && len(m.Attachments) == 0 {
			receipt := state.ReceiptChange{Message: m.ID, Recipient: a.Unit.Number, State: state.Read}
			_, _ = x.commit.Submit(ctx, a, x.newID(), command.ReceiptAdd, receipt)
		}
	}
}
