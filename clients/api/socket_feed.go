package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify/silentphone"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	feedBatch     = 64       // events sent before urgent messages get their turn
	maxJoinedSize = 64 << 10 // largest message of several events; a single event may be larger
	// Fixes (locations of units) are delayed by a time in this range, to be sent in batches.
	minFixDelay = 750 * time.Millisecond
	maxFixDelay = time.Second
)

// eventFeed knows how far one client has read the durable events. Nothing is queued: the connection's
// writing goroutine (the writer) reads the next events from the hub's memory, or else from the record.
type eventFeed struct {
	wake    chan struct{}
	mu      sync.Mutex
	after   uint64 // sequence number of the last event that was handled
	started bool
	timer   *time.Timer // runs while fixes are delayed

	urgent bool // something urgent was sent; only the writer uses it

	idle atomic.Bool // nobody looks at the client's page: it doesn't need locations

	// provisional says that the client gets the numbers of provisional events, and reloads when they end.
	provisional atomic.Bool

	ownOnly  bool          // the client wants no events about other units, no presence and no seats
	fixDelay time.Duration // 0: the client wants fixes at once

	sentOrders map[fusion.ID]state.RollCall // orders to the client itself, as last sent; only the writer uses it
}

func newEventFeed(fixDelay time.Duration) *eventFeed {
	return &eventFeed{wake: make(chan struct{}, 1), fixDelay: fixDelay, sentOrders: make(map[fusion.ID]state.RollCall)}
}

// fixDelayFor returns the delay of fixes for a client that wants them in batches. It depends on the client's
// ID, so that the server doesn't write to all clients at the same moment.
func fixDelayFor(client fusion.ID) time.Duration {
	return minFixDelay + (maxFixDelay-minFixDelay)*time.Duration(client[len(client)-1])/256
}

// poke tells the feed that there may be new events. If all are fixes they may be delayed, since thousands of
// visibleUnits report all the time.
func (f *eventFeed) poke(onlyFixes bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case !f.started:
	case !onlyFixes || f.fixDelay == 0:
		f.wakeWriter()
	case f.timer == nil:
		f.timer = time.AfterFunc(f.fixDelay, func() { f.poke(false) })
	}
}

// wakeWriter makes the writer look for events. Waiting fixes go with them, so that the order stays.
func (f *eventFeed) wakeWriter() {
	if f.timer != nil {
		f.timer.Stop()
		f.timer = nil
	}
	jobs.Poke(f.wake)
}

func (f *eventFeed) begin(after uint64, provisional bool) {
	f.provisional.Store(provisional)
	f.mu.Lock()
	f.after, f.started = after, true
	f.mu.Unlock()
	f.poke(false)
}

// skipTo passes over events that don't concern the client.
func (f *eventFeed) skipTo(seq uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.after = max(f.after, seq)
}

// unwanted reports whether the client does without an event, even if it may see it.
func (f *eventFeed) unwanted(vis *visibility, e state.Event) bool {
	if unit, is := directoryUnit(e); is {
		return f.ownOnly && unit != vis.Unit.Number
	}
	return e.Type == "fix" && f.idle.Load()
}

// takes reports whether the client may be told an event's number.
func (f *eventFeed) takes(seq uint64) bool {
	return f.provisional.Load() || !state.IsProvisionalEvent(seq)
}

// forPrograms marks the last frame, a provisional event, and gives it the number of the site's last event. So a
// program acts on it now, and still resumes where the site will go on. A message also comes as held.
func forPrograms(v *state.View, frames [][]byte, e state.Event, seen bool) ([][]byte, error) {
	var fields map[string]json.RawMessage
	last, err := v.LastCommittedEvent()
	if err = cmp.Or(err, json.Unmarshal(frames[len(frames)-1], &fields)); err != nil {
		return nil, err
	}
	fields["seq"], fields["provisional"] = strconv.AppendUint(nil, last, 10), json.RawMessage("true")
	marked, err := json.Marshal(fields)
	frames = frames[:len(frames)-1]
	if m, isMessage := e.Data.(state.Message); isMessage && seen {
		m.Seq = 0
		held, _ := encodeFrame(heldFrame{"held", wire.HeldMessage{Message: m}}) // a test encodes every frame
		frames = appendFrame(frames, held)
	}
	return append(frames, marked), err
}

func (f *eventFeed) begun() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.started
}

// next gives the messages of the next events that the client may see, and advances past them. more tells
// that further events may follow. It stops at until, since vis may be too old for later events. Only the
// connection's writer calls it.
func (f *eventFeed) next(h *hub, vis *visibility, until uint64) (frames [][]byte, more bool, err error) {
	f.mu.Lock()
	after := f.after
	f.mu.Unlock()
	var senders []fusion.Number
	var names []byte
	list, inMemory := h.eventsAfter(after, feedBatch)
	err = h.record.View(func(v *state.View) error {
		if !inMemory {
			if list, err = fromRecord(v, after); err != nil {
				return err
			}
		}
		for _, e := range list {
			if e.Seq > until {
				break
			}
			if f.unwanted(vis, e.Event) {
				after = e.Seq
				continue
			}
			seen, err := h.eventRules.seen(vis, v, e.Event)
			if err != nil {
				return err
			}
			// A client that may not see the whole event may still get its own part of a notice or an order.
			own, concerns, err := ownNoticeEvent(h.ownNotices, v, e.Event, vis.Unit.Number)
			if err != nil {
				return err
			}
			after = e.Seq
			before := len(frames)
			switch {
			case seen && e.Type == "contact" && h.masks.MasksFor(vis.Actor):
				frames = appendFrame(frames, frameOf(h.masks.MaskedEvent(vis.Actor, e.Event)))
			case seen:
				frames = appendFrame(frames, e.frame())
				if f.ownOnly {
					senders = appendSender(senders, e.Event)
				}
			case concerns:
				frames = appendFrame(frames, frameOf(own))
			default:
				frames = appendFrame(frames, f.ownOrderFrame(vis, e.Event))
			}
			if len(frames) > before && !f.takes(e.Seq) {
				if frames, err = forPrograms(v, frames, e.Event, seen); err != nil {
					return err
				}
			}
			// Note if a recent urgent event goes out, so that conn.probe checks that the client is alive.
			goesOut := len(frames) > before
			f.urgent = f.urgent || (goesOut && silentphone.Urgent(e.Event) && e.At > millisAgo(h, urgentAge))
		}
		if len(senders) > 0 {
			names, err = encodeFrame(unitsFrameOf(v, nil, senders))
		}
		return err
	})
	if err != nil {
		return nil, false, err
	}
	f.mu.Lock()
	f.after = after
	f.mu.Unlock()
	if wantsBatches := f.fixDelay > 0; wantsBatches && f.takes(after) { // a batch has only events
		frames = joinFrames(frames)
	}
	return append(appendFrame(nil, names), frames...), len(list) == feedBatch && after < until, nil
}

// joinFrames joins the messages of several events into one.
func joinFrames(frames [][]byte) (out [][]byte) {
	for len(frames) > 0 {
		n, size := 1, len(frames[0])
		for n < len(frames) && size+len(frames[n]) <= maxJoinedSize {
			size += len(frames[n])
			n++
		}
		if n == 1 {
			out = append(out, frames[0])
		} else {
			out = append(out, slices.Concat([]byte(`{"t":"events","events":[`), bytes.Join(frames[:n], []byte{','}), []byte(`]}`)))
		}
		frames = frames[n:]
	}
	return out
}

// ownOrderFrame gives the message that tells a client about an order to itself, or nil. It leaves out who
// else has confirmed: that may be hundreds a minute, and links may be thin.
func (f *eventFeed) ownOrderFrame(vis *visibility, e state.Event) []byte {
	own, is := ownOrderEvent(vis, e)
	if whole, isOrder := e.Data.(state.RollCall); isOrder && !is && f.sentOrders[whole.ID].Order != "" {
		own.Data, is = vis.UnlistedOrder(whole) // its end goes only to those who got it while it was open
	}
	r, _ := own.Data.(state.RollCall)
	if !is || reflect.DeepEqual(f.sentOrders[r.ID], r) {
		return nil
	}
	f.sentOrders[r.ID] = r
	return frameOf(own)
}

// appendFrame skips an event that isn't for the client or couldn't be encoded.
func appendFrame(frames [][]byte, f []byte) [][]byte {
	if f == nil {
		return frames
	}
	return append(frames, f)
}

// fromRecord reads events that the hub no longer keeps.
func fromRecord(v *state.View, after uint64) ([]encodedEvent, error) {
	events, err := v.Events(after, feedBatch)
	if fusion.ReasonOf(err) == "events_ahead" && !state.IsProvisionalEvent(after) {
		return nil, nil // this node is behind the one from which the client came
	}
	if err != nil {
		return nil, err
	}
	list := make([]encodedEvent, 0, len(events))
	for _, e := range events {
		list = append(list, newEncodedEvent(e))
	}
	return list, nil
}
