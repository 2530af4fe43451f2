package radio

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// leg is the channel's leg in one of its groups.
type leg struct {
	channel *Channel
	route   int
}

// Unit implements talk.Leg.
func (l *leg) Unit() fusion.Number { return l.channel.cfg.Unit }

// Format implements voice.Sink.
func (l *leg) Format() codec.Params { return codec.Params{ID: l.channel.cfg.Format} }

// Outlet implements voice.Sink. All legs of the channel share one outlet.
func (l *leg) Outlet() voice.Outlet { return l.channel }

// SingleStream is false, since the channel itself chooses between talkers.
func (l *leg) SingleStream() bool { return false }

// Hears implements talk.Hearer. A channel doesn't count as a listener if it has no working transmitter, or
// if it takes only speech of its own vocoder (OwnKind) and so misses most talkers.
func (l *leg) Hears() bool {
	c := l.channel
	return !c.cfg.OwnKind && !c.cfg.HearsOnly && !c.txFailed.Load() && !c.unreached.Load()
}

// Begin implements voice.Sink.
func (l *leg) Begin(info voice.Info) (handle int, ok bool) {
	if l.channel.cfg.HearsOnly {
		return 0, false
	}
	t, err := newTrack(l.channel.cfg)
	if err != nil {
		return 0, false
	}
	l.channel.mu.Lock()
	l.channel.lastHandle++
	handle = l.channel.lastHandle
	l.channel.tracks[handle] = t
	// Under the lock, so that events are in the order of their handles.
	l.channel.postLocked(event{kind: onBurstBegin, route: l.route, stream: handle, info: info})
	l.channel.mu.Unlock()
	return handle, true
}

// End implements voice.Sink.
func (l *leg) End(_ voice.Info, handle int) { l.channel.post(event{kind: onBurstEnd, stream: handle}) }

// Indicate implements talk.Leg.
func (l *leg) Indicate(i talk.Indication) {
	l.channel.post(event{kind: onIndication, route: l.route, indication: i})
}

// Deliver implements voice.Outlet.
func (c *Channel) Deliver(p *voice.Packet, to []voice.Target) {
	for i := range to {
		c.mu.Lock()
		t := c.tracks[to[i].Handle]
		c.mu.Unlock()
		if t == nil {
			continue
		}
		if isFirst := t.put(p); isFirst {
			c.post(event{kind: onBurstSpeech, stream: to[i].Handle})
		}
	}
}

// event is something that happened to a channel. The channel's goroutine handles events in order.
type event struct {
	kind       eventKind
	at         time.Time
	route      int
	stream     int
	on         bool
	net        string
	burst      fusion.ID
	info       voice.Info
	indication talk.Indication
	call       Call
	payload    []byte
	missing    int
	failure    keyFailure
	until      time.Time
}

type eventKind uint8

const (
	onCarrier eventKind = iota
	onRadioSpeech
	onCarrierGone
	onUp      // uses on: the gateway can carry speech
	onReaches // uses on: what is sent arrives
	onBurstBegin
	onBurstSpeech
	onBurstEnd
	onIndication
	onKeyed
	onKeyFailed // uses failure
	onKeyLater  // uses until
	onUnkeyed
	onDrained    // all of a burst has been sent
	onNetSending // uses net, burst and on
	onNetBusy    // uses net and on
	onYield      // another sender takes the net
	onStarved    // no speech has come to send for a while
)
