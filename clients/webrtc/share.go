package webrtc

import (
	"github.com/guantong-net/guantong/fusion/video"
)

// speechReserve is the bit rate that is kept free for speech, which uses the same link through another session.
const speechReserve = 64_000

// Want says which layer is the largest that the client wants on the slot. Layers are the sizes in which a
// source sends its pictures; 0 is the smallest.
func (k *Screen) Want(layer uint8) {
	x := k.owner.session
	x.outMu.Lock()
	k.layer = min(layer, video.MaxLayers-1)
	x.outMu.Unlock()
	if view := k.view.Load(); view != nil {
		view.Most(layer) // the video switch sends no larger layer
	}
	k.owner.shareBandwidth()
}

// shareBandwidth divides the client's bit rate among its slots. For each larger layer that is wanted, a slot
// gets four times as much.
func (v *VideoSession) shareBandwidth() {
	v.limitMu.Lock()
	defer v.limitMu.Unlock()
	var views []*video.View
	var weights []uint64
	weightSum := uint64(0)
	v.session.outMu.Lock()
	total := v.bandwidth.limit // 0: unlimited
	if total != 0 {
		total = v.bandwidth.videoRate()
		if v.queue.backlogged() {
			total -= total / 4 // until the queue is empty
		}
	}
	for i := range v.panes {
		screen := v.panes[i].screen
		if screen == nil || screen.view.Load() == nil {
			continue
		}
		w := uint64(1) << (2 * screen.layer)
		views = append(views, screen.view.Load())
		weights = append(weights, w)
		weightSum += w
	}
	v.session.outMu.Unlock()
	if total == 0 && !v.limited { // there was no limit before either
		return
	}
	v.limited = total != 0
	for i, view := range views {
		if total == 0 {
			view.Limit(video.Unlimited)
		} else {
			view.Limit(total * weights[i] / weightSum)
		}
	}
}
