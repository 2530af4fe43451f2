package pictures

import (
	"time"

	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// subscription is a source that the client wants to see on a slot.
type subscription struct {
	wall     *Wall
	slot     int
	source   fusion.ID
	layer    uint8     // the largest picture size that the client wants; 0 is the smallest
	pushedBy fusion.ID // the message that shared the source with the client and so permits it, if any

	// Guarded by Wall.changeMu.
	hears  bool // the client wants to hear it too
	screen *webrtc.Screen
	view   *video.View
}

var _ webrtc.Viewer = (*subscription)(nil)

// Watch shows a source on a slot in place of the old one. If it is shown there already, only its size changes.
// If the source was shared with the client in a message, message is its ID.
func (w *Wall) Watch(slot int, source fusion.ID, layer uint8, message fusion.ID) error {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	if _, err := w.client.May(source, message); err != nil {
		return err
	}
	w.mu.Lock()
	old, ended := w.subscriptions[slot], w.ended
	w.mu.Unlock()
	if ended {
		return errEnded
	}
	if old != nil && old.source == source && old.screen != nil {
		old.layer = layer
		old.screen.Want(layer)
		return nil
	}
	sub := &subscription{wall: w, slot: slot, source: source, layer: layer, pushedBy: message}
	w.mu.Lock()
	w.subscriptions[slot] = sub
	w.mu.Unlock()
	if old != nil {
		old.end()
	}
	err := sub.begin()
	if err != nil {
		w.forget(sub)
	}
	return err
}

// begin shows the source if there is a session. changeMu is held.
func (sub *subscription) begin() error {
	session := sub.wall.session()
	if session == nil || sub.view != nil {
		return nil
	}
	if sub.slot >= session.Screens() {
		return fusion.E(fusion.BadRequest, "slot_unknown", "the offer had %d slots", session.Screens())
	}
	screen := session.Screen(sub.slot, sub)
	view, err := sub.wall.deps.Switch.WatchUpTo(sub.source, screen, sub.layer)
	if err != nil {
		return err
	}
	sub.screen, sub.view = screen, view
	screen.Attach(view)
	screen.Want(sub.layer)
	view.Listen(sub.hears && session.Hears())
	return nil
}

// end stops showing the source. changeMu is held.
func (sub *subscription) end() {
	if sub.view != nil {
		sub.view.Close()
	}
	sub.screen, sub.view = nil, nil
}

// forget removes a subscription, unless another one has replaced it. It reports whether it did.
func (w *Wall) forget(sub *subscription) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	current := w.subscriptions[sub.slot] == sub
	if current {
		delete(w.subscriptions, sub.slot)
	}
	return current
}

func (w *Wall) subscriptionAt(slot int) *subscription {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.subscriptions[slot]
}

// Unwatch frees a slot.
func (w *Wall) Unwatch(slot int) {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	if sub := w.subscriptionAt(slot); sub != nil {
		w.forget(sub)
		sub.end()
	}
}

// Listen lets the client hear the source on a slot, or no source. It hears one at a time, so that it is always
// clear whose microphone that is.
func (w *Wall) Listen(slot int, on bool) error {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	list, _ := w.snapshot()
	for _, sub := range list {
		if hears := sub.slot == slot && on; hears != sub.hears {
			sub.hears = hears
			if sub.view != nil {
				sub.view.Listen(hears)
			}
		}
	}
	if on && w.subscriptionAt(slot) == nil {
		return errSlotFree(slot)
	}
	return nil
}

func errSlotFree(slot int) error {
	return fusion.E(fusion.NotFound, "slot_free", "nothing is shown on slot %d", slot)
}

// Still asks for one current picture on a slot whose link carries few or no pictures.
func (w *Wall) Still(slot int) error {
	w.changeMu.Lock()
	defer w.changeMu.Unlock()
	sub := w.subscriptionAt(slot)
	if sub == nil || sub.view == nil {
		return errSlotFree(slot)
	}
	sub.view.Still()
	return nil
}

// Show implements webrtc.Viewer.
func (sub *subscription) Show(shown video.Shown) {
	if sub.wall.subscriptionAt(sub.slot) == sub {
		sub.wall.client.Screen(wire.VideoSlot{Slot: sub.slot, Source: sub.source, Step: shown.Name(), Layer: int(shown.Layer),
			EveryMS: int64(shown.Every / time.Millisecond), Why: shown.Why.String()})
	}
}

// End implements webrtc.Viewer. The client still wants a source that has gone away, and sees it when it is back.
func (sub *subscription) End(reason string) {
	closedByUs := reason == "closed"
	if closedByUs || sub.wall.subscriptionAt(sub.slot) != sub {
		return
	}
	sub.wall.reportFreeSlot(sub.slot, reason)
	sub.wall.deps.Go(func() {
		sub.wall.changeMu.Lock()
		defer sub.wall.changeMu.Unlock()
		sub.end()
		sub.wall.reviveLocked() // the source may be back already
	})
}
