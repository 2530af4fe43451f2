package state_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// letter makes a letter of a site that sends anything it likes.
func letter(t testing.TB, from, to fusion.Site, seq uint64, o op.Op, payload map[int]any) []byte {
	o.Origin, o.Incarnation, o.Version, o.Payload = from, 1<<32|uint64(from), 1, must[[]byte](t)(op.MarshalPayload(payload))
	o.ID = fusion.ID{0xee, byte(from), byte(to), byte(seq >> 16), byte(seq >> 8), byte(seq)}
	o.Audience = []op.Sequence{{Site: to, Seq: seq}}
	return must[[]byte](t)(op.Seal(&o, siteKey(from)))
}

// A site that floods another with letters to forward leaves room for other sites, and for its own flash
// messages.
func TestASiteThatFloodsLeavesRoomOnTheWayForOthers(t *testing.T) {
	c := federated(t, 3, 1, 2, 4)
	text := strings.Repeat("x", 200<<10)
	pass := func(from fusion.Site, seq uint64, p fusion.Precedence) {
		o := op.Op{Type: op.MessageSent, Precedence: uint8(p)}
		c.do(command.RelayTake, state.RelayTaking{From: from, Letters: []state.RelayLetter{{Dest: 2, Data: letter(t, from, 2, seq, o, map[int]any{1: 10001, 3: []int{20001}, 4: text})}}})
	}
	waits := func() int { return len(must[[]ledger.Transit](t)(c.view().Transits(2, 1000))) }
	for seq := range uint64(340) {
		pass(1, seq+1, fusion.Routine)
	}
	full := waits()
	if full >= 335 || full < 300 {
		t.Fatalf("%d letters of one site are on their way", full)
	}
	pass(1, 1000, fusion.Flash)
	pass(4, 1, fusion.Routine)
	if waits() != full+2 {
		t.Fatalf("%d letters of %d", waits(), full+2)
	}
	var gone state.RelayForwarding
	for _, x := range must[[]ledger.Transit](t)(c.view().Transits(2, 1000))[:10] {
		gone.Keys = append(gone.Keys, x.TransitKey)
	}
	c.do(command.RelayForwarded, gone)
	pass(1, 2000, fusion.Routine)
	if waits() != full+2-10+1 {
		t.Errorf("what has gone on still takes its room: %d", waits())
	}
}

// Letters for an absent site take all the room. Urgent letters and acknowledgements of other sites still find
// some.
func TestTheUrgentFindsRoomOnTheWayWhenItIsFull(t *testing.T) {
	c := federated(t, 3, 1, 2, 4)
	pass := func(crowd int) int {
		if err := state.Crowd(c.mem, crowd); err != nil {
			t.Fatal(err)
		}
		say := func(seq uint64, p fusion.Precedence) state.RelayLetter {
			return state.RelayLetter{Dest: 2, Data: letter(t, 4, 2, seq, op.Op{Type: op.MessageSent, Precedence: uint8(p)}, map[int]any{1: 40001})}
		}
		seal := func(x op.Content) state.RelayLetter {
			return state.RelayLetter{Dest: 2, Data: must[[]byte](t)(op.Seal(x, siteKey(4)))}
		}
		c.do(command.RelayTake, state.RelayTaking{From: 4, Letters: []state.RelayLetter{say(1, fusion.Routine), say(2, fusion.Immediate), say(3, fusion.Flash),
			seal(&op.Ack{By: 4, Origin: 2, Incarnation: 1, Numbers: op.Span(1, 9), ByIncarnation: 1}),
			seal(&op.Void{Origin: 4, Incarnation: 1, Dest: 2, Numbers: op.Span(4, 9)})}})
		return len(must[[]ledger.Transit](t)(c.view().Transits(2, 100)))
	}
	if got := pass(55_000); got != 0 {
		t.Errorf("%d letters where there is no room at all", got)
	}
	if got := pass(50_000); got != 3 {
		t.Errorf("%d letters beyond the limit, not 3", got)
	}
}

// A compromised site raises alerts without end, for its own units and for others. Only a limited number is
// shown, and other sites' alerts still arrive.
func TestASiteThatRaisesAlertsWithoutEndDoesNotDrownTheOthers(t *testing.T) {
	a := federated(t, 1, 2, 3)
	seq, letters := uint64(0), [][]byte(nil)
	say := func(from fusion.Site, o op.Op, payload map[int]any) {
		seq++
		letters = append(letters, letter(t, from, 1, seq, o, payload))
	}
	arrive := func() { a.take(2, letters...); letters = nil }
	raise := func(from fusion.Site, unit fusion.Number) {
		say(from, op.Op{Type: op.AlertChanged}, map[int]any{1: fusion.ID{byte(from), byte(seq >> 8), byte(seq)}, 2: unit, 4: 0, 8: start})
	}
	say(2, op.Op{Type: op.UnitDefined}, map[int]any{1: 20001, 2: "终端", 3: "person"})
	say(3, op.Op{Type: op.UnitDefined}, map[int]any{1: 30001, 2: "终端", 3: "person"})
	for range 250 {
		raise(2, 20001)
	}
	arrive()
	open := len(must[[]state.Alert](t)(a.view().OpenAlerts()))
	if open != 200 {
		t.Fatalf("%d alerts are open", open)
	}
	raise(3, 30001)
	arrive()
	if len(must[[]state.Alert](t)(a.view().OpenAlerts())) != open+1 {
		t.Error("the alert of another site does not come through")
	}
	for n := range 1060 {
		say(2, op.Op{Type: op.UnitDefined}, map[int]any{1: 90000 + n%9000 + 1, 2: "假", 3: "person"})
	}
	arrive()
	if _, err := a.view().Unit(90999); err != nil {
		t.Errorf("a unit of a site that is not known: %v", err)
	}
	if _, err := a.view().Unit(91050); err == nil {
		t.Error("a site makes units of others known without end")
	}
}

func TestAMessageFromTheFutureIsNotTheNewestForYears(t *testing.T) {
	a := federated(t, 1, 2)
	a.take(2, letter(t, 2, 1, 1, op.Op{Type: op.UnitDefined}, map[int]any{1: 20001, 2: "终端", 3: "person"}))
	year := start + 1000*3600*24*365
	a.take(2, letter(t, 2, 1, 2, op.Op{Type: op.MessageSent, Precedence: 4, HLC: uint64(year) << 16, At: year}, map[int]any{1: 20001, 3: []int{10001}, 4: "未来"}))
	now := a.do(command.MessagePost, state.Message{From: 10002, To: []fusion.Number{10001}, Text: "现在", Precedence: fusion.Routine})
	all := must[[]state.Message](t)(a.view().Messages(state.MessageFilter{}))
	if len(all) != 2 || all[0].ID != now && all[1].ID != now {
		t.Fatalf("%+v", all)
	}
	newest := all[0]
	if all[1].HLC > newest.HLC {
		newest = all[1]
	}
	if newest.ID != now {
		t.Errorf("%+v", all)
	}
}
