package intersite

import (
	"bytes"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/voice"
)

const (
	maxUndecided = 50               // packets of a burst that wait until its first state is written
	riseAfter    = 3 * time.Second  // how long there must have been more room before a burst uses it
	maxRiseAfter = 60 * time.Second // the same, if the room was lost again soon each time
	tooSoon      = 10 * time.Second

	settleEvery = 100 * time.Millisecond // how often the bursts' rungs are checked
)

// outbound is what goes to the neighbour. It is a voice.Outlet. Its lock is held only briefly.
type outbound struct {
	session *session
	dropped atomic.Uint64
	next    atomic.Int32 // the rung that another burst would get

	mu           sync.Mutex
	budget       budget
	lastRung     int    // the lowest rung that both sites can decode
	stream       uint16 // number of the latest stream
	burstCount   int    // how many bursts there were so far
	byID         map[uint16]*stream
	bursts       map[fusion.ID]*stream
	now          time.Time // time of the packet being sent
	settled      time.Time
	speechSentAt time.Time     // when speech was last sent
	riseDelay    time.Duration // the current riseAfter, up to maxRiseAfter
	roseAt       time.Time     // when a burst last stepped up
	lastRate     int64         // bit/s of the last burst on rung passThrough
	recoded      []*leg        // legs whose coding has changed

	usage          usageWindow // everything that was sent lately
	riderMaySendAt time.Time   // when the rider may send again
}

// stream is one burst on its way out.
type stream struct {
	demand  // its rung is what there is room for
	id      uint16
	burst   fusion.ID
	begun   bool // the conversation sends its packets
	onAir   bool // the group's state names the burst
	decided bool
	wasSent bool      // it has been sent before
	level   int       // its present rung, or notLive
	offered time.Time // since when a better rung is available
	leg     *leg      // the leg whose state names it
	numbers numbering
	pack    packer
	waiting []voice.Packet
	meter   meter
}

func (x *stream) carried() bool { return x.level < notLive }

func (s *outbound) init(l *session) {
	s.session, s.budget = l, budget{live: l.live}
	s.lastRung, s.lastRate, s.riseDelay = lowestOpusRung, usualOpusRate, riseAfter
	s.byID, s.bursts = make(map[uint16]*stream), make(map[fusion.ID]*stream)
	s.settle(l.bridge.cfg.Now())
}

// streamOf returns the stream of a burst, and makes it if necessary. s.mu is held.
func (s *outbound) streamOf(info voice.Info) *stream {
	x := s.bursts[info.Burst]
	if x == nil {
		for s.stream++; s.byID[s.stream] != nil || s.stream == 0; s.stream++ {
		}
		s.burstCount++
		x = &stream{id: s.stream, burst: info.Burst, level: notLive,
			pack: packer{stream: s.stream, size: s.budget.live.Size, maxHeld: s.budget.live.Pack}}
		x.age, x.rate = s.burstCount, s.lastRate
		s.byID[x.id], s.bursts[info.Burst] = x, x
	}
	x.rank = rank{info.Emergency, info.Precedence}
	return x
}

// removeIfUnused removes a stream that nobody needs. s.mu is held.
func (s *outbound) removeIfUnused(x *stream) {
	if x != nil && !x.begun && !x.onAir {
		delete(s.byID, x.id)
		delete(s.bursts, x.burst)
	}
}

// begin prepares for a burst's packets, on the rung that its leg has now.
func (s *outbound) begin(info voice.Info, rung int) uint16 {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.streamOf(info)
	x.begun = true
	if rung != passThrough {
		x.best = passThrough + 1
	}
	return x.id
}

// end sends the last packets of a burst.
func (s *outbound) end(id uint16) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if x := s.byID[id]; x != nil {
		s.now = s.session.bridge.cfg.Now()
		if x.carried() {
			x.pack.flush(s.sendSpeech)
		}
		x.begun = false
		if x.meter.peak > 0 {
			s.lastRate = max(x.meter.peak, usualOpusRate)
		}
		s.removeIfUnused(x)
	}
}

// leave notes that a group's state no longer names a burst.
func (s *outbound) leave(burst fusion.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if x := s.bursts[burst]; x != nil {
		x.onAir = false
		if !x.decided {
			x.decided, x.waiting = true, nil
		}
		s.removeIfUnused(x)
	}
}

// carry decides whether a burst is sent to the neighbour. Others may have to make room for it.
func (s *outbound) carry(info voice.Info, g *leg) (id uint16, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = s.session.bridge.cfg.Now()
	x := s.streamOf(info)
	x.onAir, x.leg = true, g
	s.reassign(s.now)
	if !x.decided && !x.carried() {
		s.dropped.Add(1)
	}
	x.decided = true
	if x.carried() {
		for i := range x.waiting {
			s.put(x, &x.waiting[i])
		}
	}
	x.waiting = nil
	return x.id, x.carried()
}

// limit updates the bearer's limits.
func (s *outbound) limit(l bearer.Live, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.budget.limit(l, now)
	s.settled = time.Time{}
	for _, x := range s.byID {
		x.pack.size, x.pack.maxHeld = l.Size, s.packTime(x)
	}
}

// setLastRung sets the lowest rung that both sites can decode.
func (s *outbound) setLastRung(last int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last != s.lastRung {
		s.lastRung, s.settled = last, time.Time{}
	}
}

func (s *outbound) live() (l bearer.Live, last int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.budget.live, s.lastRung
}

// settle checks now and then whether the bursts' rungs still fit.
func (s *outbound) settle(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d := now.Sub(s.settled); d >= settleEvery || d < 0 {
		s.reassign(now)
	}
}

// reassign gives every burst on the air a rung. A lower one applies at once, a higher one only after a while.
// s.mu is held.
func (s *outbound) reassign(now time.Time) {
	s.settled = now
	more := &demand{rank: rank{precedence: fusion.Routine}, age: s.burstCount + 1, rate: s.lastRate}
	all := []*demand{more}
	for _, x := range s.byID {
		if x.onAir {
			all = append(all, &x.demand)
		}
	}
	assignRungs(s.budget.live, s.lastRung, all[1:])
	for _, x := range s.byID {
		if x.onAir {
			s.step(x, now)
		}
	}
	for _, x := range s.byID {
		x.pack.maxHeld = s.packTime(x)
	}
	assignRungs(s.budget.live, s.lastRung, all) // the rung for one more burst
	s.next.Store(int32(min(more.rung, s.lastRung)))
}

const (
	// This much speech in a datagram is little enough; gathering more delays speech by as much.
	shortPackTime = 60 * time.Millisecond
	// Speech that isn't gathered longer must leave this part of the budget (1/20) to others.
	spareShare = 20
)

// packTime returns how much speech of a stream a datagram holds. A single stream gathers no more than
// necessary. s.mu is held.
func (s *outbound) packTime(x *stream) time.Duration {
	l := s.budget.live
	most, d := packTime(l, x.level), shortPackTime
	for _, other := range s.byID {
		if other != x && other.carried() {
			return most
		}
	}
	if x.level != passThrough {
		return most
	}
	rate := max(x.rate, usualOpusRate)
	for d < most && l.Rate-controlRate(l)-peakRate(streamRate(l, d, rate), d) < l.Rate/spareShare {
		d += voice.FrameTime
	}
	return min(d, most)
}

// step moves a burst to the rung that it may have. s.mu is held.
func (s *outbound) step(x *stream, now time.Time) {
	was := x.level
	switch {
	case x.rung == x.level:
		x.offered = time.Time{}
	case x.rung > x.level:
		s.noteStepDown(now)
		x.level, x.offered = x.rung, time.Time{}
	case !x.wasSent: // a new burst
		x.level = x.rung
	case x.offered.IsZero():
		x.offered = now
	case now.Sub(x.offered) >= s.riseDelay:
		x.level, x.offered, s.roseAt = x.rung, time.Time{}, now
	}
	if x.level == was {
		return
	}
	if x.carried() {
		x.wasSent, x.pack.maxHeld = true, s.packTime(x)
		// A coded burst stays coded, because switching back would lose what waits for the encoder.
		x.best = min(x.level, passThrough+1)
		s.recoded = append(s.recoded, x.leg)
	}
	if x.decided && (was == notLive) != (x.level == notLive) {
		s.session.post(event{restate: true, cause: noRoom})
	}
}

// noteStepDown notes that a burst steps down. If one had just stepped up, the next step up waits longer. A
// bearer that tests whether the rain is over promises more than it has.
func (s *outbound) noteStepDown(now time.Time) {
	switch since := now.Sub(s.roseAt); {
	case s.roseAt.IsZero():
	case since < tooSoon:
		s.riseDelay = min(2*s.riseDelay, maxRiseAfter)
	case since > maxRiseAfter:
		s.riseDelay = riseAfter
	}
	s.roseAt = time.Time{}
}

// takeRecoded returns the legs whose coding has changed, with their rungs.
func (s *outbound) takeRecoded() (legs map[*leg]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.recoded) == 0 {
		return nil
	}
	legs = make(map[*leg]int)
	for _, g := range s.recoded {
		for _, x := range s.byID {
			if x.leg == g && x.onAir && x.carried() {
				legs[g] = x.level
			}
		}
	}
	s.recoded = nil
	return legs
}

// Deliver implements voice.Outlet.
func (s *outbound) Deliver(p *voice.Packet, to []voice.Target) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.Arrived.After(s.now) { // a latecomer's first packets are older
		s.now = p.Arrived
	}
	for _, t := range to {
		x := s.byID[uint16(t.Handle)]
		switch {
		case x == nil:
		case x.carried():
			s.put(x, p)
		case !x.decided && len(x.waiting) < maxUndecided:
			c := *p
			c.Payload = bytes.Clone(p.Payload)
			x.waiting = append(x.waiting, c)
		}
	}
}

// put handles a packet of a burst that is being sent. s.mu is held.
func (s *outbound) put(x *stream, p *voice.Packet) {
	if x.level == passThrough {
		x.rate = max(x.rate, x.meter.add(p))
	}
	numbered := *p
	numbered.Seq, numbered.Time = x.numbers.of(p)
	x.pack.add(&numbered, s.now, s.sendSpeech)
}

// sendSpeech sends a datagram of speech, if the budget allows it. s.mu is held.
func (s *outbound) sendSpeech(d []byte) {
	if s.emit(d, s.now, false) {
		s.speechSentAt = s.now
	}
}

// send sends a control message.
func (s *outbound) send(d []byte, now time.Time, always bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.emit(d, now, always)
}

func (s *outbound) emit(d []byte, now time.Time, always bool) bool {
	if !s.budget.take(now, len(d), always) || s.session.link.SendLive(d) != nil {
		s.dropped.Add(1)
		return false
	}
	s.usage.add(now, len(d)+s.budget.live.Overhead, s.budget.live.Rate)
	return true
}

// fullest returns the largest part of the budget that was used in one second, including pictures.
func (s *outbound) fullest() float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.usage.fullest
}

// lastSpeech returns when speech was last sent.
func (s *outbound) lastSpeech() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.speechSentAt
}

// flush sends datagrams that wait for speech that should have come by now.
func (s *outbound) flush(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = now
	for _, x := range s.byID {
		if x.pack.stale(now) {
			x.pack.flush(s.sendSpeech)
		}
	}
}

// hasPartialDatagram reports whether packets wait for others.
func (s *outbound) hasPartialDatagram() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.byID {
		if x.pack.packets > 0 {
			return true
		}
	}
	return false
}

func (s *outbound) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := 0
	for _, x := range s.byID {
		if x.carried() {
			n++
		}
	}
	return n
}
