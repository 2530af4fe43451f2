package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestATerminalsMessageWithoutARecipientGoesToTheDutyRoom(t *testing.T) {
	const position, group = fusion.Number(10900), fusion.Number(10101)
	const marked = "【发往 临时 未能送达，转值班室】救命"
	for name, c := range map[string]struct {
		to           fusion.Number
		meanwhile    func(home *site)
		text, reason string
	}{
		"written to it": {state.DutyRoom(fieldUnit), func(*site) {}, "救命", ""},
		"the group is deleted": {group, func(home *site) {
			home.do(command.GroupDelete, state.NumberKey{Number: group})
		}, marked, "recipient_unknown"},
		"the group has ended": {group, func(home *site) { home.now += 100_000 }, marked, "recipient_unknown"},
		"the unit has left": {group, func(home *site) {
			home.do(command.MemberDelete, state.Member{Group: group, Unit: fieldUnit})
		}, "【发往 10101 未能送达，转值班室】救命", "not_a_member"},
	} {
		home, terminal := withTerminal(t)
		home.do(command.PositionSet, state.Position{Number: position, Name: "值班席"})
		ends := state.Millis(home.now + 90_000)
		home.do(command.GroupSet, state.Group{Number: group, Name: "临时", Kind: state.TemporaryGroup, Ends: ends})
		home.do(command.MemberSet, state.Member{Group: group, Unit: fieldUnit})
		exchange(home, terminal)
		id := terminal.do(command.MessagePost,
			state.Message{From: fieldUnit, To: []fusion.Number{c.to}, Text: "救命", Precedence: fusion.Routine})
		c.meanwhile(home)
		exchange(home, terminal)
		m := must[state.Message](t)(home.view().Message(id))
		if !slices.Equal(m.To, []fusion.Number{position}) || m.Text != c.text || !m.Sign || m.Precedence != fusion.Immediate {
			t.Errorf("%s: %+v", name, m)
		}
		if r, there, _ := terminal.view().Refusal(id); r.Reason != c.reason || r.PassedOn() != there {
			t.Errorf("%s: the terminal is told %+v", name, r)
		}
		home.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: position, State: state.Signed})
		exchange(home, terminal)
		if r := must[state.Receipt](t)(terminal.view().Receipt(id, position)); r.State != state.Signed {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestATerminalIsToldIfItsSiteHasNoDutyRoom(t *testing.T) {
	home, terminal := withTerminal(t)
	id := terminal.do(command.MessagePost,
		state.Message{From: fieldUnit, To: []fusion.Number{state.DutyRoom(fieldUnit)}, Text: "救命"})
	exchange(home, terminal)
	if r, _, _ := terminal.view().Refusal(id); r.Reason != "no_position" || r.PassedOn() {
		t.Errorf("%+v", r)
	}
}

func TestATerminalKnowsWhetherItsSignatureHasArrived(t *testing.T) {
	home, terminal := withTerminal(t)
	id := home.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10100}, Text: "撤离", Sign: true})
	exchange(home, terminal)
	terminal.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: fieldUnit, State: state.Signed})
	for _, want := range []bool{true, false} {
		if waits := must[bool](t)(terminal.view().ReceiptWaits(state.Receipt{Message: id, Recipient: fieldUnit})); waits != want {
			t.Errorf("waits is %v", waits)
		}
		exchange(home, terminal)
	}
}

func TestOnlyTakingAReportOverSignsForTheDutyRoom(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.MemberSet, state.Member{Group: 10100, Unit: 10002})
	m := state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: codedText, Precedence: fusion.Flash}
	signed := func(id fusion.ID, by fusion.Number) bool {
		exchange(home, terminal)
		r, _ := terminal.view().Receipt(id, by)
		return r.State == state.Signed
	}
	id := terminal.do(command.MessagePost, m)
	exchange(home, terminal)
	home.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: 10002, State: state.Signed})
	if !signed(id, 10002) || signed(id, state.DutyRoom(fieldUnit)) {
		t.Error("a teammate's signature is lost, or counts as the duty room's")
	}
	home.do(command.ReportReceive, state.ReportReceiving{ID: id.Derive("report")})
	if !signed(id, state.DutyRoom(fieldUnit)) {
		t.Error("the terminal isn't told that the report was taken over")
	}
	if again := terminal.do(command.MessagePost, m); !signed(again, state.DutyRoom(fieldUnit)) {
		t.Error("a repetition of the report stays unsigned")
	}
}

func TestATerminalKnowsTheNameOfAnEndedGroup(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.GroupDelete, state.NumberKey{Number: 10100})
	exchange(home, terminal)
	for n, want := range map[fusion.Number]string{10100: "指挥", fieldUnit: "山口", 10777: ""} {
		if got := must[string](t)(terminal.view().NameOf(n)); got != want {
			t.Errorf("%s is %q", n, got)
		}
	}
}

func TestATerminalsCallForHelpToAPersonGoesToTheDutyRoomToo(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.PositionSet, state.Position{Number: 10900, Name: "值班席"})
	exchange(home, terminal)
	id := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10002}, Text: "救命"})
	exchange(home, terminal)
	m := must[state.Message](t)(home.view().Message(id))
	if !slices.Equal(m.To, []fusion.Number{10002, 10900}) || m.Plea == nil {
		t.Errorf("%+v", m)
	}
}

func TestAPersonWithATerminalHasADevice(t *testing.T) {
	home, _ := withTerminal(t)
	person := state.Unit{Number: fieldUnit, Kind: state.PersonUnit}
	if d := must[state.Devices](t)(home.view().Devices(person)); !d.Has(state.HasRadio) {
		t.Errorf("devices: %b", d)
	}
}

func TestATerminalsTextToARadioGoesToTheDutyRoomToo(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.PositionSet, state.Position{Number: 10900, Name: "值班席"})
	home.do(command.UnitSet, state.Unit{Number: 10872, Name: "模拟台", Kind: state.GatewayUnit})
	id := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10872}, Text: "要船"})
	exchange(home, terminal)
	if m := must[state.Message](t)(home.view().Message(id)); !slices.Contains(m.To, 10900) || m.Plea == nil {
		t.Errorf("%+v", m)
	}
}
