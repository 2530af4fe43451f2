package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
)

// personStatusRoutes serves the status that people give themselves.
type personStatusRoutes struct {
	base
	statuses *dutyroom.Statuses
}

func (s *personStatusRoutes) subject() subject {
	changes := quota.NewRate(dutyroom.PersonStatusRate, dutyroom.PersonStatusBurst, s.now)
	put := func(r *http.Request, request fusion.ID, q wire.PersonStatusRequest) (state.PersonStatus, error) {
		old, _ := getObject(s, (*state.View).PersonStatus, actorOf(r).Unit.Number)
		callsForHelp := q.Activity == state.NeedsSupport && !old.AwaitsSupport()
		if !changes.Allow(actorOf(r).User.Name) && !callsForHelp {
			return state.PersonStatus{}, fusion.E(fusion.Busy, "too_many_requests", "you change your status too often")
		}
		return s.statuses.Set(r.Context(), actorOf(r), request, q)
	}
	return subject{
		routes: []route{
			{pattern: "PUT /me/status", handler: withKey(s, put), limit: 1 << 10,
				summary: "Say what you are doing, on average at most every 10 s. A new `needs_support` is never " +
					"refused for that, and escalates like a text for help until a dispatcher has dealt with it."},
			{pattern: "POST /person-statuses/{n}/handled",
				handler: withNumberBody(asRequest2(s, s.statuses.HandleSupport)),
				right:   identity.TalkAnywhere, limit: 1 << 10,
				summary: "Take a person's need for support. Its matter stays until it is ended, and the status is theirs to change."},
			{pattern: "GET /person-statuses",
				handler: listOf(s, (*state.View).PersonStatuses, seesPersonStatus, nil),
				summary: "What people have last said that they are doing. Dispatchers get all, others their own."},
		},
		events: eventRules{
			"person_status": seenIf(seesPersonStatus).deletionSeenBy((*dispatch.Actor).IsStaff),
		},
	}
}

func seesPersonStatus(vis *visibility, x state.PersonStatus) bool {
	return vis.SeesAll() || vis.IsOwn(x.Unit)
}
