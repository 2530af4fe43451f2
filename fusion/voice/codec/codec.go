package codec

import "time"

// ID identifies the codec of a packet.
type ID uint8

// The codecs. L16 is 16 kHz mono PCM, signed 16-bit in native byte order, only for use within a node.
const (
	None ID = iota
	Opus    // RFC 6716, RTP clock 48000 (RFC 7587)
	PCMU    // G.711 µ-law, RTP clock 8000
	PCMA    // G.711 A-law, RTP clock 8000
	// ITU-T G.722 at 64 kbit/s. Its RTP clock is 8000, although it samples at 16000 Hz (RFC 3551 §4.5.2).
	G722
	L16 // RTP clock 16000
	// AMBE+2 with its error correction at 3600 bit/s, as in DMR (ETSI TS 102 361-1, annex B), with the clock
	// 8000. It is opaque: only an external, licensed vocoder can decode it.
	AMBE2
	// Codec2 at 2400 bit/s, from helper programs (package codec2): 20 ms in 6 octets. Its clock is 48000, so
	// that a burst can change from Opus to Codec2 and back.
	Codec2
)

// PCMRate is the sampling rate of all PCM inside a node, in Hz.
const PCMRate = 16000

// FrameSamples is the length of a PCM frame inside a node: 20 ms.
const FrameSamples = PCMRate / 50

// Params describe the coding that a leg needs. Legs with equal Params share one encoding. Params are
// comparable.
type Params struct {
	ID      ID
	Bitrate int // bit/s, only for Opus; 0 for codecs with a single rate
	// Limit says that the bearer has no room for more than Bitrate. Opus is then encoded again, at this
	// constant rate. Without Limit, Opus from a talker passes unchanged to legs that take Opus.
	Limit bool
	// Packet lets a talker's Opus pass unchanged in spite of Limit, while each of its packets is at least this
	// long and keeps to Bitrate. With 0 it never passes.
	Packet time.Duration
}

// Clock returns the codec's RTP clock rate in Hz.
func (id ID) Clock() int {
	switch id {
	case Opus, Codec2:
		return 48000
	case L16:
		return PCMRate
	}
	return 8000
}

// String returns the codec's name in SDP.
func (id ID) String() string {
	switch id {
	case Opus:
		return "opus"
	case PCMU:
		return "PCMU"
	case PCMA:
		return "PCMA"
	case G722:
		return "G722"
	case L16:
		return "L16"
	case AMBE2:
		return "AMBE+2"
	case Codec2:
		return "codec2"
	}
	return "none"
}

// Encoder encodes 20 ms frames of 16 kHz mono PCM.
type Encoder interface {
	// Encode appends the packet for one frame of FrameSamples samples to dst.
	Encode(dst []byte, pcm []int16) ([]byte, error)
}

// Decoder decodes packets to 16 kHz mono PCM.
type Decoder interface {
	// Decode appends the packet's samples to dst. A packet may have up to 120 ms.
	Decode(dst []int16, payload []byte) ([]int16, error)
	// Conceal appends n samples that hide a lost packet.
	Conceal(dst []int16, n int) []int16
}
