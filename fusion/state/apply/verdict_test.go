package apply_test

import (
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// propose is do with the verdicts that a node adds.
func (s *site) propose(typ command.Type, payload any) fusion.ID {
	s.t.Helper()
	cmd := apply.WithVerdicts(s.command(typ, payload))
	if err := s.apply(cmd).Err(); err != nil {
		s.t.Fatal(err)
	}
	return cmd.ID
}

func (s *site) proposeLetters(from fusion.Site, letters ...[]byte) {
	x := state.RelayTaking{From: from}
	for _, l := range letters {
		x.Letters = append(x.Letters, state.RelayLetter{Dest: s.number(), Data: l})
	}
	s.propose(command.RelayTake, x)
}

func typed(from fusion.Number, text string, to ...fusion.Number) state.Message {
	return state.Message{From: from, To: to, Text: text, Precedence: fusion.Routine}
}

// markOf says why a message waits for a dispatcher.
func (s *site) markOf(id fusion.ID) string {
	s.t.Helper()
	m := must[state.Message](s.t)(s.view().Message(id))
	switch {
	case !slices.Contains(idsIn(s.t, s.view().AllUnreadTexts()), id):
		return ""
	case m.Plea != nil:
		return "plea"
	case m.Unclear != nil:
		return "unclear"
	}
	return "unmarked"
}

func idsIn(t testing.TB, all iter.Seq2[state.Message, error]) (ids []fusion.ID) {
	for m, err := range all {
		ids = append(ids, must[state.Message](t)(m, err).ID)
	}
	return ids
}

func TestTheVerdictDecidesWhatWaitsForADispatcher(t *testing.T) {
	s := withDesks(t)
	// 10100 is a group, 10200 a position, 10001 the dispatcher; 10002 and 10003 are in the field.
	for _, c := range []struct {
		m    state.Message
		want string
	}{
		{typed(10002, "收到，马上转移", 10200), ""}, {typed(10002, "收到，我不走", 10200), "unclear"},
		{typed(10002, "明天几点开会", 10001), "unclear"}, {typed(10002, "已转移35人", 10200), "unclear"},
		{typed(10002, "明天几点开会", 10100), ""}, {typed(10002, "明天几点开会", 10003), ""},
		{typed(10002, "帮帮我", 10100), "plea"}, {typed(10002, "3人联系不上", 10003), "plea"}, {typed(10002, "被困0人", 10100), ""},
		{typed(10002, "急需饮用水50箱", 10100), "unclear"}, {typed(10002, "无伤亡，库尾村路断，需发电机两台", 10200), "unclear"},
		{typed(10002, "需要帐篷", 10100), "unclear"}, {typed(10002, "需要帐篷", 10003), ""}, {typed(10001, "急需帐篷", 10100), ""},
		{typed(10002, "急需饮用水，老人快不行了", 10100), "plea"},
		{typed(10001, "有人被困，速去", 10100), ""}, {typed(10001, "有人被困，速去", 10003), ""}, {typed(10001, "换班", 10200), ""},
	} {
		if got := s.markOf(s.propose(command.MessagePost, c.m)); got != c.want {
			t.Errorf("%s from %s to %s: %q, want %q", c.m.Text, c.m.From, c.m.To, got, c.want)
		}
	}
}

func TestThePreviousReleaseGetsOnlyVerdictsThatItKnows(t *testing.T) {
	s := withDesks(t)
	for text, want := range map[string]state.TextVerdict{"急需帐篷": state.VerdictDistress, "缺帐篷": state.VerdictUnclear} {
		for _, byGateway := range []state.TextVerdict{"", state.VerdictRequest} {
			m := typed(10002, text, 10200)
			m.Verdict = byGateway
			cmd := apply.WithVerdictsOf04(s.command(command.MessagePost, m))
			s.apply(cmd)
			if got := must[state.Message](t)(s.view().Message(cmd.ID)); got.Verdict != want || !got.WaitsForReader() {
				t.Errorf("%s, judged %q by a gateway: %+v", text, byGateway, got)
			}
		}
	}
}

func TestAnOrdinaryTextToTheDutyRoomIsNoPlea(t *testing.T) {
	s := withDesks(t)
	for text, want := range map[string]string{"收到": "", "车没油了": "unclear", "🆘": "plea"} {
		m := typed(10002, text, state.DutyRoom(10002))
		m.DutyRoom = true
		id := s.propose(command.MessagePost, m)
		if got := must[state.Message](t)(s.view().Message(id)); s.markOf(id) != want || got.Sign != (want != "") {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

func TestASitesOwnWarningToAPersonIsNoPlea(t *testing.T) {
	s := withDesks(t)
	cmd := s.command(command.MessagePost, typed(10002, "山洪来了，已有人被困", 10003))
	cmd.By = "system"
	if s.apply(apply.WithVerdicts(cmd)); s.markOf(cmd.ID) != "" {
		t.Error("it waits for a dispatcher")
	}
}

func TestApplyBelievesTheVerdictAndWithoutOneTheFrozenWords(t *testing.T) {
	s := withDesks(t)
	cmd := s.command(command.MessagePost, typed(10002, "a word of a later release", 10100))
	cmd.Verdicts = []command.Verdict{{Text: cmd.ID, Verdict: string(state.VerdictDistress)}}
	if s.apply(cmd); s.markOf(cmd.ID) != "plea" {
		t.Errorf("%q", s.markOf(cmd.ID))
	}
	for text, want := range map[string]string{"帮帮我": "", "被困0人": "plea"} {
		if got := s.markOf(s.writes(10002, text, 10100)); got != want {
			t.Errorf("%s without a verdict: %q", text, got)
		}
	}
}

func TestBatchesAndReportsGetVerdicts(t *testing.T) {
	s := withDesks(t)
	inner := s.command(command.MessagePost, typed(10002, "帮帮我", 10100))
	s.propose(command.Batch, state.BatchChange{Commands: []command.Command{inner}})
	form := state.ReportForm{Kind: "11B37", Title: "山洪", Text: "有人掉河里了"}
	report := s.propose(command.ReportGive, state.FieldReport{Unit: 10002, Stage: state.FirstReport, Form: form})
	if s.markOf(inner.ID) != "plea" || s.markOf(report.Derive("plea")) != "plea" {
		t.Error(idsIn(t, s.view().AllUnreadTexts()))
	}
}

func TestAnotherSitesTextKeepsItsVerdictWhileItWaits(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	plea := a.do(command.MessagePost, typed(10002, "帮帮我", 10100))
	letters := a.owed(2)
	b.proposeLetters(1, letters[len(letters)-2]) // the message, before its group and its sender
	if _, err := b.view().Message(plea); err == nil {
		t.Fatal("the message hasn't waited")
	}
	b.proposeLetters(1, letters[:len(letters)-2]...)
	if got := b.markOf(plea); got != "plea" {
		t.Errorf("%q", got)
	}
}

func TestAnotherSitesOrderIsNoPlea(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	a.do(command.PositionSet, state.Position{Number: 10900, Name: "值班席"})
	share(a, 2)
	order := a.do(command.MessagePost, state.Message{From: 10001, Position: 10900, To: []fusion.Number{10100},
		Text: "山洪来了，立即撤离", Precedence: fusion.Flash, Sign: true})
	if b.proposeLetters(1, a.owed(2)...); b.markOf(order) != "" {
		t.Error("it waits as a plea")
	}
}

func TestATerminalsTextGetsItsVerdictAtItsHomeSite(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.PositionSet, state.Position{Number: 10900, Name: "值班席"})
	exchange(home, terminal)
	plea := terminal.do(command.MessagePost, typed(fieldUnit, "帮帮我", 10100))
	unclear := terminal.do(command.MessagePost, typed(fieldUnit, "车没油了", state.DutyRoom(fieldUnit)))
	home.proposeLetters(terminal.number(), terminal.owed(1)...)
	if home.markOf(plea) != "plea" || home.markOf(unclear) != "unclear" {
		t.Errorf("%q, %q", home.markOf(plea), home.markOf(unclear))
	}
}

func TestAWriterStaysMarkedUntilADispatcherHasReadAllTheirTexts(t *testing.T) {
	s := withDesks(t)
	for range state.MaxLimit {
		s.propose(command.MessagePost, typed(10003, "?", 10200))
	}
	own := []fusion.ID{s.propose(command.MessagePost, typed(10002, "我不走", 10200)),
		s.propose(command.MessagePost, typed(10002, "帮帮我", 10003))}
	all, found := idsIn(t, s.view().AllUnreadTexts()), idsIn(t, s.view().UnreadTextsOf(10002))
	if len(all) != state.MaxLimit+2 || !slices.Equal(found, own) {
		t.Fatalf("%d are unread, of the writer %v", len(all), found)
	}
	s.readsAs("li", 10200, own[0]) // no dispatcher
	for i, id := range []fusion.ID{own[1], own[0]} {
		s.readsAs("zhang", 10001, id)
		writers := must[map[fusion.Number]bool](t)(s.view().UnreadWriters())
		if writers[10002] != (i == 0) || !writers[10003] {
			t.Errorf("after %d texts: %v", i+1, writers)
		}
	}
}

func TestOnlyOneFileAsksTheReader(t *testing.T) {
	glob := func(pattern string) []string { return must[[]string](t)(filepath.Glob(pattern)) }
	for _, name := range slices.Concat(glob("../*.go"), glob("../*/*.go"), glob("*/*.go")) {
		imports := strings.Contains(string(must[[]byte](t)(os.ReadFile(name))), `/fusion/reply"`)
		if imports && filepath.Base(name) != "verdict_reader.go" && !strings.HasSuffix(name, "_test.go") {
			t.Errorf("%s imports the reader, whose words Apply must not depend on", name)
		}
	}
}
