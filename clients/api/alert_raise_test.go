package api_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAnAlertIsNeverRefusedForItsDetails(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	alice, dora := login(t, h, "alice"), login(t, h, "dora")
	used := must[state.Alert](t)(dora.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{})).ID
	for name, x := range map[string]struct {
		by *sdk.Client
		id fusion.ID
		q  wire.AlertRequest
	}{
		"a group that was left":  {alice, sdk.NewID(), wire.AlertRequest{Group: group2}},
		"a group that has ended": {dora, sdk.NewID(), wire.AlertRequest{Group: 11999, Text: "溃口"}},
		"half a place":           {alice, sdk.NewID(), wire.AlertRequest{Lat: new(28.0)}},
		"a control character":    {alice, sdk.NewID(), wire.AlertRequest{Text: "救\x07命", Age: -5}},
		"somebody else's ID":     {alice, used, wire.AlertRequest{Age: 1 << 62}},
	} {
		a, err := x.by.Raise(t.Context(), x.id, x.q)
		shown := slices.ContainsFunc(must[[]state.Alert](t)(dora.Alerts(t.Context())), func(o state.Alert) bool {
			return o.ID == a.ID && o.State == state.AlertRaised
		})
		if err != nil || !shown || a.Group != 0 || a.ID == used {
			t.Errorf("%s: %+v, %v", name, a, err)
		}
	}
}

func TestAUserWhoMustChangeThePasswordCanCallForHelp(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	resetPassword(t, h, "alice")
	alice := sdk.New(h.URL, sdk.Options{HTTP: h.Client})
	must[wire.LoginReply](t)(alice.Login(t.Context(), "alice", resetPasswordText, ""))
	_, err := alice.Groups(t.Context())
	wantReason(t, err, "must_change")
	must[state.Alert](t)(alice.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{}))
}

const resetPasswordText = "from-the-administrator"

func resetPassword(t *testing.T, h *apitest.House, name string) {
	t.Helper()
	dave := login(t, h, "dave")
	users := must[[]state.User](t)(dave.Users(t.Context()))
	u := users[slices.IndexFunc(users, func(u state.User) bool { return u.Name == name })]
	must[string](t)(dave.PutUser(t.Context(), u, resetPasswordText))
}

func TestAnAlertPassesFromAnAddressThatHasAskedTooMuch(t *testing.T) {
	now := time.Now()
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return now }, Config: api.Config{Burst: 5}})
	alice := login(t, h, "alice")
	status := 0
	for range 6 {
		res, err := h.Client.Get(h.URL + "/api/v1/me")
		if err != nil {
			t.Fatal(err)
		}
		status = res.StatusCode
		_ = res.Body.Close()
	}
	if status != 429 {
		t.Fatalf("other requests get %d", status)
	}
	must[state.Alert](t)(alice.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{}))
}

func TestAnAlertThatWaitedOnThePhoneTellsWhenItWasPressed(t *testing.T) {
	now := time.Now()
	h := phoneSite(t, apitest.Options{Now: func() time.Time { return now }})
	alice := login(t, h, "alice")
	a := must[state.Alert](t)(alice.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{Age: time.Hour.Milliseconds()}))
	if a.Raised != state.MillisOf(now.Add(-time.Hour)) || a.Came != state.MillisOf(now) {
		t.Errorf("pressed at %d, came at %d, now is %d", a.Raised, a.Came, now.UnixMilli())
	}
	must[state.Alert](t)(alice.ClearAlert(t.Context(), a.ID)) // the time to undo it runs from its arrival
}

func TestAPhonesPressesAreGatheredAndSoundAgain(t *testing.T) {
	h := phoneSite(t, apitest.Options{})
	dora := login(t, h, "dora")
	phone, _ := enrolPhone(t, h, invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code, "王芳")
	sounds := make(chan state.Alert, 256)
	must[*sdk.Session](t)(dora.Open(t.Context(), newEventsOnly, sdk.Handler{Sound: func(a state.Alert) { sounds <- a }}))
	var a state.Alert
	for range 20 {
		id := sdk.NewID()
		for range 2 { // each request is repeated, as if its answer was lost
			a = must[state.Alert](t)(phone.Raise(t.Context(), id, wire.AlertRequest{Group: group1}))
		}
	}
	if open := must[[]state.Alert](t)(dora.Alerts(t.Context())); len(open) != 1 || open[0].ID != a.ID || a.Presses != 20 {
		t.Fatalf("%+v", open)
	}
	for heard := 0; heard < 20; {
		select {
		case x := <-sounds:
			heard = x.Presses
		case <-time.After(time.Minute):
			t.Fatalf("it sounded last at press %d", heard)
		}
	}
	_, err := phone.ClearAlert(t.Context(), a.ID)
	wantReason(t, err, "alert_taken")

	// A dispatcher's alerts with a text stay separate.
	for _, text := range []string{"一号闸", "二号闸"} {
		if a := must[state.Alert](t)(dora.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{Text: text})); a.Text != text {
			t.Errorf("a dispatcher's reports were gathered: %q", a.Text)
		}
	}
}
