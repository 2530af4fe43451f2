package voice

import (
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// framesPerHelper is the least work that is worth waking another core for.
const framesPerHelper = 4

// crew spreads the conversions of a tick over all cores. It belongs to the clock's goroutine.
type crew struct {
	sw      *Switch
	wake    chan struct{}
	helpers int
	busy    sync.WaitGroup

	// The present round, which has either feeds or mixes.
	feeds   []*feed
	mixes   []*mix
	now     time.Time
	claimed atomic.Int64
}

func newCrew(sw *Switch) *crew { return &crew{sw: sw, wake: make(chan struct{})} }

// dismiss ends the helpers.
func (c *crew) dismiss() { close(c.wake) }

// serve makes the next frame of all feeds, and then that of the mixes, which need them.
func (c *crew) serve(feeds []*feed, mixes []*mix, now time.Time) {
	c.now = now
	c.round(feeds, nil)
	c.round(nil, mixes)
}

func (c *crew) round(feeds []*feed, mixes []*mix) {
	c.feeds, c.mixes = feeds, mixes
	c.claimed.Store(0)
	wanted := (len(feeds)+len(mixes))/framesPerHelper - 1
	if wanted > 0 {
		wanted = min(wanted, runtime.GOMAXPROCS(0)-1)
	}
	for ; c.helpers < wanted; c.helpers++ {
		c.sw.wg.Go(c.help)
	}
	for range wanted {
		c.busy.Add(1)
		c.wake <- struct{}{}
	}
	c.work(wanted > 0)
	c.busy.Wait()
}

func (c *crew) help() {
	for range c.wake {
		c.work(true)
		c.busy.Done()
	}
}

// work serves what it can claim. While several cores convert, it yields after each frame, so that the floor,
// heartbeats and alerts don't wait for the whole tick.
func (c *crew) work(yield bool) {
	for {
		switch i := int(c.claimed.Add(1)) - 1; {
		case i < len(c.feeds):
			c.feeds[i].serve(c.sw, c.now)
		case i < len(c.mixes):
			c.mixes[i].serve(c.sw, c.now)
		default:
			return
		}
		if yield {
			runtime.Gosched()
		}
	}
}
