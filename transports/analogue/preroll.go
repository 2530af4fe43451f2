package analogue

import "slices"

// preRoll keeps the sound from before the squelch opens, since it may belong to the first syllable.
type preRoll struct {
	frames  []keptFrame // the oldest first
	limit   int
	silence float64 // dBm0
}

type keptFrame struct {
	raw   [frameOctets]byte
	level float64 // dBm0
}

// newPreRoll takes the number of frames to keep, and the squelch's threshold in dBm0.
func newPreRoll(limit int, threshold float64) *preRoll {
	const inaudible, margin = -55, 15 // dBm0, and dB below the threshold
	return &preRoll{limit: limit, silence: min(inaudible, threshold-margin)}
}

func (p *preRoll) add(raw *[frameOctets]byte, level float64) {
	p.frames = append(p.frames, keptFrame{*raw, level})
	p.frames = slices.Delete(p.frames, 0, max(0, len(p.frames)-p.limit))
}

// flush passes the frames on, without the silence at their beginning. That would make the talker late, and the
// voice switch would catch up by shortening the first word.
func (p *preRoll) flush(pass func(raw []byte)) {
	begun := false
	for i := range p.frames {
		if begun = begun || p.frames[i].level > p.silence; begun {
			pass(p.frames[i].raw[:])
		}
	}
	p.frames = p.frames[:0]
}
