package apply_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAContactIsKeptWithItsUnitAndGoesWithIt(t *testing.T) {
	s := sampleSite(t)
	c := state.Contact{Unit: 10003, Mobiles: []string{"13857712345", "+8657767222222"}, Duty: "值班主任"}
	s.do(command.ContactSet, c)
	got := must[state.Contact](t)(s.view().Contact(10003))
	if !slices.Equal(got.Mobiles, c.Mobiles) || got.Duty != c.Duty || got.Revision == 0 {
		t.Fatalf("%+v", got)
	}
	s.refused("already_exists", command.ContactSet, c)
	c.Revision, c.Duty = got.Revision, "主任"
	s.do(command.ContactSet, c)
	s.refused("revision_conflict", command.ContactSet, c)

	s.do(command.UnitDelete, state.NumberKey{Number: 10003})
	if all := must[[]state.Contact](t)(s.view().Contacts()); len(all) != 0 {
		t.Errorf("the address book still has the deleted unit: %+v", all)
	}
}

func TestAnEmptyContactIsForgotten(t *testing.T) {
	s := sampleSite(t)
	s.do(command.ContactSet, state.Contact{Unit: 10003, Duty: "科长"})
	c := must[state.Contact](t)(s.view().Contact(10003))
	c.Duty = ""
	s.do(command.ContactSet, c)
	if all := must[[]state.Contact](t)(s.view().Contacts()); len(all) != 0 {
		t.Errorf("%+v", all)
	}
}

func TestWhatIsNoTelephoneNumberIsRefused(t *testing.T) {
	s := sampleSite(t)
	for _, m := range []string{"", "12", "138 5771", "1385771234x", "++8613857712345", strings.Repeat("1", 21), "１３８５７７１２３４５"} {
		s.refused("bad_telephone", command.ContactSet, state.Contact{Unit: 10003, Mobiles: []string{m}})
	}
	s.refused("too_many_mobiles", command.ContactSet, state.Contact{Unit: 10003, Mobiles: slices.Repeat([]string{"110"}, 9)})
	s.refused("bad_name", command.ContactSet, state.Contact{Unit: 10003, Duty: "a\nb"})
	s.refused("unit_unknown", command.ContactSet, state.Contact{Unit: 10777, Duty: "科长"})
}

func TestWhenUnitsWereLastThereIsKept(t *testing.T) {
	s := sampleSite(t)
	s.do(command.UnitsSeen, state.UnitsSeen{Units: []state.Seen{{Unit: 10003, Via: "console", At: 5000, Here: true}, {Unit: 10777, Via: "phone", At: 1}}})
	s.do(command.UnitsSeen, state.UnitsSeen{Units: []state.Seen{{Unit: 10003, Via: "phone", At: 9000}}})
	if all := must[[]state.Seen](t)(s.view().Seen()); !slices.Equal(all, []state.Seen{{Unit: 10003, Via: "phone", At: 9000}}) {
		t.Errorf("%+v", all)
	}
	s.refused("bad_seen", command.UnitsSeen, state.UnitsSeen{})
	s.refused("bad_seen", command.UnitsSeen, state.UnitsSeen{Units: []state.Seen{{Unit: 10003, Via: "phone"}}})
}

func TestSomebodyInTheAddressBookOnlyHasNoAccount(t *testing.T) {
	s := sampleSite(t)
	const n = fusion.FirstInBook
	s.do(command.UnitSet, state.Unit{Number: n, Name: "孟川", Kind: state.PersonUnit})
	s.do(command.ContactSet, state.Contact{Unit: n, Mobiles: []string{"13900001111"}})
	s.refused("bad_number", command.UnitSet, state.Unit{Number: n + 1, Name: "手台", Kind: state.TerminalUnit})
	s.refused("bad_number", command.GroupSet, state.Group{Number: n + 1, Name: "一组", Kind: state.TalkGroup})
	s.refused("number_missing", command.UserSet, state.UserChange{User: state.User{Name: "mc", Unit: n}, Secret: &state.UserSecret{Password: "$argon2id$1"}})
	s.refused("number_missing", command.MessagePost, state.Message{From: 10001, To: []fusion.Number{n}, Text: "a"})
}
