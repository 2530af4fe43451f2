package gb28181

import (
	"sync/atomic"
	"time"

	"github.com/pion/rtp"
)

// reorderBuffer puts the packets of one RTP stream in order and ignores other streams. It is for one
// goroutine.
type reorderBuffer struct {
	ssrc      uint32 // the SSRC agreed in the SDP; 0: none
	onPacket  func(p *rtp.Packet, gap bool)
	bad       *counters
	now       func() time.Time
	last      atomic.Int64 // time of the last packet, in Unix ns
	count     atomic.Uint64
	reception *reception // builds the reports to the sender; nil: none

	current     uint32 // the stream that is accepted now
	begun       bool
	lastArrival time.Time
	next        uint16 // the sequence number that is expected
	held        []heldPacket
	gap         bool // packets were lost before the next one
}

// heldPacket is a packet that came before its turn.
type heldPacket struct {
	packet rtp.Packet
	at     time.Time
}

const (
	maxHeld      = 32                    // packets that wait for a late one
	maxHoldTime  = 60 * time.Millisecond // how long they wait
	maxSeqJump   = 1000                  // a sequence number further ahead than this begins a new sequence
	maxMisorder  = 100                   // so does one that is this far behind
	halfSeqSpace = 1 << 15               // from this difference on, a sequence number counts as behind
	streamDead   = time.Second           // after this long without a packet another stream may take over
)

// push takes a packet as it arrived.
func (a *reorderBuffer) push(b []byte) {
	var p rtp.Packet
	if err := p.Unmarshal(b); err != nil {
		a.bad.rtp.Add(1)
		return
	}
	now := a.now()
	if !a.accepts(p.SSRC, now) {
		return
	}
	a.lastArrival = now
	a.last.Store(now.UnixNano())
	a.count.Add(1)
	if a.reception != nil {
		a.reception.countPacket(&p.Header, now)
	}
	ahead := p.SequenceNumber - a.next
	behind := -ahead // both distances wrap around at 16 bits
	newSequence := ahead >= maxSeqJump && behind >= maxMisorder
	switch {
	case !a.begun || newSequence:
		a.flush()
		a.gap = a.count.Load() > 1 // nothing is missing before the very first packet
		a.begun = true
		a.deliver(&p)
	case ahead == 0:
		a.deliver(&p)
	case ahead >= halfSeqSpace:
		return // too late, or repeated
	default:
		p.Payload = append([]byte(nil), p.Payload...)
		a.held = append(a.held, heldPacket{p, now})
	}
	a.release(now)
}

// accepts reports whether a packet's stream is accepted: the agreed one, or any other as long as the agreed
// one doesn't come.
func (a *reorderBuffer) accepts(ssrc uint32, now time.Time) bool {
	if a.begun && ssrc == a.current {
		return true
	}
	if a.begun && ssrc != a.ssrc && now.Sub(a.lastArrival) < streamDead {
		a.bad.foreign.Add(1)
		return false
	}
	if a.ssrc != 0 && ssrc != a.ssrc {
		a.bad.ssrc.Add(1)
	}
	a.current, a.begun = ssrc, false
	a.held = a.held[:0]
	return true
}

func (a *reorderBuffer) deliver(p *rtp.Packet) {
	a.next = p.SequenceNumber + 1
	a.onPacket(p, a.gap)
	a.gap = false
}

// release passes on waiting packets whose turn has come, or whose predecessors are given up.
func (a *reorderBuffer) release(now time.Time) {
	for len(a.held) > 0 {
		first := 0
		for i := range a.held {
			if a.held[i].packet.SequenceNumber-a.next < a.held[first].packet.SequenceNumber-a.next {
				first = i
			}
		}
		h := a.held[first]
		ahead := h.packet.SequenceNumber - a.next
		// Keep waiting for a missing packet while there is room and time.
		predecessorMissing := ahead != 0 && ahead < halfSeqSpace
		if predecessorMissing && len(a.held) < maxHeld && now.Sub(a.held[0].at) < maxHoldTime {
			return
		}
		a.held = append(a.held[:first], a.held[first+1:]...)
		if ahead >= halfSeqSpace {
			continue // repeated
		}
		if ahead != 0 {
			a.bad.lost.Add(uint64(ahead))
			a.gap = true
		}
		a.deliver(&h.packet)
	}
}

// flush passes on all waiting packets, by giving release a time at which every wait is over.
func (a *reorderBuffer) flush() {
	for len(a.held) > 0 {
		n := len(a.held)
		a.release(a.lastArrival.Add(time.Hour))
		if len(a.held) == n {
			return
		}
	}
}
