package api

import (
	"fmt"
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// trackRoutes serves the tracks of units.
type trackRoutes struct {
	base
	tracks *dutyroom.Tracks
}

func (s *trackRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /tracks", handler: answer(s.listTrackPoints), query: "unit from to limit cursor",
				canWait: true,
				summary: "Where units were, oldest first. Dispatchers get any `unit`, or all; others only their own."},
			{pattern: "GET /track-policy", handler: answer(s.getTrackPolicy), summary: "How long tracks are kept."},
			{pattern: "PUT /track-policy", handler: withReader(s.putTrackPolicy), right: identity.AdminUsers,
				limit:   1 << 10,
				summary: "Change how long tracks are kept, given the revision. `days: 0` deletes all, and keeps none."},
		},
	}
}

// trackCursor has the time and the unit of a page's last point.
const trackCursor = "%d-%d"

func (s *trackRoutes) listTrackPoints(r *http.Request) (page[state.TrackPoint], error) {
	q := query{r: r}
	unit, limit, cursor := q.number(s, "unit"), q.limit(), q.text("cursor")
	// The point before the page shows a gap at its start, and the one after it that there are more.
	span := state.TrackSpan{From: q.millis("from"), To: q.millis("to"), Limit: limit + 2}
	if cursor != "" {
		if _, err := fmt.Sscanf(cursor, trackCursor, &span.From, &span.FromUnit); err != nil {
			q.fail("cursor")
		}
	}
	if q.err != nil {
		return page[state.TrackPoint]{}, q.err
	}
	list, err := s.tracks.Read(actorOf(r), unit, span)
	if c := actorOf(r); err == nil && unit != c.Unit.Number {
		s.audit.Reading(c, "track.read", q.text("unit"))
	}
	if len(list) > 0 && list[0].At == span.From && list[0].Unit == span.FromUnit {
		list = list[1:]
	}
	out := pageOf(list[:min(len(list), limit)])
	if len(list) > limit {
		out.Next = fmt.Sprintf(trackCursor, list[limit-1].At, list[limit-1].Unit)
	}
	return out, err
}

func (s *trackRoutes) getTrackPolicy(*http.Request) (state.TrackPolicy, error) {
	return view(s, (*state.View).TrackPolicy)
}

// putTrackPolicy begins with an invalid number of days, so that leaving them out doesn't delete all tracks.
func (s *trackRoutes) putTrackPolicy(r *http.Request, read bodyReader[state.TrackPolicy]) (state.TrackPolicy, error) {
	p := state.TrackPolicy{Days: -1}
	if err := read(&p); err != nil {
		return p, err
	}
	if actorOf(r).Unapproved {
		return p, dispatch.ErrUnapproved
	}
	if _, err := s.change(r, command.TrackPolicySet, p); err != nil {
		return p, err
	}
	return s.getTrackPolicy(r)
}
