package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// noticeRoutes serves what warnings (预警) and call lists (叫应) share. Callers who may see everything read them.
type noticeRoutes struct {
	base
	notices    *dutyroom.Notices
	evidence   *dutyroom.Evidence
	siteLinks  func() ([]wire.SiteState, error)
	ownNotices *dispatch.OwnNotices
	receipts   *dispatch.Receipts
}

func (s *noticeRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /call-lists",
				handler: withBody(asRequest1(s, s.notices.StartCallList)),
				right:   identity.Warn, limit: draftBody,
				summary: "Call people until they confirm, without a warning."},
			{pattern: "POST /call-lists/forecast", handler: withBody(asActor1(s.notices.ForecastCallList)),
				right: identity.Warn, limit: draftBody,
				summary: "How long a call list would take, and whom it wouldn't reach. Nothing is sent."},
			{pattern: "GET /divisions", handler: answer(asActor0(paged0(s.evidence.Divisions))),
				summary: "The divisions of this site, its people and its enrolled sites. Townships and villages are " +
					"named after their people's organisations."},
			{pattern: "GET /notices", handler: answer(s.listNotices), query: "open from to limit cursor",
				summary: "Warnings and call lists, the newest first. `open=1` gives those that haven't ended."},
			{pattern: "GET /notice-gaps", handler: answer(s.listNoticeGaps),
				summary: "The open notices that a site hasn't answered or has stopped sending, or that an outlet or " +
					"a group hasn't taken."},
			{pattern: "GET /notices/{id}", handler: withID(asActor1(s.notices.Get)),
				summary: "A notice with its counts by site, the sites that haven't answered, and the results of its " +
					"outlets and announcements."},
			{pattern: "POST /notices/{id}/stop",
				handler: withID(asRequest1(s, s.notices.Stop)),
				right:   identity.Warn, limit: 1 << 10,
				summary: "Stop sending and calling for a notice at this site. Nobody is told: to lift a warning, " +
					"cancel it."},
			{pattern: "GET /notices/{id}/places", handler: withID(s.listNoticePlaces), query: "level division",
				summary: "A notice's coverage for each division of a `level` (by default township) within a " +
					"`division`."},
			{pattern: "GET /notices/{id}/recipients", handler: withID(s.listRecipients),
				query: "state site division q limit cursor",
				summary: "A notice's recipients with the evidence for each, by site and unit. `state` is unreached, " +
					"unreachable, reached, unconfirmed, confirmed, answered (also by a deputy), to_call, calling, " +
					"overdue, or by their answers at_post, away, moved or help. " +
					"`q` searches names and duties. Continue while `next` is given, even after a short " +
					"page."},
			{pattern: "POST /notices/{id}/recipients/{unit}/confirm", handler: withIDBody(s.confirmByVoice),
				right: identity.Warn, limit: 4 << 10,
				summary: "Record that a person of this site has confirmed by voice."},
			{pattern: "POST /notices/{id}/recipients/{unit}/take", handler: onRecipient(s, s.evidence.TakeCall),
				right: identity.Warn, limit: 1 << 10,
				summary: "Take over calling a person. A call that is under way (calling) is connected to the caller; " +
					"otherwise the caller dials. The system doesn't call for five minutes."},
			{pattern: "POST /notices/{id}/recipients/{unit}/release",
				handler: onRecipient(s, s.evidence.ReleaseCall),
				right:   identity.Warn, limit: 1 << 10,
				summary: "Let the system call the person again."},
			{pattern: "GET /me/notices", handler: answer(s.listOwnNotices),
				summary: "Your own notices that haven't ended, the newest first."},
			{pattern: "POST /notices/{id}/receipts", handler: withIDBody(s.addNoticeReceipt), limit: 1 << 10,
				summary: "Report that your own notice was delivered, read or confirmed."},
		},
		events: eventRules{
			"notice":          seenBy[state.Notice]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
			"notice_progress": seenBy[state.NoticeProgress]((*dispatch.Actor).SeesAll),
			"notice_outlet":   seenBy[state.NoticeOutlet]((*dispatch.Actor).SeesAll),
			"own_notice":      seenBy[state.Concerned](nobody), // ownNoticeEvent makes one for each person
		},
	}
}

// draftBody is the largest body with a warning. It may have a drawn area.
const draftBody = 256 << 10

func (s *noticeRoutes) listNotices(r *http.Request) (page[wire.NoticeInfo], error) {
	read := (*state.View).Notices
	if (&query{r: r}).flag("open") {
		read = dutyroom.OpenNotices
	}
	return listSpan(s, r, func(v *state.View, from, to state.Millis, before fusion.ID, limit int) ([]wire.NoticeInfo, error) {
		notices, err := read(v, from, to, before, limit)
		list := make([]wire.NoticeInfo, len(notices))
		for i := 0; i < len(notices) && err == nil; i++ {
			list[i].Notice = notices[i]
			if list[i].Tally, err = v.NoticeTally(notices[i].ID); err == nil {
				list[i].Foreign, err = v.ForeignMembers(notices[i])
			}
		}
		return list, err
	}, func(x wire.NoticeInfo) fusion.ID { return x.ID })
}
