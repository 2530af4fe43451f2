package apply_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// rawLetter makes a signed letter with any payload. The map's keys are the CBOR keys of the op's fields.
func rawLetter(t testing.TB, from, to fusion.Site, seq uint64, o op.Op, payload map[int]any) []byte {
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
	forward := func(from fusion.Site, seq uint64, p fusion.Precedence) {
		o := op.Op{Type: op.MessageSent, Precedence: uint8(p)}
		c.do(command.RelayTake, state.RelayTaking{From: from, Letters: []state.RelayLetter{{Dest: 2, Data: rawLetter(t, from, 2, seq, o, map[int]any{1: 10001, 3: []int{20001}, 4: text})}}})
	}
	queued := func() int { return len(must[[]ledger.Transit](t)(c.view().Transits(2, 1000))) }
	for seq := range uint64(340) {
		forward(1, seq+1, fusion.Routine)
	}
	full := queued()
	if full >= 335 || full < 300 {
		t.Fatalf("%d letters of one site are on their way", full)
	}
	forward(1, 1000, fusion.Flash)
	forward(4, 1, fusion.Routine)
	if queued() != full+2 {
		t.Fatalf("%d letters of %d", queued(), full+2)
	}
	var forwarded state.RelayForwarding
	for _, x := range must[[]ledger.Transit](t)(c.view().Transits(2, 1000))[:10] {
		forwarded.Keys = append(forwarded.Keys, x.TransitKey)
	}
	c.do(command.RelayForwarded, forwarded)
	forward(1, 2000, fusion.Routine)
	if queued() != full+2-10+1 {
		t.Errorf("forwarded letters still take up room: %d are queued", queued())
	}
}

// Letters for an absent site take all the room. Urgent letters and acknowledgements of other sites still find
// some.
func TestTheUrgentFindsRoomOnTheWayWhenItIsFull(t *testing.T) {
	c := federated(t, 3, 1, 2, 4)
	forward := func(alreadyQueued int) int {
		if err := crowd(c.mem, alreadyQueued); err != nil {
			t.Fatal(err)
		}
		message := func(seq uint64, p fusion.Precedence) state.RelayLetter {
			return state.RelayLetter{Dest: 2, Data: rawLetter(t, 4, 2, seq, op.Op{Type: op.MessageSent, Precedence: uint8(p)}, map[int]any{1: 40001})}
		}
		seal := func(x op.Content) state.RelayLetter {
			return state.RelayLetter{Dest: 2, Data: must[[]byte](t)(op.Seal(x, siteKey(4)))}
		}
		c.do(command.RelayTake, state.RelayTaking{From: 4, Letters: []state.RelayLetter{message(1, fusion.Routine), message(2, fusion.Immediate), message(3, fusion.Flash),
			seal(&op.Ack{By: 4, Origin: 2, Incarnation: 1, Numbers: op.Span(1, 9), ByIncarnation: 1}),
			seal(&op.Void{Origin: 4, Incarnation: 1, Dest: 2, Numbers: op.Span(4, 9)})}})
		return len(must[[]ledger.Transit](t)(c.view().Transits(2, 100)))
	}
	if got := forward(55_000); got != 0 {
		t.Errorf("%d letters were accepted although there is no room at all", got)
	}
	if got := forward(50_000); got != 3 {
		t.Errorf("%d letters were accepted beyond the limit, want 3: flash, acknowledgement and void", got)
	}
}

// A compromised site raises alerts without end, for its own units and for others. Only a limited number is
// shown, and other sites' alerts still arrive.
func TestASiteThatRaisesAlertsWithoutEndDoesNotDrownTheOthers(t *testing.T) {
	a := federated(t, 1, 2, 3)
	seq, letters := uint64(0), [][]byte(nil)
	addLetter := func(from fusion.Site, o op.Op, payload map[int]any) {
		seq++
		letters = append(letters, rawLetter(t, from, 1, seq, o, payload))
	}
	deliver := func() { a.take(2, letters...); letters = nil }
	raise := func(from fusion.Site, unit fusion.Number) {
		addLetter(from, op.Op{Type: op.AlertChanged}, map[int]any{1: fusion.ID{byte(from), byte(seq >> 8), byte(seq)}, 2: unit, 4: 0, 8: startTime})
	}
	addLetter(2, op.Op{Type: op.UnitDefined}, map[int]any{1: 20001, 2: "终端", 3: "person"})
	addLetter(3, op.Op{Type: op.UnitDefined}, map[int]any{1: 30001, 2: "终端", 3: "person"})
	for range 250 {
		raise(2, 20001)
	}
	deliver()
	open := len(must[[]state.Alert](t)(a.view().OpenAlerts()))
	if open != 200 {
		t.Fatalf("%d alerts are open", open)
	}
	raise(3, 30001)
	deliver()
	if len(must[[]state.Alert](t)(a.view().OpenAlerts())) != open+1 {
		t.Error("the alert of another site does not come through")
	}
	// A site may also introduce only 1000 units of unknown sites.
	for n := range 1060 {
		addLetter(2, op.Op{Type: op.UnitDefined}, map[int]any{1: 90000 + n%9000 + 1, 2: "假", 3: "person"})
	}
	deliver()
	if _, err := a.view().Unit(90999); err != nil {
		t.Errorf("a unit within the limit wasn't accepted: %v", err)
	}
	if _, err := a.view().Unit(91050); err == nil {
		t.Error("a unit beyond the limit was accepted")
	}
}

func TestAMessageFromTheFutureIsNotTheNewestForYears(t *testing.T) {
	a := federated(t, 1, 2)
	a.take(2, rawLetter(t, 2, 1, 1, op.Op{Type: op.UnitDefined}, map[int]any{1: 20001, 2: "终端", 3: "person"}))
	year := startTime + 1000*3600*24*365
	a.take(2, rawLetter(t, 2, 1, 2, op.Op{Type: op.MessageSent, Precedence: 4, HLC: uint64(year) << 16, At: year}, map[int]any{1: 20001, 3: []int{10001}, 4: "未来"}))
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
