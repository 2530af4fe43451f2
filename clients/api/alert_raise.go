package api

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const (
	// maxAge limits how long ago a client may say that its key was pressed, or its text was written.
	maxAge = 7 * 24 * time.Hour
	// alertAttempts limits the request IDs under which one alert is proposed.
	alertAttempts = 3
)

// raiseAlert accepts every call for help of a caller who is logged in. Details that don't fit are left out.
func (s *Server) raiseAlert(r *http.Request, q wire.AlertRequest) (holdable[state.Alert], error) {
	id, err := s.requestID(r)
	if err != nil {
		return holdable[state.Alert]{}, err
	}
	return s.raise(r.Context(), callerOf(r), id, q)
}

// raise records an alert, or holds it on this node's disk if there is no quorum. An alert that isn't recorded
// still sounds at this node.
func (s *Server) raise(
	ctx context.Context, c *caller, id fusion.ID, q wire.AlertRequest,
) (_ holdable[state.Alert], err error) {
	var a state.Alert
	for range alertAttempts {
		var held bool
		a = s.alertOf(c, q)
		held, err = s.submitFor(ctx, c, id, command.AlertRaise, a)
		if held {
			s.soundFor(c, id, a)
			return holdable[state.Alert]{held: id}, nil
		}
		if err == nil {
			var recorded state.Alert
			if recorded, err = s.recordedAlert(c, id); err == nil {
				return holdable[state.Alert]{recorded: recorded}, nil
			}
		}
		if f := fusion.FaultOf(err); f != fusion.NotFound && f != fusion.Conflict {
			break
		}
		// The group has just ended, or the ID was used before. The record would give the same ID the same
		// answer, so the next attempt needs a new one.
		id = id.Derive("alert again")
	}
	s.soundFor(c, id, a)
	return holdable[state.Alert]{}, err
}

// soundFor sounds an alert that isn't recorded, or not yet: somebody needs help.
func (s *Server) soundFor(c *caller, id fusion.ID, a state.Alert) {
	a.ID, a.By = id, c.user.Name
	s.Sound(a)
}

// alertOf makes the alert that a request asks for. It has a group only while the caller may join that.
func (s *Server) alertOf(c *caller, q wire.AlertRequest) state.Alert {
	if q.Lat != nil && q.Lon != nil && input.NoFix(*q.Lat, *q.Lon) {
		q.Lat, q.Lon = nil, nil
	}
	a := state.Alert{Unit: c.unit.Number, Text: q.Text, Lat: q.Lat, Lon: q.Lon, Device: deviceOf(c, q)}
	// Age is how long ago the key was pressed. Came is when the alert arrived here, and Raised the press itself.
	if q.Age > 0 {
		a.Came = msOf(s.deps.Now())
		a.Raised = a.Came - state.Millis(min(q.Age, maxAge.Milliseconds()))
		// Pressed is the press by the server's clock. It corrects Age if the client's clock was set forward since.
		if q.Pressed < a.Came {
			a.Raised = max(a.Raised, q.Pressed)
		}
	}
	// If the record can't be read, the alert goes without a group and in the form that every version knows.
	version, _ := viewAs(s, c, func(v *state.View, vis *visibility) (uint32, error) {
		if _, err := v.Group(q.Group); err == nil && (vis.mayJoin(q.Group) || q.Group == c.disclosed) {
			a.Group = q.Group
		}
		if a.Lat == nil {
			a.Lat, a.Lon = placeSinceLastPress(v, a)
		}
		return v.ClusterVersion()
	})
	return a.Mended().ForVersion(version) // Mended drops the details that the record would refuse
}

// placeSinceLastPress returns a caller's newer location, if a press without a place continues an alert that has one.
// The alert would otherwise show the new call at the old place.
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

// deviceOf returns the key by which repeated presses are merged into one alert. A dispatcher's alert with a
// text is about somebody else, so it has no key and stays separate.
func deviceOf(c *caller, q wire.AlertRequest) string {
	switch {
	case !c.session.Phone.IsZero():
		return "phone " + c.session.Phone.String()
	case q.Text != "" && c.may(identity.TalkAnywhere):
		return ""
	}
	return "user " + c.user.Name
}

// recordedAlert returns the caller's alert that a request has raised, or was merged into.
func (s *Server) recordedAlert(c *caller, id fusion.ID) (state.Alert, error) {
	a, err := view(s, func(v *state.View) (state.Alert, error) { return v.AlertOfRequest(id) })
	if err == nil && a.By != c.user.Name {
		err = fusion.E(fusion.Conflict, "id_taken", "this request ID is somebody else's")
	}
	return a, err
}

// rateKey names the allowance that a request uses. Alerts, and the log-in that a phone may need first, have
// their own: a whole team may be sending photos from one address.
func rateKey(source string, r *http.Request) string {
	isAlert := r.URL.Path == "/api/v1/alerts" || r.URL.Path == "/api/v1/login/alert"
	if r.Method == http.MethodPost && (isAlert || r.URL.Path == "/api/v1/phones/session") {
		return source + " " + r.URL.Path
	}
	if isTileRequest(r) { // a map asks for hundreds at once
		return source + " tiles"
	}
	return source
}
