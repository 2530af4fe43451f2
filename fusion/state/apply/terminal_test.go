package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// fieldUnit is the unit of the field terminal in these tests.
const fieldUnit = fusion.Number(10001)

// terminalOf makes the record of a field terminal, which its home site has enrolled. counter is the
// terminal's incarnation: a higher one has lost its storage.
func terminalOf(t testing.TB, home *site, counter uint64) *site {
	s := newSite(t)
	s.commandCount = uint64(counter) << 40
	home.do(command.PeerSet, state.Peer{Site: fieldUnit.Terminal(), Name: "山口", CA: []byte{1},
		Key: peer(fieldUnit.Terminal()).Key, Revision: terminalRevision(home)})
	s.do(command.SiteSet, state.Site{Number: fieldUnit.Terminal(), Name: "山口", Realm: "guantong", Incarnation: counter<<32 | 7})
	s.do(command.UnitSet, state.Unit{Number: fieldUnit, Name: "山口", Kind: state.TerminalUnit})
	s.do(command.PeerSet, peer(1))
	return s
}

func terminalRevision(home *site) uint64 {
	p, err := home.view().Peer(fieldUnit.Terminal())
	if err != nil {
		return 0
	}
	return p.Revision
}

func withTerminal(t testing.TB, others ...fusion.Site) (home, terminal *site) {
	home = federated(t, 1, others...)
	home.do(command.MemberSet, state.Member{Group: 10100, Unit: fieldUnit})
	terminal = terminalOf(t, home, 1)
	exchange(home, terminal)
	return home, terminal
}

func TestATerminalKnowsItsGroups(t *testing.T) {
	home, terminal := withTerminal(t)
	if g := must[state.Group](t)(terminal.view().Group(10100)); g.Name != "指挥" {
		t.Fatalf("%+v", g)
	}
	home.do(command.GroupSet, state.Group{Number: 10101, Name: "抢险", Kind: state.TalkGroup})
	home.do(command.MemberSet, state.Member{Group: 10101, Unit: fieldUnit})
	g := must[state.Group](t)(home.view().Group(10101))
	g.Name = "抢险一"
	home.do(command.GroupSet, g)
	home.do(command.MemberDelete, state.Member{Group: 10100, Unit: fieldUnit})
	exchange(home, terminal)
	if groups := must[[]state.Group](t)(terminal.view().Groups()); len(groups) != 1 || groups[0].Name != "抢险一" {
		t.Fatalf("%+v", groups)
	}
}

func TestWhatATerminalWritesGoesOnAsWrittenAtItsHome(t *testing.T) {
	home, terminal := withTerminal(t, 2)
	far := federated(t, 2, 1)
	share(home, 2)
	exchange(home, far)
	far.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: "到位"})
	exchange(home, far)
	exchange(home, terminal)
	id := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100, 20001}, Text: "桥断了", Precedence: fusion.Flash})
	if c := must[[]state.Carriage](t)(terminal.view().Carriages(id)); len(c) != 1 || c[0].State != state.Waiting || c[0].Site != 1 {
		t.Fatalf("before: %+v", c)
	}
	exchange(home, terminal)
	exchange(home, far)
	for _, s := range []*site{home, far} {
		if m := must[state.Message](t)(s.view().Message(id)); m.Text != "桥断了" || m.From != fieldUnit {
			t.Fatalf("%+v", m)
		}
	}
	if c := must[[]state.Carriage](t)(terminal.view().Carriages(id)); c[0].State != state.Arrived {
		t.Fatalf("after: %+v", c)
	}
	far.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: 20001, State: state.Read})
	exchange(home, far)
	exchange(home, terminal)
	if r := must[state.Receipt](t)(terminal.view().Receipt(id, 20001)); r.State != state.Read {
		t.Fatalf("%+v", r)
	}
	if got := must[[]state.Message](t)(terminal.view().Messages(state.MessageFilter{})); len(got) != 2 {
		t.Fatalf("its own message came back: %+v", got)
	}
}

func TestATerminalGetsWhatConcernsItAndSaysThatItHasIt(t *testing.T) {
	home, terminal := withTerminal(t, 2)
	far := federated(t, 2, 1)
	share(home, 2)
	home.do(command.GroupSet, state.Group{Number: 10101, Name: "别组", Kind: state.TalkGroup})
	exchange(home, far)
	toGroup := far.do(command.MessagePost, state.Message{From: 20002, To: []fusion.Number{10100}, Text: "撤离"})
	toUnit := home.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{fieldUnit}, Text: "请回复", Sign: true})
	other := home.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10101}, Text: "无关"})
	exchange(home, far)
	exchange(home, terminal)
	for _, id := range []fusion.ID{toGroup, toUnit} {
		if _, err := terminal.view().Message(id); err != nil {
			t.Fatal(err)
		}
		if r := must[state.Receipt](t)(home.view().Receipt(id, fieldUnit)); r.State != state.Delivered {
			t.Fatalf("%+v", r)
		}
	}
	if u := must[state.Unit](t)(terminal.view().Unit(20002)); u.Name != "终端1" {
		t.Fatalf("%+v", u)
	}
	if _, err := terminal.view().Message(other); err == nil {
		t.Fatal("the terminal got a message of a group that it isn't in")
	}
	terminal.do(command.ReceiptAdd, state.ReceiptChange{Message: toUnit, Recipient: fieldUnit, State: state.Signed})
	terminal.do(command.ReceiptAdd, state.ReceiptChange{Message: toGroup, Recipient: fieldUnit, State: state.Read})
	exchange(home, terminal)
	exchange(home, far)
	if r := must[state.Receipt](t)(home.view().Receipt(toUnit, fieldUnit)); r.State != state.Signed || r.Steps[len(r.Steps)-1].By != "zhang@10001" {
		t.Fatalf("%+v", r)
	}
	if r := must[state.Receipt](t)(far.view().Receipt(toGroup, fieldUnit)); r.State != state.Read {
		t.Fatalf("%+v", r)
	}
}

func TestAnAlertOfATerminalIsRaisedAndItHearsWhatBecomesOfIt(t *testing.T) {
	home, terminal := withTerminal(t)
	id := terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit, Group: 10100, Text: "被困"})
	exchange(home, terminal)
	if a := must[state.Alert](t)(home.view().Alert(id)); a.State != state.AlertRaised || a.Unit != fieldUnit {
		t.Fatalf("%+v", a)
	}
	home.do(command.AlertAck, state.AlertChange{ID: id})
	other := home.do(command.AlertRaise, state.Alert{Unit: 10002, Group: 10100})
	exchange(home, terminal)
	if a := must[state.Alert](t)(terminal.view().Alert(id)); a.State != state.AlertAcknowledged {
		t.Fatalf("%+v", a)
	}
	home.do(command.AlertClear, state.AlertChange{ID: other})
	exchange(home, terminal)
	if a := must[state.Alert](t)(terminal.view().Alert(other)); a.State != state.AlertCleared {
		t.Fatalf("%+v", a)
	}
}

func TestATerminalsWordsFromBeforeAnExerciseStayReal(t *testing.T) {
	home, terminal := withTerminal(t)
	coded := must[report.Form](t)(state.ReportForm{Kind: "QUAKE", Title: "-"}.Coded(state.FirstReport, 0))
	m := state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: coded.Text()}
	early, alert := terminal.do(command.MessagePost, m), terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit})
	home.now = terminal.now + 10_000
	home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	exchange(home, terminal)
	home.do(command.AlertClear, state.AlertChange{ID: alert}) // while it is open, all its unit's words are real
	terminal.now, m.Text = home.now+10_000, "演练：到位"
	late := terminal.do(command.MessagePost, m)
	exchange(home, terminal)
	v := home.view()
	incidents := must[[]state.Incident](t)(v.OpenIncidents())
	if len(incidents) != 1 {
		t.Fatalf("%+v", incidents)
	}
	marks := []string{must[state.Message](t)(v.Message(early)).Exercise, must[state.Alert](t)(v.Alert(alert)).Exercise,
		incidents[0].Exercise, must[state.Message](t)(v.Message(late)).Exercise}
	if !slices.Equal(marks, []string{"", "", "", "防汛"}) {
		t.Errorf("%q", marks)
	}
}

func TestATerminalIsToldWhenAnExerciseBeginsAndEnds(t *testing.T) {
	home, terminal := withTerminal(t)
	id := home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	exchange(home, terminal)
	during := must[string](t)(terminal.view().HomeExercise())
	home.do(command.ExerciseEnd, state.IDKey{ID: id})
	exchange(home, terminal)
	if after := must[string](t)(terminal.view().HomeExercise()); during != "防汛" || after != "" {
		t.Errorf("%q, then %q", during, after)
	}
}

func TestATerminalLearnsWhichOfItsWordsTheSiteHasMarked(t *testing.T) {
	home, terminal := withTerminal(t)
	m := state.Message{From: fieldUnit, To: []fusion.Number{10002}, Text: "五人被困"}
	early := terminal.do(command.MessagePost, m)
	home.now = terminal.now + 10_000
	home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	terminal.now = home.now + 10_000
	late, alert := terminal.do(command.MessagePost, m), terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit})
	home.now = terminal.now
	exchange(home, terminal)
	for _, id := range []fusion.ID{early, late} {
		home.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: 10002, State: state.Delivered})
	}
	home.do(command.AlertPlay, state.AlertChange{ID: alert})
	exchange(home, terminal)
	v := terminal.view()
	marks := []string{must[state.Message](t)(v.Message(early)).Exercise, must[state.Message](t)(v.Message(late)).Exercise,
		must[state.Alert](t)(v.Alert(alert)).Exercise}
	if !slices.Equal(marks, []string{"", "防汛", "防汛"}) {
		t.Errorf("%q", marks)
	}
}

func TestATerminalKnowsThatAnOrdersExerciseIsOver(t *testing.T) {
	home, terminal := withTerminal(t)
	order := state.Message{From: 10002, To: []fusion.Number{10100}, Text: "撤离", Sign: true}
	orders := []fusion.ID{home.do(command.MessagePost, order)}
	expect := func(want ...bool) {
		t.Helper()
		exchange(home, terminal)
		for i, id := range orders {
			m := must[state.Message](t)(terminal.view().Message(id))
			if over := must[bool](t)(terminal.view().ExerciseOver(m, fieldUnit.Site())); over != want[i] {
				t.Errorf("order %d: over is %v", i, over)
			}
		}
	}
	first := home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	orders = append(orders, home.do(command.MessagePost, order))
	expect(false, false)
	home.do(command.ExerciseEnd, state.IDKey{ID: first})
	expect(false, true)
	home.do(command.ExerciseBegin, state.ExerciseBeginning{Name: "防汛"})
	orders = append(orders, home.do(command.MessagePost, order))
	expect(false, true, false)
}

func TestATerminalSpeaksForItselfAlone(t *testing.T) {
	home, terminal := withTerminal(t)
	terminal.do(command.UnitSet, state.Unit{Number: 10002, Name: "冒名", Kind: state.TerminalUnit})
	forged := terminal.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10100}, Text: "假"})
	stray := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10777}, Text: "没有这个人"})
	exchange(home, terminal)
	for id, reason := range map[fusion.ID]string{forged: "not_its_own", stray: "recipient_unknown"} {
		if _, err := home.view().Message(id); err == nil {
			t.Error("the home site accepted the message")
		}
		if r, there, err := terminal.view().Refusal(id); err != nil || !there || r.Reason != reason {
			t.Errorf("%+v, %v, %v", r, there, err)
		}
	}
	// A terminal can't define groups: such an op has no handler, so it waits.
	x := op.Op{ID: fusion.ID{9}, Origin: fieldUnit.Terminal(), Incarnation: 1<<32 | 7, At: 1, Type: op.GroupDefined, Version: 1, Audience: []op.Sequence{{Site: 1, Seq: 3}}}
	home.take(fieldUnit.Terminal(), must[[]byte](t)(op.Seal(&x, siteKey(fieldUnit.Terminal()))))
	if n := must[int](t)(home.view().Blocked(fieldUnit.Terminal())); n != 1 {
		t.Errorf("%d ops of the terminal wait, want 1", n)
	}
}

func TestATerminalThatLostItsStorageComesBackAndGetsWhatWaited(t *testing.T) {
	home, terminal := withTerminal(t)
	before := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "一"})
	exchange(home, terminal)
	home.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{fieldUnit}, Text: "到了"})
	exchange(home, terminal)
	waits := home.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{fieldUnit}, Text: "等着"})
	replacement := terminalOf(t, home, 2)
	exchange(home, replacement)
	if m := must[state.Message](t)(replacement.view().Message(waits)); m.Text != "等着" {
		t.Fatalf("%+v", m)
	}
	home.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{fieldUnit}, Text: "还在吗"})
	exchange(home, replacement)
	if u := must[state.Unit](t)(replacement.view().Unit(10002)); u.Name != "终端1" {
		t.Fatalf("%+v", u)
	}
	after := replacement.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "二"})
	exchange(home, replacement)
	for _, id := range []fusion.ID{before, after} {
		if _, err := home.view().Message(id); err != nil {
			t.Fatal(err)
		}
	}
	if groups := must[[]state.Group](t)(replacement.view().Groups()); len(groups) != 1 {
		t.Fatalf("it is not told its groups: %+v", groups)
	}
}

func TestARevokedUnitsTerminalIsCutOut(t *testing.T) {
	home, terminal := withTerminal(t)
	u := must[state.Unit](t)(home.view().Unit(fieldUnit))
	u.Revoked = true
	home.do(command.UnitSet, u)
	if p := must[state.Peer](t)(home.view().Peer(fieldUnit.Terminal())); p.Cut == 0 {
		t.Fatalf("%+v", p)
	}
	id := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "还在"})
	home.take(fieldUnit.Terminal(), terminal.owed(1)...)
	if _, err := home.view().Message(id); err == nil {
		t.Fatal("a message of the revoked terminal was accepted")
	}
	home.refused("unit_revoked", command.PeerSet, state.Peer{Site: fieldUnit.Terminal(), Name: "山口", CA: []byte{1},
		Key: peer(fieldUnit.Terminal()).Key, Revision: terminalRevision(home)})
}

func TestWhereATerminalIs(t *testing.T) {
	home, terminal := withTerminal(t)
	for i := range 3 {
		terminal.do(command.FixSet, state.Fix{Unit: fieldUnit, Lat: 31 + float64(i), Lon: 103.5, Accuracy: 12, At: state.Millis(1000 + i)})
	}
	if s := must[[]ledger.Stream](t)(terminal.view().Streams(1)); s[0].Count != 1 {
		t.Fatalf("only the newest is worth sending: %+v", s)
	}
	exchange(home, terminal)
	if f := must[state.Fix](t)(home.view().Fix(fieldUnit)); f.Lat != 33 || f.Accuracy != 12 {
		t.Fatalf("%+v", f)
	}
	terminal.refused("bad_position", command.FixSet, state.Fix{Unit: fieldUnit, Lat: 91, Lon: 0})
	terminal.refused("not_its_own", command.FixSet, state.Fix{Unit: fieldUnit + 1, Lat: 1, Lon: 1})
}

// The home site waits for a photo from a terminal, and so do the sites behind it. The same applies in the
// other direction.
func TestFilesOfATerminalFollowTheirMessages(t *testing.T) {
	home, terminal := withTerminal(t, 2)
	far := federated(t, 2, 1)
	share(home, 2)
	exchange(home, far)
	a := sampleFile()
	terminal.do(command.FileStored, a)
	terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Attachments: []state.Attachment{a}})
	exchange(home, terminal)
	exchange(home, far)
	for _, s := range []struct {
		at   *site
		from fusion.Site
	}{{home, fieldUnit.Terminal()}, {far, 1}} {
		x, there, err := s.at.view().Content(a.Hash)
		if err != nil || !there || x.From != s.from {
			t.Fatalf("%+v, %t, %v", x, there, err)
		}
	}
	if expected := must[bool](t)(home.view().FileExpected(a.Hash)); !expected {
		t.Error("the far site would be told that there is no such file")
	}
	home.do(command.ContentHere, state.ContentKey{Hash: a.Hash})
	b := a
	b.Hash = fileHash('b')
	home.do(command.FileStored, b)
	home.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{fieldUnit}, Attachments: []state.Attachment{b}})
	exchange(home, terminal)
	if x, there, err := terminal.view().Content(b.Hash); err != nil || !there || x.From != 1 {
		t.Fatalf("%+v, %t, %v", x, there, err)
	}
}
