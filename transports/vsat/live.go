package vsat

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
)

const (
	liveSize         = 1100 // octets of a datagram
	maxLiveQueueTime = 250 * time.Millisecond
	maxUnreadLive    = 64
	ackRoom          = 140                      // room that a packet keeps for an acknowledgement
	liveOverhead     = headerSize + tagSize + 8 // overhead of a datagram in its own packet, without IP and UDP
	usualLiveSize    = 120                      // usual datagram in octets: 60 ms at 16 kbit/s
	liveShare        = 2                        // speech may use at most 1/liveShare of the rate
	livePack         = 60 * time.Millisecond    // speech per datagram; long, because each datagram is expensive
	slowLinkRate     = 256_000                  // bit/s below which a datagram holds twice as much
	minLiveRate      = 32_000                   // bit/s that speech may use despite liveShare, up to 4/5 of the rate
)

// live handles the live datagrams of a session. They are never asked for again. Instead, every few datagrams are
// followed by a repair: their XOR, from which the receiver can recover one that was lost.
type live struct {
	out     [][]byte // waiting to be sent
	octets  int
	next    uint64 // sequence number of the next datagram
	encoder repairEncoder
	repeats repeater
	decoder repairDecoder
	in      [][]byte // waiting for a reader
	dropped uint64   // dropped here for lack of room
}

// push queues a datagram. If too much is waiting, it drops the oldest ones.
func (l *live) push(datagram []byte, rate int64) {
	l.out = append(l.out, slices.Clone(datagram))
	l.octets += len(datagram) + liveOverhead
	for len(l.out) > 1 && airTime(l.octets, rate) > maxLiveQueueTime {
		l.octets -= len(l.out[0]) + liveOverhead
		l.out[0] = nil
		l.out = l.out[1:]
		l.dropped++
	}
}

// waiting reports whether there is anything to send.
func (l *live) waiting(now time.Time) bool {
	due := l.encoder.due()
	return len(l.out) > 0 || isDue(due, now)
}

// nextRepairAt returns when a repair will be due, or zero if none will or one is due already.
func (l *live) nextRepairAt(now time.Time) time.Time {
	if due := l.encoder.due(); due.After(now) {
		return due
	}
	return time.Time{}
}

// write adds datagrams to a packet as long as they fit. A repair gets a packet without them, or it could be
// lost together with them.
func (l *live) write(now time.Time, b []byte, room int, rate int64) []byte {
	if due := l.encoder.due(); !due.IsZero() && (!due.After(now) || l.encoder.count >= datagramsPerRepair) {
		return l.encoder.write(b)
	}
	if len(l.out) > 0 { // repeats come first, so that the listener gets the datagrams in order
		b = l.repeats.write(now, b, room-l.octets, rate)
	}
	for first := true; len(l.out) > 0 && l.encoder.count < datagramsPerRepair; first = false {
		d := l.out[0]
		const kindAndLength = 4 // octets, at most
		if !first && len(b)+len(d)+uvarintSize(l.next)+kindAndLength > room {
			break // the first one always fits: the profile allows for it
		}
		b = binary.AppendUvarint(append(b, chunkLive), l.next)
		b = append(binary.AppendUvarint(b, uint64(len(d))), d...)
		l.encoder.add(now, l.next, d)
		l.repeats.add(now, l.next, d)
		l.next++
		l.octets -= len(d) + liveOverhead
		l.out[0] = nil
		l.out = l.out[1:]
	}
	return b
}

// handleChunk handles a received datagram or repair. Without a reader only the latest ones are kept.
func (l *live) handleChunk(c *chunk) {
	for _, d := range l.decoder.take(c) {
		l.keep(d)
	}
}

// putUnprotected queues a copy of a received datagram that no repair covers.
func (l *live) putUnprotected(d []byte) {
	if len(d) > 0 {
		l.keep(slices.Clone(d))
	}
}

func (l *live) keep(d []byte) {
	l.in = append(l.in, d)
	if len(l.in) > maxUnreadLive {
		l.in[0] = nil
		l.in = l.in[1:]
		l.dropped++
	}
}

// liveProfile says what speech may use at the present rate. Overhead includes the repairs for datagrams of
// the usual length.
func (s *session) liveProfile() bearer.Live {
	rate, pack := s.rate.current, livePack
	if rate < slowLinkRate {
		pack *= 2
	}
	return bearer.Live{
		Rate: max(rate/liveShare, min(rate*4/5, minLiveRate)), Size: min(liveSize, s.maxLength()-liveOverhead-ackRoom),
		Pack: pack, Overhead: s.overhead + liveOverhead + (s.overhead+liveOverhead+usualLiveSize)/datagramsPerRepair,
		Pictures: s.overhead + picturesOverhead,
	}
}

// receive returns the oldest received datagram, or nil.
func (l *live) receive() []byte {
	if len(l.in) == 0 {
		return nil
	}
	d := l.in[0]
	l.in[0] = nil
	l.in = l.in[1:]
	return d
}
