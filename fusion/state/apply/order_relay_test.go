package apply_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// countyAndTownship share group 10100. Its members are the county's 10002, and the township's 20001 to 20003.
func countyAndTownship(t *testing.T) (county, town *site) {
	county, town = federated(t, 1, 2), federated(t, 2, 1)
	for _, s := range []*site{county, town} {
		s.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	}
	share(county, 2)
	exchange(county, town)
	county.do(command.MemberSet, state.Member{Group: 10100, Unit: 10002})
	for n := fusion.Number(20001); n <= 20003; n++ {
		town.do(command.MemberSet, state.Member{Group: 10100, Unit: n})
	}
	exchange(county, town)
	return county, town
}

// giveOrder records an order and its message, as the node that gives it does.
func (s *site) giveOrder() state.RollCall { return s.giveOrderSaying("撤离") }

func (s *site) giveOrderSaying(text string) state.RollCall {
	r := state.RollCall{ID: fusion.ID{7}, Group: 10100, Lines: 1, Node: "a", Start: 1, Order: text}
	for _, n := range []fusion.Number{10002, 20001, 20002, 20003} {
		r.Called = append(r.Called, state.RollEntry{Unit: n, State: state.RollWaiting, Absent: true})
	}
	s.doAs(r.ID, command.RollCallSet, r)
	r.Message = state.OrderMessageID(r.ID)
	s.doAs(r.Message, command.MessagePost, state.Message{From: 10001, To: r.To(), Text: r.Order, Precedence: fusion.Flash, Sign: true})
	s.do(command.RollCallSet, r)
	return r
}

func (s *site) order(id fusion.ID) state.RollCall {
	s.t.Helper()
	r, there, err := s.view().RollCall(id)
	if !there {
		s.t.Fatalf("site %d has no such order: %v", s.number(), err)
	}
	return r
}

func wantConfirmations(t *testing.T, r state.RollCall, want map[fusion.Number]string) {
	t.Helper()
	got := map[fusion.Number]string{}
	for _, e := range r.Called {
		got[e.Unit] = e.How
	}
	if !maps.Equal(got, want) {
		t.Errorf("the list is %v, want %v", got, want)
	}
}

func TestATownshipListsItsOwnPeopleForTheCountysOrderAndBothShareConfirmations(t *testing.T) {
	county, town := countyAndTownship(t)
	given := county.giveOrder()
	exchange(county, town)
	r := town.order(given.ID)
	if r.Site != 1 || r.Order != "撤离" || r.Group != 10100 || r.Message != given.Message || r.End != 0 {
		t.Errorf("the township has %+v", r)
	}
	wantConfirmations(t, r, map[fusion.Number]string{20001: "", 20002: "", 20003: ""})

	r.Called[0].State, r.Called[0].How, r.Called[2].Offline = state.RollAnswered, "word:li", true
	town.do(command.RollCallSet, r.AsPayload())
	exchange(county, town)
	given.Called[2].State, given.Called[2].How = state.RollAnswered, "key"
	county.do(command.RollCallSet, given) // its node hasn't read the township's confirmation
	exchange(county, town)
	wantConfirmations(t, county.order(r.ID), map[fusion.Number]string{10002: "", 20001: "word:li@2", 20002: "key", 20003: ""})
	wantConfirmations(t, town.order(r.ID), map[fusion.Number]string{20001: "word:li", 20002: "key", 20003: ""})
	if missed := must[state.Missed](t)(county.view().Missed(given.Message)); missed[20003] != state.HasAccount {
		t.Errorf("the offline person: %v", missed)
	}

	given.End, given.Cause = 9, state.RollStopped
	county.do(command.RollCallSet, given)
	exchange(county, town)
	if r := town.order(r.ID); r.End == 0 || r.Cause != state.RollStopped || r.Site != 1 {
		t.Errorf("after the end the township has %+v", r)
	}
}

func TestAnOrderLeadsOnAThinLinkAndAnotherFlashDoesNot(t *testing.T) {
	county, _ := countyAndTownship(t)
	flash := county.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "水位", Precedence: fusion.Flash})
	for id, leads := range map[fusion.ID]bool{county.giveOrder().Message: true, flash: false} {
		o := must[op.Op](t)(county.view().Op(id))
		if claim := must[op.Claim](t)(county.view().Claim(&o, 2)); claim.Leads != leads {
			t.Errorf("%+v, want Leads %v", claim, leads)
		}
	}
}

func TestSomebodyWhoTicksThemselvesOffAtTheTownshipIsConfirmedAtTheCounty(t *testing.T) {
	county, town := countyAndTownship(t)
	id := county.giveOrder().ID
	exchange(county, town)
	r := town.order(id)
	r.Called[0].State, r.Called[0].At, r.Called[0].How = state.RollAnswered, 5, state.RollBySignature // no receipt
	town.do(command.RollCallSet, r.AsPayload())
	exchange(county, town)
	wantConfirmations(t, county.order(id), map[fusion.Number]string{10002: "", 20001: "message", 20002: "", 20003: ""})
}

func TestATownshipsEndOfItsListDoesNotEndTheCountysOrder(t *testing.T) {
	county, town := countyAndTownship(t)
	id := county.giveOrder().ID
	exchange(county, town)
	r := town.order(id)
	r.End, r.Cause, r.Called[0].State, r.Called[0].How = 9, state.RollStopped, state.RollAnswered, "key"
	town.do(command.RollCallSet, r.AsPayload())
	exchange(county, town)
	if r := county.order(id); r.End != 0 || r.Answered() != 1 {
		t.Errorf("the county has %+v", r)
	}
}

func TestAnExercisesOrderEndsAtTheTownshipToo(t *testing.T) {
	county, town := countyAndTownship(t)
	x := county.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	id := county.giveOrder().ID
	exchange(county, town)
	county.do(command.ExerciseEnd, state.IDKey{ID: x})
	exchange(county, town)
	if r := town.order(id); r.End == 0 || r.Exercise != "防汛" {
		t.Errorf("the township has %+v", r)
	}
}

func TestASiteSaysAtOnceWhichOfItsPeopleCannotSeeAnUrgentMessage(t *testing.T) {
	county, town := countyAndTownship(t)
	town.do(command.ContactSet, state.Contact{Unit: 20001, Mobiles: []string{"13900000501"}})
	for precedence, want := range map[fusion.Precedence]state.Missed{
		fusion.Flash:   {20001: state.HasMobile, 20002: 0, 20003: 0},
		fusion.Routine: {},
	} {
		id := county.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "泄洪", Precedence: precedence})
		exchange(county, town)
		if got := must[state.Missed](t)(county.view().Missed(id)); !maps.Equal(got, want) {
			t.Errorf("%v: missed %v, want %v", precedence, got, want)
		}
	}
}

func TestALongOrderIsListedAtEverySite(t *testing.T) {
	county, town := countyAndTownship(t)
	text := must[string](t)(state.OrderText(strings.Repeat("沿东线撤离", 20) + "\t勿过桥\f"))
	r := county.giveOrderSaying(text)
	exchange(county, town)
	if got := town.order(r.ID).Order; got != text || !strings.HasSuffix(got, "勿过桥") {
		t.Errorf("the township has %q", got)
	}
}

func TestATownshipListsItsPersonWhomAnOrderNamesOutsideItsGroups(t *testing.T) {
	county, town := countyAndTownship(t)
	county.do(command.GroupSet, state.Group{Number: 10177, Name: "圈选", Kind: state.TalkGroup})
	r := state.RollCall{ID: fusion.ID{7}, Group: 10177, Lines: 1, Node: "a", Start: 1, Order: "撤离",
		Called: []state.RollEntry{{Unit: 20002, State: state.RollWaiting, Absent: true}}}
	county.doAs(r.ID, command.RollCallSet, r)
	r.Message = state.OrderMessageID(r.ID)
	county.doAs(r.Message, command.MessagePost,
		state.Message{From: 10001, To: []fusion.Number{10177, 20002}, Text: r.Order, Precedence: fusion.Flash, Sign: true})
	county.do(command.RollCallSet, r)
	exchange(county, town)
	theirs := town.order(r.ID)
	if len(theirs.Called) != 1 || len(theirs.To()) != 0 {
		t.Fatalf("the township has %+v", theirs)
	}
	theirs.Called[0].State, theirs.Called[0].How = state.RollAnswered, "word:li"
	town.do(command.RollCallSet, theirs.AsPayload())
	exchange(county, town)
	wantConfirmations(t, county.order(r.ID), map[fusion.Number]string{20002: "word:li@2"})
}
