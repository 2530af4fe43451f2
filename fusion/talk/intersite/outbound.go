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

// This file sends bursts to one neighbour, within the link's bit rate. If they don't all fit, some are coded at a
// lower rate. The codings form a ladder (ladder.go), and a rung is an index into it. Rung 0, passThrough, is the
// top and sounds best; a step down adds 1 to the index. Below the bottom comes notLive: the burst isn't sent.

const (
	maxUndecided = 50               // packets of a burst that may wait until it is given a rung
	riseAfter    = 3 * time.Second  // how long there must have been more room before a burst uses it
	maxRiseAfter = 60 * time.Second // the upper limit, as that wait doubles after each failed step up
	flapWindow   = 10 * time.Second // a step up has failed if it is undone within this time

	settleEvery = 100 * time.Millisecond // how often the bursts' rungs are checked
)

// outbound sends the bursts of all groups over one link. It is a voice.Outlet. Its lock is held only briefly.
type outbound struct {
	session  *session
	dropped  atomic.Uint64
	nextRung atomic.Int32 // the rung that another burst would get

	mu           sync.Mutex
	budget       budget
	lastRung     int    // the worst coding that both sites can decode
	lastStreamID uint16 // number of the latest stream
	burstCount   int    // how many bursts there were so far
	byID         map[uint16]*stream
	bursts       map[fusion.ID]*stream
	calls        map[callKey]*passingCall // calls that are routed over this link, and share its rate
	now          time.Time                // time of the packet being sent
	settledAt    time.Time
	speechSentAt time.Time     // when speech was last sent
	riseDelay    time.Duration // the current riseAfter, up to maxRiseAfter
	roseAt       time.Time     // when a burst last stepped up
	expectedRate int64         // bit/s assumed for a new burst: as measured for the last on passThrough
	recoded      []*leg        // legs whose coding has changed

	usage          usageWindow // everything that was sent lately
	riderMaySendAt time.Time   // when video, which rides on the rate that speech leaves, may send again
}

// stream is one burst on its way out. Two parties report on it, in either order. The voice switch calls begin and end
// around its packets. The leg, which stands for the neighbour in the burst's group, calls admit when the burst has the
// floor, and withdraw when it no longer has. Early packets wait for admit. The stream is removed when both are done.
type stream struct {
	demand          // demand.rung is the rung that fits the link; currentRung follows it
	id              uint16
	burst           fusion.ID
	receiving       bool      // between begin and end: the voice switch delivers its packets
	admitted        bool      // between admit and withdraw: it competes for the link
	decided         bool      // admit or withdraw was called, so packets no longer wait
	wasSent         bool      // it has had a rung other than notLive
	currentRung     int       // notLive while it isn't sent
	betterRungSince time.Time // since when a better rung has fitted
	leg             *leg      // the leg that called admit
	numbers         numbering
	pack            packer
	waiting         []voice.Packet
	meter           meter
}

// carried reports whether the burst is being sent. notLive is the index after the last rung.
func (st *stream) carried() bool { return st.currentRung < notLive }

func (s *outbound) init(l *session) {
	s.session, s.budget = l, budget{live: l.live}
	s.lastRung, s.expectedRate, s.riseDelay = lowestOpusRung, usualOpusRate, riseAfter
	s.byID, s.bursts = make(map[uint16]*stream), make(map[fusion.ID]*stream)
	s.calls = make(map[callKey]*passingCall)
	s.settle(l.bridge.cfg.Now())
}

// streamOf returns the stream of a burst, and makes it if necessary. s.mu is held.
func (s *outbound) streamOf(info voice.Info) *stream {
	st := s.bursts[info.Burst]
	if st == nil {
		s.lastStreamID++
		for s.byID[s.lastStreamID] != nil || s.lastStreamID == 0 { // the numbers wrap around
			s.lastStreamID++
		}
		s.burstCount++
		st = &stream{id: s.lastStreamID, burst: info.Burst, currentRung: notLive,
			pack: packer{stream: s.lastStreamID, size: s.budget.live.Size, maxHeld: s.budget.live.Pack}}
		st.arrival, st.rate = s.burstCount, s.expectedRate
		s.byID[st.id], s.bursts[info.Burst] = st, st
	}
	st.rank = rank{info.Emergency, info.Precedence}
	return st
}

// removeIfUnused removes a stream that nobody needs. s.mu is held.
func (s *outbound) removeIfUnused(st *stream) {
	if st != nil && !st.receiving && !st.admitted {
		delete(s.byID, st.id)
		delete(s.bursts, st.burst)
	}
}

// begin prepares for a burst's packets, on the rung that its leg has now.
func (s *outbound) begin(info voice.Info, rung int) uint16 {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.streamOf(info)
	st.receiving = true
	if rung != passThrough {
		st.best = passThrough + 1 // a burst that begins transcoded never rises to passThrough
	}
	return st.id
}

// end sends the last packets of a burst.
func (s *outbound) end(id uint16) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.byID[id]; st != nil {
		s.now = s.session.bridge.cfg.Now()
		if st.carried() {
			st.pack.flush(s.sendSpeech)
		}
		st.receiving = false
		if st.meter.peak > 0 {
			s.expectedRate = max(st.meter.peak, usualOpusRate)
		}
		s.removeIfUnused(st)
	}
}

// withdraw notes that a burst no longer has the floor, so it no longer competes for the link.
func (s *outbound) withdraw(burst fusion.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.bursts[burst]; st != nil {
		st.admitted = false
		if !st.decided {
			st.decided, st.waiting = true, nil
		}
		s.removeIfUnused(st)
	}
}

// admit gives a rung to a burst that has got the floor, and reports whether it is sent. Less urgent bursts may have
// to step down for it.
func (s *outbound) admit(info voice.Info, g *leg) (id uint16, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = s.session.bridge.cfg.Now()
	st := s.streamOf(info)
	st.admitted, st.leg = true, g
	s.reassign(s.now)
	if !st.decided && !st.carried() {
		s.dropped.Add(1)
	}
	st.decided = true
	if st.carried() {
		for i := range st.waiting {
			s.put(st, &st.waiting[i])
		}
	}
	st.waiting = nil
	return st.id, st.carried()
}

// limit updates the bearer's limits.
func (s *outbound) limit(l bearer.Live, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.budget.setLimits(l, now)
	s.settledAt = time.Time{} // makes the next settle reassign the rungs
	for _, st := range s.byID {
		st.pack.size, st.pack.maxHeld = l.Size, s.packTime(st)
	}
}

// setLastRung sets the worst coding that both sites can decode.
func (s *outbound) setLastRung(last int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last != s.lastRung {
		s.lastRung, s.settledAt = last, time.Time{}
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
	if d := now.Sub(s.settledAt); d >= settleEvery || d < 0 {
		s.reassign(now)
	}
}

// reassign gives every admitted burst a rung. A worse one applies at once, a better one only after a while. s.mu is
// held.
func (s *outbound) reassign(now time.Time) {
	s.settledAt = now
	// extra stands for a burst that might begin next. The real bursts are assigned without it.
	extra := &demand{rank: rank{precedence: fusion.Routine}, arrival: s.burstCount + 1, rate: s.expectedRate}
	all := append([]*demand{extra}, s.callDemands(now)...)
	for _, st := range s.byID {
		if st.admitted {
			all = append(all, &st.demand)
		}
	}
	assignRungs(s.budget.live, s.lastRung, all[1:])
	for _, st := range s.byID {
		if st.admitted {
			s.step(st, now)
		}
	}
	for _, st := range s.byID {
		st.pack.maxHeld = s.packTime(st)
	}
	for i, d := range all[1:] { // calls use their rungs as they stand, so the trial must not change them
		all[1+i] = new(*d)
	}
	assignRungs(s.budget.live, s.lastRung, all) // the rung for one more burst
	s.nextRung.Store(int32(min(extra.rung, s.lastRung)))
}

const (
	// The shortest packing time that is tried. Longer ones save overhead, but delay speech.
	shortPackTime = 60 * time.Millisecond
	// A shortened packing time must leave 1/spareShare of the budget to other traffic.
	spareShare = 20
)

// packTime returns how much speech of a stream a datagram holds. A single stream gathers no more than
// necessary. s.mu is held.
func (s *outbound) packTime(st *stream) time.Duration {
	limits := s.budget.live
	longest, d := packTime(limits, st.currentRung), shortPackTime
	for _, other := range s.byID {
		if other != st && other.carried() {
			return longest
		}
	}
	if st.currentRung != passThrough || len(s.calls) > 0 {
		return longest
	}
	rate := max(st.rate, usualOpusRate)
	for d < longest {
		spare := limits.Rate - controlRate(limits) - peakRate(streamRate(limits, d, rate), d)
		if spare >= limits.Rate/spareShare {
			break
		}
		d += voice.FrameTime
	}
	return min(d, longest)
}

// step moves a burst to the rung that it may have. s.mu is held.
func (s *outbound) step(st *stream, now time.Time) {
	was := st.currentRung
	switch {
	case st.rung == st.currentRung:
		st.betterRungSince = time.Time{}
	case st.rung > st.currentRung: // a worse coding
		s.noteStepDown(now)
		st.currentRung, st.betterRungSince = st.rung, time.Time{}
	case !st.wasSent: // a new burst
		st.currentRung = st.rung
	case st.betterRungSince.IsZero():
		st.betterRungSince = now
	case now.Sub(st.betterRungSince) >= s.riseDelay:
		st.currentRung, st.betterRungSince, s.roseAt = st.rung, time.Time{}, now
	}
	if st.currentRung == was {
		return
	}
	if st.carried() {
		st.wasSent, st.pack.maxHeld = true, s.packTime(st)
		// A transcoded burst stays so, because switching back would lose what waits for the encoder.
		st.best = min(st.currentRung, passThrough+1)
		s.recoded = append(s.recoded, st.leg)
	}
	// Tell the neighbour if the burst has stopped being sent, or is sent again.
	if st.decided && (was == notLive) != (st.currentRung == notLive) {
		s.session.post(event{restate: true, cause: noRoom})
	}
}

// noteStepDown notes that a burst steps down. If one had just stepped up, the next step up waits longer,
// since a bearer that probes for the end of rain fade reports a higher rate than it has.
func (s *outbound) noteStepDown(now time.Time) {
	switch since := now.Sub(s.roseAt); {
	case s.roseAt.IsZero():
	case since < flapWindow:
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
		for _, st := range s.byID {
			if st.leg == g && st.admitted && st.carried() {
				legs[g] = st.currentRung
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
	if p.Arrived.After(s.now) { // never go back: a leg that joins in mid-burst gets older packets first
		s.now = p.Arrived
	}
	for _, t := range to {
		st := s.byID[uint16(t.Handle)]
		switch {
		case st == nil:
		case st.carried():
			s.put(st, p)
		case !st.decided && len(st.waiting) < maxUndecided:
			c := *p
			c.Payload = bytes.Clone(p.Payload)
			st.waiting = append(st.waiting, c)
		}
	}
}

// put handles a packet of a burst that is being sent. s.mu is held.
func (s *outbound) put(st *stream, p *voice.Packet) {
	if st.currentRung == passThrough {
		st.rate = max(st.rate, st.meter.add(p))
	}
	numbered := *p
	numbered.Seq, numbered.Time = st.numbers.renumber(p)
	st.pack.add(&numbered, s.now, s.sendSpeech)
}

// sendSpeech sends a datagram of speech, if the budget allows it. s.mu is held.
func (s *outbound) sendSpeech(d []byte) {
	const isControl = false
	if s.emit(d, s.now, isControl) {
		s.speechSentAt = s.now
	}
}

// send sends a control message.
func (s *outbound) send(d []byte, now time.Time, control bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.emit(d, now, control)
}

func (s *outbound) emit(d []byte, now time.Time, control bool) bool {
	if !s.budget.take(now, len(d), control) || s.session.link.SendLive(d) != nil {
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
	for _, st := range s.byID {
		if st.pack.stale(now) {
			st.pack.flush(s.sendSpeech)
		}
	}
}

// hasPartialDatagram reports whether packets wait for others.
func (s *outbound) hasPartialDatagram() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, st := range s.byID {
		if st.pack.packets > 0 {
			return true
		}
	}
	return false
}

// count returns how many bursts are being sent.
func (s *outbound) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := 0
	for _, st := range s.byID {
		if st.carried() {
			n++
		}
	}
	return n
}
