package participant

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	// tailTime is how long speech goes out after a release, since the last packets are still on their way.
	tailTime = 300 * time.Millisecond
	forever  = int64(1) << 62 // as a value of leg.talkUntil
)

// sink lets leg embed a voice.Sink and still have a method called Sink.
type sink = voice.Sink

// leg is how the client hears and talks in one conversation, through the media that it had when it joined.
type leg struct {
	sink
	p         *Participant
	talk      fusion.Talk
	opt       talk.JoinOptions
	duplex    bool   // full duplex: speech needs no floor
	media     *media // nil until there is a media session
	seat      talk.Seat
	muted     atomic.Bool  // full duplex: the client has turned the microphone off here
	openedAs  atomic.Int64 // full duplex: Participant.openings when its microphone was last turned on
	talkUntil atomic.Int64 // Unix ns until which speech goes to the seat; forever while it has the floor

	mu       sync.Mutex
	request  *talk.Request // the last request, until it is refused or released
	granted  bool          // the request was granted
	press    fusion.ID     // the client's ID for the request
	replaced bool          // another leg has replaced this one, so the client isn't told its indications
}

var (
	_ talk.Leg      = (*leg)(nil)
	_ talk.Listener = (*leg)(nil)
	_ talk.Hearer   = (*leg)(nil)
)

// attach prepares the leg to join with the given rights and media.
func (l *leg) attach(p *Participant, opt talk.JoinOptions, m *media) {
	l.p, l.opt, l.media, l.sink = p, opt, m, noMediaSink{}
	if l.hasMedia() {
		l.sink = m.session.Sink(l.talk.String())
	}
	if l.duplex && !l.muted.Load() {
		l.talkUntil.Store(forever)
	}
}

// Unit implements talk.Leg.
func (l *leg) Unit() fusion.Number { return l.p.unit }

// Sink implements talk.Listener. It gives the media session's own sink instead of the leg, because the
// WebRTC server delivers packets only to sinks that it made.
func (l *leg) Sink() voice.Sink { return l.sink }

// Hears implements talk.Hearer.
func (l *leg) Hears() bool {
	return l.hasMedia() && (!l.p.OneLine || l.isLine() || !slices.ContainsFunc(*l.p.legList.Load(), (*leg).isLine))
}

// isLine reports whether the conversation is a call or a conference.
func (l *leg) isLine() bool { return l.duplex || l.talk.Group == 0 }

// noticeLine tells the other conversations that a line has begun or ended.
func (l *leg) noticeLine() {
	if !l.p.OneLine || !l.isLine() {
		return
	}
	for _, other := range *l.p.legList.Load() {
		if seat, ok := other.seat.(talk.Noticer); ok && other != l {
			seat.Notice()
		}
	}
}

func (l *leg) hasMedia() bool { return l.media != nil && l.media.up.Load() }

// requestFloor asks for the floor, and notes the client's ID for the request.
func (l *leg) requestFloor(q talk.Request, press fusion.ID) {
	l.mu.Lock()
	l.request, l.granted, l.press = &q, false, press
	l.mu.Unlock()
	l.seat.Request(q)
}

func (l *leg) pressing() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.request != nil
}

func (l *leg) release() {
	l.endAfterTail()
	l.mu.Lock()
	l.request = nil
	l.mu.Unlock()
	l.seat.Release()
}

// endAfterTail lets the last packets of a burst out. Without the floor, no speech goes out anyway.
func (l *leg) endAfterTail() {
	if !l.duplex {
		l.talkUntil.CompareAndSwap(forever, time.Now().Add(tailTime).UnixNano())
	}
}

// handOver returns the pending request, for the leg that replaces this one. The new request continues the old
// one's burst, since that may have been granted already. From now on this leg's indications don't reach the
// client.
func (l *leg) handOver() (q talk.Request, press fusion.ID, pending bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.replaced = true
	if l.request == nil {
		return q, press, false
	}
	q = *l.request
	q.Resume = q.ID
	q.BreakIn = q.BreakIn && !l.granted // a break-in that was granted isn't repeated
	return q, l.press, true
}

// track updates the request's state from an indication, and puts the client's request ID into the indication.
// It reports whether to forward that to the client.
func (l *leg) track(i talk.Indication) (forClient talk.Indication, forward bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	mine := l.request != nil && !i.Request.IsZero() && i.Request == l.request.ID
	press := l.press
	switch i.Kind {
	case talk.Granted:
		l.granted = l.granted || mine
	case talk.Revoked, talk.Ended:
		l.request = nil
	case talk.Denied, talk.Unqueued:
		if mine {
			l.request = nil
		}
	}
	if mine {
		i.Request = press
	}
	return i, !l.replaced
}

// Indicate implements talk.Leg. It starts or stops the client's speech as the floor says, and tells the
// client.
func (l *leg) Indicate(i talk.Indication) {
	switch i.Kind {
	case talk.Granted:
		if !l.duplex {
			l.talkUntil.Store(forever)
		}
	case talk.Revoked, talk.Denied, talk.Ended:
		if !l.duplex || i.Kind == talk.Ended {
			l.talkUntil.Store(0)
		}
	case talk.Taken, talk.Idle:
		l.endAfterTail()
	}
	i, forward := l.track(i)
	if !forward {
		return
	}
	l.p.client.Floor(i)
	if i.Kind == talk.Ended {
		l.p.deps.Go(func() {
			l.p.changeMu.Lock()
			defer l.p.changeMu.Unlock()
			l.p.drop(l)
		})
	}
}

// noMediaSink is the sink of a leg without media.
type noMediaSink struct{}

func (noMediaSink) Outlet() voice.Outlet                   { return noMediaSink{} }
func (noMediaSink) Format() codec.Params                   { return codec.Params{ID: codec.Opus} }
func (noMediaSink) SingleStream() bool                     { return false }
func (noMediaSink) Begin(voice.Info) (handle int, ok bool) { return 0, false }
func (noMediaSink) End(voice.Info, int)                    {}
func (noMediaSink) Deliver(*voice.Packet, []voice.Target)  {}
