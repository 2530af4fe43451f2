package intersite

import (
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// This file reserves bandwidth on a link for the calls that are routed over it, and packs a call's speech. Calls
// compete with the groups' bursts for the rungs of the same ladder (ladder.go).

// Rung is one of the codings that a call steps down through, as a burst does. A larger one needs less room.
type Rung uint8

// A call is always coded again to fit its route, and only in Opus, since no site on the way can change the coding.
const (
	BestRung  = Rung(passThrough + 1)
	worstRung = Rung(lowestOpusRung)
)

func (r Rung) bounded() Rung { return min(max(r, BestRung), worstRung) }

// Format returns the coding.
func (r Rung) Format() codec.Params { return ladder[r.bounded()] }

// packTime returns how much speech a datagram holds. At a low rate its overhead exceeds its content.
func (r Rung) packTime() time.Duration {
	if r.bounded() > BestRung+1 {
		return 2 * shortPackTime
	}
	return shortPackTime
}

// sealSize is how many octets a routed datagram's body has besides its speech.
const sealSize = 17

// cost returns the bit rate of a call in its fullest second.
func (r Rung) cost(l bearer.Live) int64 {
	l.Overhead += routedHeaderSize + sealSize
	return peakRate(streamRate(l, r.packTime(), int64(r.Format().Bitrate)), r.packTime())
}

const (
	callSilence = 3 * time.Second // a call that has sent nothing for so long has ended, or goes another way
	// maxCalls only bounds a link's memory. The sites at a call's ends limit their calls, and tell the caller.
	maxCalls = 1024
)

type callKey struct {
	from fusion.Site
	line uint64
}

// passingCall is one direction of a call on a link.
type passingCall struct {
	demand
	sentAt time.Time
}

// route sends a routed datagram, and lowers its Rung to what fits this link. It returns false if the link has no room
// for the call.
func (s *outbound) route(r Routed, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !r.NoWay {
		call := s.callOf(callKey{r.From, r.Line}, now)
		if call == nil || call.rung == notLive {
			s.dropped.Add(1)
			return false
		}
		r.Rung = max(r.Rung, Rung(call.rung))
	}
	const isControl = false
	s.emit(r.encode(), now, isControl) // the ends repeat what matters
	return true
}

// callOf returns a call, and makes room for a new one. It returns nil if there are too many. s.mu is held.
func (s *outbound) callOf(key callKey, now time.Time) *passingCall {
	if call := s.calls[key]; call != nil {
		call.sentAt = now
		return call
	}
	if len(s.calls) == maxCalls {
		return nil
	}
	s.burstCount++
	s.calls[key] = &passingCall{sentAt: now,
		demand: demand{rank: rank{precedence: fusion.Routine}, arrival: s.burstCount, best: int(BestRung), isCall: true}}
	s.reassign(now)
	s.session.post(event{}) // a resting link must wake, to notice a failure
	return s.calls[key]
}

// callDemands forgets the calls that have ended, and returns what the others need. s.mu is held.
func (s *outbound) callDemands(now time.Time) (all []*demand) {
	maps.DeleteFunc(s.calls, func(_ callKey, c *passingCall) bool { return now.Sub(c.sentAt).Abs() > callSilence })
	for _, c := range s.calls {
		all = append(all, &c.demand)
	}
	return all
}

// CallPacker gathers the speech of a call into datagrams. It isn't safe for concurrent use.
type CallPacker struct {
	numbers numbering
	pack    packer
}

// maxCallDatagram limits the speech in one datagram, in octets. Every live bearer carries that.
const maxCallDatagram = 400

// Add adds a packet, and calls emit with each datagram that is ready. emit must not keep it.
func (c *CallPacker) Add(p *voice.Packet, r Rung, emit func([]byte)) {
	numbered := *p
	numbered.Seq, numbered.Time = c.numbers.renumber(p)
	c.pack.size, c.pack.maxHeld = maxCallDatagram, r.packTime()
	c.pack.add(&numbered, p.Arrived, emit)
}

// Flush emits the packets that wait for more.
func (c *CallPacker) Flush(emit func([]byte)) { c.pack.flush(emit) }

// UnpackCall calls push with each packet in a datagram of a CallPacker.
func UnpackCall(d []byte, now time.Time, push func(*voice.Packet)) error {
	_, err := decodeSpeech(d, func(h header, payload []byte) {
		if h.codec == codec.Opus {
			push(&voice.Packet{Codec: h.codec, Marker: h.marker, Seq: h.seq, Time: h.time, Payload: payload, Arrived: now})
		}
	})
	return err
}
