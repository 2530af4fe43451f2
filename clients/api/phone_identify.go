package api

import (
	"cmp"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// This file finds out who is behind a phone that shows a code.

func (s *phoneRoutes) usableCode(r *http.Request, code string) (enrolment.OpenedCode, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return enrolment.OpenedCode{}, err
	}
	i, err := s.codes.Open(r.Context(), actorOf(r), code)
	return i, cmp.Or(err, i.UsableAt(msOf(s.now())))
}

func (s *phoneRoutes) previewEnrolment(r *http.Request, q wire.PhoneRequest) (wire.PhonePreview, error) {
	const day = 24 * time.Hour
	days := func(d time.Duration) int { return int((d + day - 1) / day) }
	out := wire.PhonePreview{MessageDays: days(s.keepMessages), RecordingDays: days(s.keepRecordings)}
	i, err := s.usableCode(r, q.Code)
	var found enrolment.BookMatch
	if err == nil && i.ForTeam() {
		out.Team, out.Approve = i.Team, i.Approve
		found, err = s.book.Find(q)
	}
	if err != nil {
		return out, err
	}
	out.CanText = found.Person.Number != 0 && s.texts.Reaches(found.Mobile)
	return view(s, func(v *state.View) (_ wire.PhonePreview, err error) {
		if i.User != "" {
			_, found.Person, err = dispatch.AccountOf(v, i.User)
		} else if i.Person != 0 {
			found.Person, err = v.Unit(v.CurrentNumber(i.Person))
		}
		if found.Person.Revoked || (err != nil && fusion.FaultOf(err) == fusion.NotFound) {
			return out, fusion.E(fusion.Conflict, "invitation_over", "the invited person was deleted or revoked")
		}
		site, siteErr := v.Site()
		out.Site, out.Person, out.Org = site.Name, found.Person.Name, found.Person.Org
		return out, cmp.Or(err, siteErr)
	})
}
