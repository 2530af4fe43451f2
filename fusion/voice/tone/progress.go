package tone

import (
	"math"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Part is a section of a pattern with one or two frequencies, or with none for silence.
type Part struct {
	For   time.Duration
	Hz    [2]float64 // 0: unused
	Level float64    // dBm0 of each frequency
}

// Pattern is a sequence of parts, which is played once or repeated.
type Pattern struct {
	Parts  []Part
	Repeat bool
}

// signalLevel is the level of our own signals. It is 3 dB below the busy tone, so that they don't startle
// people with a headset.
const signalLevel = -13

func beep(hz float64, ms int) Part {
	return Part{For: time.Duration(ms) * time.Millisecond, Hz: [2]float64{hz}, Level: signalLevel}
}

func pause(ms int) Part { return Part{For: time.Duration(ms) * time.Millisecond} }

func networkTone(ms int) Part {
	return Part{For: time.Duration(ms) * time.Millisecond, Hz: [2]float64{450}, Level: -10}
}

// The tones of the telephone network are those of China: 450 Hz at -10 dBm0 (GB/T 3380, ITU-T E.180
// Supplement 2).

// RingBack (回铃音) is 1 s on, 4 s off.
func RingBack() Pattern { return Pattern{Parts: []Part{networkTone(1000), pause(4000)}, Repeat: true} }

// Waiting (呼叫等待音) is 0.4 s on, 4 s off.
func Waiting() Pattern { return Pattern{Parts: []Part{networkTone(400), pause(4000)}, Repeat: true} }

// The floor's tones are our own. They differ in rhythm and in direction, so that they can be told apart in
// noise.

// Grant means: speak now. It is two quick rising beeps, 120 ms in all.
func Grant() Pattern { return Pattern{Parts: []Part{beep(800, 50), pause(20), beep(1200, 50)}} }

// Deny means: no. It is one low falling pair.
func Deny() Pattern { return Pattern{Parts: []Part{beep(480, 150), pause(50), beep(350, 250)}} }

// Queued means: wait, you are in the queue. It is three even beeps.
func Queued() Pattern {
	return Pattern{Parts: []Part{beep(650, 80), pause(80), beep(650, 80), pause(80), beep(650, 80)}}
}

// Revoked means: your time is up, or somebody more important talks. It is a quick falling triple.
func Revoked() Pattern {
	return Pattern{Parts: []Part{beep(1000, 70), pause(20), beep(700, 70), pause(20), beep(450, 140)}}
}

// Deaf means: you may speak, but nobody hears you. It is a falling warble, unlike all others.
func Deaf() Pattern {
	return Pattern{Parts: []Part{beep(900, 100), beep(600, 100), beep(900, 100), beep(600, 100), pause(100), beep(350, 300)}}
}

// Amplitude returns the peak of a sine with a level in dBm0. Full scale is +3.14 dBm0 (ITU-T G.711 §4).
func Amplitude(dBm0 float64) float64 { return 32767 * math.Pow(10, (dBm0-3.14)/20) }

// Generator plays a pattern.
type Generator struct {
	pattern Pattern
	part    int
	left    int // samples left of this part
	length  int
	phase   [2]float64
	done    bool
}

// ramp is the time for fading a tone in and out, which prevents clicks: 3 ms.
const ramp = codec.PCMRate * 3 / 1000

// NewGenerator starts a pattern.
func NewGenerator(p Pattern) *Generator {
	g := &Generator{pattern: p, part: -1}
	g.advance()
	return g
}

// advance goes to the next part that isn't empty. A pattern without one has ended.
func (g *Generator) advance() {
	for range 2*len(g.pattern.Parts) + 1 { // bounded, since all parts of a repeated pattern may be empty
		g.part++
		if g.part >= len(g.pattern.Parts) {
			if !g.pattern.Repeat || len(g.pattern.Parts) == 0 {
				break
			}
			g.part = 0
		}
		g.length = int(g.pattern.Parts[g.part].For * codec.PCMRate / time.Second)
		g.left, g.phase = g.length, [2]float64{}
		if g.length > 0 {
			return
		}
	}
	g.done = true
}

// Read fills dst and returns how many samples belong to the pattern. At the end that is less than len(dst),
// and the rest is zero.
func (g *Generator) Read(dst []int16) int {
	for i := range dst {
		if g.done {
			clear(dst[i:])
			return i
		}
		dst[i] = g.next()
	}
	return len(dst)
}

func (g *Generator) next() int16 {
	p := &g.pattern.Parts[g.part]
	v := 0.0
	for k, hz := range p.Hz {
		if hz > 0 {
			v += math.Sin(g.phase[k])
			g.phase[k] = math.Mod(g.phase[k]+2*math.Pi*hz/codec.PCMRate, 2*math.Pi)
		}
	}
	fade := min(1, float64(g.length-g.left)/ramp, float64(g.left)/ramp)
	v *= Amplitude(p.Level) * fade
	g.left--
	if g.left == 0 {
		g.advance()
	}
	return int16(max(-32768, min(v, 32767)))
}
