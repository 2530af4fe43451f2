package telephone

import (
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
)

// player plays one clip on one call, in a goroutine of its own.
type player struct {
	stop         chan struct{}
	overStream   bool             // it plays even while somebody talks, and mutes that speech, as floor tones do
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
	// The announcement of an exercise plays over speech, and other tones wait for its end.
	exerciseMark := t == switchboard.InExercise
	if c.player != nil && c.player.exerciseMark && !exerciseMark {
		c.player.next = t
		return
	}
	if c.player != nil && !c.player.overStream {
		c.stopClipLocked()
	}
	if cl, loop, ok := toneClip(t); ok {
		withPrompt, overStream := true, exerciseMark
		c.playLocked(cl, withPrompt, loop, overStream)
	}
	if exerciseMark && c.player != nil {
		c.player.exerciseMark = true
	}
}

// stopClipLocked stops the clip that is playing. The caller holds c.mu.
func (c *call) stopClipLocked() {
	if c.player != nil {
		close(c.player.stop)
		c.player = nil
		c.muteStream.Store(false)
	}
}

// playLocked plays a clip instead of the current one. The caller holds c.mu.
func (c *call) playLocked(cl clip, withPrompt, loop, overStream bool) {
	codecAgreed := c.params.ID != 0
	if c.state == ended || !codecAgreed {
		return
	}
	c.stopClipLocked()
	p := &player{stop: make(chan struct{}), overStream: overStream}
	c.player = p
	c.muteStream.Store(overStream)
	params := c.params
	c.server.background.Go(func() {
		frames, err := c.server.library.frames(cl, withPrompt, params)
		if err != nil {
			c.server.deps.Log.Error("telephone: prompt", "error", err)
		}
		for playing := err == nil; playing; {
			completed := c.playOnce(p, frames)
			playing = completed && loop && wait(p.stop, cl.pause)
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

// wait waits for d. It reports false if stop is closed first.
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
