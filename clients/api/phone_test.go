package api_test

import (
	"context"
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// phoneSite is a site in which phones may enrol.
func phoneSite(t *testing.T, opt apitest.Options) *apitest.House {
	h := apitest.New(t, opt)
	return h
}

func invite(t *testing.T, by *sdk.Client, q wire.PhoneInvitationRequest) wire.PhoneInvitation {
	t.Helper()
	return must[wire.PhoneInvitation](t)(by.InvitePhones(t.Context(), sdk.NewID(), q))
}

// enrolPhone enrols a phone with a code, and logs it in.
func enrolPhone(t *testing.T, h *apitest.House, code, name string) (*sdk.Client, wire.PhoneReply) {
	t.Helper()
	c := patientClient(h)
	p := must[wire.PhoneReply](t)(c.EnrolPhone(t.Context(), sdk.NewID(), wire.PhoneRequest{Code: code, Name: name}))
	must[wire.LoginReply](t)(c.LoginPhone(t.Context(), p))
	return c, p
}

func TestAPhoneWhoseAnswerWasLostEnrolsOnce(t *testing.T) {
	a := phoneSite(t, apitest.Options{})
	b := apitest.New(t, apitest.Options{Beside: a})
	i := invite(t, login(t, a, "dave"), wire.PhoneInvitationRequest{User: "alice"})
	typed := strings.ToUpper(i.Code[:4] + " " + i.Code[4:8] + "-" + i.Code[8:]) // as people copy it from paper
	id := sdk.NewID()
	var got []wire.PhoneReply
	for _, h := range []*apitest.House{a, b, a} {
		c := patientClient(h)
		got = append(got, must[wire.PhoneReply](t)(c.EnrolPhone(t.Context(), id, wire.PhoneRequest{Code: typed})))
	}
	if got[0] != got[1] || got[0] != got[2] || got[0].User != "alice" || got[0].Unit != aliceUnit {
		t.Errorf("enrolled as %+v", got)
	}
	c := patientClient(b)
	_, err := c.EnrolPhone(t.Context(), sdk.NewID(), wire.PhoneRequest{Code: typed})
	wantReason(t, err, "invitation_used_up")
	_, err = c.EnrolPhone(t.Context(), id, wire.PhoneRequest{Code: "guessed"})
	wantReason(t, err, "invitation_unknown")
}

// Previews of links in chats send a GET.
func TestLookingAtAnInvitationDoesNotUseIt(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	dave := login(t, h, "dave")
	i := invite(t, dave, wire.PhoneInvitationRequest{User: "alice"})
	for _, path := range []string{"/m", "/api/v1/phones"} {
		res := must[*http.Response](t)(h.Client.Get(h.URL + path))
		_ = res.Body.Close()
	}
	if all := must[[]wire.PhoneInvitation](t)(dave.PhoneInvitations(t.Context())); all[0].Used != 0 || all[0].Code != i.Code {
		t.Errorf("the invitation is %+v", all[0])
	}
}

func TestPhonesNeedNoPasswordNorANewOne(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	dave := login(t, h, "dave")
	u := must[[]state.User](t)(dave.Users(t.Context()))
	must[string](t)(dave.PutUser(t.Context(), u[slices.IndexFunc(u, func(u state.User) bool { return u.Name == "alice" })], "from-the-administrator"))
	i := invite(t, dave, wire.PhoneInvitationRequest{User: "alice", Uses: 2})
	one, _ := enrolPhone(t, h, i.Code, "手机")
	two, _ := enrolPhone(t, h, i.Code, "")
	for _, c := range []*sdk.Client{one, two} {
		if me := must[wire.Me](t)(c.Me(t.Context())); me.User.Name != "alice" || me.User.MustChange {
			t.Errorf("logged in as %+v", me)
		}
		s := must[*sdk.Session](t)(c.Open(t.Context(), newEventsOnly, sdk.Handler{}))
		must[wire.TalkState](t)(s.Join(t.Context(), fusion.GroupTalk(group1), false))
	}
}

func TestEachMemberOfATeamIsAUnitOfItsOwn(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	dora := login(t, h, "dora")
	i := invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group2}})
	if i.Uses != 20 || i.Team != "二组" {
		t.Errorf("invited %+v", i)
	}
	c := patientClient(h)
	_, err := c.EnrolPhone(t.Context(), sdk.NewID(), wire.PhoneRequest{Code: i.Code, Name: " "})
	wantReason(t, err, "name_missing")
	one, first := enrolPhone(t, h, i.Code, " 王芳 ")
	_, second := enrolPhone(t, h, i.Code, "王芳")
	if first.Unit == second.Unit || first.User == second.User || first.Name != "王芳" {
		t.Errorf("enrolled %+v and %+v", first, second)
	}
	if got := must[[]state.Group](t)(one.Groups(t.Context())); len(got) != 1 || got[0].Number != group2 {
		t.Errorf("sees the groups %v", got)
	}
	_, err = sdk.New(h.URL, sdk.Options{HTTP: h.Client}).Login(t.Context(), first.User, "", "")
	wantReason(t, err, "wrong_password")
}

func TestARevokedPhoneIsOutAtEveryNodeAtOnce(t *testing.T) {
	a := phoneSite(t, apitest.Options{})
	b := apitest.New(t, apitest.Options{Beside: a})
	dora := login(t, a, "dora")
	i := invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}})
	lost, p := enrolPhone(t, b, i.Code, "王芳")
	kept, _ := enrolPhone(t, b, i.Code, "李强")
	session := must[*sdk.Session](t)(lost.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	keptSession := must[*sdk.Session](t)(kept.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	if err := dora.RevokePhone(t.Context(), p.ID); err != nil {
		t.Fatal(err)
	}
	select {
	case <-session.Done():
	case <-time.After(10 * time.Second):
		t.Fatal("the WebSocket of a revoked phone is still open")
	}
	wantReason(t, session.Err(), "revoked")
	_, err := lost.Me(t.Context())
	wantReason(t, err, "login")
	_, err = lost.LoginPhone(t.Context(), p)
	wantReason(t, err, "phone_revoked")
	must[wire.TalkState](t)(keptSession.Join(t.Context(), fusion.GroupTalk(group1), false))
	again, _ := enrolPhone(t, a, i.Code, "王芳") // the lost phone turns up and enrols again
	must[wire.Me](t)(again.Me(t.Context()))
}

func TestWhoMayInviteWhom(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	alice, dora, dave := login(t, h, "alice"), login(t, h, "dora"), login(t, h, "dave")
	person, team := wire.PhoneInvitationRequest{User: "bob"}, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}
	for _, x := range []struct {
		by *sdk.Client
		q  wire.PhoneInvitationRequest
	}{{alice, person}, {alice, team}, {dora, person}, {dave, team}} {
		_, err := x.by.InvitePhones(t.Context(), sdk.NewID(), x.q)
		wantReason(t, err, "right_missing")
	}
	forPerson, forTeam := invite(t, dave, person), invite(t, dora, team)
	wantReason(t, dora.EndPhoneInvitation(t.Context(), forPerson.ID), "right_missing")
	for by, want := range map[*sdk.Client][]fusion.ID{alice: nil, dora: {forTeam.ID}, dave: {forPerson.ID}} {
		var got []fusion.ID
		for _, i := range must[[]wire.PhoneInvitation](t)(by.PhoneInvitations(t.Context())) {
			got = append(got, i.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("sees the invitations %v, want %v", got, want)
		}
	}
	bob, p := enrolPhone(t, h, forPerson.Code, "手机")
	wantReason(t, alice.RevokePhone(t.Context(), p.ID), "right_missing")
	if got := must[[]state.EnrolledPhone](t)(alice.Phones(t.Context())); len(got) != 0 {
		t.Errorf("alice sees %v", got)
	}
	if err := bob.RevokePhone(t.Context(), p.ID); err != nil {
		t.Errorf("bob can't revoke his own phone: %v", err)
	}
	if err := dora.EndPhoneInvitation(t.Context(), forTeam.ID); err != nil {
		t.Fatal(err)
	}
	_, err := bob.EnrolPhone(t.Context(), sdk.NewID(), wire.PhoneRequest{Code: forTeam.Code, Name: "x"})
	wantReason(t, err, "invitation_over")
}

func TestWrongCodesWaitButNoPasswordDoes(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	c := patientClient(h)
	reasons := make(map[string]int)
	for range 100 {
		_, err := c.EnrolPhone(t.Context(), sdk.NewID(), wire.PhoneRequest{Code: "00000000000000000000000000", Name: "x"})
		reasons[fusion.ReasonOf(err)]++
	}
	if reasons["invitation_unknown"] > 10 || reasons["invitation_unknown"]+reasons["login_throttled"] != 100 {
		t.Errorf("answers: %v", reasons)
	}
	login(t, h, "alice")
}

// A node that is behind must not send a phone away for good.
func TestANodeThatIsBehindAsksTheOthers(t *testing.T) {
	var h *apitest.House
	current := func(context.Context) error { return fusion.E(fusion.CutOff, "no_leader", "") }
	h = phoneSite(t, apitest.Options{Current: func(ctx context.Context, f func(*state.View) error) error {
		if err := current(ctx); err != nil {
			return err
		}
		return h.Record.View(f)
	}})
	c, p := sdk.New(h.URL, sdk.Options{HTTP: h.Client}), wire.PhoneReply{ID: sdk.NewID(), Secret: "secret"}
	_, err := c.LoginPhone(t.Context(), p)
	wantReason(t, err, "not_known_here")
	current = func(context.Context) error { // the node catches up with an enrolment made elsewhere
		code, secret := sha256.Sum256([]byte("code")), sha256.Sum256([]byte(p.Secret))
		i := state.PhoneInvitation{User: "alice", Uses: 1, Ends: state.Millis(time.Now().Add(time.Hour).UnixMilli())}
		h.Do(command.PhoneInvite, state.PhoneInviting{Invitation: i, Code: code[:]})
		h.DoAs(p.ID, command.PhoneEnrol, state.PhoneEnrolling{Code: code[:], Secret: secret[:], Name: "手机"})
		return nil
	}
	must[wire.LoginReply](t)(c.LoginPhone(t.Context(), p))
	current = func(context.Context) error { return nil }
	_, err = c.LoginPhone(t.Context(), wire.PhoneReply{ID: sdk.NewID()})
	wantReason(t, err, "phone_unknown")
	p.Secret = "guessed"
	_, err = c.LoginPhone(t.Context(), p)
	wantReason(t, err, "phone_unknown")
}

func TestASessionOfAPhoneIsExtendedNotReplaced(t *testing.T) {
	now := time.Now()
	h := phoneSite(t, apitest.Options{Now: func() time.Time { return now }, Config: api.Config{PhoneTime: 365 * 24 * time.Hour}})
	i := invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "alice", Days: 7})
	c, p := enrolPhone(t, h, i.Code, "手机")
	if days := p.Ends - i.At; days < 7*24*3600e3 || days > 8*24*3600e3 {
		t.Errorf("enrolled for %d ms", days)
	}
	before := c.Token()
	reply := must[wire.LoginReply](t)(c.LoginPhone(t.Context(), p))
	if reply.Token != before {
		t.Error("the phone got a second session")
	}
	c.SetToken("")
	if must[wire.LoginReply](t)(c.LoginPhone(t.Context(), p)); c.Token() == before {
		t.Error("another page got the token of the first one")
	}
}
