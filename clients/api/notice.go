package api

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/capxml"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// draftBody is the largest body with a warning. It may have a drawn area.
const draftBody = 256 << 10

// notices are the routes of warnings (预警) and call lists (叫应). Callers who may see everything read them.
func (s *Server) notices() []route {
	v1, warn := "/api/v1", identity.Warn
	one := v1 + "/notices/{id}/recipients/{unit}"
	return []route{
		{method: "POST", path: v1 + "/warnings", guard: settled, right: warn, limit: draftBody, serve: withBody(s.issueWarning)},
		{method: "POST", path: v1 + "/warnings/preview", guard: settled, right: warn, limit: draftBody, serve: withBody(s.previewWarning)},
		{method: "POST", path: v1 + "/warnings/import", guard: settled, right: warn, limit: capxml.MaxArchive, timeout: 2 * time.Minute, serve: answer(s.importWarnings)},
		{method: "POST", path: v1 + "/warnings/{id}/update", guard: settled, right: warn, limit: draftBody, serve: withIDBody(s.updateWarning)},
		{method: "POST", path: v1 + "/warnings/{id}/extend", guard: settled, right: warn, limit: 1 << 10, serve: withIDBody(s.extendWarning)},
		{method: "POST", path: v1 + "/warnings/{id}/cancel", guard: settled, right: warn, limit: 4 << 10, serve: withIDBody(s.cancelWarning)},
		{method: "GET", path: v1 + "/warning-templates", guard: settled, right: warn, serve: listOf(s, (*state.View).WarningTemplates, nil, nil)},
		{method: "PUT", path: v1 + "/warning-templates/{hazard}/{colour}", guard: settled, right: warn, limit: draftBody, serve: withBody(s.putTemplate)},
		{method: "DELETE", path: v1 + "/warning-templates/{hazard}/{colour}", guard: settled, right: warn, serve: answer(s.resetTemplate)},
		{method: "POST", path: v1 + "/call-lists", guard: settled, right: warn, limit: draftBody, serve: withBody(s.startCallList)},

		{method: "GET", path: v1 + "/divisions", guard: settled, serve: answer(s.listDivisions)},
		{method: "GET", path: v1 + "/notices", guard: settled, serve: answer(s.listNotices)},
		{method: "GET", path: v1 + "/notice-gaps", guard: settled, serve: answer(s.listNoticeGaps)},
		{method: "GET", path: v1 + "/notices/{id}", guard: settled, serve: withID(s.getNotice)},
		{method: "POST", path: v1 + "/notices/{id}/stop", guard: settled, right: warn, limit: 1 << 10, serve: withID(s.stopNotice)},
		{method: "GET", path: v1 + "/notices/{id}/places", guard: settled, serve: withID(s.listNoticePlaces)},
		{method: "GET", path: v1 + "/notices/{id}/recipients", guard: settled, serve: withID(s.listRecipients)},
		{method: "POST", path: one + "/confirm", guard: settled, right: warn, limit: 4 << 10, serve: withIDBody(s.confirmByWord)},
		{method: "POST", path: one + "/take", guard: settled, right: warn, limit: 1 << 10, serve: withID(s.takeCall)},
		{method: "POST", path: one + "/release", guard: settled, right: warn, limit: 1 << 10, serve: withID(s.releaseCall)},

		{method: "GET", path: v1 + "/me/notices", guard: settled, serve: answer(s.listOwnNotices)},
		{method: "POST", path: v1 + "/notices/{id}/receipts", guard: settled, limit: 1 << 10, serve: withIDBody(s.addNoticeReceipt)},
	}
}

// addNotice commits the notice that write makes under the request's ID. A repeated request gets the first one.
func (s *Server) addNotice(r *http.Request, write func(notify.Writer) (state.Notice, error)) (any, error) {
	id, err := s.requestID(r)
	if err != nil {
		return nil, err
	}
	if info, err := object(s, noticeInfo, id); err == nil {
		return info, nil
	}
	n, err := view(s, func(v *state.View) (state.Notice, error) {
		return write(notify.Writer{View: v, ID: id, Now: s.d.Now()})
	})
	if err != nil {
		return nil, err
	}
	if _, err := s.propose(r.Context(), callerOf(r), id, command.NoticeAdd, n); err != nil {
		return nil, err
	}
	return object(s, noticeInfo, id)
}

func (s *Server) issueWarning(r *http.Request, d notify.WarningDraft) (any, error) {
	return s.addNotice(r, func(w notify.Writer) (state.Notice, error) { return w.Issue(d) })
}

func (s *Server) updateWarning(r *http.Request, id fusion.ID, d notify.WarningDraft) (any, error) {
	return s.addNotice(r, func(w notify.Writer) (state.Notice, error) { return w.Update(id, d) })
}

func (s *Server) extendWarning(r *http.Request, id fusion.ID, q wire.WarningExtension) (any, error) {
	return s.addNotice(r, func(w notify.Writer) (state.Notice, error) { return w.Extend(id, q.Ends) })
}

func (s *Server) cancelWarning(r *http.Request, id fusion.ID, q wire.NoticeNote) (any, error) {
	return s.addNotice(r, func(w notify.Writer) (state.Notice, error) { return w.Cancel(id, q.Note) })
}

func (s *Server) startCallList(r *http.Request, d notify.CallListDraft) (any, error) {
	return s.addNotice(r, func(w notify.Writer) (state.Notice, error) { return w.CallList(d) })
}

func (s *Server) previewWarning(_ *http.Request, d notify.WarningDraft) (any, error) {
	return view(s, func(v *state.View) (p wire.WarningPreview, err error) {
		n, err := notify.Writer{View: v, ID: s.d.NewID(), Now: s.d.Now()}.Issue(d)
		if err != nil {
			return p, err
		}
		n.Kind = state.WarningIssued
		people, err := notify.Choose(v, n, notify.Config{}, s.d.Now())
		p = wire.WarningPreview{Warning: n.Warning.Warning, Exercise: n.Exercise, Notes: n.Notes, People: len(people),
			Short: notify.ShortText(n, state.Recipient{}, notify.OneSMS), Spoken: notify.SpokenText(n, 0)}
		for _, x := range people {
			if x.Why == state.MaybeInArea {
				p.Unknown++
			}
		}
		if err == nil && s.d.Forecast != nil {
			p.Forecast, err = s.d.Forecast(v, n)
		}
		return p, err
	})
}

func (s *Server) stopNotice(r *http.Request, id fusion.ID) (any, error) {
	return set(s, r, command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeStopped}, noticeInfo, id)
}

func noticeInfo(v *state.View, id fusion.ID) (x wire.NoticeInfo, err error) {
	if x.Notice, err = v.Notice(id); err != nil {
		return x, err
	}
	var errs [3]error
	x.Tally, errs[0] = v.NoticeTally(id)
	x.Sites, errs[1] = v.NoticeSites(id)
	x.Outlets, errs[2] = v.NoticeOutlets(id)
	return x, cmp.Or(errs[:]...)
}

func (s *Server) getNotice(r *http.Request, id fusion.ID) (any, error) {
	if err := callerOf(r).needSight(); err != nil {
		return nil, err
	}
	links, err := s.d.Sites()
	if err != nil {
		return nil, err
	}
	return view(s, func(v *state.View) (x wire.NoticeInfo, err error) {
		if x, err = noticeInfo(v, id); err == nil {
			x.Silent, err = s.silentSites(v, x.Notice, links)
		}
		if err == nil {
			x.Foreign, err = v.ForeignMembers(x.Notice)
		}
		if err == nil {
			x.Stalled, err = v.StalledSites(x.Notice, msOf(s.d.Now()))
		}
		if err == nil && s.answersAreDue(x.Notice) {
			x.Unlisted, err = v.UnlistedSites(id)
		}
		return x, err
	})
}

func (s *Server) listNotices(r *http.Request) (any, error) {
	read := (*state.View).Notices
	if (&query{r: r}).flag("open") {
		read = openNotices
	}
	return listSpan(s, r, func(v *state.View, from, to state.Millis, before fusion.ID, limit int) ([]wire.NoticeInfo, error) {
		notices, err := read(v, from, to, before, limit)
		list := make([]wire.NoticeInfo, len(notices))
		for i := 0; i < len(notices) && err == nil; i++ {
			list[i].Notice = notices[i]
			list[i].Tally, err = v.NoticeTally(notices[i].ID)
		}
		return list, err
	}, func(x wire.NoticeInfo) fusion.ID { return x.ID })
}

// openNotices is View.Notices for those that haven't ended, however old they are.
func openNotices(v *state.View, _, _ state.Millis, before fusion.ID, limit int) ([]state.Notice, error) {
	ids, err := v.OpenNotices()
	list := make([]state.Notice, len(ids))
	for i := 0; i < len(ids) && err == nil; i++ {
		list[i], err = v.Notice(ids[i])
	}
	slices.SortFunc(list, newerNotice)
	if !before.IsZero() && err == nil {
		var last state.Notice
		last, err = v.Notice(before)
		list = slices.DeleteFunc(list, func(n state.Notice) bool { return newerNotice(n, last) <= 0 })
	}
	return list[:min(len(list), limit)], err
}

func newerNotice(a, b state.Notice) int {
	return cmp.Or(cmp.Compare(b.At, a.At), slices.Compare(b.ID[:], a.ID[:]))
}

func (s *Server) putTemplate(r *http.Request, t state.WarningTemplate) (any, error) {
	if t.Headline == "" {
		return nil, bad("title_missing", "a template needs a headline")
	}
	return s.setTemplate(r, t)
}

func (s *Server) resetTemplate(r *http.Request) (any, error) {
	return s.setTemplate(r, state.WarningTemplate{})
}

func (s *Server) setTemplate(r *http.Request, t state.WarningTemplate) (any, error) {
	t.Hazard = warning.Hazard(r.PathValue("hazard"))
	if err := t.Colour.UnmarshalText([]byte(r.PathValue("colour"))); err != nil {
		return nil, bad("bad_template", "%v", err)
	}
	if _, err := s.change(r, command.TemplateSet, t); err != nil {
		return nil, err
	}
	return view(s, func(v *state.View) (any, error) { return v.WarningTemplate(t.Hazard, t.Colour) })
}
