package vsat

import (
	"errors"
	"time"
)

// piece is a part of the stream of one precedence level. It is sent again if its packet is lost.
type piece struct {
	level  int
	offset uint64
	data   []byte
	acked  bool
}

type packetState uint8

const (
	inFlight packetState = iota
	acked
	lost
)

// sentPacket is a packet that was sent.
type sentPacket struct {
	at           time.Time
	size         int
	total        uint64        // octets sent up to and including this packet, with all headers
	gap          time.Duration // time since the previous packet
	previousSize int           // size of the previous packet
	model        modelTimes    // how long it would take on slower links, if it rains
	pieces       []*piece
	wantsAck     bool
	state        packetState
}

// sentPackets holds the packets that are neither acknowledged nor given up yet.
type sentPackets struct {
	first uint64 // the number of list[0]
	list  []sentPacket
	total uint64
	last  struct { // the latest packet
		at   time.Time
		size int
	}
	awaitingAck  int    // how many unacknowledged packets ask for an acknowledgement
	acknowledged uint64 // packets so far

	largestAt  time.Time // when the latest of the acknowledged packets was sent
	lossAt     time.Time // when the next packet will count as lost; zero if none is suspected
	askedAt    time.Time // when a packet last asked for an acknowledgement
	progressAt time.Time // when something was last acknowledged, or first asked for
	backoff    int
	sizes      sizeWatch

	srtt, rttVar time.Duration // smoothed round trip and its variation (RFC 6298)
	reorder      time.Duration // how much later than others a packet may arrive
	ackDelay     time.Duration // how long the other end delays acknowledgements
	spurious     uint64        // packets that were acknowledged after they had counted as lost
}

const (
	firstRTT         = 700 * time.Millisecond
	maxReorder       = 300 * time.Millisecond
	minReorder       = 30 * time.Millisecond
	maxProbeInterval = time.Second // between two attempts to get an answer
	minStall         = time.Second
)

var errNeverSent = errors.New("vsat: what was never sent is acknowledged")

func newSentPackets(now time.Time) sentPackets {
	return sentPackets{srtt: firstRTT, rttVar: firstRTT / 4, reorder: minReorder, ackDelay: ackEvery, progressAt: now}
}

// next returns the number of the next packet.
func (f *sentPackets) next() uint64 { return f.first + uint64(len(f.list)) }

func (f *sentPackets) sent(now time.Time, size int, wantsAck bool, pieces []*piece) {
	f.total += uint64(size)
	f.list = append(f.list, sentPacket{at: now, size: size, total: f.total, gap: now.Sub(f.last.at),
		previousSize: f.last.size, pieces: pieces, wantsAck: wantsAck})
	f.last.at, f.last.size = now, size
	if wantsAck {
		if f.awaitingAck == 0 {
			f.progressAt = now
		}
		f.awaitingAck++
		f.askedAt = now
	}
}

// ack handles an acknowledgement. It returns the packet with the highest acknowledged number, if it is still
// known.
func (f *sentPackets) ack(now time.Time, a *ack) (largest sentPacket, known bool, err error) {
	if a.largest() >= f.next() {
		return sentPacket{}, false, errNeverSent
	}
	if top := a.largest(); top >= f.first {
		largest, known = f.list[top-f.first], true
		if largest.state == inFlight {
			f.sample(now.Sub(largest.at) - time.Duration(a.held)*tick) // without the time that the other end held the ack
		}
	}
	for _, s := range a.spans[:a.count] {
		for n := max(s.lo, f.first); n <= s.hi; n++ {
			f.arrived(now, &f.list[n-f.first])
		}
	}
	f.ackDelay = min(time.Duration(a.interval)*time.Millisecond, maxAckWait)
	return largest, known, nil
}

func (f *sentPackets) arrived(now time.Time, packet *sentPacket) {
	switch {
	case packet.state == acked:
		return
	case packet.state == lost:
		f.spurious++
		f.reorder = min(f.reorder*2, maxReorder)
	case packet.wantsAck:
		f.awaitingAck--
	}
	packet.state, f.progressAt, f.backoff = acked, now, 0
	f.acknowledged++
	f.sizes.arrived(packet)
	for _, p := range packet.pieces {
		p.acked = true
	}
	packet.pieces = nil
	if packet.at.After(f.largestAt) {
		f.largestAt = packet.at
	}
}

// sample adds a measured round trip (RFC 6298 §2).
func (f *sentPackets) sample(rtt time.Duration) {
	rtt = max(rtt, time.Millisecond)
	if f.srtt == firstRTT && f.rttVar == firstRTT/4 { // the first measurement
		f.srtt, f.rttVar = rtt, rtt/2
		return
	}
	f.rttVar += (max(f.srtt-rtt, rtt-f.srtt) - f.rttVar) / 4
	f.srtt += (rtt - f.srtt) / 8
}

// detectLosses returns the pieces of packets that count as lost now: packets sent sufficiently later have
// arrived, or their time is over.
func (f *sentPackets) detectLosses(now time.Time, pieces []*piece) []*piece {
	f.lossAt = time.Time{}
	for i := range f.list {
		packet := &f.list[i]
		if !packet.at.Before(f.largestAt) {
			break
		}
		if packet.state != inFlight {
			continue
		}
		due := packet.at.Add(f.srtt + f.ackDelay + f.reorder)
		if f.largestAt.Sub(packet.at) < f.reorder && now.Before(due) {
			if packet.wantsAck && (f.lossAt.IsZero() || due.Before(f.lossAt)) {
				f.lossAt = due
			}
			continue
		}
		packet.state = lost
		f.sizes.lost(now, packet)
		if packet.wantsAck {
			f.awaitingAck--
		}
		for _, p := range packet.pieces {
			if !p.acked {
				pieces = append(pieces, p)
			}
		}
		packet.pieces = nil
	}
	f.prune(now)
	return pieces
}

// prune removes packets that are acknowledged or lost. A lost one stays for a while, since it may only be
// late.
func (f *sentPackets) prune(now time.Time) {
	n := 0
	for ; n < len(f.list); n++ {
		packet := &f.list[n]
		// Stop at the first unacknowledged packet that is still awaited, or is recent.
		awaited := packet.state == inFlight && packet.wantsAck
		if packet.state != acked && (awaited || now.Sub(packet.at) < 2*f.srtt+time.Second) {
			break
		}
	}
	f.first += uint64(n)
	f.list = f.list[n:]
}

// timer returns when detectLosses or probe must be called, or zero if nothing is awaited.
func (f *sentPackets) timer() time.Time {
	if f.awaitingAck == 0 {
		return time.Time{}
	}
	if !f.lossAt.IsZero() {
		return f.lossAt
	}
	return f.askedAt.Add(f.ackTimeout())
}

// ackTimeout is how long to wait for an acknowledgement.
func (f *sentPackets) ackTimeout() time.Duration {
	p := f.srtt + max(4*f.rttVar, 50*time.Millisecond) + f.ackDelay
	return min(p<<min(f.backoff, 4), max(p, maxProbeInterval))
}

// probe returns an unacknowledged piece to send again with a request for an acknowledgement, or nil. The
// packets still count as sent.
func (f *sentPackets) probe() *piece {
	f.backoff++
	for i := range f.list {
		for _, p := range f.list[i].pieces {
			if !p.acked {
				return p
			}
		}
	}
	return nil
}

// stalled reports whether nothing comes back, so that further sending is useless.
func (f *sentPackets) stalled(now time.Time) bool {
	return f.awaitingAck > 0 && now.Sub(f.progressAt) > max(minStall, 2*(f.srtt+f.ackDelay))
}
