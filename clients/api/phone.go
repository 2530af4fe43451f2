package api

import (
	"cmp"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// phoneRoutes serves smartphones that enrol with an invitation. The handlers check who may do what, since that
// depends on whom an invitation is for.
type phoneRoutes struct {
	base
	nodes          *siteNodes
	enrolments     *enrolment.Enrolments
	help           *help.Gate
	phones         *enrolment.Phones
	subscriptions  *enrolment.Subscriptions
	telephones     *enrolment.Telephones
	invitations    *enrolment.Invitations
	codes          *enrolment.Codes
	counters       *counters
	sessions       *identity.Sessions
	opener         *sessionOpener
	book           *enrolment.Book
	texts          *enrolment.Texts
	credentials    *account.Credentials
	trustByLink    func(link string) *wire.SiteTrust
	keepMessages   time.Duration
	keepRecordings time.Duration
	loginRules     identity.Rules
	trust          *wire.SiteTrust
}

func (s *phoneRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /phones", handler: withReader(s.enrolPhone), guard: anybody, limit: 4 << 10,
				summary: "Enrol a phone with the code of an invitation. The same Idempotency-Key gives the same " +
					"enrolment."},
			{pattern: "POST /phones/preview", handler: withBody(s.previewEnrolment), guard: anybody, limit: 4 << 10,
				summary: "What a code leads to, and whom a name and a mobile find in the address book. It uses nothing up."},
			{pattern: "POST /phones/proof", handler: withKey(s, s.textProof), guard: anybody, limit: 4 << 10,
				summary: "Text six digits to the person found. They are the `proof` for an enrolment with the same " +
					"Idempotency-Key, for at least 10 minutes."},
			{pattern: "GET /phones/waiting",
				handler: listOf(s, s.phones.Waiting, nil, nil),
				right:   identity.Patch,
				summary: "The phones of self-named people who wait for a dispatcher's decision."},
			{pattern: "GET /phones/invitations/{id}/codes", handler: withID(s.listPersonalCodes),
				summary: "The personal codes of an invitation. Those of people with rights need `admin_users`."},
			{pattern: "POST /phones/invitations/{id}/texts", handler: withIDBody(s.textPersonalCode), limit: 1 << 10,
				summary: "Text one person their link. Success means that a gateway has taken the text."},
			{pattern: "POST /phones/session", handler: withWriter(s.phoneSession), guard: anybody, limit: 1 << 10,
				summary: "Log in an enrolled phone. If the request carries the phone's session, that session is " +
					"extended."},
			{pattern: "POST /phones/alert", handler: withKey(s, s.alertOfEndedPhone), guard: anybody, limit: 32 << 10,
				summary: "Call for help from a phone that can no longer log in. The emergency key, or words of " +
					"distress, raise an alert that is marked as unverified. The phone gets no session."},
			{pattern: "GET /phones",
				handler: listOf(s, (*state.View).EnrolledPhones, func(vis *visibility, p state.EnrolledPhone) bool {
					return enrolment.ManagesPhone(vis.Actor, p)
				}, phoneRow),
				query: "limit cursor q",
				summary: "Enrolled phones, the newest first, and some that have ended. You get your own, teams' " +
					"phones with the right `patch`, and all with `admin_users`. Use `limit` and `cursor` for pages, " +
					"and `q` to search names and numbers."},
			{pattern: "GET /phones/push", handler: answer(asActor0(s.subscriptions.Key)),
				summary: "The key with which a phone's browser subscribes to push messages. It is empty if the site " +
					"sends none."},
			{pattern: "PUT /phones/push",
				handler: withBody(asRequest1(s, noReply2(s.subscriptions.Set))),
				limit:   4 << 10,
				summary: "Subscribe this phone to push messages. The body is the browser's PushSubscription."},
			{pattern: "GET /phones/telephone", handler: answer(asActor0(s.telephones.Get)),
				summary: "The telephone that rings when something is urgent and this phone's page is silent."},
			{pattern: "PUT /phones/telephone",
				handler: withBody(asRequest1(s, s.telephones.Enter)),
				limit:   1 << 10,
				summary: "Enter the mobile number that rings. Only members of a team do this themselves."},
			{pattern: "DELETE /phones/{id}", handler: withID(asRequest1(s, noReply2(s.phones.Revoke))),
				summary: "Revoke a phone. Its sessions end at once. Its owner stays, and can enrol another one."},
			{pattern: "DELETE /phones/owners/{id}", handler: withID(asRequest1(s, noReply2(s.phones.RevokeOwner))),
				summary: "Revoke the member of a team who owns this phone: their phones end, and they leave all groups."},
			{pattern: "GET /phones/invitations", handler: answer(s.listPhoneInvitations),
				summary: "Invitations, the newest first, and some that have ended. Those that can be used have their " +
					"code."},
			{pattern: "POST /phones/invitations", handler: withBody(s.invitePhones), limit: 4 << 10,
				summary: "Invite the phones of a user (needs `admin_users`), of a team (`patch`), or of people " +
					"in the address book (either)."},
			{pattern: "DELETE /phones/invitations/{id}",
				handler: withID(asRequest1(s, noReply2(s.invitations.End))),
				summary: "Revoke an invitation. Phones that have enrolled stay."},
		},
		events: eventRules{
			"phone":            seenIfActor(enrolment.ManagesPhone).deletionSeenBy(enrolment.ManagesPhones),
			"phone_invitation": seenIfActor(mayInvite).deletionSeenBy(enrolment.ManagesPhones),
		},
	}
}

// enrolPhone enrols the phone that shows an invitation's code. The secret depends on the request's ID, so a
// phone that lost the answer gets the same one.
func (s *phoneRoutes) enrolPhone(r *http.Request, read bodyReader[wire.PhoneRequest]) (wire.PhoneReply, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return wire.PhoneReply{}, err
	}
	var q wire.PhoneRequest
	if err := read(&q); err != nil {
		return wire.PhoneReply{}, err
	}
	id, err := s.requestID(r)
	if err != nil {
		return wire.PhoneReply{}, err
	}
	id = enrolment.PhoneID(id)
	invitation, err := s.codes.Open(r.Context(), actorOf(r), q.Code)
	if err != nil {
		return wire.PhoneReply{}, err
	}
	p, err := view(s, func(v *state.View) (state.EnrolledPhone, error) { return v.EnrolledPhone(id) })
	if err != nil && fusion.FaultOf(err) == fusion.NotFound {
		p, err = s.enrolments.Enrol(r.Context(), actorOf(r), id, invitation, q)
	}
	if err != nil {
		return wire.PhoneReply{}, err
	}
	if p.Invitation != invitation.ID {
		return wire.PhoneReply{}, fusion.E(fusion.Conflict, "id_taken", "this request ID belongs to an earlier request")
	}
	secret, err := s.enrolments.PhoneSecret(id)
	if err != nil {
		return wire.PhoneReply{}, err
	}
	return view(s, func(v *state.View) (wire.PhoneReply, error) {
		unit, err := v.Unit(p.Unit)
		if err != nil {
			return wire.PhoneReply{}, err
		}
		reply := wire.PhoneReply{ID: p.ID, Secret: secret, User: p.User, Unit: p.Unit, Name: unit.Name, Ends: p.Ends}
		reply.Group, err = firstGroup(v, invitation.PhoneInvitation, p.Unit)
		return reply, err
	})
}

// firstGroup returns the group in which a new phone begins, or 0 if its user has none.
func firstGroup(v *state.View, i state.PhoneInvitation, unit fusion.Number) (fusion.Number, error) {
	if len(i.Groups) > 0 {
		return i.Groups[0], nil
	}
	members, err := v.MembershipsOf(unit)
	if len(members) == 0 {
		return 0, err
	}
	return members[0].Group, err
}

// phoneSession logs a phone in. A phone that still has a session keeps it for another term, so that nobody is
// cut off while talking.
func (s *phoneRoutes) phoneSession(
	w http.ResponseWriter, r *http.Request, read bodyReader[wire.PhoneLogin],
) (wire.LoginReply, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return wire.LoginReply{}, err
	}
	var q wire.PhoneLogin
	if err := read(&q); err != nil {
		return wire.LoginReply{}, err
	}
	owner, err := s.phones.Authenticate(r.Context(), actorOf(r), q)
	if err != nil {
		s.counters.logins.WithLabelValues(fusion.ReasonOf(err)).Inc()
		return wire.LoginReply{}, err
	}
	c := &caller{Actor: *owner}
	if tok, _ := token(r); tok != "" {
		old, ok := s.sessions.Find(tok)
		if ok && old.Phone == q.ID && s.sessions.EpochOf(old) >= c.User.Epoch {
			if _, ok := s.sessions.Extend(old); ok {
				return s.opener.welcome(w, r, c, tok, old)
			}
		}
	}
	s.audit.Action(&c.Actor, "phone.login", q.ID.String(), "")
	return s.opener.open(w, r, c, q.ID)
}

// alertOfEndedPhone tells the phone nothing about the site, not even what has become of its alert.
func (s *phoneRoutes) alertOfEndedPhone(
	r *http.Request, id fusion.ID, q wire.PhoneAlert,
) (wire.PhoneAlertReply, error) {
	if err := s.nodes.checkPage(r); err != nil {
		return wire.PhoneAlertReply{}, err
	}
	call, err := s.enrolments.CallOf(actorOf(r), id, q)
	if err != nil {
		return wire.PhoneAlertReply{}, err
	}
	raised, err := s.help.HearAndStore(r.Context(), call)
	return wire.PhoneAlertReply{Raised: raised}, err
}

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
