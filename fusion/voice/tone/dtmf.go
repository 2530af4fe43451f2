package tone

import (
	"fmt"
	"math"
	"math/cmplx"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Digits has the signals of ITU-T Q.23, row by row.
const Digits = "123A456B789C*0#D"

var (
	rows    = [4]float64{697, 770, 852, 941}
	columns = [4]float64{1209, 1336, 1477, 1633}
)

// DTMF returns a pattern that dials digits, with the given durations of each tone and of the pause after it.
// It fails for other characters.
func DTMF(digits string, on, off time.Duration) (Pattern, error) {
	var p Pattern
	for _, d := range digits {
		i := indexDigit(d)
		if i < 0 {
			return Pattern{}, fmt.Errorf("tone: %q is no DTMF digit", d)
		}
		p.Parts = append(p.Parts, Part{For: on, Hz: [2]float64{rows[i/4], columns[i%4]}, Level: -9}, Part{For: off})
	}
	return p, nil
}

func indexDigit(d rune) int {
	for i, c := range Digits {
		if c == d {
			return i
		}
	}
	return -1
}

// The requirements for a signal (ITU-T Q.24, table 1, with the values of most administrations). A frequency
// may be off by 1.5 %, but not by 3.5 %. A signal of 40 ms is accepted, and one of 23 ms is refused.
// A pause of 40 ms separates two signals, while a dropout of 10 ms doesn't.
const (
	block  = codec.PCMRate / 100 // the step of the analysis: 10 ms
	window = 2 * block           // 20 ms, which gives a bandwidth of 50 Hz
	// This many windows in a row must agree: 40 ms of signal at any alignment.
	minWindows    = 3
	maxGapWindows = 2         // windows without the signal that don't end it yet
	maxTwist      = 6.31      // 8 dB between column and row, in either direction
	minPower      = 203 * 203 // -38 dBm0 for the weaker tone
	purity        = 0.75      // minimum share of the window's power in the two tones
	peakRatio     = 4.0       // 6 dB between the strongest tone of a group and the next
	maxDeviation  = 0.025     // between the accepted and the refused deviation of the frequency
)

// Detector detects DTMF signals with Goertzel filters. It requires two pure tones and hardly anything else
// for three windows in a row, which speech doesn't produce.
type Detector struct {
	samples     [window]float64 // the current window, oldest first
	filled      int             // samples since the last step
	hann        [window]float64
	omega       [8]float64 // radians per sample: the four rows, then the four columns
	coeff       [8]float64
	outputs     [8]complex128 // the filters' outputs for this window
	prevOutputs [8]complex128
	prevDigit   byte // the digit that the previous window looked like
	current     byte // the digit being signalled, or 0
	candidate   byte // the digit that may be beginning
	count       int  // windows in a row with the candidate
	gap         int  // windows in a row without the current digit
}

// NewDetector makes a detector.
func NewDetector() *Detector {
	d := &Detector{}
	for i := range d.hann {
		d.hann[i] = 0.5 - 0.5*math.Cos(2*math.Pi*(float64(i)+0.5)/window)
	}
	for i := range 4 {
		d.omega[i], d.omega[4+i] = 2*math.Pi*rows[i]/codec.PCMRate, 2*math.Pi*columns[i]/codec.PCMRate
	}
	for i, w := range d.omega {
		d.coeff[i] = 2 * math.Cos(w)
	}
	return d
}

// Event is the beginning or end of a digit.
type Event struct {
	Digit byte
	Begin bool
}

// Feed analyses PCM, and appends the digits that began or ended in it to events.
func (d *Detector) Feed(pcm []int16, events []Event) []Event {
	for len(pcm) > 0 {
		n := min(len(pcm), block-d.filled)
		at := window - block + d.filled
		for i, s := range pcm[:n] {
			d.samples[at+i] = float64(s)
		}
		d.filled += n
		pcm = pcm[n:]
		if d.filled == block {
			events = d.debounce(d.digitInWindow(), events)
			copy(d.samples[:], d.samples[block:])
			d.filled = 0
		}
	}
	return events
}

// Active returns the digit that is being signalled, or 0.
func (d *Detector) Active() byte { return d.current }

// debounce updates the state with the digit of one window.
func (d *Detector) debounce(seen byte, events []Event) []Event {
	if seen == d.candidate && seen != 0 {
		d.count++
	} else {
		d.candidate, d.count = seen, 1
	}
	if d.current != 0 {
		if seen == d.current {
			d.gap = 0
			return events
		}
		d.gap++
		if d.gap <= maxGapWindows {
			return events
		}
		events = append(events, Event{Digit: d.current})
		d.current = 0
	}
	if seen != 0 && d.count >= minWindows {
		d.current, d.gap = seen, 0
		events = append(events, Event{Digit: seen, Begin: true})
	}
	return events
}

// digitInWindow returns the window's digit, or 0. If the previous window had the same digit, the change of
// phase gives the frequencies to a few Hz. This refuses near misses, such as a voice's gliding harmonics.
func (d *Detector) digitInWindow() byte {
	d.prevOutputs = d.outputs
	digit, row, column := d.digitByPower()
	same := digit != 0 && digit == d.prevDigit
	d.prevDigit = digit
	if same && !(d.onFrequency(row) && d.onFrequency(4+column)) {
		return 0
	}
	return digit
}

// digitByPower judges the window only by the power of its tones.
func (d *Detector) digitByPower() (digit byte, row, column int) {
	var power [8]float64
	for i := range d.coeff {
		d.outputs[i] = d.goertzel(i)
		re, im := real(d.outputs[i]), imag(d.outputs[i])
		power[i] = re*re + im*im
	}
	total := 0.0
	for i, s := range d.samples {
		v := s * d.hann[i]
		total += v * v
	}
	total /= window * 0.375 // the mean square of the Hann window
	row, column = strongest(power[:4]), strongest(power[4:])
	r, c := power[row], power[4+column]
	switch {
	case r < minPower || c < minPower: // too weak
	case c > r*maxTwist || r > c*maxTwist: // too unequal
	case !standsOut(power[:4], row) || !standsOut(power[4:], column): // another row or column is nearly as strong
	case r+c < purity*total: // too much other sound
	default:
		return Digits[row*4+column], row, column
	}
	return 0, row, column
}

// goertzel returns the window's component at one frequency: its RMS value, and its phase at the end of the
// window.
func (d *Detector) goertzel(i int) complex128 {
	var s1, s2 float64
	for k, x := range d.samples {
		s1, s2 = x*d.hann[k]+d.coeff[i]*s1-s2, s1
	}
	const norm = math.Sqrt2 / (window * 0.5) // the mean of the Hann window is 0.5
	return complex((s1-s2*math.Cos(d.omega[i]))*norm, s2*math.Sin(d.omega[i])*norm)
}

// onFrequency checks whether the phase of filter i has turned in one step as its frequency requires.
func (d *Detector) onFrequency(i int) bool {
	turned := cmplx.Phase(d.outputs[i] * cmplx.Conj(d.prevOutputs[i]))
	off := math.Remainder(turned-d.omega[i]*block, 2*math.Pi)
	return math.Abs(off) < maxDeviation*d.omega[i]*block
}

func strongest(p []float64) int {
	best := 0
	for i := range p {
		if p[i] > p[best] {
			best = i
		}
	}
	return best
}

func standsOut(p []float64, best int) bool {
	for i := range p {
		if i != best && p[i]*peakRatio > p[best] {
			return false
		}
	}
	return true
}

// lookAhead is the muter's delay: 60 ms. The detector needs it to be sure, including the beginning of its
// first window.
const lookAhead = 6 * block

// Muter removes DTMF from speech. Everything else passes unchanged with a delay of 60 ms, so that a signal is
// detected before its first sample leaves.
type Muter struct {
	det     *Detector
	delay   [lookAhead]int16
	mute    [lookAhead / block]bool // for each block in delay, oldest first
	pending []int16                 // input that doesn't fill a block yet
	tail    int                     // blocks still to mute after the signal
}

// NewMuter makes a Muter.
func NewMuter() *Muter { return &Muter{det: NewDetector(), pending: make([]int16, 0, block)} }

// Feed appends PCM to dst with a delay of 60 ms and without DTMF, and appends the detected digits to events.
// Output comes in blocks of 10 ms.
func (m *Muter) Feed(dst, pcm []int16, events []Event) ([]int16, []Event) {
	for len(pcm) > 0 {
		n := min(len(pcm), block-len(m.pending))
		m.pending = append(m.pending, pcm[:n]...)
		pcm = pcm[n:]
		if len(m.pending) < block {
			break
		}
		events = m.det.Feed(m.pending, events)
		dst = m.shift(dst)
		m.pending = m.pending[:0]
	}
	return dst, events
}

// shift outputs one block and stores another.
func (m *Muter) shift(dst []int16) []int16 {
	const last = lookAhead/block - 1
	quiet := m.mute[0]
	at := len(dst)
	dst = append(dst, m.delay[:block]...)
	if quiet {
		clear(dst[at:])
	}
	copy(m.delay[:], m.delay[block:])
	copy(m.delay[lookAhead-block:], m.pending)
	copy(m.mute[:], m.mute[1:])
	m.mute[last] = false
	switch {
	case m.det.Active() != 0:
		// Mute everything that led to the decision, and the block before it, where the signal may have begun.
		for i := last - minWindows - 1; i <= last; i++ {
			m.mute[i] = true
		}
		m.tail = 2
	case m.tail > 0:
		m.tail--
		m.mute[last] = true
	}
	return dst
}
