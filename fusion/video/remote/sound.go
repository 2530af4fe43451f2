package remote

import (
	"encoding/binary"

	"github.com/guantong-net/guantong/fusion/video"
)

// soundHeaderSize is the length of a sound datagram's header: kind, stream, number and timestamp. Sound has
// no repair datagrams and isn't repeated, since it would come too late. Opus conceals lost packets.
const soundHeaderSize = 1 + 2 + 2 + 4

// soundTimeOffset is where the timestamp is. Stream and number are where they are in a picture datagram.
const soundTimeOffset = 5

// minRateForSound is the smallest limit of a stream, in bit/s, with which its sound is sent too. Below it,
// pictures need everything.
const minRateForSound = 64_000

// soundQueueSize is how many packets of sound wait for room: 160 ms.
const soundQueueSize = 8

// Listen implements video.Microphone.
func (r *remoteSource) Listen(on bool) {
	r.change(func() { r.request.Sound = on }, keepStream)
}

// Hear implements video.Listener. Packets that wait too long for room are dropped.
func (o *outbound) Hear(_ int, s *video.Sound) {
	p := o.peer
	p.mu.Lock()
	defer p.mu.Unlock()
	if o.ended || p.link == nil {
		return
	}
	if o.limit < minRateForSound || soundHeaderSize+len(s.Payload) > p.room.Size {
		return
	}
	if p.soundQueued-p.soundDone == soundQueueSize {
		p.soundDone++ // drops the oldest one, which would be late
	}
	slot := &p.sound[p.soundQueued%soundQueueSize]
	b := append((*slot)[:0], kindSound)
	b = binary.BigEndian.AppendUint16(b, o.stream)
	b = binary.BigEndian.AppendUint16(b, s.Seq)
	b = binary.BigEndian.AppendUint32(b, s.Time)
	*slot = append(b, s.Payload...)
	p.soundQueued++
	o.rate.add(len(*slot) + p.room.Overhead)
	p.flush()
}

// flushSound sends the waiting sound. It returns false if there is no room. p.mu is held.
func (p *peer) flushSound() bool {
	for ; p.soundDone != p.soundQueued; p.soundDone++ {
		if !p.link.Send(p.sound[p.soundDone%soundQueueSize], asMedia) {
			return false
		}
	}
	return true
}

// handleSound passes a packet of sound to its source.
func (p *peer) handleSound(d []byte) {
	if len(d) <= soundHeaderSize || len(d) > soundHeaderSize+video.MaxSound {
		p.countUnexpected()
		return
	}
	stream := binary.BigEndian.Uint16(d[streamOffset:])
	p.mu.Lock()
	var src *remoteSource
	for _, i := range p.inbound {
		if i.stream == stream {
			src = i.source
		}
	}
	p.mu.Unlock()
	if src == nil {
		return
	}
	if s := src.pushTarget.Load(); s != nil {
		s.Hear(&video.Sound{Seq: binary.BigEndian.Uint16(d[numberOffset:]),
			Time: binary.BigEndian.Uint32(d[soundTimeOffset:]), Payload: d[soundHeaderSize:]})
	}
}
