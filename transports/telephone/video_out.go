package telephone

import (
	"cmp"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
)

// showing sends one source to the far end. It is a viewer of the switch.
type showing struct {
	stream *videoStream
	source fusion.ID
	bps    uint64 // the far end's limit; 0: none
	began  time.Time
	view   *video.View

	// Only for the stream's goroutine.
	keyRequests  int // of the far end, without a long pause between them
	keyRequestAt time.Time

	// Only for Deliver.
	numbers videoNumbers
	buf     scratch

	mu      sync.Mutex
	step    video.Shown
	sent    bool    // a packet has left
	endedBy string  // why the view has ended
	sps     [4]byte // the beginning of the last sequence parameter set, with its profile and level
}

var _ video.Choosy = (*showing)(nil)

func newShowing(s *videoStream, source fusion.ID, bps uint64, now time.Time) (*showing, error) {
	x := &showing{stream: s, source: source, bps: bps, began: now}
	view, err := s.call.server.deps.Video.WatchWithin(source, x, cmp.Or(bps, video.Unlimited), video.MaxLayers-1)
	if err != nil {
		return nil, err
	}
	x.view = view
	return x, nil
}

// retryShowAfter is the shortest time between two starts of a source that fails.
const retryShowAfter = 3 * time.Second

func (x *showing) isDueAgain(now time.Time) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.endedBy != "" && now.Sub(x.began) >= retryShowAfter
}

// A far end that asks for so many key frames, without such a pause, can't use them.
const strugglesFrom, strugglePause = 5, 10 * time.Second

// requestKeyFrame passes on the far end's request.
func (x *showing) requestKeyFrame(now time.Time) {
	if now.Sub(x.keyRequestAt) > strugglePause {
		x.keyRequests = 0
	}
	x.keyRequests, x.keyRequestAt = x.keyRequests+1, now
	x.view.KeyFrame()
}

// struggles reports whether the far end keeps asking for key frames.
func (x *showing) struggles(now time.Time) bool {
	return x.keyRequests >= strugglesFrom && now.Sub(x.keyRequestAt) <= strugglePause
}

// status returns the step at which pictures are sent, or the reason why none are.
func (x *showing) status() (sending string, sps [4]byte) {
	x.mu.Lock()
	defer x.mu.Unlock()
	switch why := x.step.Why; {
	case x.endedBy != "":
		return x.endedBy, x.sps
	case why != video.AsAsked && (x.step.Step == video.Nothing || why != video.LinkTooThin):
		return why.String(), x.sps
	case !x.sent:
		return video.NotYet.String(), x.sps
	}
	return x.step.Name(), x.sps
}

// change changes the status, and wakes the stream to report it.
func (x *showing) change(f func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	f()
	jobs.Poke(x.stream.wake)
}

// Outlet implements video.Sink.
func (x *showing) Outlet() video.Outlet { return x }

// Takes implements video.Choosy.
func (x *showing) Takes(c video.Codec) bool { return c == video.H264 }

// Begin implements video.Sink.
func (x *showing) Begin(video.Info) (handle int, ok bool) { return 0, true }

// Show implements video.Sink.
func (x *showing) Show(_ int, step video.Shown) { x.change(func() { x.step = step }) }

// End implements video.Sink.
func (x *showing) End(_ int, reason string) { x.change(func() { x.endedBy = reason }) }

// Deliver implements video.Outlet.
func (x *showing) Deliver(p *video.Packet, to []video.Target) {
	for _, t := range to {
		first := !x.numbers.running
		x.stream.media.sendPicture(p, t, &x.numbers, &x.buf)
		if first {
			x.change(func() { x.sent = x.numbers.running })
		}
	}
	if sps, ok := spsIn(p.Payload); ok {
		x.change(func() { x.sps = sps })
	}
}

// spsIn returns the beginning of the sequence parameter set in a packet, alone or in an aggregate (RFC 6184 §5.7.1).
func spsIn(payload []byte) (sps [4]byte, ok bool) {
	const typeMask, spsType, aggregateType = 0x1f, 7, 24
	isSPS := func(unit []byte) bool { return len(unit) >= len(sps) && unit[0]&typeMask == spsType }
	if isSPS(payload) {
		return [4]byte(payload), true
	}
	if len(payload) == 0 || payload[0]&typeMask != aggregateType {
		return sps, false
	}
	for units := payload[1:]; len(units) > 2; {
		if isSPS(units[2:]) {
			return [4]byte(units[2:]), true
		}
		units = units[min(len(units), 2+int(units[0])<<8+int(units[1])):]
	}
	return sps, false
}
