package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *site) addUndialled(serial uint32, group fusion.Number) fusion.Number {
	n := fusion.NewUndialled(s.number(), serial)
	s.do(command.UnitSet, state.Unit{Number: n, Name: "志愿者", Kind: state.PersonUnit})
	s.do(command.MemberSet, state.Member{Group: group, Unit: n, Talk: true})
	return n
}

func TestAPersonWithoutANumberIsKnownAtOtherSites(t *testing.T) {
	county, town := withUntoldSite(t)
	share(county, 2)
	exchange(county, town)
	n := town.addUndialled(10000, 10100)
	sos := town.do(command.AlertRaise, state.Alert{Unit: n, Group: 10100, Text: "塌方"})
	exchange(county, town)
	if _, member := county.member(n); !member || alertOf(county, sos).Unit != n {
		t.Fatalf("members %s, alert %+v", county.members(), alertOf(county, sos))
	}
	id := county.do(command.MessagePost, messageTo(n))
	exchange(county, town)
	town.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: n, State: state.Read})
	exchange(county, town)
	if r := must[state.Receipt](t)(county.view().Receipt(id, n)); r.State != state.Read {
		t.Errorf("%+v", r)
	}
	town.refused("number_missing", command.ExtensionSet, state.ExtensionChange{Extension: state.Extension{Unit: n}})
}

func TestAnOlderSiteHearsOfAPersonWithoutANumberFromTheSpokesperson(t *testing.T) {
	county, town := withOlderSite(t, 9)
	n := county.addUndialled(1, 10100)
	county.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001})
	share(county, 2)
	sos := county.do(command.AlertRaise, state.Alert{Unit: n, Group: 10100, Text: "塌方"})
	id := county.do(command.MessagePost,
		state.Message{From: n, To: []fusion.Number{10100}, Text: "已到", Precedence: fusion.Routine})
	exchange(county, town)
	got := town.allMessages()
	if _, member := town.member(10001); !member || len(got) != 1 || got[0].Text != "【志愿者】已到" ||
		alertOf(town, sos).Text != "【志愿者】塌方" {
		t.Fatalf("members %s, messages %+v, alert %+v", town.members(), got, alertOf(town, sos))
	}
	town.do(command.AlertAck, state.AlertChange{ID: sos})
	town.do(command.MemberSet, state.Member{Group: 10100, Unit: 20001})
	town.do(command.ReceiptAdd, state.ReceiptChange{Message: got[0].ID, Recipient: 20001, State: state.Read})
	exchange(county, town)
	must[state.Receipt](t)(county.view().Receipt(id, 20001))
	if a := alertOf(county, sos); a.State != state.AlertAcknowledged || a.Text != "塌方" {
		t.Errorf("%+v", a)
	}
	county.do(command.PositionSet, state.Position{Number: 10900, Name: "值班席"})
	answer := town.do(command.MessagePost,
		state.Message{From: 20001, To: []fusion.Number{got[0].From}, Text: "在哪", Precedence: fusion.Routine})
	exchange(county, town)
	if m := must[state.Message](t)(county.view().Message(answer)); !slices.Contains(m.To, 10900) {
		t.Errorf("nobody reads %+v", m)
	}
	town.upgrade()
	finishExchange(county, town)
	county.do(command.AlertClear, state.AlertChange{ID: sos})
	exchange(county, town)
	if _, member := town.member(n); !member || alertOf(town, sos).Unit != n || len(town.allMessages()) != 2 {
		t.Errorf("after the upgrade: members %s, messages %+v", town.members(), town.allMessages())
	}
}

func TestTheDutyRoomDoesNotReadForTheNextOwnerOfTheSpokespersonsNumber(t *testing.T) {
	county, town := withOlderSite(t, 9)
	n := county.addUndialled(1, 10100)
	share(county, 2)
	county.do(command.PositionSet, state.Position{Number: 10900, Name: "值班席"})
	county.do(command.MessagePost,
		state.Message{From: n, To: []fusion.Number{10100}, Text: "已到", Precedence: fusion.Routine})
	exchange(county, town)
	reused := town.allMessages()[0].From
	county.do(command.UnitDelete, state.NumberKey{Number: reused})
	county.do(command.UnitSet, state.Unit{Number: reused, Name: "队长", Kind: state.PersonUnit})
	private := town.do(command.MessagePost,
		state.Message{From: 20001, To: []fusion.Number{reused}, Text: "私事", Precedence: fusion.Routine})
	exchange(county, town)
	if m := must[state.Message](t)(county.view().Message(private)); m.DutyRoom || len(m.To) != 1 {
		t.Errorf("others read %+v", m)
	}
}

func TestAnIdentityWithAPastGoesToNobodyElse(t *testing.T) {
	s := federated(t, 1)
	id := s.addUndialled(7, 10100)
	s.do(command.MessagePost, messageTo(10002))
	for n, name := range map[fusion.Number]string{id: "志愿者", 10002: "终端1"} {
		s.do(command.UnitDelete, state.NumberKey{Number: n})
		if next := must[fusion.Number](t)(s.view().NextUndialled(0)); next != id+1 {
			t.Errorf("the next ID is %s", next)
		}
		s.refused("number_retired", command.UnitSet, state.Unit{Number: n, Name: "别人", Kind: state.PersonUnit})
		s.do(command.UnitSet, state.Unit{Number: n, Name: name, Kind: state.PersonUnit})
	}
	u := must[state.Unit](t)(s.view().Unit(id))
	u.Revoked = true
	s.do(command.UnitSet, u)
	u = must[state.Unit](t)(s.view().Unit(id))
	u.Name = "别人"
	s.refused("number_retired", command.UnitSet, u)
}

// finishExchange is exchange for work that takes many commands.
func finishExchange(a, b *site) {
	for busy := true; busy; {
		busy = false
		for _, pair := range [][2]*site{{a, b}, {b, a}} {
			from, to := pair[0], pair[1]
			for must[bool](a.t)(from.view().Unblocked()) {
				from.do(command.RelayTake, state.RelayTaking{})
				busy = true
			}
			letters := from.owed(to.number())
			to.take(from.number(), letters...)
			busy = busy || len(letters) > 1 // one is the acknowledgement
		}
	}
}

func TestALargeGroupIsSharedAndEndedInParts(t *testing.T) {
	t.Parallel()
	county, town := withUntoldSite(t)
	exchange(county, town)
	const size = state.MaxMembersAtOnce + 100
	for i := range uint32(size) {
		county.addUndialled(1+i, 10100)
	}
	want := func(step string, atCounty, atTown int) {
		t.Helper()
		finishExchange(county, town)
		ours, _ := county.view().Members(10100)
		theirs, _ := town.view().Members(10100)
		if len(ours) != atCounty || len(theirs) != atTown {
			t.Fatalf("%s: %d and %d members", step, len(ours), len(theirs))
		}
	}
	share(county, 2)
	want("shared", size, size)
	town.addUndialled(1, 10100)
	want("joined", size+1, size+1)
	share(county)
	want("no longer shared", size, 0)
	county.do(command.MemberDelete, state.Member{Group: 10100, Unit: fusion.NewUndialled(1, size)})
	share(county, 2)
	want("shared again", size-1, size-1)
	county.do(command.GroupDelete, state.NumberKey{Number: 10100})
	want("deleted", 0, 0)
	town.refused("group_unknown", command.GroupDelete, state.NumberKey{Number: 10100})
}

func TestAWholeOrderHasTheMembersBeyondItsList(t *testing.T) {
	s := federated(t, 1)
	silent, signs := s.addUndialled(1, 10100), s.addUndialled(2, 10100)
	m := messageTo(10100)
	m.Sign = true
	order := state.RollCall{Order: "撤离", Message: s.do(command.MessagePost, m), Called: make([]state.RollEntry, state.MaxOrdered)}
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: order.Message, Recipient: signs, State: state.Signed})
	whole := must[state.RollCall](t)(s.view().WholeOrder(order))
	if rest := whole.Called[state.MaxOrdered:]; len(rest) != 2 || rest[0].Unit != silent || whole.Answered() != 1 {
		t.Errorf("%+v", rest)
	}
}
