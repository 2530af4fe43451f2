package api

import (
	"cmp"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// JoinCodes writes and reads the texts that fresh servers take and give.
type JoinCodes interface {
	// Make returns a code, and the hash that the record keeps of it.
	Make(township bool, random io.Reader) (hash []byte, code string, err error)
	// File returns the text of a file for a township that can't reach this site.
	File(code string, x state.SiteInvitation) (string, error)
	ReadReply(text string) (state.SiteEnrolling, error)
}

const (
	townshipCodeLife = 7 * 24 * time.Hour // somebody may have to drive there, and back with the reply
	nodeCodeLife     = time.Hour          // a node gets the site's keys and its whole record
)

// joinCodeRoutes serves the codes for townships and further nodes.
type joinCodeRoutes struct {
	base
	codes     JoinCodes
	secret    dispatch.Secret
	masks     *dispatch.Masks
	siteLinks func() ([]wire.SiteState, error)
}

func (s *joinCodeRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "GET /join-codes", handler: answer(s.list), right: identity.AdminObjects,
			summary: "The codes and tokens for other sites and further nodes, the newest first."},
		{pattern: "POST /join-codes", handler: withKey(s, s.add), right: identity.AdminObjects, limit: 4 << 10,
			summary: "Make a code for a fresh server. It works once: for a township within a week, for a further node " +
				"within an hour. API keys can't make one."},
		{pattern: "DELETE /join-codes/{id}", handler: s.byID(command.JoinCodeRevoke), right: identity.AdminObjects,
			summary: "Revoke a code that wasn't used yet."},
		{pattern: "POST /join-codes/replies", handler: withBody(s.takeReply), right: identity.AdminObjects,
			limit:   32 << 10,
			summary: "Enrol a township by the reply that somebody has carried here. This uses its code up."},
	}}
}

// codeState turns a code's refusal, such as token_used, into its state.
func codeState(refusal error) string {
	if refusal == nil {
		return "open"
	}
	return strings.TrimPrefix(fusion.ReasonOf(refusal), "token_")
}

func (s *joinCodeRoutes) siteCode(x state.SiteInvitation) wire.JoinCode {
	code := wire.JoinCode{ID: state.JoinCodeID(x.Hash), State: codeState(x.Refusal(msOf(s.now()))), Site: x.Site,
		By: x.By, At: x.At, Expires: x.Expires}
	if x.Township != nil {
		code.Name = x.Township.Name
	}
	return code
}

func (s *joinCodeRoutes) nodeCode(t state.JoinToken) wire.JoinCode {
	return wire.JoinCode{ID: state.JoinCodeID(t.Hash), State: codeState(t.Refusal(msOf(s.now()))), Name: t.Node,
		By: t.By, At: t.At, Expires: t.Expires}
}

func (s *joinCodeRoutes) list(*http.Request) (page[wire.JoinCode], error) {
	sites, err1 := view(s, (*state.View).SiteInvitations)
	nodes, err2 := view(s, (*state.View).JoinTokens)
	list := append(convert(sites, s.siteCode), convert(nodes, s.nodeCode)...)
	slices.SortStableFunc(list, func(a, b wire.JoinCode) int { return cmp.Compare(b.At, a.At) })
	return pageOf(list), cmp.Or(err1, err2)
}

// add makes a code. It depends on the user and the request's ID, so a repeated request gets the same one.
func (s *joinCodeRoutes) add(r *http.Request, id fusion.ID, q wire.JoinCodeRequest) (out wire.NewJoinCode, err error) {
	by := actorOf(r)
	switch {
	case by.ByKey:
		return out, fusion.E(fusion.NotAllowed, "right_missing", "only a person makes a join code")
	case s.codes == nil:
		return out, errNotFound
	}
	hash, text, err := s.codes.Make(q.Township != nil, s.secret.Rand(id, "join code of "+by.User.Name))
	if err != nil {
		return out, err
	}
	if q.Township != nil {
		return s.addTownship(r, id, *q.Township, hash, text)
	}
	t := state.JoinToken{Hash: hash, Expires: msOf(s.now().Add(nodeCodeLife))}
	if err := s.commit.Propose(r.Context(), by, id, command.TokenAdd, t); err != nil {
		return out, err
	}
	t, err = getObject(s, (*state.View).JoinToken, hash)
	return wire.NewJoinCode{Code: s.nodeCode(t), Text: text}, err
}

func (s *joinCodeRoutes) addTownship(r *http.Request, id fusion.ID, q wire.TownshipRequest, hash []byte, text string,
) (out wire.NewJoinCode, err error) {
	t := state.Township{Name: input.Name(q.Name), Code: input.Code(q.Code), DutyNumber: input.Compact(q.DutyNumber)}
	if err := t.Check(); err != nil {
		return out, err
	}
	x := state.SiteInvitation{Hash: hash, Site: q.Site, Expires: msOf(s.now().Add(townshipCodeLife)), Township: &t}
	people, err1 := getObject(s, (*state.View).PeopleOf, t)
	former, err2 := getObject(s, (*state.View).TownshipWith, t.Code)
	if q.Replace && t.DutyNumber == "" {
		t.DutyNumber = s.dutyNumberOf(former.Site)
	}
	// A township gets its former number. The record refuses the code unless that site is cut out.
	switch x.Site, err = cmp.Or(x.Site, former.Site), cmp.Or(err1, err2); {
	case err != nil:
	case x.Site == 0:
		x.Site, err = getObject(s, (*state.View).NextSite, msOf(s.now()))
	case q.Replace && former.Enrolled() && x.Site == former.Site && !s.isKnown(hash):
		err = s.cutOut(r, id, former.Site)
	}
	if err != nil {
		return out, err
	}
	if err := s.commit.Propose(r.Context(), actorOf(r), id, command.SiteInvite, x); err != nil {
		return out, err
	}
	if x, err = getObject(s, (*state.View).SiteInvitation, hash); err != nil {
		return out, err
	}
	if x.Township == nil || *x.Township != t { // or a repeated request would read another division's people
		return out, bad("bad_key", "the Idempotency-Key was used for another township")
	}
	out = wire.NewJoinCode{Code: s.siteCode(x), Text: text, People: len(people)}
	if q.File {
		s.masks.AuditReading(actorOf(r), "")
		out.File, err = s.codes.File(text, x)
	}
	return out, err
}

// dutyNumberOf returns the number that a township has reported last, if any.
func (s *joinCodeRoutes) dutyNumberOf(township fusion.Site) string {
	reported, _ := getObject(s, (*state.View).ReportedContacts, township) // the township can still enter it
	return reported.Contacts.DutyRoom
}

// isKnown reports whether a request is repeated. It mustn't cut out the server that has used its code.
func (s *joinCodeRoutes) isKnown(hash []byte) bool {
	known, err := getObject(s, (*state.View).InvitationKnown, hash)
	return known || err != nil
}

// cutOut ends all exchange with a township whose server is lost. A working one is spared, since that would be a mistake.
func (s *joinCodeRoutes) cutOut(r *http.Request, request fusion.ID, township fusion.Site) error {
	sites, err := s.siteLinks()
	isOnline := func(x wire.SiteState) bool {
		return x.Site == township && slices.ContainsFunc(x.Links, wire.SiteLink.Connected)
	}
	switch {
	case err != nil:
		return err
	case actorOf(r).Unapproved: // the code would be refused afterwards
		return dispatch.ErrUnapproved
	case slices.ContainsFunc(sites, isOnline):
		return fusion.E(fusion.Conflict, "site_alive", "site %d is online; switch its old server off first", township)
	}
	return s.commit.Propose(r.Context(), actorOf(r), request.Derive("cut"), command.PeerCut, state.PeerKey{Site: township})
}

func (s *joinCodeRoutes) takeReply(r *http.Request, q wire.TownshipReply) (wire.SiteName, error) {
	if s.codes == nil {
		return wire.SiteName{}, errNotFound
	}
	x, err := s.codes.ReadReply(q.Text)
	if err == nil {
		_, err = s.change(r, command.SiteEnrol, x)
	}
	return wire.SiteName{Site: x.Peer.Site, Name: x.Peer.Name}, err
}
