package webrtc

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	maxSlots  = 32
	opusClock = 48000
	// opusFrame is the timestamp step when nothing better is known: 20 ms.
	opusFrame = opusClock / 50
	// maxJump is the largest gap in the talker's numbering that is passed on as a loss; a larger one counts
	// as a new beginning.
	maxJump = 500
	// pauseThreshold is the pause after which the talker's timestamp is compared with the clock.
	pauseThreshold = 200 * time.Millisecond
)

// slot is one receive stream of the page. It is always the same RTP stream, whoever talks: sequence numbers
// without a gap, and timestamps that follow the clock.
type slot struct {
	ssrc uint32
	pt   uint8
	mid  string

	busy  bool
	gen   uint32 // counts the streams on this slot: a handle with another number is outdated
	info  voice.Info
	freed time.Time

	started    bool   // the stream has sent a packet
	seqOff     uint16 // out = in + seqOff
	timeOff    uint32
	inSeq      uint16 // the stream's highest number
	inTime     uint32
	arrived    time.Time
	highestSeq uint16    // sent so far
	sentMask   uint64    // bit i: highestSeq-i was sent
	highestTS  uint32    // sent so far
	anchor     time.Time // the moment at which the timestamp was anchorTS
	anchorTS   uint32

	pack *packer // nil: packets go out as they come

	packets, octets uint32 // for sender reports
	reported        uint32 // packets at the last report
}

// handleOf packs a slot's index and generation into the handle that the voice switch gives back.
func handleOf(index int, gen uint32) int { return int(gen)<<8 | index }

// slotOf gives the index from a handle.
func slotOf(handle int) int { return handle & 0xFF }

func (t *slot) owns(handle int) bool {
	return t.busy && t.gen == uint32(handle>>8)&genMask
}

const genMask = 1<<22 - 1 // so that a handle fits into 31 bits, and into int everywhere

func (t *slot) assign(info voice.Info) {
	t.busy, t.info, t.started = true, info, false
	if t.pack != nil {
		t.pack.count = 0 // drop the frames of a stream that lost this slot
	}
	t.gen = (t.gen + 1) & genMask
}

// clock gives the timestamp for a moment.
func (t *slot) clock(now time.Time) uint32 {
	return t.anchorTS + uint32(int64(now.Sub(t.anchor))*(opusClock/1000)/int64(time.Millisecond))
}

// stamp gives a packet its sequence number, timestamp and marker. ok is false if the number was used already:
// under one key and SSRC that must never happen twice.
func (t *slot) stamp(p *voice.Packet, now time.Time) (seq uint16, ts uint32, marker, ok bool) {
	marker = p.Marker
	switch jump := int16(p.Seq - t.inSeq); {
	case !t.started:
		t.begin(p, now)
		marker = true
	case jump > maxJump || jump < -maxJump:
		t.begin(p, now)
		marker = true
	case jump > 0:
		t.advanceOverPause(p)
		t.inSeq, t.inTime, t.arrived = p.Seq, p.Time, p.Arrived
	}
	seq, ts = p.Seq+t.seqOff, p.Time+t.timeOff
	if !t.markSent(seq) {
		return 0, 0, false, false
	}
	if int32(ts-t.highestTS) > 0 {
		t.highestTS = ts
	}
	return seq, ts, marker, true
}

// begin maps the talker's numbering to the slot's: the next sequence number, and the present time.
func (t *slot) begin(p *voice.Packet, now time.Time) {
	ts := t.clock(now)
	frames := uint32(1)
	if t.pack != nil {
		frames = uint32(t.pack.maxFrames)
	}
	if next := t.highestTS + frames*opusFrame; int32(ts-next) < 0 {
		ts = next
	}
	t.started = true
	t.seqOff, t.timeOff = t.highestSeq+1-p.Seq, ts-p.Time
	t.inSeq, t.inTime, t.arrived = p.Seq, p.Time, p.Arrived
}

// advanceOverPause advances the timestamps if the talker's stood still during a pause. If arrival times and
// timestamps differ, a browser keeps the difference as delay.
func (t *slot) advanceOverPause(p *voice.Packet) {
	wall := p.Arrived.Sub(t.arrived)
	if wall < pauseThreshold || wall > time.Hour {
		return
	}
	passed := uint32(int64(wall) * (opusClock / 1000) / int64(time.Millisecond))
	if advanced := int32(p.Time - t.inTime); int64(advanced) < int64(passed)/2 {
		t.timeOff += passed - uint32(advanced)
	}
}

// markSent marks a sequence number as sent. It is false if it was sent already or is too old to tell.
func (t *slot) markSent(seq uint16) bool {
	ahead := int16(seq - t.highestSeq)
	switch {
	case ahead > 0:
		t.sentMask = t.sentMask<<uint(ahead) | 1
		t.highestSeq = seq
		return true
	case ahead <= -64 || t.sentMask&(1<<uint(-ahead)) != 0:
		return false
	}
	t.sentMask |= 1 << uint(-ahead)
	return true
}

// lessUrgent compares streams: emergency first, then precedence.
func lessUrgent(a, b *voice.Info) bool {
	if a.Emergency != b.Emergency {
		return b.Emergency
	}
	return a.Precedence > b.Precedence // a greater value is less urgent
}

// pickSlot finds a slot for a stream: the one that was free the longest, else the least urgent one if it is less
// urgent than the new stream. It gives -1 if there is none.
func pickSlot(slots []slot, info *voice.Info) (index int, stolen bool) {
	free, least := -1, -1
	for i := range slots {
		t := &slots[i]
		switch {
		case !t.busy && (free < 0 || t.freed.Before(slots[free].freed)):
			free = i
		case t.busy && (least < 0 || lessUrgent(&t.info, &slots[least].info)):
			least = i
		}
	}
	if free >= 0 {
		return free, false
	}
	if least >= 0 && lessUrgent(&slots[least].info, info) {
		return least, true
	}
	return -1, false
}

// sink is a listener of the voice switch. All sinks of a session share its slots.
type sink struct {
	session *Session
	name    string
}

func (k *sink) Outlet() voice.Outlet { return k.session.server }
func (k *sink) Format() codec.Params { return formatOf(k.session.offer.ptime) }
func (k *sink) SingleStream() bool   { return false }
func (k *sink) String() string       { return k.name }

// Begin puts a stream on a slot. The low 8 bits of the handle are the slot.
func (k *sink) Begin(info voice.Info) (handle int, ok bool) {
	x := k.session
	x.slotMu.Lock()
	defer x.slotMu.Unlock()
	if x.closed.Load() {
		return 0, false
	}
	x.outMu.Lock()
	i, stolen := pickSlot(x.slots, &info)
	if i < 0 {
		x.outMu.Unlock()
		x.server.count.full.Add(1)
		return 0, false
	}
	t := &x.slots[i]
	t.assign(info)
	handle = handleOf(i, t.gen)
	x.outMu.Unlock()
	if stolen {
		x.server.count.stolen.Add(1)
	}
	x.events.Slot(i, &info)
	return handle, true
}

// End frees the slot, unless a more urgent stream has taken it.
func (k *sink) End(_ voice.Info, handle int) {
	x := k.session
	x.slotMu.Lock()
	defer x.slotMu.Unlock()
	i, now := slotOf(handle), x.server.cfg.Now()
	w := x.server.batches.get()
	defer x.server.batches.put(w)
	x.outMu.Lock()
	if i >= len(x.slots) || !x.slots[i].owns(handle) {
		x.outMu.Unlock()
		return
	}
	t := &x.slots[i]
	if t.pack != nil {
		x.flushPacker(w, t, now)
	}
	t.busy, t.info, t.freed = false, voice.Info{}, now
	x.outMu.Unlock()
	w.batch.flush()
	if !x.closed.Load() {
		x.events.Slot(i, nil)
	}
}
