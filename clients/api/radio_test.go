package api_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/leaks"
)

func TestRadiosAreImportedAsPeopleTypeThem(t *testing.T) {
	const head = "号码,姓名,电台号,北斗卡号\n"
	for rows, want := range map[string]string{
		"3001,甲,,\n": "same [701 北斗:0242407]",
		"3001,甲,７０１２３４５、7012346.0,\n":      "change [7012345 7012346 北斗:0242407]",
		"3001,甲,PDT：701 2345,\n":           "changeradio_system_unknown [PDT:7012345 北斗:0242407]",
		"3001,甲,,4216930\n":                "change [701 北斗:4216930]",
		"3001,甲,7012345 7012346,\n":        "change [7012345 7012346 北斗:0242407]",
		"3001,甲,7.01E+06,\n":               "refusedbad_radio [701 北斗:0242407]",
		"3002,乙,0701,\n":                   "createradio_moved [北斗:0242407]",
		"3001,甲,701,\n3002,乙,701,\n":       "refusedtwice [701 北斗:0242407]",
		"3001,甲,1;2;3;4;5;6;7;8,4216930\n": "refusedtoo_many_radios [701 北斗:0242407]",
	} {
		t.Run(rows, func(t *testing.T) {
			dave := login(t, addressBookSite(t), "dave")
			must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(head+"3001,甲,701,0242407\n"), false))
			out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(head+rows), false))
			row, contacts := out.Rows[len(out.Rows)-1], must[[]state.Contact](t)(dave.Contacts(t.Context()))
			if got := fmt.Sprint(row.Action+row.Error+row.Warning, " ", contacts[0].Radios); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestTwoPeopleSwapTheirRadiosInOneList(t *testing.T) {
	for _, duty := range []string{"", "队长"} { // without one, an entry that loses its radio is empty
		dave := login(t, addressBookSite(t), "dave")
		for _, radios := range [][]any{{duty, 701, 702}, {duty, 702, 701}} {
			list := fmt.Sprintf("号码,姓名,职务,电台号\n3001,甲,%[1]s,%[2]d\n3002,乙,%[1]s,%[3]d\n", radios...)
			if out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(list), false)); out.Errors != 0 {
				t.Errorf("%+v", out.Rows)
			}
		}
		if x := must[[]state.Contact](t)(dave.Contacts(t.Context())); len(x) != 2 || fmt.Sprint(x[0].Radios, x[1].Radios) != "[702] [701]" {
			t.Errorf("%+v", x)
		}
	}
}

func TestRadiosOutliveAnExportAndAClientThatDoesNotKnowThem(t *testing.T) {
	h := addressBookSite(t)
	dave, radios := login(t, h, "dave"), []state.Radio{"701", "PDT:702", "北斗:242407"}
	x := must[state.Contact](t)(dave.PutContact(t.Context(), state.Contact{Unit: aliceUnit, Radios: radios}))
	x.Radios, x.Duty = nil, "队长"
	if x = must[state.Contact](t)(dave.PutContact(t.Context(), x)); !slices.Equal(x.Radios, radios) {
		t.Errorf("a request without radios leaves %v", x.Radios)
	}
	_, list := fetch(t, h, "dora", "/contacts/export")
	out := must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(list), false))
	isChanged := func(r wire.ImportRow) bool { return r.Action != "same" }
	if !strings.Contains(list, "701、PDT:702,242407") || slices.ContainsFunc(out.Rows, isChanged) {
		t.Errorf("%s\n%+v", list, out.Rows)
	}
}

func TestRadiosWaitForTheUpgrade(t *testing.T) {
	dave := login(t, apitest.New(t, apitest.Options{ClusterVersion: state.PreviousVersion}), "dave")
	_, err := dave.PutContact(t.Context(), state.Contact{Unit: aliceUnit, Radios: []state.Radio{"701"}})
	wantReason(t, err, "not_all_upgraded")
}

func TestStunningNeedsItsRightAndIsAuditedAlsoIfTheRadioIsSilent(t *testing.T) {
	radios := fleet.New(nil, nil, nil, nil)
	var roll *fleet.Roll
	roll = radios.NewRoll(fleet.System{Name: "PDT", Command: func(_ context.Context, _ fleet.Verb, number string) error {
		if number != "701" {
			return fusion.E(fusion.Busy, "radio_silent", "")
		}
		roll.Obeyed(number, fleet.Stun)
		return nil
	}})
	roll.Up([]fleet.Verb{fleet.Stun})
	leaks.New(t).Run(func(ctx context.Context) error { roll.Run(ctx); return nil })
	h := apitest.New(t, apitest.Options{Fleet: radios})
	for radios.Named("pdt") == "" {
		time.Sleep(time.Millisecond)
	}
	for _, c := range []struct {
		user, path string
		want       int
	}{
		{"alice", "PDT/701/stun", http.StatusForbidden}, {"dora", "PDT/701/stun", http.StatusNoContent},
		{"dora", "PDT/702/stun", http.StatusTooManyRequests}, {"dora", "PDT/701/check", http.StatusConflict},
		{"dora", "DMR/701/stun", http.StatusNotFound}, {"dora", "PDT/x/stun", http.StatusBadRequest},
	} {
		req := must[*http.Request](t)(http.NewRequestWithContext(t.Context(), http.MethodPost, h.URL+"/api/v1/radios/"+c.path, nil))
		req.Header.Set("Authorization", "Bearer "+login(t, h, c.user).Token())
		res := must[*http.Response](t)(h.Client.Do(req))
		if _ = res.Body.Close(); res.StatusCode != c.want {
			t.Errorf("%s, %s: %s", c.user, c.path, res.Status)
		}
	}
	if _, list := fetch(t, h, "dora", "/radios"); strings.Count(list, `"stunned":true`) != 1 {
		t.Errorf("the radios are %s", list)
	}
	if status, _ := fetch(t, h, "alice", "/radios"); status != http.StatusForbidden {
		t.Errorf("a member gets the list with %d", status)
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		audit := auditOf(t, h, "radio.stun")
		if slices.Contains(audit, "PDT:701 ok") && slices.Contains(audit, "PDT:702 radio_silent") {
			break
		} else if time.Now().After(deadline) {
			t.Fatalf("the audit log has %q", audit)
		}
	}
}

func auditOf(t *testing.T, h *apitest.House, action string) (list []string) {
	entries := must[[]state.Audit](t)(state.Look(h.Record, func(v *state.View) ([]state.Audit, error) { return v.Audit(0, 1000) }))
	for _, e := range entries {
		if e.Action == action {
			list = append(list, e.Target+" "+e.Result)
		}
	}
	return list
}
