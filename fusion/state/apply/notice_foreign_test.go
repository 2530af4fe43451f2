package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestACallListNamesTheMembersAtOtherSitesWhomItDoesNotCall(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	a.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: true})
	share(a, 2)
	exchangeAll(a, b)
	b.do(command.MemberSet, state.Member{Group: 10100, Unit: 20001, Talk: true})
	exchangeAll(a, b)
	list := state.Notice{Kind: state.CallList, Audience: state.Audience{Groups: []fusion.Number{10100}}}
	if got := must[[]state.Unit](t)(a.view().ForeignMembers(list)); len(got) != 1 || got[0].Number != 20001 {
		t.Errorf("foreign members: %+v", got)
	}
	list.ID, list.Title = fusion.ID{7}, "到岗"
	a.do(command.NoticeAdd, list)
	live := delivery.Live{Presence: func(fusion.Number) (e presence.Entry) { return e }}
	lines, err := delivery.NewReader(a.view(), live).Shortfalls(nil, []state.Notice{list})
	if err != nil || len(lines) != 1 || lines[0].Unreached[0].Reason != delivery.OtherSite {
		t.Errorf("the duty log has %+v, %v", lines, err)
	}
	summary, err := delivery.NewReader(a.view(), live).Notice(list)
	if err != nil || summary.People.Unreachable != 1 {
		t.Errorf("the large screen has %+v, %v", summary, err)
	}
	own := must[[]fusion.Number](t)(a.view().OwnUnits([]fusion.Number{10001, 20001}))
	if !slices.Equal(own, []fusion.Number{10001}) {
		t.Errorf("own units: %v", own)
	}
}
