package api_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAStatusIsSeenByDispatchersWithTheTimeOfItsChoice(t *testing.T) {
	t.Parallel()
	now := time.Now()
	h := phoneSite(t, apitest.Options{Now: func() time.Time { return now }})
	dora := login(t, h, "dora")
	phone, p := enrolPhone(t, h,
		invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code, "队员")
	const set = "PUT /me/status"
	wantReply(t, h, phone, set, `{"activity":"asleep"}`, 400, "bad_activity")
	for range 19 {
		wantReply(t, h, phone, set, `{"activity":"on_scene","age_ms":600000}`, 200, "on_scene")
	}
	wantReply(t, h, phone, set, `{"activity":"standby"}`, 429, "too_many_requests")

	want := state.PersonStatus{Unit: p.Unit, Activity: state.OnScene, At: state.MillisOf(now.Add(-10 * time.Minute))}
	if got := listOf[state.PersonStatus](t, h, dora, "/person-statuses", nil).Items; len(got) != 1 || got[0] != want {
		t.Errorf("a dispatcher sees %+v, want %+v", got, want)
	}
	if got := listOf[state.PersonStatus](t, h, login(t, h, "bob"), "/person-statuses", nil).Items; len(got) != 0 {
		t.Errorf("another user sees %+v", got)
	}
}

func TestANewNeedForSupportIsTakenHoweverOftenTheStatusHasChanged(t *testing.T) {
	t.Parallel()
	now := time.Now()
	h := phoneSite(t, apitest.Options{Now: func() time.Time { return now }})
	bob := login(t, h, "bob")
	for range dutyroom.PersonStatusBurst {
		wantReply(t, h, bob, "PUT /me/status", `{"activity":"en_route"}`, 200, "en_route")
	}
	wantReply(t, h, bob, "PUT /me/status", `{"activity":"needs_support"}`, 200, "needs_support")
	wantReply(t, h, bob, "PUT /me/status", `{"activity":"needs_support"}`, 429, "too_many_requests")
}

func TestANeedForSupportIsLoggedAndHandledOnlyAsItWasSeen(t *testing.T) {
	t.Parallel()
	now := time.Now()
	h := phoneSite(t, apitest.Options{Now: func() time.Time { return now }})
	dora := login(t, h, "dora")
	phone, p := enrolPhone(t, h,
		invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code, "队员")
	for range 2 {
		wantReply(t, h, phone, "PUT /me/status", `{"activity":"en_route","age_ms":600000}`, 200, "en_route")
	}
	wantReply(t, h, phone, "PUT /me/status", `{"activity":"needs_support"}`, 200, "needs_support")
	status := func() state.PersonStatus {
		return listOf[state.PersonStatus](t, h, dora, "/person-statuses", nil).Items[0]
	}
	handle, seen := fmt.Sprintf("POST /person-statuses/%d/handled", p.Unit), fmt.Sprintf(`{"at":%d}`, status().At)
	wantReply(t, h, phone, handle, seen, 403, "not_allowed")
	wantReply(t, h, dora, handle, `{"at":1}`, 409, "status_changed")
	for range 2 {
		wantReply(t, h, dora, handle, seen, 200, `"handled_by":"dora"`)
	}
	wantReply(t, h, phone, "PUT /me/status", `{"activity":"needs_support"}`, 200, "needs_support")
	if !status().AwaitsSupport() {
		t.Error("a second request counts as handled")
	}

	var logged []string
	for _, e := range listOf[state.Entry](t, h, dora, "/entries", nil).Items {
		logged = append(logged, e.Text)
	}
	const who = "队员（自报）："
	want := []string{who + "出动（10 分钟前，延迟送达）", who + "需要支援", who + "需要支援", who + "需要支援（已接手）"}
	if slices.Sort(logged); !slices.Equal(logged, want) {
		t.Errorf("the log says %q", logged)
	}
}
