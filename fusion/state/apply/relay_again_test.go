package apply_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// backup copies a site as it is now, to be restored later.
func (s *site) backup() *site {
	old := *s
	old.mem, old.events = s.mem.Clone(), nil
	return &old
}

// restored begins a new incarnation of a site from a backup.
func (s *site) restored(at int64) *site {
	s.now, s.commandCount = at, s.commandCount+1<<16 // skips the request IDs used since the backup
	current := must[state.Site](s.t)(s.view().Site()).Incarnation
	s.do(command.SiteRecover, state.Recovery{Incarnation: state.NextIncarnation(current, 7), Before: current, Kind: state.Restored, Node: "node-1"})
	return s
}

func TestWhatASiteHasLostWithABackupIsSentAgainAndAppliedOnce(t *testing.T) {
	a, b := federated(t, 1, 2, 3), federated(t, 2, 1)
	share(a, 2, 3)
	early := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "早", Precedence: fusion.Routine})
	exchange(a, b)
	old := b.backup()
	late := make(map[fusion.ID]bool)
	for i := range 20 {
		late[a.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10100}, Text: fmt.Sprint("晚", i), Precedence: fusion.Precedence(i % 5)})] = true
	}
	alert := a.do(command.AlertRaise, state.Alert{Unit: 10001, Group: 10100, Text: "塌方"})
	recorded := recordBurst(a, 10100, 1, 5000)
	a.do(command.GroupSet, state.Group{Number: 10100, Name: "新名", Kind: state.TalkGroup, Precedence: fusion.Routine, Revision: must[state.Group](t)(a.view().Group(10100)).Revision})
	exchange(a, b)
	own := recorded
	own.File = fmt.Sprintf("sha256:%064x", 2)
	b.do(command.BurstIndex, own)
	question := b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: "问", Precedence: fusion.Routine})
	exchange(a, b)
	a.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001})
	a.do(command.ReceiptAdd, state.ReceiptChange{Message: question, Recipient: 10001, State: state.Read})
	exchange(a, b)
	beforeRestore := a.backup() // to compare what site 3 is owed
	stale := b.owed(1)

	b = old.restored(b.now)
	before := must[uint64](t)(b.view().LastEvent())
	exchange(a, b)
	a.take(2, stale...) // letters of the old incarnation have no effect
	exchange(a, b)
	for id := range late {
		if _, err := b.view().Message(id); err != nil {
			t.Errorf("message %s was acknowledged, lost with the backup, and not sent again", id)
		}
		c := must[[]state.Carriage](t)(a.view().Carriages(id))
		if i := slices.IndexFunc(c, func(x state.Carriage) bool { return x.Site == 2 }); i < 0 || c[i].State != state.Arrived {
			t.Errorf("%+v", c)
		}
	}
	for _, e := range must[[]state.Event](t)(b.view().Events(before, 0)) {
		if e.Type == "message" && e.Key == early.String() {
			t.Error("what was in the backup was applied again")
		}
	}
	if list := must[[]state.Message](t)(b.view().Messages(state.MessageFilter{Limit: 100})); len(list) != 21 {
		t.Errorf("%d messages of 21", len(list))
	}
	if x, err := b.view().Alert(alert); err != nil || x.Text != "塌方" {
		t.Errorf("%+v, %v", x, err)
	}
	if x, err := b.view().Burst(recorded.ID); err != nil || !x.OnItsWay() {
		t.Errorf("%+v, %v", x, err)
	}
	if g := must[state.Group](t)(b.view().Group(10100)); g.Name != "新名" {
		t.Errorf("%+v", g)
	}
	if c := must[[]state.Carriage](t)(a.view().Carriages(recorded.ID)); len(c) != 2 || c[0].State != state.Arrived || c[1].State != state.Waiting {
		t.Errorf("the burst should have arrived at site 2 and wait for site 3: %+v", c)
	}
	for _, st := range must[[]ledger.Stream](t)(a.view().Streams(2)) {
		if st.Count != 0 || len(st.Voids) != 0 || st.Acked.Whole() != st.Last {
			t.Errorf("still owed: %+v", st)
		}
	}
	if len(a.owed(3)) != len(beforeRestore.owed(3)) {
		t.Error("what the third site is owed has changed")
	}
	for _, letter := range a.owed(3) {
		_, c, err := op.Read(letter)
		if err != nil {
			t.Fatal(err)
		}
		if o, is := c.(*op.Op); is && o.SequenceAt(3) == 0 {
			t.Errorf("%+v", o)
		}
	}
}

func TestASiteThatIsRestoredFromBeforeItKnewAnybodyGetsEverything(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	old := b.backup()
	share(a, 2)
	for i := range 900 {
		a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: fmt.Sprint("第", i), Precedence: fusion.Routine})
	}
	for range 3 {
		exchange(a, b)
	}
	if list := must[[]state.Message](t)(b.view().Messages(state.MessageFilter{Limit: 1000})); len(list) == 0 {
		t.Fatal("nothing came")
	}
	b = old.restored(b.now)
	for range 8 {
		exchange(a, b)
	}
	count := 0
	for f := (state.MessageFilter{Limit: 500}); ; {
		list := must[[]state.Message](t)(b.view().Messages(f))
		if count += len(list); len(list) < 500 {
			break
		}
		f.BeforeHLC, f.BeforeSeq = list[len(list)-1].HLC, list[len(list)-1].Seq
	}
	if count != 900 {
		t.Errorf("%d messages of 900", count)
	}
	for _, st := range must[[]ledger.Stream](t)(a.view().Streams(2)) {
		if st.Count != 0 || len(st.Voids) != 0 {
			t.Errorf("still owed: %+v", st)
		}
	}
}

func TestRetentionForgetsWhatWasSent(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	for range 5 {
		a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "早", Precedence: fusion.Routine})
	}
	exchange(a, b)
	x := state.ExpireChange{Now: state.Millis(a.now), Messages: state.Millis(a.now + 10_000), Limit: 1000}
	if due := must[bool](t)(a.view().ExpireDue(x)); !due {
		t.Error("nothing is due")
	}
	a.do(command.Expire, x)
	if due := must[bool](t)(a.view().ExpireDue(x)); due {
		t.Error("something is still due")
	}
}

func TestASiteThatIsFoundedAnewUnderItsNumberAcknowledgesAgain(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	b.restored(b.now)
	exchange(a, b)
	a.do(command.PeerCut, state.PeerKey{Site: 2})
	p := peer(2)
	p.Revision = must[state.Peer](t)(a.view().Peer(2)).Revision
	p.Key = peer(9).Key
	a.do(command.PeerSet, p)
	id := a.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "新", Precedence: fusion.Routine})
	st := must[[]ledger.Stream](t)(a.view().Streams(2))[0]
	ack := op.Ack{By: 2, Origin: 1, Incarnation: st.Incarnation, Numbers: op.Span(1, st.Last), ByIncarnation: 1<<32 | 5}
	a.take(2, must[[]byte](t)(op.Seal(&ack, siteKey(9))))
	if c := must[[]state.Carriage](t)(a.view().Carriages(id)); len(c) != 1 || c[0].State != state.Arrived {
		t.Errorf("%+v", c)
	}
}

func TestATerminalSendsAgainWhatItsHomeSiteHasLostWithABackup(t *testing.T) {
	home, terminal := withTerminal(t)
	terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "到位"})
	exchange(home, terminal)
	old := home.backup()
	id := terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: "桥断了", Precedence: fusion.Flash})
	alert := terminal.do(command.AlertRaise, state.Alert{Unit: fieldUnit, Group: 10100})
	exchange(home, terminal)
	home = old.restored(home.now)
	if _, err := home.view().Message(id); err == nil {
		t.Fatal("setup: the backup has a message that was written after it")
	}
	exchange(home, terminal)
	exchange(home, terminal)
	if m := must[state.Message](t)(home.view().Message(id)); m.Text != "桥断了" {
		t.Errorf("%+v", m)
	}
	if a := must[state.Alert](t)(home.view().Alert(alert)); a.State != state.AlertRaised {
		t.Errorf("%+v", a)
	}
}

func TestARestoreEndsTheExerciseAndRenewsDrafts(t *testing.T) {
	s, _, _ := siteInExercise(t, state.ClusterVersion)
	old := s.reportOf(s.do(command.ReportDraft, state.ReportDrafting{Form: landslide(0)}))
	s = s.backup().restored(s.now)
	if site := must[state.Site](t)(s.view().Site()); site.Exercise != "" {
		t.Errorf("%+v", site)
	}
	got := s.reportsOf(old.Incident)
	if len(got) != 1 || got[0].ID == old.ID || got[0].Form.Title != old.Form.Title || s.chainOf(old.Incident).Draft != got[0].ID {
		t.Errorf("%+v", got)
	}
}

func TestAnOrderThatComesOutOfABackupSaysSo(t *testing.T) {
	a, b := federated(t, 1, 2), federated(t, 2, 1)
	share(a, 2)
	exchange(a, b)
	order := state.Message{From: 10001, To: []fusion.Number{10100}, Text: "撤到河滩", Precedence: fusion.Flash, Sign: true}
	before := a.do(command.MessagePost, order)
	a = a.backup().restored(a.now)
	restored := must[state.Site](t)(a.view().Site())
	b.do(command.PeerHeard, state.IncarnationHearing{Site: 1, Incarnation: restored.Incarnation})
	after := a.do(command.MessagePost, order)
	exchange(a, b)
	for id, wantNote := range map[fusion.ID]bool{before: true, after: false} {
		if m := must[state.Message](t)(b.view().Message(id)); (m.Text != order.Text) != wantNote {
			t.Errorf("%q, want a note: %t", m.Text, wantNote)
		}
	}
}
