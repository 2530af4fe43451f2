package health_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/sitetest"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/state"
)

func TestMain(m *testing.M) { sitetest.Main(m) }

func TestASiteWithoutADeskHasAProblem(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t)
	n := r.StartFirstNode()
	if r.DoctorNames(n, "nobody_takes_sos") {
		t.Error("a trial site has a dispatcher and a position, but doctor misses them")
	}
	if err := n.Session.Load().Call(t.Context(), http.MethodDelete, "/positions/10901", nil, nil); err != nil {
		t.Fatal(err)
	}
	r.Until(time.Minute, "doctor to name it", func() bool { return r.DoctorNames(n, "nobody_takes_sos") })
}

func TestADutyTelephoneThatWasNeverOnlineIsAProblemAfterTheTrial(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t)
	n := r.StartFirstNode()
	if r.DoctorNames(n, "duty_phone_unseen") {
		t.Error("a trial site's sample telephone is a problem")
	}
	r.Command(n, "setup", "-end-trial", "-name", "松阳县应急管理局")
	r.Until(time.Minute, "doctor to name it", func() bool { return r.DoctorNames(n, "duty_phone_unseen") })
}

func TestACheckupFailsWithoutADeskAndForAPersonWhomNothingReaches(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t)
	api := r.StartFirstNode().Session.Load()
	call := func(method, path string, body, reply any) {
		t.Helper()
		if err := api.Call(t.Context(), method, path, body, reply); err != nil {
			t.Fatal(err)
		}
	}
	call(http.MethodDelete, "/positions/10901", nil, nil)
	call(http.MethodPut, "/units/12345", map[string]any{"name": "王大爷", "kind": "person"}, nil)
	call(http.MethodPut, "/contacts/12345", map[string]any{"mobiles": []string{"13900001111"}}, nil)
	var begun checkup.CheckupSheet
	call(http.MethodPost, "/checkups", nil, &begun)
	r.Until(time.Minute, "both lines to fail", func() bool {
		var x checkup.CheckupSheet
		call(http.MethodGet, "/checkups/"+begun.ID.String(), nil, &x)
		fails := func(kind, cause string) bool {
			return slices.ContainsFunc(x.Rows, func(r checkup.CheckupRow) bool {
				return r.Line.Kind == kind && r.Line.Result == state.CheckupFailed && r.Line.Cause == cause
			})
		}
		return fails(checkup.DutyRoom, checkup.NobodyOnDuty) && fails(checkup.AddressBook, checkup.NoMeans)
	})
}
