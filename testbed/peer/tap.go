package peer

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/testbed/check/speech"
)

// rawTap is the recording of one audio track in a browser, as our script console.js (the tap) returns it.
// The tap numbers all frames, but leaves out the silent ones.
type rawTap struct {
	Rate  int       `json:"rate"`
	Size  int       `json:"size"` // samples in a frame
	Count int       `json:"count"`
	Last  float64   `json:"last"`
	N     []int     `json:"n"`   // number of each frame
	At    []float64 `json:"at"`  // time of each frame, in ms
	PCM   string    `json:"pcm"` // 16-bit samples in base64
}

// Capture is recorded sound with its time on the machine's monotonic clock.
type Capture struct {
	Sound speech.Sound
	Begin float64 // time of the first sample, in ms of the monotonic clock
	Loud  float64 // ms of it that aren't digital silence
}

// At returns the time of a position in the capture, in ms of the monotonic clock.
func (c Capture) At(seconds float64) float64 { return c.Begin + seconds*1000 }

// Together mixes the sound of several received tracks, as a person at the page hears it.
func Together(list ...Capture) Capture {
	list = slices.DeleteFunc(slices.Clone(list), func(c Capture) bool { return len(c.Sound.Samples) == 0 })
	if len(list) == 0 {
		return Capture{}
	}
	rate := list[0].Sound.Rate
	earliest := slices.MinFunc(list, func(a, b Capture) int { return cmp.Compare(a.Begin, b.Begin) })
	out := Capture{Begin: earliest.Begin, Sound: speech.Sound{Rate: rate}}
	for _, c := range list {
		at := int((c.Begin-out.Begin)/1000*float64(rate) + 0.5)
		if n := at + len(c.Sound.Samples); n > len(out.Sound.Samples) {
			out.Sound.Samples = append(out.Sound.Samples, make([]float64, n-len(out.Sound.Samples))...)
		}
		for i, v := range c.Sound.Samples {
			out.Sound.Samples[at+i] += v
		}
		out.Loud += c.Loud
	}
	return out
}

// capture puts the frames on one timeline. Their numbers give exact positions. The beginning is the median
// over all frames' times, since single times vary when a thread wakes late. If the tap has dropped frames
// without counting them, positions corrects the numbers.
func (r rawTap) capture() (Capture, error) {
	if len(r.N) == 0 || r.Size == 0 || r.Rate == 0 {
		return Capture{}, nil
	}
	raw, err := base64.StdEncoding.DecodeString(r.PCM)
	if err != nil || len(raw) != 2*r.Size*len(r.N) || len(r.At) != len(r.N) {
		return Capture{}, fmt.Errorf("peer: a tap of %d frames has %d octets: %w", len(r.N), len(raw), err)
	}
	frameMS := 1000 * float64(r.Size) / float64(r.Rate) // in ms
	positions := r.positions(frameMS)
	first, last := positions[0], positions[len(positions)-1]
	out := Capture{Sound: speech.Sound{Rate: r.Rate, Samples: make([]float64, (last-first+1)*r.Size)},
		Loud: float64(len(r.N)) * frameMS}
	var begins []float64
	for i, p := range positions {
		at := (p - first) * r.Size
		for k := range r.Size {
			out.Sound.Samples[at+k] = float64(int16(binary.LittleEndian.Uint16(raw[2*(i*r.Size+k):]))) / 32768
		}
		begins = append(begins, r.At[i]-float64(p-first)*frameMS)
	}
	slices.Sort(begins)
	out.Begin = begins[len(begins)/2]
	return out, nil
}

// positions returns the position of each frame. If the times jump ahead of the numbers by more than five
// frames, and stay ahead, the numbers have a gap.
func (r rawTap) positions(frameMS float64) []int {
	out := make([]int, len(r.N))
	shift := 0
	for i, n := range r.N {
		if i > 0 {
			drift := (r.At[i] - r.At[i-1]) - float64(n-r.N[i-1])*frameMS
			if drift > 5*frameMS && r.isGap(i, drift, frameMS) {
				shift += int(drift/frameMS + 0.5)
			}
		}
		out[i] = n + shift
	}
	return out
}

// isGap reports whether the jump in time at frame i comes from lost frames. If a thread only woke late, the
// next ten frames come faster, and make up at least half of the drift.
func (r rawTap) isGap(i int, drift, frameMS float64) bool {
	end := min(i+10, len(r.N)-1)
	took, expected := r.At[end]-r.At[i], float64(r.N[end]-r.N[i])*frameMS
	return took > expected-drift/2
}
