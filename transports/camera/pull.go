package camera

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
)

// Times of a camera that we call.
const (
	probeInterval        = time.Minute // how often an unwatched camera is checked
	minBackoff           = time.Second // pause after a failure; it doubles with each further one
	maxBackoff           = time.Minute
	failuresUntilOffline = 2 // failures in a row before viewers are told
)

const unknownBars = -1 // see transports.GatewayState.Bars

// Found is what a camera reports about itself.
type Found struct {
	Codec  video.Codec
	Device string            // maker, model and software, as the camera gives them
	Facts  []transports.Fact // further facts to show
	Sound  sound.Coding      // its microphone's codec; 0: none, or not supported
}

// Trouble is the reason why a camera can't be used, for the console's gateway page.
type Trouble struct {
	Fault string // one of the transports.Fault… constants
	Why   string // one line in plain words
	Err   error
	// WrongPassword makes the next tries rare, since cameras lock an account after a few.
	WrongPassword bool
}

func (t *Trouble) Error() string {
	if t.Err == nil {
		return t.Why
	}
	return t.Why + ": " + t.Err.Error()
}

// Unwrap returns the cause.
func (t *Trouble) Unwrap() error { return t.Err }

// Caller connects to one camera with its protocol. Its methods are called one at a time.
type Caller interface {
	// Look asks the camera what it offers, without its pictures.
	Look(ctx context.Context) (Found, error)
	// Stream receives pictures until ctx ends or something fails. It calls begin before the first picture
	// goes to the source and when its codecs change, and ends if begin returns an error.
	Stream(ctx context.Context, begin func(Found) error) error
}

// PullConfig is the configuration of a camera that we call.
type PullConfig struct {
	Name string        // name of the gateway, and of the source if Info has none
	Kind string        // kind of the gateway: rtsp or srt
	Port string        // the camera's address without a password
	Info video.Info    // must have the ID; Pull finds out Online, Codec and whether there is sound
	Ears *sound.Helper // external decoder for the camera's sound
	Log  *slog.Logger
	Now  func() time.Time // nil: time.Now
}

// Pull is a camera that we call while somebody watches it, and check regularly otherwise. It is a
// transports.Gateway and the video.Origin of its source. After failures it tries again with growing pauses.
// A watched camera goes offline after the second failure, an unwatched one after the first.
type Pull struct {
	cfg         PullConfig
	caller      Caller
	videoSwitch *video.Switch
	source      *video.Source
	wake        chan struct{}
	retry       chan struct{}
	smallStream *Second // the camera's smaller stream; nil if it has only one

	mu       sync.Mutex
	watched  bool
	hangUp   context.CancelFunc // ends the running stream
	up       bool
	since    time.Time // when up last changed
	trouble  *Trouble
	found    Found
	badInput map[string]uint64
}

// NewPull makes a camera's gateway and adds its source to the switch.
func NewPull(cfg PullConfig, sw *video.Switch, newCaller func(*Pull) Caller) (*Pull, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Info.Name, cfg.Info.Online = cmp.Or(cfg.Info.Name, cfg.Name), false
	p := &Pull{cfg: cfg, videoSwitch: sw, wake: newWake(), retry: newWake(), badInput: map[string]uint64{}}
	var err error
	if p.source, err = sw.Add(cfg.Info, p); err != nil {
		return nil, err
	}
	p.caller = newCaller(p)
	return p, nil
}

func newWake() chan struct{} { return make(chan struct{}, 1) }

// Source returns the camera's source in the switch.
func (p *Pull) Source() *video.Source { return p.source }

// Start implements video.Origin.
func (p *Pull) Start() {
	p.mu.Lock()
	p.watched = true
	p.mu.Unlock()
	jobs.Poke(p.wake)
}

// Stop implements video.Origin.
func (p *Pull) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watched = false
	if p.smallStream != nil {
		p.smallStream.Rate(0) // the next viewers report their need again
	}
	if p.hangUp != nil {
		p.hangUp()
	}
}

// KeyFrame implements video.Origin. It does nothing: the camera sends a key frame at the beginning, and then
// in its own rhythm.
func (p *Pull) KeyFrame(uint8) {}

// Timed implements video.Timed. It marks the camera as one that can't be asked for a key frame.
func (p *Pull) Timed() {}

// Rate implements video.Origin. It only decides whether the smaller stream is called, since no camera here
// changes its bit rate.
func (p *Pull) Rate(layer uint8, bps uint64) {
	if p.smallStream != nil && layer == SmallLayer {
		p.smallStream.Rate(bps)
	}
}

// Count counts unusable input by its reason, in snake_case.
func (p *Pull) Count(reason string, n uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.badInput[reason] += n
}

// Run implements transports.Gateway.
func (p *Pull) Run(ctx context.Context) error {
	const offlineAtOnce = true
	defer p.setState(&Trouble{Fault: transports.FaultNoAnswer, Why: "the server is stopping"}, offlineAtOnce)
	if p.smallStream != nil {
		var smallRunning sync.WaitGroup
		smallRunning.Go(func() { p.smallStream.Run(ctx) })
		defer smallRunning.Wait()
	}
	backoff := jobs.Backoff{First: minBackoff, Longest: maxBackoff}
	for failures, denials := 0, 0; ctx.Err() == nil; {
		err := p.streamOrProbe(ctx)
		if ctx.Err() != nil {
			break
		}
		pause := probeInterval
		if err != nil {
			if p.isStable() {
				failures = 0
				backoff.Reset()
			}
			failures++
			pause = backoff.Next()
			// Jitter, so that a hundred cameras behind one link don't reconnect at the same moment.
			pause += rand.N(pause / 4)
		} else {
			failures, denials = 0, 0
			backoff.Reset()
		}
		markOffline := failures >= failuresUntilOffline || !p.isWatched()
		if t, ok := errors.AsType[*Trouble](err); ok && t.WrongPassword {
			denials++
			pause, markOffline = pauseAfterDenial(denials), true
		} else if ok && t.Fault == transports.FaultNoStream {
			markOffline = !p.isWatched() // it answers, and going offline would make its source forget the flaw
		}
		p.setState(err, markOffline)
		interruptible := err == nil
		p.sleep(ctx, pause, interruptible)
	}
	return nil
}

// pauseAfterDenial returns the pause after a camera has refused the password n times. The first one is short,
// since a camera that is starting may refuse the right password.
func pauseAfterDenial(n int) time.Duration {
	if n == 1 {
		return time.Minute
	}
	return 35 * time.Minute
}

// Retry ends the pause after a failure.
func (p *Pull) Retry() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.trouble != nil {
		jobs.Poke(p.retry)
	}
}

// isStable reports whether the camera has worked for so long that its earlier failures no longer count.
func (p *Pull) isStable() bool {
	now := p.cfg.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.up && now.Sub(p.since) > maxBackoff
}

func (p *Pull) isWatched() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.watched
}

// sleep waits for d. If it is interruptible, a new viewer ends the pause early.
func (p *Pull) sleep(ctx context.Context, d time.Duration, interruptible bool) {
	t := time.NewTimer(d)
	defer t.Stop()
	wake := p.wake
	if !interruptible {
		wake = nil
	}
	select {
	case <-ctx.Done():
	case <-t.C:
	case <-wake:
	case <-p.retry:
	}
}

// streamOrProbe receives pictures while somebody watches, or else checks the camera.
func (p *Pull) streamOrProbe(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p.mu.Lock()
	watched := p.watched
	if watched {
		p.hangUp = cancel
	}
	p.mu.Unlock()
	const probing, streaming = false, true
	if !watched {
		found, err := p.caller.Look(ctx)
		if err == nil {
			err = p.applyFound(found, probing)
		}
		return err
	}
	err := p.caller.Stream(ctx, func(f Found) error {
		err := p.applyFound(f, streaming)
		if p.smallStream != nil {
			p.smallStream.Beside(err == nil) // tells the smaller stream whether the main one runs
		}
		return err
	})
	if p.smallStream != nil {
		p.smallStream.Beside(false)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hangUp = nil
	if ctx.Err() != nil || errors.Is(err, errCodecChanged) {
		return nil // no failure: the viewers have left, or applyFound has ended their views
	}
	return cmp.Or(err, error(&Trouble{Fault: transports.FaultNoAnswer, Why: "the camera ended the stream"}))
}

var errCodecChanged = errors.New("camera: it is coded otherwise than before")

// applyFound updates the source's codec and powers (its abilities, here sound) from what the camera reports.
// If the codec isn't the one that viewers were told, their views end and they must watch again.
func (p *Pull) applyFound(f Found, streaming bool) error {
	f.Facts = SoundFacts(f.Facts, f.Sound, p.cfg.Ears)
	p.mu.Lock()
	p.found = f
	p.mu.Unlock()
	info := p.source.Info()
	oldCodec, oldPowers := info.Codec, info.Powers
	info.Codec, info.Powers = f.Codec, WithSound(info.Powers, f.Sound, p.cfg.Ears)
	if info.Codec != oldCodec || info.Powers != oldPowers {
		p.source.Change(info)
	}
	const markOffline = false
	p.setState(nil, markOffline) // after setting the codec: a viewer may join as soon as the camera is online
	if oldCodec == f.Codec {
		return nil
	}
	if oldCodec == 0 || !streaming { // no codec had been announced yet, or nobody watches
		return nil
	}
	p.mu.Lock()
	p.watched = false
	p.mu.Unlock()
	p.source.Fail(video.CodecChanged)
	return errCodecChanged
}

// setState records whether the camera works. An error takes its source offline only if markOffline is true.
func (p *Pull) setState(err error, markOffline bool) {
	now := p.cfg.Now()
	var t *Trouble
	if err != nil && !errors.As(err, &t) {
		t = &Trouble{Fault: transports.FaultNoAnswer, Why: err.Error()}
	}
	p.mu.Lock()
	up := err == nil
	if up != p.up || p.since.IsZero() {
		p.up, p.since = up, now
		if p.cfg.Log != nil {
			p.cfg.Log.Info("camera", "name", p.cfg.Name, "up", up, "error", err)
		}
	}
	p.trouble = t
	p.mu.Unlock()
	if info := p.source.Info(); info.Online != up && (up || markOffline) {
		info.Online = up
		p.source.Change(info)
	}
	p.videoSwitch.NoteEnd(p.cfg.Info, flawIn(err))
}

// Name implements transports.Gateway.
func (p *Pull) Name() string { return p.cfg.Name }

// State implements transports.Gateway.
func (p *Pull) State() transports.GatewayState {
	st := p.connectionState()
	ShowFlaw(&st, p.source)
	return st
}

func (p *Pull) connectionState() transports.GatewayState {
	p.mu.Lock()
	defer p.mu.Unlock()
	st := transports.GatewayState{
		Name: p.cfg.Name, Kind: p.cfg.Kind, Port: p.cfg.Port, Device: p.found.Device, Up: p.up, Since: p.since,
		Bars: unknownBars, Bad: make(map[string]uint64, len(p.badInput)),
	}
	maps.Copy(st.Bad, p.badInput)
	if p.found.Codec != 0 {
		st.Facts = append(st.Facts, transports.Fact{Name: "codec", Value: p.found.Codec.String()})
	}
	st.Facts = append(st.Facts, p.found.Facts...)
	if p.trouble != nil {
		st.Fault, st.Why = p.trouble.Fault, p.trouble.Error()
	}
	return st
}
