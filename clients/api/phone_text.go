package api

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// Texters returns this node's gateways for short texts.
type Texters func() []notify.Texter

func (s *phoneRoutes) textPersonalCode(r *http.Request, id fusion.ID, q wire.CodeTextRequest) (empty, error) {
	pages, _ := phonePages(r.Host, s.nodes.list(), s.nodes.pageOrigins())
	s.trustFor(pages) // puts them in the invitation's order
	if q.Page < 0 || q.Page >= len(pages) {
		return empty{}, bad("bad_query", "page is an index of the invitation's pages")
	}
	text := notify.Text{Purpose: notify.ForInvitation}
	to, err := view(s, func(v *state.View) (state.Contact, error) {
		i, err1 := s.codes.PersonalInvitation(v, actorOf(r), id)
		row, err2 := s.codes.OfPerson(v, actorOf(r), i, q.Unit)
		site, err3 := v.Site()
		to, err4 := v.Contact(v.CurrentNumber(q.Unit))
		// "<name>: <site> invites you to its radio. For you alone; don't forward it. Open it in a browser"
		text.Parts = map[string]string{"name": row.Name, "site": site.Name, "code": row.Code}
		text.Text = fmt.Sprintf("%s：%s邀请您使用手机对讲，仅限本人，请勿转发。请用浏览器打开 %s/m#%s",
			row.Name, site.Name, pages[q.Page], row.Code)
		return to, cmp.Or(err1, err2, err3, err4)
	})
	if err == nil {
		err = s.texts.Send(r.Context(), to, text)
	}
	if err == nil {
		s.audit.Action(actorOf(r), "phone.text", q.Unit.String(), "")
	}
	return empty{}, err
}

func (s *phoneRoutes) textProof(r *http.Request, request fusion.ID, q wire.PhoneRequest) (empty, error) {
	if _, err := s.usableCode(r, q.Code); err != nil {
		return empty{}, err
	}
	found, err := s.book.Find(q)
	if err != nil || found.Person.Number == 0 {
		return empty{}, cmp.Or(err, error(enrolment.ErrNotInBook))
	}
	// "Your code for enrolling the phone is …, valid for 10 minutes. Tell nobody."
	proof := s.texts.ProofAt(enrolment.PhoneID(request), found.Person.Number, s.now())
	text := "您的手机对讲登记验证码为 " + proof + "，10 分钟内有效，请勿告诉他人。"
	return empty{}, s.texts.Send(r.Context(),
		state.Contact{Unit: found.Person.Number, Mobiles: []string{found.Mobile}},
		notify.Text{Text: text, Purpose: notify.ForCode, Parts: map[string]string{"code": proof}})
}
