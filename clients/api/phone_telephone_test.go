package api_test

import (
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

func TestMembersOfATeamEnterTheMobileNumberThatRings(t *testing.T) {
	h := phoneSite(t, apitest.Options{Ringing: func(fusion.Number) (bool, bool) { return false, true }})
	dora := login(t, h, "dora")
	member, _ := enrolPhone(t, h, invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group2}}).Code, "王芳")
	for _, c := range []struct{ typed, want string }{
		{"138 0013 8000", "13800138000"}, {"１３９００１３９０００", "13900139000"}, {"+86 137-0013-7000", "13700137000"}, {" ", ""},
	} {
		must[wire.PhoneTelephone](t)(member.EnterTelephone(t.Context(), c.typed))
		got := must[wire.PhoneTelephone](t)(member.PhoneTelephone(t.Context()))
		if got != (wire.PhoneTelephone{Outside: true, MayEnter: true, Number: c.want}) {
			t.Errorf("after %q: %+v", c.typed, got)
		}
	}
	for _, typed := range []string{"119", "0044 20 7946 0000", "1380013800", "13800138000、13900139000", "没有"} {
		_, err := member.EnterTelephone(t.Context(), typed)
		wantReason(t, err, "bad_mobile")
	}
	_, err := dora.EnterTelephone(t.Context(), "13800138000")
	wantReason(t, err, "no_phone")

	alice, _ := enrolPhone(t, h, invite(t, login(t, h, "dave"), wire.PhoneInvitationRequest{User: "alice"}).Code, "")
	_, err = alice.EnterTelephone(t.Context(), "13800138000")
	wantReason(t, err, "kept_by_administrator")
}

func TestASiteWithoutTrunkPromisesNoCall(t *testing.T) {
	h := phoneSite(t, apitest.Options{Ringing: func(fusion.Number) (bool, bool) { return false, false }})
	member, _ := enrolPhone(t, h, invite(t, login(t, h, "dora"),
		wire.PhoneInvitationRequest{Groups: []fusion.Number{group2}}).Code, "王芳")
	if got := must[wire.PhoneTelephone](t)(member.EnterTelephone(t.Context(), "13800138000")); got != (wire.PhoneTelephone{}) {
		t.Errorf("the site says %+v", got)
	}
}
