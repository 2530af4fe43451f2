package api_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestADispatchersPhoneHasOnlyARadiosRights(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	h.Do(command.MemberSet, state.Member{Group: group1, Unit: doraUnit, Talk: true})
	must[state.Position](t)(login(t, h, "dora").TakePosition(t.Context(), dutyPosition, ""))
	phone, _ := enrolPhone(t, h, invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "dora"}).Code, "")
	if me := must[wire.Me](t)(phone.Me(t.Context())); len(me.Rights) != 0 || me.Position != nil {
		t.Errorf("the phone is %+v", me)
	}
	_, err := phone.Patch(t.Context(), "派接", group1, group2)
	wantReason(t, err, "right_missing")
	s := must[*sdk.Session](t)(phone.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	must[wire.TalkState](t)(s.Join(t.Context(), fusion.GroupTalk(group1), false))
	_, err = s.Join(t.Context(), fusion.GroupTalk(group2), false)
	wantReason(t, err, "not_a_member")

	// The phone sees only the order that lists its user, but with the whole list.
	called := []state.RollEntry{{Unit: aliceUnit, State: state.RollWaiting}, {Unit: doraUnit, State: state.RollWaiting}}
	for _, list := range [][]state.RollEntry{called, called[:1]} {
		storeRollCall(t, h, state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora",
			Start: state.MillisOf(time.Now()),
			Order: "撤离", Called: list})
	}
	if got := must[[]state.RollCall](t)(phone.RollCalls(t.Context())); len(got) != 1 || len(got[0].Called) != 2 {
		t.Errorf("a leader's phone sees the orders %+v", got)
	}

	// A key without rights gets only its user's own entry.
	site := strictSite{House: h, t: t}
	site.want(site.newKey(`{"name":"x","user":"dora"}`).Secret, "GET /roll-calls", "2",
		`"called":[{"unit":`+called[1].Unit.String()+`,"state":"waiting"}]`)
}

func TestALeadersPhoneGetsOnlyItsOwnEntryOfALongOrder(t *testing.T) {
	t.Parallel()
	h := phoneSite(t, apitest.Options{})
	phone, _ := enrolPhone(t, h, invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "dora"}).Code, "")
	called := []state.RollEntry{{Unit: doraUnit, State: state.RollWaiting}}
	for i := range fusion.Number(state.MaxRolled) {
		called = append(called, state.RollEntry{Unit: 13000 + i, State: state.RollWaiting})
	}
	storeRollCall(t, h, state.RollCall{ID: sdk.NewID(), Group: group1, Lines: 1, By: "dora",
		Start: state.MillisOf(time.Now()), Order: "撤离", Called: called})
	for _, route := range []string{"GET /roll-calls", "GET /events?after=0"} {
		wantReply(t, h, phone, route, "", 200, `"called":[{"unit":`+called[0].Unit.String()+`,"state":"waiting"}]`)
	}
}

func TestANewPasswordEndsTheUsersPhones(t *testing.T) {
	for name, renew := range map[string]func(*testing.T, *apitest.House){
		"reset": func(t *testing.T, h *apitest.House) { resetPassword(t, h, "dora") },
		"changed": func(t *testing.T, h *apitest.House) {
			if err := login(t, h, "dora").ChangePassword(t.Context(), apitest.Password, "shan-hong-bao-fa-77"); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := phoneSite(t, apitest.Options{})
			dave := login(t, h, "dave")
			i := invite(t, dave, wire.PhoneInvitationRequest{User: "dora", Uses: 2})
			phone, p := enrolPhone(t, h, i.Code, "")
			alicePhone, _ := enrolPhone(t, h, invite(t, dave, wire.PhoneInvitationRequest{User: "alice"}).Code, "")
			renew(t, h)
			_, err := phone.Me(t.Context())
			wantReason(t, err, "login")
			_, err = phone.LoginPhone(t.Context(), p)
			wantReason(t, err, "phone_revoked")
			_, err = phone.EnrolPhone(t.Context(), sdk.NewID(), wire.PhoneRequest{Code: i.Code})
			wantReason(t, err, "invitation_over")
			must[wire.Me](t)(alicePhone.Me(t.Context()))
		})
	}
}
