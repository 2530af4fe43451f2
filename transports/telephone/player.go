package telephone

import (
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// player plays one clip on one call, in a goroutine of its own.
type player struct {
	stop         chan struct{}
	overStream   bool             // it plays over a stream, as floor tones do
	exerciseMark bool             // it says that the call is an exercise
	next         switchboard.Tone // played after the exercise mark
}

// Play implements switchboard.Line.
func (c *call) Play(t switchboard.Tone) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.playTone(t)
}

// playTone is Play for a caller that holds c.mu.
func (c *call) playTone(t switchboard.Tone) {
	exerciseMark := t == switchboard.InExercise
	if c.player != nil && c.player.exerciseMark && !exerciseMark {
		c.player.next = t
		return
	}
	if c.player != nil && !c.player.overStream {
		c.stopLocked()
	}
	if cl, loop, ok := toneClip(t); ok {
		c.playLocked(cl, true, loop, exerciseMark)
	}
	if exerciseMark && c.player != nil {
		c.player.exerciseMark = true
	}
}

// stopLocked stops the clip that is playing. The caller holds c.mu.
func (c *call) stopLocked() {
	if c.player != nil {
		close(c.player.stop)
		c.player = nil
		c.muteStream.Store(false)
	}
}

// playLocked plays a clip instead of the current one. The caller holds c.mu.
func (c *call) playLocked(cl clip, withPrompt, loop, overStream bool) {
	if c.state == ended || c.params.ID == 0 {
		return
	}
	c.stopLocked()
	p := &player{stop: make(chan struct{}), overStream: overStream}
	c.player = p
	c.muteStream.Store(overStream)
	params := c.params
	c.server.background.Go(func() {
		frames, err := c.server.library.frames(cl, withPrompt, params)
		if err != nil {
			c.server.deps.Log.Error("telephone: prompt", "error", err)
		}
		for err == nil && c.playOnce(p, frames) && loop && wait(p.stop, cl.pause) {
		}
		c.mu.Lock()
		if c.player == p {
			c.player = nil
			c.muteStream.Store(false)
			c.playTone(p.next)
		}
		c.mu.Unlock()
	})
}

// playOnce sends one frame each 20 ms. It reports whether it reached the end.
func (c *call) playOnce(p *player, frames [][]byte) bool {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	buf := new(scratch)
	for i, f := range frames {
		c.media.frame(buf, f, i == 0, c.server.now())
		select {
		case <-p.stop:
			return false
		case <-tick.C:
		}
	}
	return true
}

func wait(stop <-chan struct{}, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-stop:
		return false
	case <-t.C:
		return true
	}
}
