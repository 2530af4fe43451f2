package analogue

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/voice/tone"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/serial/rig"
)

// ports holds the serial ports of a radio. Each is opened once, because one cable often carries both key and
// squelch.
type ports struct {
	open func(name string) (serial.Port, error)

	mu     sync.Mutex
	byName map[string]serial.Port
}

func openPort(name string) (serial.Port, error) {
	return serial.Open(context.Background(), serial.Config{Address: name, Baud: 9600, LinesDown: true})
}

// lines returns the control lines (RTS, DCD, …) of a port, and opens the port if necessary.
func (p *ports) lines(name string) (serial.Lines, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l := p.byName[name]; l != nil {
		return l, nil
	}
	l, err := p.open(name)
	if err != nil {
		return nil, err
	}
	if p.byName == nil {
		p.byName = make(map[string]serial.Port)
	}
	p.byName[name] = l
	return l, nil
}

// drop closes a broken port. The next call of lines opens it again.
func (p *ports) drop(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l := p.byName[name]; l != nil {
		_ = l.Close() // it is broken
		delete(p.byName, name)
	}
}

func (p *ports) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.byName {
		_ = l.Close() // drops RTS and DTR too
	}
}

// key switches a transmitter on and off.
type key interface {
	press(ctx context.Context, on bool) error
	close()
}

// voxKey has nothing to do: with VOX the radio transmits by itself when it gets sound.
type voxKey struct{}

func (voxKey) press(context.Context, bool) error { return nil }
func (voxKey) close()                            {}

// rigKey keys through rigctld, Hamlib's daemon for controlling radios.
type rigKey struct{ *rig.Rig }

func (k rigKey) press(ctx context.Context, on bool) error { return k.Transmit(ctx, on) }
func (k rigKey) close()                                   { _ = k.Close() }

// lineKey keys by a line of a serial port. After a failure it opens the port again, so that a reconnected
// cable works at the next press, and the radio is received meanwhile.
type lineKey struct {
	control
	ports  *ports
	worked bool // a press has succeeded before; until then, the port may lack the line and isn't reopened
}

func (k *lineKey) press(_ context.Context, on bool) error {
	err := k.setLine(on)
	if err != nil && k.worked {
		k.ports.drop(k.address)
		err = k.setLine(on)
	}
	k.worked = k.worked || err == nil
	return err
}

func (k *lineKey) setLine(on bool) error {
	l, err := k.ports.lines(k.address)
	if err != nil {
		return err
	}
	return l.Set(k.line(), on)
}

func (*lineKey) close() {} // ports.close does it

// errReceiveOnly is returned if a radio without a key is to transmit.
var errReceiveOnly = errors.New("this radio only hears")

type noKey struct{}

func (noKey) press(_ context.Context, on bool) error {
	if on {
		return errReceiveOnly
	}
	return nil
}
func (noKey) close() {}

func newKey(t control, p *ports) (key, error) {
	switch t.kind {
	case "":
		return noKey{}, nil
	case "vox":
		return voxKey{}, nil
	case "rig":
		return rigKey{rig.New(t.address)}, nil
	}
	_, err := p.lines(t.address)
	return &lineKey{control: t, ports: p}, err
}

// squelch detects received signals, frame by frame.
type squelch interface {
	// detect takes the last 20 ms of sound, and reports whether there is a signal.
	detect(pcm *frame) (bool, error)
	// preRollFrames returns how many frames from before the detection belong to the first syllable.
	preRollFrames() int
}

// levelSquelch opens after two consecutive frames above a threshold, and closes after s.hold consecutive
// frames below it.
type levelSquelch struct {
	threshold   float64 // dBm0
	hold        int     // frames
	loudFrames  int
	quietFrames int
	open        bool
}

func (s *levelSquelch) preRollFrames() int { return 10 }

func (s *levelSquelch) detect(pcm *frame) (bool, error) {
	if tone.Level(pcm[:]) >= s.threshold {
		s.loudFrames, s.quietFrames = s.loudFrames+1, 0
	} else {
		s.loudFrames, s.quietFrames = 0, s.quietFrames+1
	}
	switch {
	case s.loudFrames >= 2:
		s.open = true
	case s.quietFrames >= s.hold:
		s.open = false
	}
	return s.open, nil
}

// voiceSquelch detects a voice in the constant noise of shortwave.
type voiceSquelch struct {
	voice   *tone.Voice
	scratch []int16
}

func (s *voiceSquelch) preRollFrames() int { return 10 }

func (s *voiceSquelch) detect(pcm *frame) (bool, error) {
	s.scratch = s.voice.Feed(s.scratch[:0], pcm)
	return s.voice.Active(), nil
}

type lineSquelch struct {
	control
	ports *ports
}

func (s lineSquelch) preRollFrames() int { return 0 } // before the signal there is only noise

func (s lineSquelch) detect(*frame) (bool, error) {
	l, err := s.ports.lines(s.address) // the key may have opened the port again
	if err != nil {
		return false, err
	}
	up, err := l.Get(s.line())
	return up != s.inverted, err
}

// rigSquelch asks rigctld in a separate goroutine, because the sound must not wait for the answer.
type rigSquelch struct {
	inverted bool
	open     atomic.Bool
	failed   atomic.Pointer[error]
}

// rigPollInterval is the time between two queries to rigctld. The pre-roll covers it, so the first syllable
// is complete.
const rigPollInterval = 60 * time.Millisecond

func (s *rigSquelch) preRollFrames() int { return 5 }

func (s *rigSquelch) detect(*frame) (bool, error) {
	if err := s.failed.Load(); err != nil {
		return false, *err
	}
	return s.open.Load(), nil
}

func (s *rigSquelch) poll(ctx context.Context, r *rig.Rig) {
	defer func() { _ = r.Close() }()
	for range jobs.NowAndEvery(ctx, rigPollInterval) {
		open, err := r.Open(ctx) // asks whether the radio's squelch is open
		if err != nil && ctx.Err() == nil {
			s.failed.Store(&err)
			return
		}
		s.open.Store(open != s.inverted)
	}
}

// newSquelch returns the squelch that c selects. If run isn't nil, it must run in a separate goroutine.
func newSquelch(c Config, t control, p *ports) (s squelch, run func(context.Context), err error) {
	switch t.kind {
	case "level":
		return &levelSquelch{threshold: c.Level, hold: int(c.Hold / frameTime)}, nil, nil
	case "voice":
		return &voiceSquelch{voice: tone.NewVoice(tone.VoiceConfig{Hang: c.Hold})}, nil, nil
	case "rig":
		r := &rigSquelch{inverted: t.inverted}
		return r, func(ctx context.Context) { r.poll(ctx, rig.New(t.address)) }, nil
	}
	if _, err := p.lines(t.address); err != nil {
		return nil, nil, fmt.Errorf("squelch: %w", err)
	}
	return lineSquelch{t, p}, nil, nil
}
