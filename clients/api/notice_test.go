package api_test

import (
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// siteWithWarning issues a red warning and lists alice, bob and 250 people of the address book, as the sender
// would.
func siteWithWarning(t *testing.T) (*apitest.House, *sdk.Client, wire.NoticeInfo) {
	h, dora := dutyHouse(t)
	n := must[wire.NoticeInfo](t)(dora.Warn(t.Context(), sdk.NewID(), notify.WarningDraft{Hazard: "暴雨", Colour: warning.Red, Divisions: []string{"３３１１２４"}, Place: "松阳县"}))
	x := state.NoticeListing{Notice: n.ID, Complete: true, Rules: []state.CallRule{{Confirm: true, Rounds: 1}}, Recipients: []state.Recipient{
		{Unit: aliceUnit, Name: "alice", Division: "331124101201", Rule: 1}, {Unit: bobUnit, Name: "bob",
			Division: "331124101202", Rule: 1}}}
	for i := range fusion.Number(250) {
		x.Recipients = append(x.Recipients, state.Recipient{Unit: fusion.FirstInBook + i, Name: "村民", Division: "331124102000"})
	}
	h.Do(command.NoticeList, x)
	return h, dora, n
}

func TestAPageSeesItsOwnWarningAndNobodyElses(t *testing.T) {
	h, dora, n := siteWithWarning(t)
	ctx, alice, carol := t.Context(), login(t, h, "alice"), login(t, h, "carol")
	if err := alice.NoticeReceipt(ctx, n.ID, state.FoundConfirmed); err != nil {
		t.Fatal(err)
	}
	own := must[[]wire.OwnNotice](t)(alice.OwnNotices(ctx))
	if len(own) != 1 || own[0].Title != "测试站发布暴雨红色预警" || own[0].Confirmed == 0 || !strings.Contains(own[0].Description, "松阳县") {
		t.Errorf("%+v", own)
	}
	if own := must[[]wire.OwnNotice](t)(carol.OwnNotices(ctx)); len(own) != 0 {
		t.Errorf("carol has %+v", own)
	}
	wantReason(t, carol.NoticeReceipt(ctx, n.ID, state.FoundRead), "not_on_the_list")
	wantReason(t, alice.NoticeReceipt(ctx, n.ID, state.FoundOverdue), "bad_state")
	_, err := alice.Recipients(ctx, n.ID, nil)
	wantReason(t, err, "right_missing")
	_, err = alice.CancelWarning(ctx, sdk.NewID(), n.ID, "")
	wantReason(t, err, "right_missing")

	// Of the cancellation, alice gets only her own event.
	_ = must[wire.NoticeInfo](t)(dora.CancelWarning(ctx, sdk.NewID(), n.ID, "雨停"))
	errDone := errors.New("ended")
	err = alice.Events(ctx, 0, func(e sdk.Event) error {
		var x wire.OwnNotice
		if strings.HasPrefix(e.Type, "notice") {
			t.Errorf("alice gets %s", e.Type)
		}
		if e.Type == "own_notice" && json.Unmarshal(e.Data, &x) == nil && x.Cause == state.NoticeCancelled {
			return errDone
		}
		return nil
	})
	if !errors.Is(err, errDone) {
		t.Error(err)
	}
}

func TestAnAllClearLeavesThePageOfSomebodyUnderANewerWarning(t *testing.T) {
	h, dora, n := siteWithWarning(t)
	list := func(notice fusion.ID, people ...state.Recipient) {
		h.Do(command.NoticeList, state.NoticeListing{Notice: notice, Complete: true, Recipients: people})
	}
	allClear := must[wire.NoticeInfo](t)(dora.CancelWarning(t.Context(), sdk.NewID(), n.ID, "可以回家"))
	list(allClear.ID, state.Recipient{Unit: aliceUnit, Name: "alice"}, state.Recipient{Unit: bobUnit, Name: "bob"})
	again := must[wire.NoticeInfo](t)(dora.Warn(t.Context(), sdk.NewID(), notify.WarningDraft{Hazard: "暴雨", Colour: warning.Red}))
	list(again.ID, state.Recipient{Unit: aliceUnit, Name: "alice", Why: state.InArea})
	if x := must[wire.NoticeInfo](t)(dora.Notice(t.Context(), allClear.ID)); len(x.Newer) != 1 || x.Newer[0] != again.ID {
		t.Errorf("the dispatcher is pointed to %v, want %v", x.Newer, again.ID)
	}
	for user, want := range map[string]state.NoticeEnd{"alice": state.NoticeReplaced, "bob": ""} {
		own := must[[]wire.OwnNotice](t)(login(t, h, user).OwnNotices(t.Context()))
		if !slices.ContainsFunc(own, func(x wire.OwnNotice) bool { return x.ID == allClear.ID && x.Cause == want }) {
			t.Errorf("%s has %+v", user, own)
		}
	}
}

func TestADispatcherSeesTheEvidenceAndAddsToIt(t *testing.T) {
	_, dora, n := siteWithWarning(t)
	ctx := t.Context()
	if r := must[state.Recipient](t)(dora.TakeCall(ctx, n.ID, bobUnit)); r.Taken.By != "dora" {
		t.Errorf("%+v", r)
	}
	if r := must[state.Recipient](t)(dora.ConfirmFor(ctx, n.ID, bobUnit, "已到岗\n")); r.Confirmed.Via != "dora" ||
		r.Confirmed.Note != "已到岗" || r.Taken.By != "" {
		t.Errorf("%+v", r)
	}
	_, err := dora.TakeCall(ctx, n.ID, bobUnit)
	wantReason(t, err, "already_reached")
	for query, want := range map[string]int{"": 252, "state=to_call": 1, "state=unreached": 251, "division=331124101": 2, "q=bo": 1, "site=2": 0} {
		if got := must[[]state.Recipient](t)(dora.Recipients(ctx, n.ID, must[url.Values](t)(url.ParseQuery(query)))); len(got) != want {
			t.Errorf("%q: %d recipients, want %d", query, len(got), want)
		}
	}
	places := must[[]state.PlaceTally](t)(dora.Coverage(ctx, n.ID, "township"))
	if len(places) != 2 || places[0].Division != "331124101000" || places[0].Confirmed != 1 || places[1].Listed != 250 {
		t.Errorf("%+v", places)
	}
	_, err = dora.Coverage(ctx, n.ID, "street")
	wantReason(t, err, "bad_query")
}

func TestOnlyTheLatestMessageOfAWarningCanBeChanged(t *testing.T) {
	_, dora, n := siteWithWarning(t)
	ctx, id := t.Context(), sdk.NewID()
	ends := state.MillisOf(n.Warning.End()) + 3600e3
	_, err := dora.ExtendWarning(ctx, sdk.NewID(), n.ID, ends-7200e3)
	wantReason(t, err, "bad_period")
	for range 2 {
		if x := must[wire.NoticeInfo](t)(dora.ExtendWarning(ctx, id, n.ID, ends)); x.Kind != state.WarningExtended || !strings.Contains(x.Title, "延长至") {
			t.Errorf("%+v", x)
		}
	}
	_, err = dora.UpdateWarning(ctx, sdk.NewID(), n.ID, notify.WarningDraft{})
	wantReason(t, err, "warning_replaced")
	x := must[wire.NoticeInfo](t)(dora.UpdateWarning(ctx, sdk.NewID(), id, notify.WarningDraft{Colour: warning.Yellow}))
	open := must[[]wire.NoticeInfo](t)(dora.OpenNotices(ctx))
	if p := x.Part(0); len(open) != 1 || open[0].ID != x.ID || p.Hazard != "11B03" || p.Area.CoversDivision("331124101000") != warning.Inside || p.Text().Places[0] != "松阳县" {
		t.Errorf("%+v, open %+v", x, open)
	}
}

func TestMistakesInADraftAreNamed(t *testing.T) {
	_, dora := dutyHouse(t)
	for reason, d := range map[string]notify.WarningDraft{
		"hazard_missing": {Hazard: "下雨"},
		"bad_code":       {Divisions: []string{"3311"}},
		"bad_period":     {Ends: 1},
		"bad_area":       {Polygons: []warning.Polygon{{{Lat: 119, Lon: 28}, {Lat: 120, Lon: 28}, {Lat: 120, Lon: 29}}}},
		"group_unknown":  {Audience: state.Audience{Groups: []fusion.Number{11999}}},
		"nobody_named":   {Audience: state.Audience{NamedOnly: true}},
	} {
		if d.Colour = warning.Red; d.Hazard == "" {
			d.Hazard = "11B03"
		}
		_, err := dora.Warn(t.Context(), sdk.NewID(), d)
		wantReason(t, err, reason)
	}
}

func TestADeputysPageAgreesOnlyByTheRequestsOwnID(t *testing.T) {
	h, dora, n := siteWithWarning(t)
	ctx, alice := t.Context(), login(t, h, "alice")
	h.Do(command.NoticeFind, state.Findings{Items: []state.Finding{{Notice: n.ID, Unit: aliceUnit,
		What: state.FoundStandIn, Other: bobUnit}}})
	own := must[[]wire.OwnNotice](t)(alice.OwnNotices(ctx))
	if len(own) != 2 || own[1].Title != "联系不上bob，请您代为处置" {
		t.Fatalf("%+v", own)
	}
	for _, x := range own {
		if err := alice.NoticeReceipt(ctx, x.ID, state.FoundConfirmed); err != nil {
			t.Fatal(err)
		}
		if r := must[[]state.Recipient](t)(dora.Recipients(ctx, n.ID, nil))[0]; r.StandIn.Open != (x.ID == n.ID) {
			t.Errorf("after confirming %q: %+v", x.Title, r)
		}
	}
}
