package spoken

import (
	"encoding/binary"
	"sync"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// The keys that the first prompt names; keypad.go has those for answers. No key hangs up.
const (
	confirmKey = '1'
	repeatKey  = '2'
)

// robot collects what happens in one call. It is the call's switchboard.Robot, and the leg that speaks in it.
type robot struct {
	deafLeg
	changed chan struct{}

	// Only the call's goroutine uses these.
	request  notify.Call
	reported progress

	mu       sync.Mutex
	progress progress
	detector *tone.Detector
	pcm      []int16
	tones    []tone.Event
}

// progress is what has happened in a call.
type progress struct {
	call      switchboard.Call
	dialErr   error
	takenOver bool // by a dispatcher
	held      bool // by the person
	confirmed bool
	repeats   int // how often the person has asked to hear it again
	keypad    keypad
	signalled bool // a key has come by signalling, so its tone would count twice
}

func (p progress) over() bool { return p.takenOver || p.call.Status == switchboard.StatusEnded }

func newRobot() *robot { return &robot{changed: make(chan struct{}, 1), detector: tone.NewDetector()} }

func (r *robot) snapshot() progress {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.progress
}

func (r *robot) update(f func(*progress)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f(&r.progress)
	jobs.Poke(r.changed)
}

// Changed, NotDialled, Held, Relieved and Keyed implement switchboard.Robot.
func (r *robot) Changed(c switchboard.Call) { r.update(func(p *progress) { p.call = c }) }
func (r *robot) NotDialled(err error)       { r.update(func(p *progress) { p.dialErr = err }) }
func (r *robot) Held(held bool)             { r.update(func(p *progress) { p.held = held }) }
func (r *robot) Relieved()                  { r.update(func(p *progress) { p.takenOver = true }) }
func (r *robot) Keyed(key byte)             { r.update(func(p *progress) { p.signalled = true; p.press(key) }) }

func (p *progress) press(key byte) {
	if taken := p.keypad.press(key, p.confirmed); taken {
		// A call for help answers the warning too, and further calls would only block the person's telephone.
		p.confirmed = p.confirmed || p.keypad.needsHelp()
		return
	}
	switch key {
	case confirmKey:
		p.confirmed = true
	case repeatKey:
		p.repeats++
	}
}

// Format implements talk.Leg. Coding G.722 costs far less than Opus, which counts when many lines speak.
func (r *robot) Format() codec.Params { return codec.Params{ID: codec.G722} }

// Sink implements talk.Listener.
func (r *robot) Sink() voice.Sink { return toneListener{r} }

// toneListener listens to the line, because satellite phones and some exchanges send keys only as tones.
type toneListener struct{ *robot }

func (toneListener) Format() codec.Params         { return codec.Params{ID: codec.L16} }
func (toneListener) Begin(voice.Info) (int, bool) { return 0, true }
func (r toneListener) Outlet() voice.Outlet       { return r }

// Deliver implements voice.Outlet.
func (r toneListener) Deliver(p *voice.Packet, _ []voice.Target) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pcm = r.pcm[:0]
	for b := p.Payload; len(b) >= 2; b = b[2:] {
		r.pcm = append(r.pcm, int16(binary.NativeEndian.Uint16(b)))
	}
	r.tones = r.detector.Feed(r.pcm, r.tones[:0])
	for _, t := range r.tones {
		// A key may come both by signalling and as a tone. That is harmless until the person confirms, but would double
		// the digits of an answer.
		if doubled := r.progress.signalled && r.progress.confirmed; t.Begin && !doubled {
			r.progress.press(t.Digit)
		}
	}
}
