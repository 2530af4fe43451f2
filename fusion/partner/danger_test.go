package partner_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestACallForHelpWithoutADisclosureGoesToTheDutyRoomAndIsRealInAnExercise(t *testing.T) {
	s := newSite(t)
	s.addDispatcher()
	s.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	if err := s.gate.Post(t.Context(), s.see(), partner.Text{ID: newID(), Group: newID(), Text: "救命，我们被困"}); err != nil {
		t.Fatal(err)
	}
	pleas, err := state.Look(s, func(v *state.View) ([]state.Message, error) { return v.UnreadTexts(0, 9) })
	if err != nil || len(pleas) != 1 || pleas[0].Exercise != "" {
		t.Errorf("%+v, %v", pleas, err)
	}
	id := s.do(command.AlertRaise, state.Alert{Unit: s.see().Partner.Unit})
	if a, there := state.Find(s, (*state.View).Alert, id); !there || a.Exercise != "" {
		t.Errorf("%+v", a)
	}
}

func TestAnOrderSaysWhatItIs(t *testing.T) {
	s := newSite(t)
	s.allowWriting()
	order := state.RollCall{ID: newID(), Group: rescue, Lines: 1, Start: 1, Order: "上山",
		Called: []state.RollEntry{{Unit: li}}}
	m := state.Message{From: wang, To: []fusion.Number{rescue}, Text: "上山", Precedence: fusion.Flash, Sign: true}
	err := s.Write(t.Context(), command.RollCallSet, order.ID, order)
	if err == nil {
		err = s.Write(t.Context(), command.MessagePost, state.OrderMessageIDs(order.ID)[0], m)
	}
	if err != nil {
		t.Fatal(err)
	}
	s.shows("【撤离令：立即撤离】上山", "")
}

func TestANewGroupDisclosesNothingOfAnEarlierOneWithItsNumber(t *testing.T) {
	s := newSite(t)
	s.do(command.MessagePost, state.Message{From: wang, To: []fusion.Number{rescue}, Text: "旧事", Precedence: fusion.Routine,
		At: state.MillisOf(s.now) - 1000})
	s.do(command.GroupDelete, state.NumberKey{Number: rescue})
	s.addGroup(rescue, "新组")
	s.disclose(state.DisclosureScope{Groups: []fusion.Number{rescue}, Since: 1}, state.DisclosedMessages)
	s.shows("新组", "旧事")
}

func TestAnAreaShowsNoDeviceOfAnotherPartner(t *testing.T) {
	s := newSite(t)
	for unit, owner := range map[fusion.Number]fusion.ID{19001: s.partner, 19002: s.addPartner("公羊队")} {
		s.do(command.TAKAdd, state.TAKDevice{Name: "手持台", Partner: owner, Unit: unit})
	}
	area := []state.AnnotationPoint{{Lat: 27, Lon: 118}, {Lat: 27, Lon: 122}, {Lat: 31, Lon: 120}}
	s.disclose(state.DisclosureScope{Area: area}, state.DisclosedLocations, state.DisclosedAlerts)
	devices, _ := state.Look(s, (*state.View).TAKDevices)
	for _, d := range devices {
		s.do(command.FixSet, state.Fix{Unit: d.Unit, Lat: 28, Lon: 120})
		s.do(command.AlertRaise, state.Alert{Unit: d.Unit, Lat: new(28.0), Lon: new(120.0)})
	}
	s.shows("武警", "公羊队")
}
