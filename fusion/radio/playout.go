package radio

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	// headStart is how much of a burst's beginning passes at once. It covers a squelch's pre-roll.
	headStart = 200 * time.Millisecond
	// maxJitter is how much passes at once later on. Listeners' jitter buffers hide that without a gap.
	maxJitter = 60 * time.Millisecond
	// pauseBetweenBursts lets listeners' jitter buffers run empty, so that two presses aren't mixed.
	pauseBetweenBursts = 100 * time.Millisecond
	// If PCM has waited for catchUpAfter without a break, it passes a fifth faster than it was spoken.
	catchUpAfter  = 2 * time.Second
	spoken, paced = 6, 5
	// maxWaiting is how many events may wait: half a minute of PCM. Beyond it the oldest pass at once.
	maxWaiting = 1500
)

// playout passes on what a gateway hears, in order and at the pace of speech, however it has arrived. It also
// finds the end of a burst that just stops. The caller passes the time in.
type playout struct {
	format codec.ID
	quiet  time.Duration // a burst ends after so long with nothing to play; 0: never

	events  []event // those from first on wait
	first   int
	hurried int // how many of them pass at once, since an emergency is behind them

	inBurst      bool
	hasSpoken    bool      // the present burst has had speech
	nextSpeechAt time.Time // when the next packet may pass
	speechEnds   time.Time // when listeners have heard all that has passed
	lastPassed   time.Time
	waitingSince time.Time // since when events have waited without a break
}

func (p *playout) waiting() []event { return p.events[p.first:] }

// put takes a Carrier, Speech or Gone.
func (p *playout) put(e *event) {
	if len(p.waiting()) == 0 {
		p.waitingSince = e.at
	}
	if p.first > len(p.events)/2 {
		p.events, p.first = slices.Delete(p.events, 0, p.first), 0
	}
	p.events = append(p.events, *e)
}

// take returns the next event if it is due. Its time is then that of its turn, not of its arrival.
func (p *playout) take(now time.Time) (e event, ok bool) {
	if len(p.waiting()) == 0 {
		return e, false
	}
	e = p.events[p.first]
	if e.at = p.turnOf(&e); e.at.After(now) {
		return event{}, false
	}
	skipsItsTurn := p.mustHurry()
	p.events[p.first] = event{}
	p.first, p.hurried, p.lastPassed = p.first+1, max(p.hurried-1, 0), e.at
	switch {
	case e.kind == onCarrier:
		p.inBurst = true
	case e.kind == onCarrierGone:
		p.inBurst, p.hasSpoken = false, false
	case !skipsItsTurn:
		p.noteSpeech(&e)
	}
	return e, true
}

func (p *playout) mustHurry() bool { return p.hurried > 0 || len(p.waiting()) > maxWaiting }

// turnOf returns when the first waiting event is due.
func (p *playout) turnOf(e *event) time.Time {
	at := later(e.at, p.lastPassed)
	switch {
	case p.mustHurry():
	case e.kind == onRadioSpeech && p.hasSpoken:
		return later(at, p.nextSpeechAt)
	case e.kind == onCarrier && !p.inBurst && !e.call.Emergency:
		return later(at, p.speechEnds.Add(pauseBetweenBursts))
	}
	return at
}

// noteSpeech works out when the packet after e is due.
func (p *playout) noteSpeech(e *event) {
	length, _ := codec.Duration(p.format, e.payload) // a malformed packet takes no time
	from := later(p.nextSpeechAt, e.at.Add(-maxJitter))
	if !p.hasSpoken {
		p.hasSpoken, from = true, e.at.Add(-headStart)
	}
	if p.format == codec.L16 && e.at.Sub(p.waitingSince) > catchUpAfter { // a vocoder's speech can't be shortened
		length = length * paced / spoken
	}
	p.nextSpeechAt, p.speechEnds = from.Add(length), later(p.speechEnds, e.at).Add(length)
}

// hurry makes way for the emergency call that was put last. Earlier ordinary bursts pass at once, and are whole in
// their recordings. Earlier emergencies keep their time. It reports whether the call is the burst that plays now.
func (p *playout) hurry(emergencyPlays bool) (playsNow bool) {
	waiting := p.waiting()
	begin := len(waiting)
	for ; begin > 0 && waiting[begin-1].kind != onCarrierGone; begin-- {
		waiting[begin-1].call.Emergency = true
	}
	if !emergencyPlays && !slices.ContainsFunc(waiting[:begin], func(e event) bool { return e.call.Emergency }) {
		p.hurried = begin
	}
	return begin == 0 && p.inBurst
}

// deadline returns when take or ranDry has news. Zero means not before the next put.
func (p *playout) deadline() time.Time {
	switch {
	case len(p.waiting()) > 0:
		return p.turnOf(&p.events[p.first])
	case p.inBurst && p.quiet > 0:
		return later(p.speechEnds, p.lastPassed).Add(p.quiet)
	}
	return time.Time{}
}

// ranDry reports, once, that the burst has had nothing to play for too long.
func (p *playout) ranDry(now time.Time) bool {
	if len(p.waiting()) > 0 || !due(p.deadline(), now) {
		return false
	}
	p.inBurst = false
	return true
}
