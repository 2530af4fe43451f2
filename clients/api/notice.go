package api

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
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
			if list[i].Tally, err = v.NoticeTotals(notices[i]); err == nil {
				list[i].Foreign, err = v.ForeignMembers(notices[i])
			}
			if err == nil {
				list[i].Overlap, err = v.OverlapCounts(notices[i].ID)
			}
		}
		return list, err
	}, func(x wire.NoticeInfo) fusion.ID { return x.ID })
}

// recipientStates are the values of the query's state.
var recipientStates = map[string]func(state.Recipient) bool{
	"":            func(state.Recipient) bool { return true },
	"unreached":   func(r state.Recipient) bool { return !r.Reached() },
	"unreachable": func(r state.Recipient) bool { return r.Unreachable != "" },
	// Covered is when a deputy confirmed in the person's place.
	"answered":    func(r state.Recipient) bool { return r.Confirmed.At != 0 || r.Covered != 0 },
	"reached":     state.Recipient.Reached,
	"unconfirmed": func(r state.Recipient) bool { return r.MustConfirm && !r.Settled() },
	"confirmed":   func(r state.Recipient) bool { return r.Confirmed.At != 0 },
	"to_call":     state.Recipient.OnCallList,
	"calling":     func(r state.Recipient) bool { return r.Tally().Calling > 0 },
	"overdue":     state.Recipient.Late,
	"at_post":     func(r state.Recipient) bool { return r.Answers.AtPost.Yes() },
	"away":        func(r state.Recipient) bool { return r.Answers.AtPost.Given() && !r.Answers.AtPost.Yes() },
	"moved":       func(r state.Recipient) bool { return r.Answers.Moved.Given() },
	"help":        func(r state.Recipient) bool { return r.Answers.Help.Yes() },
}

func readRecipientQuery(r *http.Request) (x dutyroom.RecipientQuery, err error) {
	q := query{r: r}
	x = dutyroom.RecipientQuery{Site: fusion.Site(q.integer("site")), State: recipientStates[q.text("state")],
		Text: input.Visible(q.text("q")), Limit: q.limit()}
	if x.State == nil {
		failChoice(&q, "state", slices.Sorted(maps.Keys(recipientStates)))
	}
	x.From.Site = x.Site
	if c := q.text("cursor"); c != "" {
		if _, err := fmt.Sscanf(c, "%d/%d", &x.From.Site, &x.From.Unit); err != nil {
			q.fail("cursor")
		}
	}
	if q.err != nil {
		return x, q.err
	}
	x.Division, err = roster.ReadDivision(q.text("division"))
	return x, err
}

func (s *noticeRoutes) listRecipients(r *http.Request, id fusion.ID) (page[state.Recipient], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.Recipient]{}, err
	}
	q, err := readRecipientQuery(r)
	if err != nil {
		return page[state.Recipient]{}, err
	}
	list, next, err := s.evidence.Recipients(actorOf(r), id, q)
	out := pageOf(list)
	if next != nil {
		out.Next = fmt.Sprintf("%d/%d", next.Site, next.Unit)
	}
	return out, err
}

func (s *noticeRoutes) listNoticePlaces(r *http.Request, id fusion.ID) (page[state.PlaceTally], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.PlaceTally]{}, err
	}
	q := query{r: r}
	within, err := roster.ReadDivision(q.text("division"))
	if err != nil {
		return page[state.PlaceTally]{}, err
	}
	level := warning.Township
	// Cycle through the levels until one has this name, or the cycle is back at its start.
	for name := q.text("level"); name != "" && level.String() != name; {
		level = (level + 1) % (warning.Village + 1)
		if level == warning.Township {
			return page[state.PlaceTally]{}, bad("bad_query", "level is province, city, county, township or village")
		}
	}
	places, err := s.evidence.Places(actorOf(r), id, level, within)
	return pageOf(places), err
}

// recipientInPath names the recipient of a notice that a request is about.
func recipientInPath(r *http.Request, notice fusion.ID) (dutyroom.Listed, error) {
	unit, err := pathNumber(r, "unit")
	return dutyroom.Listed{Notice: notice, Unit: unit}, err
}

// onRecipient serves a function that acts on the recipient in the path.
func onRecipient(
	s hasBase, f func(context.Context, *dispatch.Actor, fusion.ID, dutyroom.Listed) (state.Recipient, error),
) handler {
	act := asRequest1(s, f)
	return withID(func(r *http.Request, notice fusion.ID) (state.Recipient, error) {
		who, err := recipientInPath(r, notice)
		if err != nil {
			return state.Recipient{}, err
		}
		return act(r, who)
	})
}

func (s *noticeRoutes) confirmByVoice(r *http.Request, notice fusion.ID, q wire.NoticeNote) (state.Recipient, error) {
	who, err := recipientInPath(r, notice)
	if err != nil {
		return state.Recipient{}, err
	}
	return asRequest2(s, s.evidence.ConfirmByVoice)(r, who, q.Note)
}

// listNoticeGaps lists the open notices that a site or an outlet lacks. Pages ask for it often.
func (s *noticeRoutes) listNoticeGaps(r *http.Request) (page[wire.NoticeGaps], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[wire.NoticeGaps]{}, err
	}
	links, err := s.siteLinks()
	if err != nil {
		return page[wire.NoticeGaps]{}, err
	}
	list, err := view(s, func(v *state.View) (list []wire.NoticeGaps, err error) {
		ids, err := v.OpenNotices()
		for i := 0; i < len(ids) && err == nil; i++ {
			var x wire.NoticeGaps
			x, err = s.notices.Gaps(v, ids[i], links)
			if len(x.Silent)+len(x.Stalled)+len(x.Outlets)+x.Above > 0 {
				list = append(list, x)
			}
		}
		return list, err
	})
	return pageOf(list), err
}

// ownNoticeEvent rewrites e as a unit's own view of a notice. It reports false unless e concerns the unit.
func ownNoticeEvent(
	notices *dispatch.OwnNotices, v *state.View, e state.Event, unit fusion.Number,
) (state.Event, bool, error) {
	own, found, err := notices.OfEvent(v, e, unit)
	if found {
		e.Key, e.Data = own.ID.String(), wire.OwnNotice(own)
	}
	return e, found, err
}

func (s *noticeRoutes) listOwnNotices(r *http.Request) (page[wire.OwnNotice], error) {
	list, err := s.ownNotices.Open(actorOf(r).Unit.Number)
	return pageOf(convert(list, func(x dispatch.OwnNotice) wire.OwnNotice { return wire.OwnNotice(x) })), err
}

func (s *noticeRoutes) addNoticeReceipt(r *http.Request, id fusion.ID, q wire.NoticeReceipt) (empty, error) {
	return empty{}, s.receipts.ForNotice(r.Context(), actorOf(r), id, q.State, state.ByPage)
}
