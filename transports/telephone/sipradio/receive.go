package sipradio

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// muterFrames is the delay of a tone.Muter.
const muterFrames = 3

// receiver finds the bursts in what the gateway sends. It implements transports.CallListener.
type receiver struct {
	hold     time.Duration
	hadSound atomic.Bool // since the path was last checked; silence is sound too

	mu      sync.Mutex
	closed  bool
	pause   *time.Timer // fires when packets stop before the channel knows of a burst
	muter   *tone.Muter // finds and removes DTMF tones; nil if keys mean nothing
	tones   []tone.Event
	pcm     []int16 // samples that don't fill a frame yet
	keys    keyReader
	squelch squelch
	burst   burst
	survey  *survey // only during a test

	soundEnds time.Time // when the sound that the burst keeps would have been played
}

func newReceiver(c Config, to channel) *receiver {
	r := &receiver{hold: c.Hold, keys: keyReader{cfg: c}, squelch: newSquelch(c),
		burst: burst{channel: to, awaitsID: c.PTTID > 0}}
	if c.Squelch == ByDTMF || c.PTTID > 0 {
		r.muter = tone.NewMuter()
	}
	r.pause = time.AfterFunc(c.Hold, func() {
		r.do(func() {
			if !r.burst.announced {
				r.endBurst()
			}
		})
	})
	to.EndQuietBursts(c.Hold, func() { r.do(r.endBurst) })
	return r
}

// awaitPause starts the timer anew. Sound that has come early puts the pause off, as it does in the channel.
func (r *receiver) awaitPause(sound time.Duration) {
	kept := time.Duration(len(r.burst.kept)) * frameTime
	unplayed := min(max(time.Until(r.soundEnds), 0)+sound, kept)
	r.soundEnds = time.Now().Add(unplayed)
	r.pause.Reset(r.hold + unplayed)
}

// do runs f under the lock, unless the call is over.
func (r *receiver) do(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed {
		f()
	}
}

func (r *receiver) close() {
	r.do(func() {
		r.closed = true
		r.pause.Stop()
	})
}

// Sound implements transports.CallListener.
func (r *receiver) Sound(pcm []int16) {
	r.do(func() {
		defer r.awaitPause(time.Duration(len(pcm)) * time.Second / codec.PCMRate)
		r.hadSound.Store(true)
		r.feed(pcm)
		for _, e := range r.tones {
			if e.Begin {
				r.readKey(e.Digit, true)
			}
		}
	})
}

// Key implements transports.CallListener.
func (r *receiver) Key(key byte) {
	r.do(func() {
		defer r.awaitPause(0)
		r.burst.keepAlive() // a key takes the place of sound
		r.readKey(key, false)
	})
}

// Talker implements transports.CallListener.
func (r *receiver) Talker(digits string) {
	if number := radioNumber(digits); number != 0 {
		r.do(func() { r.name(number) })
	}
}

func (r *receiver) name(talker uint32) {
	r.burst.name(talker)
	r.survey.noteTalker(talker)
}

// feed passes on whole frames.
func (r *receiver) feed(pcm []int16) {
	if r.muter != nil {
		r.pcm, r.tones = r.muter.Feed(r.pcm, pcm, r.tones[:0])
	} else {
		r.pcm = append(r.pcm, pcm...)
	}
	rest := r.pcm
	for ; len(rest) >= len(frame{}); rest = rest[len(frame{}):] {
		f := (*frame)(rest)
		level := tone.Level(f[:])
		open := r.squelch.hear(level)
		r.survey.noteFrame(level, open)
		r.burst.take(f, level, open)
	}
	r.pcm = append(r.pcm[:0], rest...)
}

func (r *receiver) readKey(key byte, asTone bool) {
	r.survey.noteKey(key)
	r.burst.waited = 0
	m, talker := r.keys.read(key, asTone, time.Now())
	switch m {
	case talkerID:
		r.name(talker)
	case keyOff:
		if !asTone { // behind a tone there is no speech, and a flush would make two keys of it
			r.flush()
		}
		r.squelch.keyed = false
		r.squelch.reset()
		r.burst.end()
	case keyOn:
		r.squelch.keyed, r.squelch.byLevel, r.squelch.quiet = true, false, 0
	}
}

// endBurst ends the burst, since packets have stopped.
func (r *receiver) endBurst() {
	r.flush()
	r.squelch.reset()
	r.burst.end()
}

// flush passes on the end of a burst, which waits in the muter or for a whole frame.
func (r *receiver) flush() {
	if !r.squelch.open {
		r.pcm = r.pcm[:0]
		return
	}
	var silence frame
	if r.muter != nil {
		for range muterFrames {
			r.feed(silence[:])
		}
	}
	if len(r.pcm) > 0 {
		r.feed(silence[len(r.pcm):])
	}
}
