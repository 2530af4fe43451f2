package api

import (
	"context"
	"net/http"
	"slices"
	"sync/atomic"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// alertRoutes serves calls for help.
type alertRoutes struct {
	base
	alerts *dispatch.Alerts
}

func (s *alertRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /alerts", handler: answer(s.listAlerts), query: "open limit cursor q",
				summary: "Alerts, the newest first. `open=1` gives those that aren't cleared: all at once, or in " +
					"pages if you begin with `cursor=0`."},
			{pattern: "GET /untold-takings", handler: listOf(s, (*state.View).UntoldTakings, (*visibility).SeesAlert, nil),
				canWait: true,
				summary: "The other sites' alerts that were taken here, as long as the caller's site has no fast link " +
					"and hasn't acknowledged that news."},
			{pattern: "POST /alerts", handler: withKey(s, s.raiseAlert), guard: loggedIn, limit: 32 << 10,
				summary: "Raise an emergency alert. An invalid group, location or text is left out. Further alerts " +
					"of one phone or user are added to its open alert, which is the reply."},
			{pattern: "POST /alerts/{id}/ack", handler: changeAlert(s, s.alerts.Take),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Acknowledge an alert for your position."},
			{pattern: "POST /alerts/{id}/clear", handler: changeAlert(s, s.alerts.Clear).onlyByHTTP(),
				limit: entryBody,
				summary: "Clear an alert, with its result. That needs the right `talk_anywhere`, but people may " +
					"clear their own alert for a minute, until somebody acknowledges it. Give `press` and " +
					"`presses`, so that you are refused if there is a press that you haven't seen. Without them, " +
					"a further press of the last minute becomes a new alert, unless the alert was acknowledged."},
		},
		events: eventRules{
			"alert": seenIf((*visibility).SeesAlert),
		},
	}
}

func (s *alertRoutes) listAlerts(r *http.Request) (page[state.Alert], error) {
	q := query{r: r}
	if !q.flag("open") {
		return s.listPastAlerts(r)
	}
	var row func(state.Alert) entry // without a row function, the list isn't cut into pages
	if q.text("cursor") != "" {     // released clients send a limit but expect the whole list
		row = alertRow
	}
	return visibleList(s, r, (*state.View).OpenAlerts, (*visibility).SeesAlert, row)
}

func (s *alertRoutes) listPastAlerts(r *http.Request) (page[state.Alert], error) {
	q := query{r: r}
	before, limit := q.cursor(), q.limit()
	if q.err != nil {
		return page[state.Alert]{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[state.Alert], error) {
		read := func(before fusion.ID) ([]state.Alert, error) {
			return v.Alerts(state.AlertFilter{Before: before, Limit: limit})
		}
		return visiblePage(read, alertID, before, limit, vis.SeesAlert)
	})
}

func alertID(a state.Alert) fusion.ID { return a.ID }

func (s *alertRoutes) raiseAlert(r *http.Request, id fusion.ID, q wire.AlertRequest) (holdable[state.Alert], error) {
	x := dispatch.Alert{Group: q.Group, Text: q.Text, Lat: q.Lat, Lon: q.Lon, Age: q.Age, Pressed: q.Pressed}
	return mayBeHeld(s.alerts.Raise(r.Context(), actorOf(r), id, x))
}

func changeAlert(
	s hasBase, change func(context.Context, *dispatch.Actor, fusion.ID, state.AlertChange) (state.Alert, error),
) handler {
	return withKeyAndID(s, func(r *http.Request, id, alert fusion.ID, q wire.AlertDeed) (state.Alert, error) {
		x := state.AlertChange{ID: alert, Position: q.Position, Result: q.Result, Press: q.Press, Presses: q.Presses}
		return change(r.Context(), actorOf(r), id, x)
	})
}

// soundUnrecorded gives a new connection the alerts that it can't find in the record.
func (c *conn) soundUnrecorded() {
	s := c.hub
	alerts, _ := view(s, func(v *state.View) ([]state.Alert, error) { return s.alerts.Unrecorded(v), nil })
	for _, a := range alerts {
		c.soundEarly(a)
	}
}

// An emergency press is a request for the floor with the emergency key. Maybe no dispatcher listens to that
// group, so the server also raises an alert, unless the client raises one itself.

// pageClientName is what our own pages call themselves in their hello. They retry their alert until the site has it.
const pageClientName = "guantong-page"

// pressAlerts is what a connection knows about the alerts for its emergency presses.
type pressAlerts struct {
	byClient bool        // the client raises them; only the reading goroutine uses it
	busy     atomic.Bool // an alert is being raised
	done     atomic.Bool // an earlier press has its alert
}

// alertForPress raises an emergency press's alert in the background, whether or not the press gets the floor.
func (c *conn) alertForPress(ctx context.Context, vis *visibility, talks []fusion.Talk) {
	p := dispatch.Press{At: msOf(c.hub.now())}
	for _, t := range talks {
		now, _ := c.hub.talks.State(t)
		p.Ongoing = p.Ongoing || slices.Contains(now.Alarms, vis.Unit.Number)
		if p.Group == 0 {
			p.Group = t.Group
		}
	}
	alerts := &c.pressAlerts
	alreadyRaised := p.Ongoing && alerts.done.Load()
	if alerts.byClient || alreadyRaised {
		return
	}
	if !alerts.busy.CompareAndSwap(false, true) { // an earlier press's alert is still being raised
		return
	}
	c.hub.tasks.Go(func() {
		defer alerts.busy.Store(false)
		alerts.done.Store(c.hub.alerts.RaiseForPress(ctx, vis.Actor, p))
	})
}
