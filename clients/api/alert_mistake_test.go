package api_test

import (
	"fmt"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestAnAlertByMistakeIsUndoneByWhoeverRaisedIt(t *testing.T) {
	began, elapsed := time.Now(), new(atomic.Int64)
	h := apitest.New(t, apitest.Options{Now: func() time.Time { return began.Add(time.Duration(elapsed.Load())) }})
	alice, bob, dora := login(t, h, "alice"), login(t, h, "bob"), login(t, h, "dora")
	raise := func() fusion.ID {
		return must[state.Alert](t)(alice.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{Group: group1})).ID
	}

	mistaken := raise()
	_, err := bob.ClearAlert(t.Context(), mistaken)
	wantReason(t, err, "right_missing")
	if got := must[state.Alert](t)(alice.ClearAlert(t.Context(), mistaken)); got.State != state.AlertCleared || got.ClearedBy != "alice" {
		t.Errorf("undone: %+v", got)
	}

	// It is too late once a dispatcher has taken the alert.
	taken := raise()
	must[state.Alert](t)(dora.AckAlert(t.Context(), taken))
	_, err = alice.ClearAlert(t.Context(), taken)
	wantReason(t, err, "alert_taken")

	// It is also too late after a minute.
	old := raise()
	elapsed.Store(int64(2 * time.Minute))
	_, err = alice.ClearAlert(t.Context(), old)
	wantReason(t, err, "alert_taken")
}

func TestATeamSeesWhereItsMembersAreIfTheSiteAllows(t *testing.T) {
	for _, allowed := range []bool{false, true} {
		h := apitest.New(t, apitest.Options{Config: api.Config{TeamPlaces: allowed}})
		alice, bob, carol := login(t, h, "alice"), login(t, h, "bob"), login(t, h, "carol")
		must[state.Fix](t)(bob.PutFix(t.Context(), state.Fix{Unit: bobUnit, Lat: 30.57, Lon: 104.06}))
		if got := must[[]state.Fix](t)(alice.Fixes(t.Context())); len(got) == 1 != allowed {
			t.Errorf("allowed %v: alice, of the same group, sees %v", allowed, got)
		}
		for asker, sees := range map[*sdk.Client]bool{alice: allowed, carol: false} {
			got := listOf[state.Fix](t, h, asker, "/fixes", url.Values{"unit": {fmt.Sprint(bobUnit)}}).Items
			if len(got) == 1 != sees {
				t.Errorf("allowed %v: a question for bob alone gives %v", allowed, got)
			}
		}
		if got := must[[]state.Fix](t)(carol.Fixes(t.Context())); len(got) != 0 {
			t.Errorf("allowed %v: carol, of another group, sees %v", allowed, got)
		}
	}
}
