package api_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAnEmergencyPressRaisesOneAlertWithOrWithoutTheClientsOwn(t *testing.T) {
	t.Parallel()
	h := apitest.New(t, apitest.Options{})
	group := fusion.GroupTalk(group1)
	press := sdk.Press{Talks: []fusion.Talk{group}, Emergency: true}
	alice, bob, dora := login(t, h, "alice"), login(t, h, "bob"), login(t, h, "dora")
	// bob raises his own alert before he presses; alice only presses. Each must end up with one alert.
	own := must[state.Alert](t)(bob.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{Group: group1}))
	for _, c := range []*sdk.Client{bob, alice} {
		s := must[*sdk.Session](t)(c.Open(t.Context(), newEventsOnly, sdk.Handler{}))
		must[wire.TalkState](t)(s.Join(t.Context(), group, false))
		for range 3 {
			must[fusion.ID](t)(s.Press(t.Context(), press))
		}
		if c == bob {
			_ = s.Close() // ends the server's wait for bob's own alert, so that a duplicate would appear before alice's
		}
	}
	open := awaitAlertOf(t, dora, "alice")
	for _, a := range open {
		if len(open) != 2 || a.Presses != 0 || a.Group != group1 || (a.By == "bob") != (a.ID == own.ID) {
			t.Errorf("one of %d: %+v", len(open), a)
		}
	}
}

func TestAnEmergencyPressThatGetsNoFloorRaisesAnAlertEvenIfItsClientIsGone(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	s := must[*sdk.Session](t)(login(t, h, "alice").Open(t.Context(), newEventsOnly, sdk.Handler{}))
	_, err := s.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(11999)}, Emergency: true})
	wantReason(t, err, "not_joined")
	_ = s.Close()
	if open := awaitAlertOf(t, login(t, h, "dora"), "alice"); len(open) != 1 || open[0].Group != 0 {
		t.Errorf("%+v", open)
	}
}

// awaitAlertOf returns all open alerts as soon as a user has one.
func awaitAlertOf(t *testing.T, dispatcher *sdk.Client, user string) []state.Alert {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); <-time.After(100 * time.Millisecond) {
		open := must[[]state.Alert](t)(dispatcher.Alerts(t.Context()))
		for _, a := range open {
			if a.By == user {
				return open
			}
		}
	}
	t.Fatalf("%s has no alert", user)
	return nil
}
