package intersite

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// ladder lists the codings of speech for a neighbour, the best first (see DESIGN.md). Each entry is a rung.
// Legs with equal Params share one encoder, on whatever link. A burst that doesn't fit on the last rung isn't
// sent live, and comes as a recording.
var ladder = [...]codec.Params{
	// Opus as the talker sends it; other codecs are converted to a similar quality.
	{ID: codec.Opus, Bitrate: 16_000},
	{ID: codec.Opus, Bitrate: 24_000, Limit: true},
	{ID: codec.Opus, Bitrate: 12_000, Limit: true},
	// Costs hardly more than the next rung if datagrams have much overhead, but is much clearer.
	{ID: codec.Opus, Bitrate: 8_000, Limit: true},
	{ID: codec.Opus, Bitrate: 6_000, Limit: true},
	{ID: codec.Codec2, Bitrate: 2_400, Limit: true}, // only if both sites have the Codec2 programs
}

const (
	passThrough    = 0           // Opus isn't coded again
	notLive        = len(ladder) // not sent live
	lowestRung     = notLive - 1
	lowestOpusRung = notLive - 2 // the last rung with Opus
	usualOpusRate  = 24_000      // lowest rate in bit/s that a talker's Opus is assumed to have
)

// rank orders bursts by urgency.
type rank struct {
	emergency  bool
	precedence fusion.Precedence
}

func (a rank) above(b rank) bool {
	if a.emergency != b.emergency {
		return a.emergency
	}
	return a.precedence.Above(b.precedence)
}

// demand is what one burst needs of the link, and what it gets.
type demand struct {
	rank
	arrival int   // order of arrival
	rate    int64 // bit/s of its packets as they arrive
	best    int   // the best rung that it may get
	isCall  bool  // it is a call that is routed over this link, and has the costs of a Rung
	rung    int   // the result of assignRungs
}

// assignRungs gives each burst the best rung that fits, down to lastRung. Less urgent bursts step down first,
// and among equals the one on the best rung. If not all fit even on lastRung, the least urgent aren't sent,
// and among equals the latest. lastRung is the lowest rung that both sites can decode.
func assignRungs(l bearer.Live, lastRung int, bursts []*demand) {
	slices.SortStableFunc(bursts, func(a, b *demand) int {
		switch {
		case a.above(b.rank):
			return -1
		case b.above(a.rank):
			return 1
		}
		return cmp.Compare(a.arrival, b.arrival)
	})
	sendable := countSendable(l, lastRung, bursts)
	for _, d := range bursts[sendable:] {
		d.rung = notLive
	}
	for _, d := range bursts[:sendable] {
		d.rung = d.best
	}
	for sendable > 0 && !fits(l, bursts[:sendable]) {
		if stepDown(lastRung, bursts[:sendable]) {
			continue
		}
		if !slices.ContainsFunc(bursts[:sendable], func(d *demand) bool { return d.isCall }) {
			break
		}
		sendable-- // a burst needs more than countSendable has counted
		bursts[sendable].rung = notLive
		for _, d := range bursts[:sendable] {
			d.rung = d.best
		}
	}
}

// countSendable returns how many of the first bursts fit on their lowest rungs.
func countSendable(l bearer.Live, lastRung int, bursts []*demand) int {
	left, streams := l.Rate-controlRate(l), 0
	for i, d := range bursts {
		if d.isCall {
			left -= Rung(min(lastRung, int(worstRung))).cost(l)
		} else {
			left, streams = left-rungCost(l, lastRung), streams+1
		}
		if left < 0 || streams > maxStreams {
			return i
		}
	}
	return len(bursts)
}

// maxStreams limits the groups' bursts to a neighbour, whatever the link could carry. Calls don't count.
const maxStreams = 64

// stepDown lowers one of the least urgent bursts, and returns false if none can be lowered. The bursts must
// be sorted, most urgent first.
func stepDown(lastRung int, bursts []*demand) bool {
	var found *demand
	for _, d := range slices.Backward(bursts) {
		if d.rung >= lastRung || (d.isCall && d.rung >= int(worstRung)) {
			continue // it can't go lower; a call never gets Codec2
		}
		if found != nil && d.above(found.rank) {
			break
		}
		if found == nil || d.rung < found.rung {
			found = d
		}
	}
	if found != nil {
		found.rung++
	}
	return found != nil
}

// fits reports whether the link can carry all bursts and the control messages.
func fits(l bearer.Live, bursts []*demand) bool {
	left := l.Rate - controlRate(l)
	for _, d := range bursts {
		left -= d.cost(l)
	}
	return left >= 0
}

// capacity returns how many bursts fit on the last rung.
func capacity(l bearer.Live, lastRung int) int {
	return int(min(max(l.Rate-controlRate(l), 0)/rungCost(l, lastRung), maxStreams))
}

// cost returns the bit rate of a burst on its rung.
func (d *demand) cost(l bearer.Live) int64 {
	if d.isCall {
		return Rung(d.rung).cost(l)
	}
	if d.rung == passThrough {
		return streamRate(l, packTime(l, passThrough), max(d.rate, usualOpusRate))
	}
	return rungCost(l, d.rung)
}

func rungCost(l bearer.Live, rung int) int64 {
	return streamRate(l, packTime(l, rung), int64(ladder[rung].Bitrate))
}

// packTime returns how much speech a datagram holds. On the lowest rung it is twice as much, because there a
// datagram's overhead exceeds its content.
func packTime(l bearer.Live, rung int) time.Duration {
	d := max(l.Pack, voice.FrameTime)
	if rung == lowestRung {
		return 2 * d
	}
	return d
}

// controlRate returns the bit rate that is reserved for control messages: one a second about a burst on the
// air.
func controlRate(l bearer.Live) int64 { return int64(typicalControlSize+l.Overhead) * 8 }

const (
	typicalControlSize = 100     // octets
	impossibleRate     = 1 << 40 // more bit/s than any link has
)

// streamRate returns a stream's bit rate on the link with all overhead, given the duration of speech in each
// datagram and the codec's bit rate.
func streamRate(l bearer.Live, perDatagram time.Duration, payloadRate int64) int64 {
	packet := 1 + payloadRate/8/packetsPerSecond // octets, with one for the length
	n := min(int64(perDatagram/voice.FrameTime), maxPackets, (int64(l.Size)-speechHeaderSize)/packet)
	if n < 1 {
		return impossibleRate // a datagram can't hold even one packet
	}
	return (speechHeaderSize + n*packet + int64(l.Overhead)) * 8 * packetsPerSecond / n
}

// packetsPerSecond is how many packets a second of speech has.
const packetsPerSecond = int64(time.Second / voice.FrameTime)
