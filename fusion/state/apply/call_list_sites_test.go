package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *site) listToConfirm(notice fusion.ID, units ...fusion.Number) {
	x := state.NoticeListing{Notice: notice, Rules: []state.CallRule{{Confirm: true, Rounds: 1}}, Complete: true}
	for _, n := range units {
		x.Recipients = append(x.Recipients, state.Recipient{Unit: n, Rule: 1})
	}
	s.do(command.NoticeList, x)
}

func (s *site) callSharedGroup() fusion.ID {
	return s.do(command.NoticeAdd,
		state.Notice{Kind: state.CallList, Title: "到岗", Text: "立即到岗", Audience: state.Audience{Groups: []fusion.Number{10100}}})
}

func TestASharedGroupsCallListHasEachSiteCallItsMembersAndCountsThemAll(t *testing.T) {
	county, town := countyAndTownship(t)
	id := county.callSharedGroup()
	wantCounted := func(confirmed int) {
		t.Helper()
		got := must[state.Tally](t)(county.view().NoticeTotals(must[state.Notice](t)(county.view().Notice(id))))
		if got.Listed != 4 || got.Confirmed != confirmed || got.ToCall != 4-confirmed {
			t.Errorf("%+v, want %d of 4 confirmed, and the others to be called", got, confirmed)
		}
	}
	confirm := func(s *site, unit fusion.Number) {
		s.do(command.NoticeFind,
			state.Findings{Items: []state.Finding{{Notice: id, Unit: unit, What: state.FoundConfirmed, Means: state.ByCall}}})
	}
	county.listToConfirm(id, 10002)
	confirm(county, 10002)
	wantCounted(1)

	exchange(county, town)
	there := must[state.Notice](t)(town.view().Notice(id))
	if !there.Open() || there.Text != "立即到岗" || !slices.Equal(there.Audience.Units, []fusion.Number{20001, 20002, 20003}) {
		t.Fatalf("the township has %+v", there)
	}
	town.listToConfirm(id, there.Audience.Units...)
	confirm(town, 20002)
	town.do(command.NoticeReport, state.IDKey{ID: id})
	exchange(county, town)
	wantCounted(2)

	county.do(command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeStopped})
	exchange(county, town)
	if there = must[state.Notice](t)(town.view().Notice(id)); there.Open() {
		t.Error("the township goes on calling")
	}
}

func TestACallListThatEndsDuringACutCallsNobodyAfterIt(t *testing.T) {
	county, town := countyAndTownship(t)
	id := county.callSharedGroup()
	county.do(command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeStopped})
	exchange(county, town)
	if open := must[[]fusion.ID](t)(town.view().OpenNotices()); len(open) > 0 {
		t.Error("the township calls")
	}
}

func TestANeighbourHasNobodyCalledWhoIsInNoGroupOfIts(t *testing.T) {
	county, town := countyAndTownship(t)
	town.do(command.MemberSet, state.Member{Group: 20100, Unit: 20001})
	id := county.callSharedGroup()
	town.do(command.MemberDelete, state.Member{Group: 10100, Unit: 20001})
	exchange(county, town)
	if got := must[state.Notice](t)(town.view().Notice(id)).Audience.Units; !slices.Equal(got, []fusion.Number{20002, 20003}) {
		t.Errorf("the township calls %v", got)
	}
}

func TestASiteOfTheLastReleaseIsNotAskedToCallButItsMembersCount(t *testing.T) {
	county, town := federated(t, 1, 2), federatedAt(t, state.PreviousVersion, 2, 1)
	town.do(command.ReleaseSet, state.ReleaseName{Name: "0.4"})
	share(county, 2)
	exchange(county, town)
	town.do(command.MemberSet, state.Member{Group: 10100, Unit: 20001})
	exchange(county, town)
	n := must[state.Notice](t)(county.view().Notice(county.callSharedGroup()))
	if got := must[state.Tally](t)(county.view().NoticeTotals(n)); len(n.Below) > 0 || got != (state.Tally{Listed: 1, Unreachable: 1}) {
		t.Errorf("sent to %v, with the totals %+v", n.Below, got)
	}
}
