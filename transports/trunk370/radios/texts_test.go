package radios

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// writer records the texts that go to radios.
type writer struct{ sent []string }

func (w *writer) Name() string { return "dmr" }

func (w *writer) Write(slot byte, group fusion.Number, to uint32, _ fusion.Number, body string) error {
	w.sent = append(w.sent, fmt.Sprintf("%d %s %d %s", slot, group, to, body))
	return nil
}

// textSlots has two slots with units of their own, and a group that both of them carry.
func textSlots(w *writer) *Texts {
	r := NewTexts(nil, state.Exercise{}.Admits, slog.New(slog.DiscardHandler))
	r.routes = []route{{w, 1, 10870, 10001}, {w, 1, 10870, 10003}, {w, 2, 10880, 10002}, {w, 2, 10880, 10003}}
	return r
}

func TestARadiosTextBelongsToItsSlot(t *testing.T) {
	r := textSlots(&writer{})
	for _, test := range []struct {
		text        trunk370.Text
		unit, group fusion.Number
	}{
		{trunk370.Text{Gateway: "dmr", Slot: 1}, 10870, 10001},
		{trunk370.Text{Gateway: "dmr", Slot: 2}, 10880, 10002},
		{trunk370.Text{Gateway: "dmr", Slot: 2, Group: 10003}, 10880, 10003},
		{trunk370.Text{Gateway: "dmr", Slot: 2, Group: 10001}, 0, 0},
		{trunk370.Text{Gateway: "other", Slot: 1}, 0, 0},
	} {
		if w, ok := r.routeOf(test.text); w.unit != test.unit || w.group != test.group || ok != (test.unit != 0) {
			t.Errorf("%+v: %+v", test.text, w)
		}
	}
}

func TestAMessageGoesToTheRadiosOfEachSlotOnce(t *testing.T) {
	w := &writer{}
	r := textSlots(w)
	r.lastAuthor[10880] = author{r.routes[3], 2001}
	r.send(state.Message{From: 10801, To: []fusion.Number{10880}, Text: "收到"})        // answers radio 2001
	r.send(state.Message{From: 10801, To: []fusion.Number{10870}, Text: "没有人写过"})     // no radio wrote on slot 1
	r.send(state.Message{From: 10801, To: []fusion.Number{10003, 10880}, Text: "撤离"}) // radio 2001 gets it once
	if want := []string{"2 10003 2001 收到", "1 10003 0 撤离", "2 10003 0 撤离"}; !slices.Equal(w.sent, want) {
		t.Errorf("%q", w.sent)
	}
}

func TestAnExercisesMessageGoesMarkedAndOnlyToRadiosThatTakePart(t *testing.T) {
	w := &writer{}
	r := textSlots(w)
	m := state.Message{From: 10801, To: []fusion.Number{10001}, Text: "撤离", Exercise: "防汛"}
	r.send(m)
	r.admits = state.Exercise{Name: "防汛", Gateways: []string{"dmr"}}.Admits
	r.send(m)
	if want := []string{"1 10001 0 【演练】撤离"}; !slices.Equal(w.sent, want) {
		t.Errorf("%q", w.sent)
	}
}

func TestAMessageThatOnlyChangedIsNotSentAgain(t *testing.T) {
	r := textSlots(&writer{})
	for i, test := range []struct {
		m    state.Message
		want bool
	}{
		{state.Message{Seq: 3, Expired: true}, false}, // from before this node started
		{state.Message{Seq: 4, Plea: &state.Plea{ReadBy: "zhang"}}, false},
		{state.Message{Seq: 7}, true},
		{state.Message{Seq: 7}, false},
		{state.Message{Seq: 8, Plea: &state.Plea{}}, true},
	} {
		if got := r.isNew(test.m); got != test.want {
			t.Errorf("event %d is new: %t", i, got)
		}
	}
}
