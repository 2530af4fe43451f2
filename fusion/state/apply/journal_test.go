package apply_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAMessageIsAcceptedForThoseItNames(t *testing.T) {
	s := sampleSite(t)
	m := messageTo(10002, 10100, 10200)
	m.Attachments, m.Sign = []state.Attachment{sampleFile()}, true
	id := s.do(command.MessagePost, m)
	got := must[state.Message](t)(s.view().Message(id))
	if got.Seq != 1 || got.HLC == 0 || got.By != "zhang" || got.At == 0 {
		t.Fatalf("%+v", got)
	}
	rs := must[[]state.Receipt](t)(s.view().Receipts(id))
	if len(rs) != 2 || rs[0].Recipient != 10002 || rs[1].Recipient != 10200 || rs[0].State != state.Accepted {
		t.Fatalf("%+v", rs)
	}
	if in := must[bool](t)(s.view().FileReferenced(sampleFile().Hash)); !in {
		t.Fatal("its file is not referenced")
	}
}

func TestMessagesAreChecked(t *testing.T) {
	s := sampleSite(t)
	with := func(f func(*state.Message)) state.Message {
		m := messageTo(10002)
		f(&m)
		return m
	}
	s.refused("recipient_unknown", command.MessagePost, messageTo(10999))
	s.refused("bad_recipients", command.MessagePost, messageTo())
	s.refused("unit_unknown", command.MessagePost, with(func(m *state.Message) { m.From = 10999 }))
	s.refused("empty_message", command.MessagePost, with(func(m *state.Message) { m.Text = "" }))
	s.refused("bad_text", command.MessagePost, with(func(m *state.Message) { m.Text = string(make([]byte, 9000)) }))
	s.refused("bad_text", command.MessagePost, with(func(m *state.Message) { m.Text = "a\x00b" }))
	s.refused("bad_id", command.MessagePost, with(func(m *state.Message) { m.ID = fusion.ID{1} }))
	s.refused("bad_precedence", command.MessagePost, with(func(m *state.Message) { m.Precedence = 9 }))
	s.refused("bad_lifetime", command.MessagePost, with(func(m *state.Message) { m.Lifetime = -1 }))
	s.refused("bad_lifetime", command.MessagePost, with(func(m *state.Message) { m.Precedence, m.Lifetime = fusion.Flash, 367*24*3600 }))
	s.refused("file_unknown", command.MessagePost, with(func(m *state.Message) {
		m.Attachments = []state.Attachment{{Hash: fileHash('b'), Name: "x"}}
	}))
	s.refused("bad_hash", command.MessagePost, with(func(m *state.Message) {
		m.Attachments = []state.Attachment{{Hash: "md5:1", Name: "x"}}
	}))
	u := must[state.Unit](t)(s.view().Unit(10001))
	u.Revoked = true
	s.do(command.UnitSet, u)
	s.refused("unit_revoked", command.MessagePost, messageTo(10002))
}

func TestAMessageCanBeReadAfterItsTemporaryGroupHasEnded(t *testing.T) {
	s := federated(t, 1)
	s.do(command.GroupSet, state.Group{Number: 19674, Name: "临时抢险", Kind: state.TalkGroup, Precedence: fusion.Routine})
	s.do(command.MemberSet, state.Member{Group: 19674, Unit: 10001, Talk: true})
	read := state.ReceiptChange{Message: s.do(command.MessagePost, messageTo(19674)), Recipient: 10002, State: state.Read}
	s.do(command.GroupDelete, state.NumberKey{Number: 19674})
	s.do(command.ReceiptAdd, read)
}

func TestAReceiptOnlyGrows(t *testing.T) {
	s := sampleSite(t)
	id := s.do(command.MessagePost, messageTo(10002, 10100))
	receipt := func(n fusion.Number, to state.ReceiptState) state.ReceiptChange {
		return state.ReceiptChange{Message: id, Recipient: n, State: to}
	}
	s.do(command.ReceiptAdd, receipt(10002, state.Read))
	s.do(command.ReceiptAdd, receipt(10002, state.Delivered))
	r := must[state.Receipt](t)(s.view().Receipt(id, 10002))
	if r.State != state.Read || len(r.Steps) != 2 || r.Steps[1].By != "zhang" {
		t.Fatalf("%+v", r)
	}
	s.refused("no_recipient", command.ReceiptAdd, receipt(10003, state.Read))
	s.refused("message_unknown", command.ReceiptAdd, state.ReceiptChange{Message: fusion.ID{1}, Recipient: 10002, State: state.Read})
	s.refused("bad_receipt", command.ReceiptAdd, receipt(10002, 9))
	s.do(command.MemberSet, state.Member{Group: 10100, Unit: 10003})
	s.do(command.ReceiptAdd, receipt(10003, state.Read))
}

func TestSigningForClosesTheOpenList(t *testing.T) {
	s := sampleSite(t)
	m := messageTo(10200)
	m.Sign = true
	id := s.do(command.MessagePost, m)
	s.do(command.PositionTake, state.HandoverChange{Position: 10200, To: "zhang"})
	hs := must[[]state.Handover](t)(s.view().Handovers(10200, fusion.ID{}, 0))
	if len(hs) != 1 || len(hs[0].Unsigned) != 1 || hs[0].Unsigned[0] != id {
		t.Fatalf("%+v", hs)
	}
	s.do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: 10200, State: state.Signed})
	s.do(command.PositionTake, state.HandoverChange{Position: 10200})
	hs = must[[]state.Handover](t)(s.view().Handovers(10200, fusion.ID{}, 0))
	if len(hs) != 2 || len(hs[0].Unsigned) != 0 || hs[0].From != "zhang" {
		t.Fatalf("%+v", hs)
	}
}

func TestASuccessorWhoWasNotKnownYetIsNamedAfterAPositionWasFreed(t *testing.T) {
	s := sampleSite(t)
	s.do(command.PositionTake, state.HandoverChange{Position: 10200, To: "zhang"})
	id := s.do(command.PositionTake, state.HandoverChange{Position: 10200})
	for meant, want := range map[string]string{"zhang": "", "li": "zhang"} {
		if got := must[string](t)(s.view().Displaced(10200, id, meant)); got != want {
			t.Errorf("freed from %s: %q, want %q", meant, got, want)
		}
	}
	if got := must[string](t)(s.view().Displaced(10200, fusion.ID{1}, "li")); got != "" {
		t.Errorf("%q, by another command", got)
	}
}

func TestAnAlertOnlyGoesForward(t *testing.T) {
	s := sampleSite(t)
	lat, lon := 30.5, 104.1
	a := s.do(command.AlertRaise, state.Alert{Unit: 10002, Group: 10100, Lat: &lat, Lon: &lon, State: state.AlertCleared})
	b := s.do(command.AlertRaise, state.Alert{Unit: 10002})
	s.do(command.AlertEscalate, state.AlertChange{ID: a, Stage: 2})
	s.do(command.AlertEscalate, state.AlertChange{ID: a, Stage: 1})
	s.do(command.AlertAck, state.AlertChange{ID: a, Position: 10200})
	s.do(command.AlertEscalate, state.AlertChange{ID: a, Stage: 3})
	got := must[state.Alert](t)(s.view().Alert(a))
	if got.State != state.AlertAcknowledged || got.Stage != 2 || got.AckedBy != "zhang" || got.AckedPos != 10200 {
		t.Fatalf("%+v", got)
	}
	s.do(command.AlertClear, state.AlertChange{ID: a})
	s.do(command.AlertAck, state.AlertChange{ID: a})
	if got = must[state.Alert](t)(s.view().Alert(a)); got.State != state.AlertCleared {
		t.Fatalf("%+v", got)
	}
	open := must[[]state.Alert](t)(s.view().OpenAlerts())
	if len(open) != 1 || open[0].ID != b {
		t.Fatalf("%+v", open)
	}
	if all := must[[]state.Alert](t)(s.view().Alerts(state.AlertFilter{})); len(all) != 2 || all[0].ID != b {
		t.Fatalf("%+v", all)
	}
	if rest := must[[]state.Alert](t)(s.view().Alerts(state.AlertFilter{Before: b})); len(rest) != 1 || rest[0].ID != a {
		t.Fatalf("%+v", rest)
	}
	s.refused("alert_unknown", command.AlertAck, state.AlertChange{ID: fusion.ID{1}})
}

func TestMessagesAreListedByClockWithRecipientAndTime(t *testing.T) {
	s := sampleSite(t)
	var ids []fusion.ID
	for i := range 10 {
		ids = append(ids, s.do(command.MessagePost, messageTo([]fusion.Number{10002, 10003}[i%2])))
	}
	all := must[[]state.Message](t)(s.view().Messages(state.MessageFilter{}))
	if len(all) != 10 || all[0].ID != ids[9] {
		t.Fatalf("%d", len(all))
	}
	some := must[[]state.Message](t)(s.view().Messages(state.MessageFilter{With: 10002, Limit: 2}))
	if len(some) != 2 || some[0].ID != ids[8] || some[1].ID != ids[6] {
		t.Fatalf("%+v", some)
	}
	next := must[[]state.Message](t)(s.view().Messages(state.MessageFilter{With: 10002, BeforeHLC: some[1].HLC, BeforeSeq: some[1].Seq}))
	if len(next) != 3 || next[0].ID != ids[4] {
		t.Fatalf("%+v", next)
	}
	window := must[[]state.Message](t)(s.view().Messages(state.MessageFilter{Since: all[5].At, Before: all[2].At}))
	if len(window) != 3 || window[0].ID != all[3].ID || window[2].ID != all[5].ID {
		t.Fatalf("%+v", window)
	}
}

func TestSearchFindsChineseAndLatin(t *testing.T) {
	s := sampleSite(t)
	for _, text := range []string{"三号大坝水位上涨，请立即转移", "请 Zhang Wei 回电", "ＡＢＣ ward\nfull", "水", "大水坝"} {
		m := messageTo(10002)
		m.Text = text
		s.do(command.MessagePost, m)
	}
	for query, want := range map[string]int{"大坝": 1, "水位上涨": 1, "zhang wei": 1, "ZHANG": 1, "abc WARD full": 1, "水": 3, "坝大": 0, "abc": 1} {
		found, next, err := s.view().Search(state.Query{Text: query})
		if err != nil || next != 0 || len(found) != want {
			t.Errorf("%q: %d found, want %d, %v %v", query, len(found), want, next, err)
		}
	}
	if _, _, err := s.view().Search(state.Query{Text: "  "}); fusion.ReasonOf(err) != "bad_query" {
		t.Errorf("empty: %v", err)
	}
	found, next, err := s.view().Search(state.Query{Text: "水", Limit: 1})
	if err != nil || next == 0 || len(found) != 1 || found[0].Text != "大水坝" {
		t.Errorf("limit: %+v %v %v", found, next, err)
	}
}

// The search covers messages in blocks, newer ones that aren't in a block yet, and old ones with single
// records.
func TestASearchGoesOnUntilTheOldestOfWhatCounts(t *testing.T) {
	s := sampleSite(t)
	want := 0
	for i := range 600 {
		m := messageTo(10002)
		m.Text = fmt.Sprintf("第 %d 号堤段水位正常", i)
		s.do(command.MessagePost, m)
		if i%7 == 0 {
			want++
		}
	}
	q := state.Query{Text: "水位", Limit: 10, Keep: func(m state.Message) bool { return m.Seq%7 == 1 }}
	var all []state.Message
	for {
		found, next, err := s.view().Search(q)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, found...)
		if q.Before = next; next == 0 {
			break
		}
	}
	if len(all) != want || !slices.IsSortedFunc(all, func(a, b state.Message) int { return cmp.Compare(b.Seq, a.Seq) }) {
		t.Errorf("%d found, want %d, the newest first", len(all), want)
	}
}

func burst(start state.Millis, groups ...fusion.Number) state.Burst {
	return state.Burst{Groups: groups, Talker: 10002, Name: "抢险一队", Start: start, Duration: 1200, Codec: "opus", File: fileHash('c'), Size: 4000, EndCause: "released", Precedence: fusion.Routine}
}

func TestBurstsAreFoundByGroupTalkerAndTime(t *testing.T) {
	s := sampleSite(t)
	var ids []fusion.ID
	for i := range 6 {
		ids = append(ids, s.do(command.BurstIndex, burst(state.Millis(startTime+int64(i)*10), 10100+fusion.Number(i%2))))
	}
	list := func(f state.BurstFilter) []state.Burst {
		t.Helper()
		return must[[]state.Burst](t)(s.view().Bursts(f))
	}
	if got := list(state.BurstFilter{Group: 10101}); len(got) != 3 || got[0].ID != ids[5] {
		t.Errorf("%+v", got)
	}
	if got := list(state.BurstFilter{Talker: 10002, Limit: 4}); len(got) != 4 {
		t.Errorf("%+v", got)
	}
	if got := list(state.BurstFilter{Before: ids[3], Group: 10100}); len(got) != 2 || got[0].ID != ids[2] {
		t.Errorf("%+v", got)
	}
	if got := list(state.BurstFilter{From: state.Millis(startTime + 10), To: state.Millis(startTime + 40)}); len(got) != 3 || got[0].ID != ids[3] || got[2].ID != ids[1] {
		t.Errorf("%+v", got)
	}
	s.refused("bad_burst", command.BurstIndex, burst(1))
	s.refused("bad_burst", command.BurstIndex, burst(0, 10100))
}

func TestAMissedCallIsCalledBack(t *testing.T) {
	s := sampleSite(t)
	call := state.CallRecord{FromName: "13800000000", Outside: true, Position: 10200, Start: state.Millis(startTime), End: state.Millis(startTime + 5), Result: "missed"}
	call.ID = s.do(command.CallLog, call)
	call.Returned = true
	s.do(command.CallLog, call)
	got := must[[]state.CallRecord](t)(s.view().Calls(state.CallFilter{Number: 10200, Result: "missed"}))
	if len(got) != 1 || !got[0].Returned {
		t.Fatalf("%+v", got)
	}
	if older := must[[]state.CallRecord](t)(s.view().Calls(state.CallFilter{Before: call.ID})); len(older) != 0 {
		t.Fatalf("%+v", older)
	}
	s.refused("bad_call", command.CallLog, state.CallRecord{Result: "eaten"})
}

func TestRetentionTakesWhatIsOldAndLeavesWhatIsFlagged(t *testing.T) {
	s := sampleSite(t)
	m := messageTo(10002)
	m.Attachments = []state.Attachment{sampleFile()}
	old := s.do(command.MessagePost, m)
	kept := s.do(command.MessagePost, m)
	s.do(command.ObjectKeep, state.KeepChange{ID: kept, Keep: true})
	b := s.do(command.BurstIndex, burst(state.Millis(startTime), 10100))
	keptBurst := s.do(command.BurstIndex, burst(state.Millis(startTime), 10100))
	s.do(command.ObjectKeep, state.KeepChange{ID: keptBurst, Keep: true})
	open := s.do(command.AlertRaise, state.Alert{Unit: 10002})
	closed := s.do(command.AlertRaise, state.Alert{Unit: 10002})
	s.do(command.AlertClear, state.AlertChange{ID: closed})
	all := state.Millis(s.now + 1_000_000_000)
	change := state.ExpireChange{Now: all, Messages: all, Recordings: all}
	if due := must[bool](t)(s.view().ExpireDue(change)); !due {
		t.Fatal("nothing due")
	}
	for range 3 {
		s.do(command.Expire, change)
	}
	v := s.view()
	if due := must[bool](t)(v.ExpireDue(change)); due {
		t.Error("what retention keeps is due again in every round")
	}
	for what, err := range map[string]error{
		"message": errorOf(v.Message(old)), "burst": errorOf(v.Burst(b)), "alert": errorOf(v.Alert(closed)),
	} {
		if fusion.FaultOf(err) != fusion.NotFound {
			t.Errorf("%s: %v", what, err)
		}
	}
	for what, err := range map[string]error{
		"kept message": errorOf(v.Message(kept)), "kept burst": errorOf(v.Burst(keptBurst)), "open alert": errorOf(v.Alert(open)),
	} {
		if err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	if in := must[bool](t)(v.FileReferenced(sampleFile().Hash)); !in {
		t.Error("the kept message's file is gone")
	}
	if found, _, err := v.Search(state.Query{Text: "水位"}); err != nil || len(found) != 1 {
		t.Errorf("search: %d, %v", len(found), err)
	}
}

func errorOf[T any](_ T, err error) error { return err }

func TestALifetimeEnds(t *testing.T) {
	s := sampleSite(t)
	m := messageTo(10002)
	m.Lifetime = 60
	id := s.do(command.MessagePost, m)
	at := must[state.Message](t)(s.view().Message(id)).At
	s.do(command.Expire, state.ExpireChange{Now: at + 59_999})
	if must[state.Message](t)(s.view().Message(id)).Expired {
		t.Fatal("the message expired too early")
	}
	s.do(command.Expire, state.ExpireChange{Now: at + 60_000})
	if !must[state.Message](t)(s.view().Message(id)).Expired {
		t.Fatal("the message didn't expire")
	}
}

func TestATemporaryGroupEndsAndLeavesItsPatch(t *testing.T) {
	s := sampleSite(t)
	end := state.Millis(s.now + 100_000)
	s.do(command.GroupSet, state.Group{Number: 10150, Name: "临时", Kind: state.TemporaryGroup, Ends: end})
	s.do(command.PatchSet, state.Patch{Name: "p", Groups: []fusion.Number{10100, 10150}})
	s.do(command.Expire, state.ExpireChange{Now: end})
	if _, err := s.view().Group(10150); fusion.FaultOf(err) != fusion.NotFound {
		t.Fatal(err)
	}
	if ps := must[[]state.Patch](t)(s.view().Patches()); len(ps) != 0 {
		t.Fatal(ps)
	}
}

func TestEventsAreDenseAndResume(t *testing.T) {
	s := sampleSite(t)
	for i := range 20 {
		m := messageTo(10002)
		m.Text = fmt.Sprint(i)
		s.do(command.MessagePost, m)
	}
	var after uint64
	for i := 0; ; {
		events := must[[]state.Event](t)(s.view().Events(after, 7))
		if len(events) == 0 {
			break
		}
		for _, e := range events {
			after++
			if e.Seq != after || fmt.Sprint(e) != fmt.Sprint(s.events[i]) {
				t.Fatalf("event %+v, want %+v", e, s.events[i])
			}
			i++
		}
	}
	if last := s.lastEvent(); after != last {
		t.Fatalf("%d of %d", after, last)
	}
	s.do(command.EventsTrim, state.SeqKey{Seq: 10})
	if _, err := s.view().Events(9, 0); fusion.ReasonOf(err) != "events_trimmed" {
		t.Fatal(err)
	}
	if events := must[[]state.Event](t)(s.view().Events(10, 1)); events[0].Seq != 11 {
		t.Fatal(events)
	}
	s.refused("trim_too_far", command.EventsTrim, state.SeqKey{Seq: s.lastEvent()})
}
