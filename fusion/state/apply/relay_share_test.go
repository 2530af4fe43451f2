package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// The home site is cut off from one site when it begins to share the group with another. What the new one
// writes must not be lost at the first.
func TestWhatASiteWritesBeforeItIsKnownToShareTheGroupWaits(t *testing.T) {
	a, b, c := federated(t, 1, 2, 3), federated(t, 2, 1, 3), federated(t, 3, 1, 2)
	share(a, 3)
	exchangeAll(a, b, c)
	share(a, 2, 3)
	exchange(a, b)
	id := b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: "水位上涨", Precedence: fusion.Flash})
	alert := b.do(command.AlertRaise, state.Alert{Unit: 20001, Group: 10100})
	exchange(b, c)
	if _, err := c.view().Message(id); err == nil || must[int](t)(c.view().Blocked(2)) != 2 {
		t.Fatalf("the message and the alert should wait; %d ops do", must[int](t)(c.view().Blocked(2)))
	}
	exchange(a, c)
	if m := must[state.Message](t)(c.view().Message(id)); m.Text != "水位上涨" {
		t.Fatalf("%+v", m)
	}
	if got := alertOf(c, alert); got.State != state.AlertRaised || must[int](t)(c.view().Blocked(2)) != 0 {
		t.Fatalf("%+v", got)
	}
	// If the home site has ended the sharing, the op is refused and doesn't wait.
	share(a, 3)
	exchange(a, c)
	late := b.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: "迟了", Precedence: fusion.Flash})
	exchange(b, c)
	if _, err := c.view().Message(late); err == nil || must[int](t)(c.view().Blocked(2)) != 0 {
		t.Fatal("the message should be refused, but was accepted or waits")
	}
}
