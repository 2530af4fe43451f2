package voice

import "time"

// The clock drives all speech that must be decoded, one frame in each tick. A feed decodes one stream: the
// shared feed for all members (listeners), a private feed for one late member, its owner. To settle a member
// is to call its sink's Begin or End if that is due.

// maxLateTicks is how many late ticks are made up for; more are skipped. One packet to 5,000 listeners can
// take five ticks on a busy node.
const maxLateTicks = 10

// startClock starts the clock's goroutine if it isn't running. It ends with the last feed, or when the Switch
// is closed. Switch.mu is held.
func (sw *Switch) startClock() {
	if sw.running || sw.closed {
		return
	}
	sw.running = true
	sw.wg.Add(1)
	go sw.run()
}

func (sw *Switch) run() {
	defer sw.wg.Done()
	c, stop := sw.deps.Ticker(FrameTime)
	defer stop()
	crew := newCrew(sw)
	defer crew.dismiss()
	next := sw.deps.Now().Add(FrameTime)
	for {
		select {
		case <-sw.quit:
			return
		case <-c:
		}
		now := sw.deps.Now()
		if now.Sub(next) > maxLateTicks*FrameTime || next.Sub(now) > FrameTime {
			next = now // the time was changed
		}
		// Run every tick that is due, or will be within half a frame.
		for n := 0; !next.After(now.Add(FrameTime / 2)); n++ {
			if n > 0 {
				sw.stats.lateTicks.Add(1)
			}
			if !sw.tick(crew, next) {
				return
			}
			next = next.Add(FrameTime)
		}
	}
}

// tick makes and delivers the next frame of all feeds and mixes. It is false when there are none.
func (sw *Switch) tick(crew *crew, now time.Time) bool {
	sw.mu.Lock()
	if len(sw.feeds) == 0 || sw.closed {
		sw.running = false
		sw.mu.Unlock()
		return false
	}
	sw.ticking = true
	feeds, mixes := sw.feeds, sw.mixes
	for _, f := range feeds {
		f.tickEncodings = f.encodings
	}
	for _, x := range mixes {
		x.tickEncodings = x.encodings
	}
	sw.mu.Unlock()
	crew.serve(feeds, mixes, now)
	sw.mu.Lock()
	sw.ticking = false
	toSettle := sw.parked // members whose End had to wait for this tick
	sw.parked = nil
	for _, f := range feeds {
		toSettle = sw.reap(f, toSettle)
	}
	toSettle = append(toSettle, sw.dismissed...)
	sw.dismissed = nil
	sw.mu.Unlock()
	sw.settleAll(toSettle)
	return true
}

// serve decodes the feed's next frame, encodes it and delivers it.
func (f *feed) serve(sw *Switch, now time.Time) {
	f.next(now)
	if f.active {
		sw.stats.frames.Add(1)
	}
	for _, e := range f.tickEncodings {
		e.send(sw, &f.pcm, f.active, now)
	}
}

// reap moves a leg that has caught up to the shared feed, and dismisses the listeners of an ended stream.
// Switch.mu is held.
func (sw *Switch) reap(f *feed, toSettle []*member) []*member {
	switch {
	case f.gone: // closed meanwhile
	case f.ended && f.owner != nil:
		f.owner.attached = false
		toSettle = append(toSettle, f.owner)
	case f.ended:
		for _, m := range f.stream.members {
			if m.privateFeed == nil {
				m.attached = false
				toSettle = append(toSettle, m)
			}
		}
	case f.caughtUp() && f.owner.privateFeed == f && !f.stream.draining:
		f.owner.privateFeed = nil
		sw.move(f.owner, sw.route(f.owner))
	}
	return toSettle
}
