package intersite

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

// Rider is a second protocol on the links. It carries video (pictures) in the bandwidth that speech leaves. Its methods
// must not block for long. Up and Down of a link are called in order.
type Rider interface {
	// Up says that a link to a site can be used.
	Up(site fusion.Site, lane *Lane)
	// Down says that it can't any more.
	Down(site fusion.Site, lane *Lane)
	// Hear handles a datagram from the rider at the other end. It may keep the datagram.
	Hear(site fusion.Site, datagram []byte)
}

// firstRiderKind is the lowest first octet of the rider's datagrams.
const firstRiderKind = 0x40

// Lane is the rider's part of one link, and has nothing to do with a conference's lanes. Its methods are safe for
// concurrent use.
type Lane struct {
	session *session
	out     *outbound
}

// pictureSender is a link with a separate queue behind that of speech: transports.Pictures.
type pictureSender interface{ SendPictures(datagram []byte) bool }

const (
	// window is the period in which no more is sent than the bearer allows, including speech.
	window = time.Second
	// airtime is how long a datagram may take to be sent, because speech has to wait for one that has begun.
	airtime = 10 * time.Millisecond
	// minDatagram is the least size in octets that airtime may impose. Shorter ones would be mostly headers.
	minDatagram = 200
	// maxRiderBurst is how much may be sent at once, so that a busy processor doesn't waste room.
	maxRiderBurst = 15 * time.Millisecond
)

// Delay returns the link's delay in one direction.
func (a *Lane) Delay() time.Duration { return a.session.link.Profile().Delay }

// Room returns what the bearer allows now besides speech. Overhead is that of a datagram of pictures.
func (a *Lane) Room() bearer.Live {
	p := a.session.link.Profile()
	s := a.out
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.session.bridge.cfg.Now()
	if p.Live != s.budget.live {
		s.budget.setLimits(p.Live, now)
	}
	l := p.Live
	if l.Pictures > 0 { // on this bearer, pictures have an overhead of their own
		l.Overhead = l.Pictures
	}
	l.Rate = s.spareRate()
	octetsInAirtime := int(float64(p.Rate) / 8 * airtime.Seconds())
	l.Size = min(l.Size, max(octetsInAirtime-l.Overhead, minDatagram))
	if datagramRate := int64(float64(l.Size+l.Overhead) * 8 / window.Seconds()); datagramRate > 0 {
		l.Rate -= l.Rate % datagramRate // only complete datagrams fit into a window, which matters on slow links
	}
	return l
}

// spareRate returns the bit rate that speech leaves even in its fullest second. s.mu is held.
func (s *outbound) spareRate() int64 {
	return max(s.budget.live.Rate-int64(s.speechOctets()*8/window.Seconds()), 0)
}

// speechOctets returns how many octets speech and control messages may take in one window. s.mu is held.
func (s *outbound) speechOctets() float64 {
	l := s.budget.live
	total := controlRate(l)
	for _, st := range s.byID {
		if st.carried() {
			rate := max(st.rate, usualOpusRate)
			if st.currentRung != passThrough { // it is coded again for this link
				rate = int64(ladder[st.currentRung].Bitrate)
			}
			total += peakRate(streamRate(l, st.pack.maxHeld, rate), st.pack.maxHeld)
		}
	}
	for _, call := range s.calls {
		if call.rung != notLive {
			total += call.cost(l)
		}
	}
	return float64(total) / 8 * window.Seconds()
}

// peakRate returns the bit rate of a stream in its fullest window, where datagrams count as a whole.
func peakRate(rate int64, pack time.Duration) int64 {
	mostDatagrams := float64((window+sliceLength)/pack) + 1 // each holds speech of the duration pack
	return int64(float64(rate) * mostDatagrams * pack.Seconds() / window.Seconds())
}

// Send sends a datagram of the rider. It returns false if there is no room now. The rider's control messages,
// which must be few, may overdraw the budget like those of speech.
func (a *Lane) Send(datagram []byte, control bool) bool {
	s := a.out
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.session.bridge.cfg.Now()
	l := s.budget.live
	if control {
		if !s.budget.take(now, len(datagram), true) {
			return false
		}
		s.usage.addRider(now, len(datagram)+l.Overhead, l.Rate)
		_ = s.session.link.SendLive(datagram) // Down reports a link that has ended
		return true
	}
	cost := len(datagram) + l.Overhead
	if l.Pictures > 0 {
		cost = len(datagram) + l.Pictures
	}
	rate := float64(s.spareRate()) / 8
	if s.riderMaySendAt.After(now) || rate == 0 || float64(cost) > s.usage.leftForRider(now, l.Rate, s.speechOctets()) {
		return false
	}
	if sender, ok := s.session.link.(pictureSender); ok {
		if !sender.SendPictures(datagram) {
			return false
		}
	} else {
		_ = s.session.link.SendLive(datagram)
	}
	// Space the datagrams out at the spare rate. A pause earns at most maxRiderBurst of credit.
	if earliest := now.Add(-maxRiderBurst); s.riderMaySendAt.Before(earliest) {
		s.riderMaySendAt = earliest
	}
	s.riderMaySendAt = s.riderMaySendAt.Add(time.Duration(float64(cost) / rate * float64(time.Second)))
	s.usage.addRider(now, cost, l.Rate)
	return true
}

// usageWindow is a ring of time slices that records what was sent within the last window plus one slice.
type usageWindow struct {
	slices  [windowSlices + 1]usageSlice
	current int64   // number of the present slice, counted from the Unix epoch
	fullest float64 // the largest part of the budget that was used in any window
}

// usageSlice counts octets in a part of the window: what was sent, how much of it by the rider, and what the
// bearer allowed.
type usageSlice struct{ sent, byRider, allowed float64 }

const (
	windowSlices = 20
	sliceLength  = window / windowSlices
)

// advance starts the slices up to now. rate is what the bearer allows, in bit/s.
func (t *usageWindow) advance(now time.Time, rate int64) {
	at := now.UnixNano() / int64(sliceLength)
	fresh := usageSlice{allowed: float64(rate) / 8 * sliceLength.Seconds()}
	if d := at - t.current; d < 0 || d > windowSlices { // the clock was set back, or nothing was sent for a window
		for i := range t.slices {
			t.slices[i] = fresh
		}
		t.current = at
	}
	for ; t.current < at; t.current++ {
		t.updateFullest()
		t.slices[(t.current+1)%int64(len(t.slices))] = fresh
	}
}

// updateFullest updates fullest with the window that has ended.
func (t *usageWindow) updateFullest() {
	sent, allowed := 0.0, 0.0
	for i, p := range t.slices {
		if int64(i) != (t.current+1)%int64(len(t.slices)) { // all but the oldest slice
			sent, allowed = sent+p.sent, allowed+p.allowed
		}
	}
	if allowed > 0 {
		t.fullest = max(t.fullest, sent/allowed)
	}
}

func (t *usageWindow) add(now time.Time, octets int, rate int64) {
	t.advance(now, rate)
	t.slices[t.current%int64(len(t.slices))].sent += float64(octets)
}

// addRider adds a datagram of the rider.
func (t *usageWindow) addRider(now time.Time, octets int, rate int64) {
	t.add(now, octets, rate)
	t.slices[t.current%int64(len(t.slices))].byRider += float64(octets)
}

// leftForRider returns how many octets the rider may still send in this window. Speech gets the larger of
// what it may take and what it has taken. The total follows the lower of the past and present rates.
func (t *usageWindow) leftForRider(now time.Time, rate int64, speech float64) float64 {
	t.advance(now, rate)
	bySpeech, byRider, allowed := 0.0, 0.0, 0.0
	for i, p := range t.slices {
		bySpeech, byRider = bySpeech+p.sent-p.byRider, byRider+p.byRider
		if int64(i) != (t.current+1)%int64(len(t.slices)) { // all but the oldest slice
			allowed += p.allowed
		}
	}
	return min(allowed, float64(rate)/8*window.Seconds()) - byRider - max(bySpeech, speech)
}

// updateRider tells the rider whether it may use this link.
func (l *session) updateRider() {
	r := l.bridge.cfg.Beside
	carriesSpeech := l.seated
	riderUsesLink := l.riderLane != nil
	switch {
	case r == nil || carriesSpeech == riderUsesLink: // nothing to tell
	case carriesSpeech:
		l.riderLane = &Lane{session: l, out: &l.out}
		r.Up(l.site, l.riderLane)
	default:
		lane := l.riderLane
		l.riderLane = nil
		r.Down(l.site, lane)
	}
}

// maxRiderQueue is how many received datagrams may wait for the rider.
const maxRiderQueue = 256

// feedRider passes datagrams to the rider on a separate goroutine, so that speech doesn't wait for it.
func (l *session) feedRider(ctx context.Context, in <-chan []byte) {
	for {
		select {
		case d := <-in:
			l.bridge.cfg.Beside.Hear(l.site, d)
		case <-ctx.Done():
			return
		}
	}
}
