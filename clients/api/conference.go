package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/dispatch/calls"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// conferenceRoutes serves conferences (会商).
type conferenceRoutes struct {
	base
	conferences *calls.Conferences
}

func (s *conferenceRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /conferences", handler: answer(s.listConferences), query: "limit cursor",
				summary: "Conferences, the newest first."},
			{pattern: "POST /conferences", handler: withKey(s, s.openConference), right: identity.Patch,
				summary: "Open a conference in a new full-duplex group. The first unit of `line` is its chair."},
			{pattern: "GET /conferences/{id}", handler: withID(s.getConference),
				summary: "A conference, with its attendees and minutes."},
			{pattern: "POST /conferences/{id}/acts", handler: withKeyAndID(s, s.conferenceAct), limit: 64 << 10,
				summary: "Act in a conference. `act` is call, lock, quiet, mute, remove, hand, lead, show, decide, " +
					"note or end. Everybody may raise their own hand; the rest is for the chair."},
		},
		events: eventRules{
			"conference": seenIf(calls.SeesConference),
			"attendee":   seenIf(seesAttendee),
			"minute":     seenIf(seesMinute),
		},
	}
}

func (s *conferenceRoutes) listConferences(r *http.Request) (page[state.Conference], error) {
	q := query{r: r}
	before, limit := q.cursor(), q.limit()
	if q.err != nil {
		return page[state.Conference]{}, q.err
	}
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (page[state.Conference], error) {
		all, err := state.Collect(v.AllConferences())
		if err != nil {
			return page[state.Conference]{}, err
		}
		return visiblePage(sliceReader(all, conferenceID), conferenceID, before, limit, seenWith(vis, calls.SeesConference))
	})
}

func conferenceID(x state.Conference) fusion.ID { return x.ID }

func (s *conferenceRoutes) getConference(r *http.Request, id fusion.ID) (wire.ConferenceInfo, error) {
	return s.conference(actorOf(r), id)
}

// conference reads a conference that the caller may see.
func (s *conferenceRoutes) conference(c *dispatch.Actor, id fusion.ID) (wire.ConferenceInfo, error) {
	return viewAs(s, c, func(v *state.View, vis *visibility) (x wire.ConferenceInfo, err error) {
		if x.Conference, err = calls.VisibleConference(v, vis, id); err != nil {
			return x, err
		}
		if x.Attendees, err = v.Attendees(id); err == nil {
			x.Minutes, err = v.Minutes(id)
		}
		x.Attendees, x.Minutes = pageOf(x.Attendees).Items, pageOf(x.Minutes).Items // [] instead of null in JSON
		return x, err
	})
}

func (s *conferenceRoutes) openConference(
	r *http.Request, id fusion.ID, q wire.ConferenceRequest,
) (state.Conference, error) {
	return s.conferences.Open(r.Context(), actorOf(r), id, calls.ConferenceRequest(q))
}

func (s *conferenceRoutes) conferenceAct(
	r *http.Request, request, id fusion.ID, q wire.ConferenceDeed,
) (state.Conference, error) {
	return s.conferences.Act(r.Context(), actorOf(r), request, id, calls.ConferenceDeed(q))
}

func seesMinute(vis *visibility, x state.Minute) bool { return vis.HearsAny([]fusion.Number{x.Group}) }

func seesAttendee(vis *visibility, x state.Attendee) bool {
	return x.Who == vis.Person() || vis.HearsAny([]fusion.Number{x.Group})
}
