package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// matterRoutes serves what is still owed to a person or about an incident. GET /queue lists the open matters.
type matterRoutes struct {
	base
	matters *dutyroom.Matters
}

func (s *matterRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /matters", handler: answer(s.ended), query: "limit cursor", right: identity.TalkAnywhere,
				summary: "The matters that have ended, with their results, the latest first."},
			{pattern: "GET /matters/{id}", handler: withID(asActor1(s.matters.Get)),
				summary: "A matter, by its own ID or that of one of its parts, such as an alert. Dispatchers get any, " +
					"other people their own."},
			{pattern: "GET /me/matters", handler: answer(s.own),
				summary: "Your own calls for help that are still open, and who has taken them."},
			{pattern: "POST /matters/{id}/take", handler: withIDBody(asRequest2(s, s.matters.Take)),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Take a matter: its alerts are acknowledged, its texts read and its reports taken over. If " +
					"somebody else was first, it stays theirs. One that needed only reading ends."},
			{pattern: "POST /matters/{id}/pass", handler: withIDBody(asRequest2(s, s.matters.Pass)),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Pass a matter that is taken to another dispatcher, or take it over yourself."},
			{pattern: "POST /matters/{id}/end", handler: withIDBody(asRequest2(s, s.matters.End)).onlyByHTTP(),
				right: identity.TalkAnywhere, limit: entryBody,
				summary: "End a matter and its alerts, with a result. It is refused if something unread has come " +
					"after `news`. If it has ended already, your result is kept beside the first."},
			{pattern: "POST /matters/{id}/safe", handler: withIDBody(asRequest2(s, s.matters.SaySafe)), limit: 1 << 10,
				summary: "Say that you, who have called for help, are safe. A dispatcher then ends the matter."},
		},
		events: eventRules{
			"matter": seenIf(dutyroom.SeesMatter).deletionSeenBy((*dispatch.Actor).IsStaff),
		},
	}
}

func (s *matterRoutes) own(r *http.Request) (page[wire.Matter], error) {
	list, err := s.matters.Own(actorOf(r))
	return pageOf(list), err
}

func (s *matterRoutes) ended(r *http.Request) (page[wire.Matter], error) {
	q := query{r: r}
	before, limit := q.cursor(), q.limit()
	if q.err != nil {
		return page[wire.Matter]{}, q.err
	}
	list, err := s.matters.Ended(actorOf(r), before, limit)
	p := pageOf(list)
	if len(list) == limit {
		p.Next = list[limit-1].ID.String()
	}
	return p, err
}
