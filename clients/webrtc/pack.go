package webrtc

import (
	"time"

	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Lengths of packets in ms. On a thin link the headers of 20 ms packets cost more than the speech.
const (
	defaultPtime = 20
	longPtime    = 60
	longestPtime = 120
)

// packetTime gives the length that a client gets if it asks for one by a=ptime.
func packetTime(asked int) int {
	switch {
	case asked >= longestPtime:
		return longestPtime
	case asked >= longPtime:
		return longPtime
	}
	return defaultPtime
}

// formatOf gives the coding for a client. Clients with long packets are behind a thin link, so their speech is
// limited to 19 kbit/s with all headers, or 9.5 with the longest packets.
func formatOf(ptime int) codec.Params {
	switch ptime {
	case longPtime:
		return codec.Params{ID: codec.Opus, Bitrate: 12_000, Limit: true, Packet: longPtime * time.Millisecond}
	case longestPtime:
		return codec.Params{ID: codec.Opus, Bitrate: 6_000, Limit: true, Packet: longestPtime * time.Millisecond}
	}
	return codec.Params{ID: codec.Opus}
}

// Fields of an Opus packet's first two octets (RFC 6716 §3.1, §3.2.5).
const (
	tocCodeMask    = 3
	codeOneFrame   = 0
	codeCounted    = 3 // an octet with the frame count and the following flags comes next
	frameCountMask = 0x3f
	flagPadding    = 0x40
	flagVBR        = 0x80
)

// packer gathers the 20 ms frames of a stream into longer Opus packets (RFC 6716 §3.2.5).
type packer struct {
	maxFrames int          // in a packet
	count     int          // frames gathered
	first     voice.Packet // of the gathered frames, without its payload
	seq       uint16       // of the next packet
	alone     bool         // the gathered packet can't be joined with others
	toc       byte         // the first octet of a packet with one frame
	sizes     [longestPtime / defaultPtime]byte
	used      int              // octets of data
	data      [payloadMax]byte // the frames, or the whole packet that stays alone
}

// add takes a packet of the voice switch, and writes a long one into dst if it is complete. n is its length, or 0.
func (k *packer) add(p *voice.Packet, dst []byte) (joined voice.Packet, n int) {
	toc, frame, single := onlyFrame(p.Payload)
	length, _ := codec.OpusDuration(p.Payload) // a malformed packet stays alone
	single = single && length == voice.FrameTime
	if k.count > 0 && !(single && k.fits(p, toc, frame)) {
		joined, n = k.flush(dst)
	}
	if k.count == 0 {
		k.first = *p
		k.first.Payload = nil
		k.toc, k.used = toc, 0
		k.alone = !single
	}
	if !single {
		frame = p.Payload
	}
	k.used += copy(k.data[k.used:], frame)
	k.sizes[k.count] = byte(len(frame))
	k.count++
	if n == 0 && (k.count == k.maxFrames || k.alone) {
		return k.flush(dst)
	}
	return joined, n
}

// onlyFrame reports whether a packet holds a single short frame. If so, it returns that frame, and the first
// octet (TOC) that a packet with only this frame would have.
// It leaves out the padding with which encoders keep a constant rate.
func onlyFrame(payload []byte) (toc byte, frame []byte, single bool) {
	const longFrame = 252 // from this size on, a frame's length takes two octets
	if len(payload) == 0 {
		return 0, nil, false
	}
	toc, frame = payload[0]&^tocCodeMask, payload[1:]
	switch {
	case payload[0]&tocCodeMask == codeOneFrame:
		return toc, frame, len(frame) < longFrame
	case payload[0]&tocCodeMask != codeCounted || len(frame) == 0 || frame[0]&frameCountMask != 1:
		return 0, nil, false
	}
	padded := frame[0]&flagPadding != 0
	frame = frame[1:]
	for more := padded; more; {
		if len(frame) == 0 {
			return 0, nil, false
		}
		padding := int(frame[0])
		more = padding == 255 // 255 means 254 octets of padding, and another length octet follows
		frame = frame[1:]
		if more {
			padding--
		}
		if padding > len(frame) {
			return 0, nil, false
		}
		frame = frame[:len(frame)-padding]
	}
	return toc, frame, len(frame) < longFrame
}

// fits reports whether a frame can join the gathered ones: it has the same coding, follows without a pause, and
// leaves room for the packet's header and the frames' lengths.
func (k *packer) fits(p *voice.Packet, toc byte, frame []byte) bool {
	sameCoding := !k.alone && toc == k.toc
	follows := !p.Marker && p.Time == k.first.Time+uint32(k.count)*opusFrame
	hasRoom := k.used+len(frame)+k.maxFrames+2 <= payloadMax
	return sameCoding && follows && hasRoom
}

// flush writes what is gathered as one packet.
func (k *packer) flush(dst []byte) (joined voice.Packet, n int) {
	if k.count == 0 {
		return joined, 0
	}
	joined = k.first
	joined.Seq = k.seq
	k.seq++
	frames := k.count
	k.count = 0
	if k.alone {
		return joined, copy(dst, k.data[:k.used])
	}
	dst[0], n = k.toc, 1
	if frames > 1 {
		dst[0], dst[1], n = k.toc|codeCounted, byte(frames), 2
	}
	for _, size := range k.sizes[:frames] {
		if size != k.sizes[0] {
			dst[1] |= flagVBR // the lengths of all but the last frame follow
			n += copy(dst[n:], k.sizes[:frames-1])
			break
		}
	}
	return joined, n + copy(dst[n:], k.data[:k.used])
}
