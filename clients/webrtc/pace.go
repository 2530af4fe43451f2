package webrtc

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
)

// When a client's link is congested, its bandwidth gets a limit (0: none), and pictures wait in a queue that
// the pacer empties at that rate. A pane is the state of one slot on which the client watches.

const (
	paceEvery        = 5 * time.Millisecond
	paceBurst        = 20 * time.Millisecond  // this much of the client's rate may be sent without a pause
	maxQueueDelay    = 400 * time.Millisecond // pictures that would wait so long are dropped for a key frame
	backlogWindow    = 1500 * time.Millisecond
	backlogThreshold = 300 * time.Millisecond // a delay that stays above this for a whole window means that too much is sent
	initialQueueSize = 64                     // packets
	maxQueueSize     = 1024                   // packets; the largest key frame that is kept has 700
)

// picturePacket is a numbered packet of a picture on its way to a client.
type picturePacket struct {
	slot       uint8
	codec      video.Codec
	marker     bool
	isRTX      bool // a retransmission
	inKeyFrame bool // part of a key frame
	seq        uint16
	time       uint32
	payload    []byte // in the queue, a buffer that later packets reuse
}

// queue has the packets that wait because the client's link has a limit, so that pictures don't fill a
// modem's buffer in front of speech. Session.outMu guards it.
type queue struct {
	ring         []picturePacket
	head, length int
	octets       int
	nextSend     time.Time // when the next packet may be sent
	scheduled    bool      // the server's pacer handles it

	// The shortest delay of pictures other than key frames, in this backlogWindow and the last; 0: there were
	// none.
	minDelay, lastMinDelay time.Duration
	windowStart            time.Time
}

func (q *queue) at(i int) *picturePacket { return &q.ring[(q.head+i)%len(q.ring)] }

// add queues a copy of a packet. A retransmission goes to the front, and only once. It returns false if there
// is no room.
func (q *queue) add(e picturePacket) bool {
	if q.length == len(q.ring) && !q.grow() {
		return false
	}
	index := q.length
	if e.isRTX {
		for i := 0; i < q.length && q.at(i).isRTX; i++ {
			if o := q.at(i); o.slot == e.slot && o.seq == e.seq {
				return true
			}
		}
		q.head = (q.head + len(q.ring) - 1) % len(q.ring) // one step back, to make room at the front
		index = 0
	}
	q.length++
	q.octets += len(e.payload)
	o := q.at(index)
	e.payload = append(o.payload[:0], e.payload...)
	*o = e
	return true
}

func (q *queue) grow() bool {
	if len(q.ring) == maxQueueSize {
		return false
	}
	ring := make([]picturePacket, max(initialQueueSize, 2*len(q.ring)))
	for i := range q.length {
		ring[i] = *q.at(i)
	}
	q.ring, q.head = ring, 0
	return true
}

func (q *queue) pop() {
	q.octets -= len(q.at(0).payload)
	q.head, q.length = (q.head+1)%len(q.ring), q.length-1
}

// filter drops all packets for which f is false.
func (q *queue) filter(f func(*picturePacket) bool) {
	kept := 0
	for i := range q.length {
		e := q.at(i)
		if !f(e) {
			q.octets -= len(e.payload)
			continue
		}
		o := q.at(kept)
		*o, *e = *e, *o // a swap, so that each entry still has a payload buffer of its own
		kept++
	}
	q.length = kept
}

// maySend reports whether a packet may be sent now. A pause earns at most paceBurst of credit.
func (q *queue) maySend(now time.Time) bool {
	if earliest := now.Add(-paceBurst); q.nextSend.Before(earliest) {
		q.nextSend = earliest
	}
	return !q.nextSend.After(now)
}

// noteSent delays the next packet by the time that this one takes at the rate (bit/s).
func (q *queue) noteSent(octets int, rate uint64) {
	q.nextSend = q.nextSend.Add(time.Duration(uint64(octets) * 8 * uint64(time.Second) / rate))
}

// drainTime gives the time that the waiting packets will take.
func (q *queue) drainTime(rate uint64) time.Duration {
	return time.Duration(uint64(q.octets) * 8 * uint64(time.Second) / rate)
}

// endWindow starts a new backlogWindow if it is time. It reports whether backlogged has changed.
func (q *queue) endWindow(now time.Time) (changed bool) {
	if now.Sub(q.windowStart) < backlogWindow {
		return false
	}
	was := q.backlogged()
	q.lastMinDelay, q.minDelay, q.windowStart = q.minDelay, 0, now
	return was != q.backlogged()
}

func (q *queue) backlogged() bool { return q.lastMinDelay > backlogThreshold }

// videoRate gives the bit rate that is left for pictures beside speech; never 0.
func (e *bandwidthEstimator) videoRate() uint64 {
	if e.limit == 0 {
		return maxLimit
	}
	return max(e.limit-min(speechReserve, e.limit/2), 1)
}

// isPacing reports whether packets may have to wait. Session.outMu is held.
func (v *VideoSession) isPacing() bool { return v.bandwidth.limit != 0 || v.queue.length > 0 }

// admitToQueue reports whether a packet may join the queue. After the queue was full (awaitsKey), a slot
// accepts nothing until a key frame. That key frame, or one that would wait too long, replaces the slot's
// waiting pictures. Session.outMu is held.
func (v *VideoSession) admitToQueue(slot int, p *video.Packet, newPicture bool) bool {
	pn := &v.panes[slot]
	if !newPicture {
		return !pn.awaitsKey
	}
	wait := v.queue.drainTime(v.bandwidth.videoRate())
	pn.inKeyFrame = p.Codec.Begins(p.Payload) // whether the packet begins a key frame
	if !pn.inKeyFrame {
		if q := &v.queue; q.minDelay == 0 || wait < q.minDelay {
			q.minDelay = max(wait, 1) // 0 would mean that there was no picture
		}
		return !pn.awaitsKey
	}
	if pn.awaitsKey || wait > maxQueueDelay {
		v.dropQueued(slot, keepUnfinished)
		pn.awaitsKey = false
	}
	return true
}

// enqueue queues a numbered packet. If the queue is full, the slot's pictures are dropped until the next key
// frame. Session.outMu is held.
func (v *VideoSession) enqueue(e picturePacket) {
	q := &v.queue
	if !q.add(e) {
		if !e.isRTX {
			v.dropQueued(int(e.slot), keepUnfinished)
			v.panes[e.slot].awaitsKey = true
		}
		return
	}
	if !q.scheduled {
		q.scheduled = true
		v.session.server.pacer.add(v)
	}
}

// Values for the argument dropAll of dropQueued.
const keepUnfinished, dropEverything = false, true

// dropQueued drops a slot's waiting packets. Unless dropAll is set, it keeps retransmissions and the rest of a
// half-sent picture. The dropped sequence numbers are used again, since nothing was encrypted with them.
// Session.outMu is held.
func (v *VideoSession) dropQueued(slot int, dropAll bool) {
	pn := &v.panes[slot]
	highestKept := pn.sentSeq // the highest number that was sent or stays in the queue
	v.queue.filter(func(e *picturePacket) bool {
		if int(e.slot) != slot {
			return true
		}
		finishesPicture := pn.midPicture && e.time == pn.sentTime
		stillNeeded := e.isRTX || finishesPicture
		if dropAll || !stillNeeded {
			return false
		}
		if !e.isRTX && int16(e.seq-highestKept) > 0 {
			highestKept = e.seq
		}
		return true
	})
	for n := pn.highestSeq; n != highestKept; n-- {
		// usedSeqs is a ring of bits for the last sentBits numbers. Once n is given back, its bit stands for
		// n-sentBits again, which may have been sent and so counts as used.
		pn.usedSeqs[n%sentBits/64] |= 1 << (n % 64)
	}
	pn.highestSeq, pn.offsetsSet = highestKept, false // the next packet continues the numbering after highestKept
}

// keyFrameQueued reports whether a key frame is already on its way to a slot. Session.outMu is held.
func (v *VideoSession) keyFrameQueued(slot int) bool {
	for i := range v.queue.length {
		if e := v.queue.at(i); e.inKeyFrame && int(e.slot) == slot {
			return true
		}
	}
	return false
}

// sendDue sends the packets whose time has come. It reports whether more wait.
func (v *VideoSession) sendDue(w *sendBuffers, now time.Time) (sent, failed int, more bool) {
	x, q := v.session, &v.queue
	x.outMu.Lock()
	defer x.outMu.Unlock()
	if !x.ready {
		q.length = 0 // the session can no longer send
	}
	for q.length > 0 && q.maySend(now) {
		e := q.at(0)
		payloadEnd := videoHeaderRoom + copy(w.plain[videoHeaderRoom:], e.payload)
		if added := v.encryptIntoBatch(w, payloadEnd, e, now); added {
			sent++
		}
		q.pop()
		if w.batch.Full() {
			failed += w.batch.Flush()
		}
	}
	if q.length > 0 {
		return sent, failed, true
	}
	q.scheduled, q.octets = false, 0
	if v.bandwidth.limit == 0 {
		q.ring = nil // free the buffers, since nothing waits without a limit
	}
	return sent, failed, false
}

// viewsNeedingKeyFrame lists the views that need a key frame because their pictures had no room.
// Session.outMu is held.
func (v *VideoSession) viewsNeedingKeyFrame() (views []*video.View) {
	for i := range v.panes {
		if pn := &v.panes[i]; pn.awaitsKey && pn.screen != nil && v.queue.drainTime(v.bandwidth.videoRate()) < maxQueueDelay {
			if view := pn.screen.view.Load(); view != nil {
				views = append(views, view)
			}
		}
	}
	return views
}

// pacer is the clock for all sessions with waiting packets. It stops when there are none.
type pacer struct {
	woken  chan struct{}
	mu     sync.Mutex
	added  []*VideoSession
	active []*VideoSession // for the pacer's goroutine only
}

func (p *pacer) add(v *VideoSession) {
	p.mu.Lock()
	p.added = append(p.added, v)
	p.mu.Unlock()
	jobs.Poke(p.woken)
}

// pace runs the pacer until ctx ends.
func (s *Server) pace(ctx context.Context) {
	clock := jobs.NewTicker(ctx, paceEvery)
	for waiting := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-s.pacer.woken:
			waiting = true
		case <-clock.NextIf(waiting):
			waiting = s.sendAllDue(s.cfg.Now())
		}
	}
}

// sendAllDue calls sendDue for every scheduled session. It reports whether packets still wait anywhere.
func (s *Server) sendAllDue(now time.Time) bool {
	p := &s.pacer
	p.mu.Lock()
	p.active = append(p.active, p.added...)
	clear(p.added)
	p.added = p.added[:0]
	p.mu.Unlock()
	w := s.batches.get()
	sent, failed := 0, 0
	p.active = slices.DeleteFunc(p.active, func(v *VideoSession) bool {
		n, refused, more := v.sendDue(w, now)
		sent, failed = sent+n, failed+refused
		return !more
	})
	failed += w.batch.Flush()
	s.batches.put(w)
	s.count.pictures.Add(uint64(sent - failed))
	s.count.sendErrors.Add(uint64(failed))
	return len(p.active) > 0
}
