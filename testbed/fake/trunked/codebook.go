package trunked

import (
	"encoding/binary"
	"hash/crc32"
	"sync"

	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// FrameSamples is the number of samples in a vocoder frame: 20 ms at 8 kHz.
const FrameSamples = 160

// keptFrames is the number of frames whose samples are kept: 11 minutes of one talker.
const keptFrames = 1 << 15

// Codebook is the simulated vocoder. All emulated radios of a drill share it with the emulated vocoder port.
// Safe for concurrent use.
type Codebook struct {
	mu     sync.Mutex
	next   uint32
	frames [keptFrames][FrameSamples]int16
}

// Encode keeps the samples and returns a frame that refers to them. Silence gives the same frame as in real
// vocoders. Other frames are a zero octet, a 32-bit serial number, and the CRC-32 of these five octets.
func (c *Codebook) Encode(pcm [FrameSamples]int16) (f dmr.Frame) {
	if pcm == [FrameSamples]int16{} {
		return dmr.Silence()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next++
	c.frames[c.next%keptFrames] = pcm
	binary.BigEndian.PutUint32(f[1:], c.next)
	binary.BigEndian.PutUint32(f[5:], crc32.ChecksumIEEE(f[:5]))
	return f
}

// Decode returns the samples of a frame. It returns false for a frame that isn't from this codebook or is too
// old.
func (c *Codebook) Decode(f dmr.Frame) (pcm [FrameSamples]int16, ok bool) {
	if f == dmr.Silence() {
		return pcm, true
	}
	n := binary.BigEndian.Uint32(f[1:])
	c.mu.Lock()
	defer c.mu.Unlock()
	ours := f[0] == 0 && binary.BigEndian.Uint32(f[5:]) == crc32.ChecksumIEEE(f[:5])
	kept := n <= c.next && n+keptFrames > c.next
	if !ours || !kept {
		return pcm, false
	}
	return c.frames[n%keptFrames], true
}

// Say encodes a sound.
func (c *Codebook) Say(s speech.Sound) (frames []dmr.Frame) {
	for _, f := range s.Frames(8000) {
		frames = append(frames, c.Encode([FrameSamples]int16(f)))
	}
	return frames
}

// Listen decodes frames, and counts those that didn't come from this codebook.
func (c *Codebook) Listen(frames []dmr.Frame) (s speech.Sound, unknown int) {
	s.Rate = 8000
	for _, f := range frames {
		pcm, ok := c.Decode(f)
		if !ok {
			unknown++
		}
		for _, v := range pcm {
			s.Samples = append(s.Samples, float64(v)/32768)
		}
	}
	return s, unknown
}
