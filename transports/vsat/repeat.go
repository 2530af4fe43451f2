package vsat

import (
	"slices"
	"time"
)

// One XOR can't repair several losses in a row, and those cost a syllable. So on a fast link a packet also repeats the
// datagrams before its own, as in RFC 2198. A repeat is a repair of a single datagram, which every release reads.

const (
	repeatFor     = 200 * time.Millisecond // an older datagram would come too late
	repeatShare   = 16                     // repeats use at most 1/repeatShare of the rate
	minRepeatRate = 1_000_000              // bit/s
	maxRepeated   = liveSize / 3           // octets; a packet has no room for a run of longer datagrams
)

// repeater holds the datagrams that were sent lately, the oldest first.
type repeater struct {
	recent []repeat
	chunks []byte // those of recent, one after the other
	single repairEncoder
}

type repeat struct {
	sentAt time.Time
	octets int
}

func (r *repeater) add(now time.Time, sequence uint64, datagram []byte) {
	if len(datagram) > maxRepeated {
		return
	}
	for len(r.recent) > 0 && (now.Sub(r.recent[0].sentAt) > repeatFor || len(r.chunks) > 2*liveSize) {
		r.chunks = slices.Delete(r.chunks, 0, r.recent[0].octets)
		r.recent = slices.Delete(r.recent, 0, 1)
	}
	before := len(r.chunks)
	r.single.add(now, sequence, datagram)
	r.chunks = r.single.write(r.chunks)
	r.recent = append(r.recent, repeat{now, len(r.chunks) - before})
}

// write adds the latest datagrams to a packet, as far as its room and the rate allow.
func (r *repeater) write(now time.Time, b []byte, room int, rate int64) []byte {
	if len(r.recent) == 0 || rate < minRepeatRate {
		return b
	}
	earned := now.Sub(r.recent[len(r.recent)-1].sentAt).Seconds() * float64(rate) / 8 / repeatShare
	allowed, octets := min(room-len(b), int(min(earned, liveSize))), 0
	for _, x := range slices.Backward(r.recent) {
		if octets+x.octets > allowed || now.Sub(x.sentAt) > repeatFor {
			break
		}
		octets += x.octets
	}
	return append(b, r.chunks[len(r.chunks)-octets:]...)
}
