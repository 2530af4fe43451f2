package codec

import (
	"fmt"
	"time"
)

// OpusDuration returns the length of an Opus packet, 2.5 to 120 ms, from its first octets (RFC 6716 §3.1,
// §3.2). It fails with ErrMalformed.
func OpusDuration(payload []byte) (time.Duration, error) {
	if len(payload) == 0 {
		return 0, ErrMalformed
	}
	frames := 0
	const frameCodeMask, frameCountMask = 3, 0x3f
	switch payload[0] & frameCodeMask {
	case 0:
		frames = 1
	case 1, 2:
		frames = 2
	case 3: // the count is in the second octet
		if len(payload) < 2 {
			return 0, ErrMalformed
		}
		frames = int(payload[1] & frameCountMask)
	}
	d := opusFrame(payload[0]>>3) * time.Duration(frames)
	if frames == 0 || d > 120*time.Millisecond {
		return 0, ErrMalformed
	}
	return d, nil
}

// opusFrame returns the frame length for one of the 32 configurations (RFC 6716 table 2).
func opusFrame(config byte) time.Duration {
	const ms = time.Millisecond
	switch {
	case config < 12: // SILK
		return [...]time.Duration{10 * ms, 20 * ms, 40 * ms, 60 * ms}[config&3]
	case config < 16: // hybrid
		return [...]time.Duration{10 * ms, 20 * ms}[config&1]
	}
	return [...]time.Duration{2500 * time.Microsecond, 5 * ms, 10 * ms, 20 * ms}[config&3]
}

// Duration returns how long a packet plays. It fails with ErrMalformed if the payload is empty, longer than
// 120 ms, or doesn't contain a whole number of samples. For an unknown codec it fails with ErrUnknown.
func Duration(id ID, payload []byte) (time.Duration, error) {
	n := len(payload)
	switch id {
	case Opus:
		return OpusDuration(payload)
	case PCMU, PCMA, G722: // one octet per tick of the 8 kHz clock
		if n == 0 || n > MaxPacketSamples/2 {
			return 0, ErrMalformed
		}
		return time.Duration(n) * time.Second / 8000, nil
	case L16:
		if n == 0 || n%2 != 0 || n > MaxPayload {
			return 0, ErrMalformed
		}
		return time.Duration(n/2) * time.Second / PCMRate, nil
	case Codec2:
		if n == 0 || n%codec2Octets != 0 || n > 6*codec2Octets { // six frames are 120 ms
			return 0, ErrMalformed
		}
		return time.Duration(n/codec2Octets) * 20 * time.Millisecond, nil
	}
	if f, ok := id.Frames(); ok { // an external vocoder's codec, with frames of a fixed size
		if n == 0 || n%f.Octets != 0 || time.Duration(n/f.Octets)*f.Time > 120*time.Millisecond {
			return 0, ErrMalformed
		}
		return time.Duration(n/f.Octets) * f.Time, nil
	}
	return 0, fmt.Errorf("duration of codec %d: %w", id, ErrUnknown)
}

// codec2Octets is the length of a frame.
const codec2Octets = 6

// Ticks returns by how much the codec's RTP timestamp grows in d.
func (id ID) Ticks(d time.Duration) uint32 {
	return uint32(int64(d) * int64(id.Clock()) / int64(time.Second))
}
