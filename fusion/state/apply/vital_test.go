package apply_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestAPasswordsResetMayUseTheReserveButANewUserMayNot(t *testing.T) {
	s := sampleSite(t)
	for revision, want := range map[uint64]apply.ReserveUse{0: apply.NoReserve, 7: apply.WholeReserve} {
		change := state.UserChange{User: state.User{Name: "zhang", Revision: revision}, Secret: &state.UserSecret{}}
		if got := rulebook.Current.ReserveUseOf(s.command(command.UserSet, change)); got != want {
			t.Errorf("revision %d: use %d, want %d", revision, got, want)
		}
	}
}

func TestTypedCallsForHelpAndTheEndOfAnExerciseMayUseTheReserve(t *testing.T) {
	s := sampleSite(t)
	text := func(text string, to fusion.Number) command.Command {
		m := state.Message{From: 10001, To: []fusion.Number{to}, Text: text, Precedence: fusion.Routine}
		return s.command(command.MessagePost, m)
	}
	report := func(text string) command.Command {
		return s.command(command.ReportGive, state.FieldReport{Form: state.ReportForm{Text: text}})
	}
	for want, commands := range map[apply.ReserveUse][]command.Command{
		apply.NoReserve: {text("已到位", 11001), report("水位平稳"), s.command(command.SiteSet, state.Site{Exercise: "防汛"})},
		apply.ReserveShare: {text("救命", 11001), text("水进屋了", state.DutyRoom(10001)), report("三人被困"),
			s.command(command.CallLog, state.CallRecord{}), s.command(command.PositionTake, state.HandoverChange{}),
			s.command(command.ExtensionSet, state.ExtensionChange{})},
		apply.WholeReserve: {s.command(command.SiteSet, state.Site{})},
	} {
		for i, cmd := range commands {
			if got := rulebook.Current.ReserveUseOf(cmd); got != want {
				t.Errorf("command %d of those with use %d has use %d", i, want, got)
			}
		}
	}
}

func TestAShortCallForHelpFromAnotherSiteGetsAShareOfTheReserve(t *testing.T) {
	for text, want := range map[string]apply.ReserveUse{
		"救命": apply.ReserveShare, "已到位": apply.NoReserve, strings.Repeat("救命", 300): apply.NoReserve,
	} {
		payload := must[[]byte](t)(command.Marshal(map[int]any{1: 20001, 3: []int{11001}, 4: text}))
		o := &op.Op{Type: op.MessageSent, Precedence: uint8(fusion.Routine), Payload: payload}
		if got := rulebook.Current.ReserveUseOfLetter(o); got != want {
			t.Errorf("%.9s has use %d, want %d", text, got, want)
		}
	}
}

func TestAnotherSitesReportOfTrappedPeopleGetsAShareOfTheReserve(t *testing.T) {
	for text, want := range map[string]apply.ReserveUse{"救命 30人被埋": apply.ReserveShare, "道路已抢通": apply.NoReserve} {
		payload, err := command.Marshal(state.ReportOp{Form: state.ReportForm{Text: text}})
		o := &op.Op{Type: op.ReportSent, Precedence: uint8(fusion.Immediate), Payload: payload}
		if got := rulebook.Current.ReserveUseOfLetter(o); err != nil || got != want {
			t.Errorf("%s has use %d, want %d: %v", text, got, want, err)
		}
	}
}
