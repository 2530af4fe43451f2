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
	h.Do(command.MemberSet, state.Member{Group: 11001, Unit: 12004, Talk: true})
	must[state.Position](t)(login(t, h, "dora").TakePosition(t.Context(), 18001, ""))
	phone, _ := enrolled(t, h, invited(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "dora"}).Code, "")
	if me := must[wire.Me](t)(phone.Me(t.Context())); len(me.Rights) != 0 || me.Position != nil {
		t.Errorf("the phone is %+v", me)
	}
	_, err := phone.Patch(t.Context(), "派接", 11001, 11002)
	wants(t, err, "right_missing")
	s := must[*sdk.Session](t)(phone.Open(t.Context(), -1, sdk.Handler{}))
	must[wire.TalkState](t)(s.Join(t.Context(), fusion.GroupTalk(11001), false))
	_, err = s.Join(t.Context(), fusion.GroupTalk(11002), false)
	wants(t, err, "not_a_member")

	called := []state.RollEntry{{Unit: 12001, State: state.RollWaiting}, {Unit: 12004, State: state.RollWaiting}}
	for _, list := range [][]state.RollEntry{called, called[:1]} {
		write(t, h, state.RollCall{ID: sdk.NewID(), Group: 11001, Lines: 1, By: "dora", Start: state.MillisOf(time.Now()),
			Order: "撤离", Called: list})
	}
	if got := must[[]state.RollCall](t)(phone.RollCalls(t.Context())); len(got) != 1 || len(got[0].Called) != 2 {
		t.Errorf("a leader's phone sees the orders %+v", got)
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
			i := invited(t, dave, wire.PhoneInvitationRequest{User: "dora", Uses: 2})
			phone, p := enrolled(t, h, i.Code, "")
			others, _ := enrolled(t, h, invited(t, dave, wire.PhoneInvitationRequest{User: "alice"}).Code, "")
			renew(t, h)
			_, err := phone.Me(t.Context())
			wants(t, err, "login")
			_, err = phone.LoginPhone(t.Context(), p)
			wants(t, err, "phone_revoked")
			_, err = phone.EnrolPhone(t.Context(), sdk.NewID(), wire.PhoneRequest{Code: i.Code})
			wants(t, err, "invitation_over")
			must[wire.Me](t)(others.Me(t.Context()))
		})
	}
}
