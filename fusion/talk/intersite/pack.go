package intersite

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// maxLengthSize is the size of the varint before a packet in a datagram, at most.
const maxLengthSize = 2

// packer gathers the packets of one stream into datagrams. Consecutive packets share a datagram until it has
// enough speech, or no room.
type packer struct {
	stream  uint16
	size    int           // largest datagram in octets
	maxHeld time.Duration // longest speech in one datagram
	buf     []byte        // the datagram being filled
	packets int
	held    time.Duration
	next    header // the packet that would follow without a gap
	since   time.Time
}

// add adds a packet, and calls emit with each datagram that is ready, at most two. The datagram's buffer is
// reused, so emit must not keep it.
func (p *packer) add(v *voice.Packet, now time.Time, emit func([]byte)) {
	if len(v.Payload) == 0 || speechHeaderSize+maxLengthSize+len(v.Payload) > p.size || len(v.Payload) > maxPayload {
		return
	}
	d := packetDuration(v.Codec, v.Payload)
	follows := v.Codec == p.next.codec && v.Seq == p.next.seq && v.Time == p.next.time && !v.Marker
	full := len(p.buf)+maxLengthSize+len(v.Payload) > p.size || p.packets == maxPackets
	if p.packets > 0 && (!follows || full) {
		p.flush(emit)
	}
	if p.packets == 0 {
		p.buf = appendHeader(p.buf[:0],
			header{codec: v.Codec, marker: v.Marker, stream: p.stream, seq: v.Seq, time: v.Time})
		p.since = now
	}
	p.buf = appendPacket(p.buf, v.Payload)
	p.packets++
	p.held += d
	p.next = header{codec: v.Codec, seq: v.Seq + 1, time: v.Time + codec.Opus.Ticks(d)}
	if p.held >= p.maxHeld {
		p.flush(emit)
	}
}

// flush sends the datagram being filled.
func (p *packer) flush(emit func([]byte)) {
	if p.packets == 0 {
		return
	}
	p.packets, p.held = 0, 0
	emit(p.buf)
}

// stale reports whether packets wait for others that should have come by now.
func (p *packer) stale(now time.Time) bool {
	return p.packets > 0 && now.Sub(p.since) >= p.maxHeld
}
