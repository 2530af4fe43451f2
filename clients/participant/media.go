package participant

import (
	"context"
	"sync/atomic"

	"github.com/guantong-net/guantong/clients/webrtc"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Media answers a client's offer with a media session.
type Media func(ctx context.Context, offer string, events webrtc.Events) (s Session, answer string, err error)

// Session is the client's media: a webrtc.Session.
type Session interface {
	Sink(name string) voice.Sink
	Close()
}

// media is one media session of a client.
type media struct {
	p       *Participant
	session Session
	up      atomic.Bool
	closed  atomic.Bool
	uplink  uplinkCount
}

var _ webrtc.Events = (*media)(nil)

// Offer negotiates the media session. A new offer replaces the old session, for example when the page's
// network has changed.
func (p *Participant) Offer(ctx context.Context, offer string) (answer string, err error) {
	p.changeMu.Lock()
	defer p.changeMu.Unlock()
	m := &media{p: p}
	if m.session, answer, err = p.deps.Media(ctx, offer, m); err != nil {
		return "", err
	}
	p.mu.Lock()
	old, ended := p.media, p.ended
	if !ended {
		p.media = m
	}
	p.mu.Unlock()
	if ended {
		m.close()
		return "", errEnded
	}
	if old != nil {
		old.close()
	}
	return answer, nil
}

func (m *media) close() {
	m.closed.Store(true)
	m.up.Store(false)
	m.session.Close()
}

// Packet implements webrtc.Events. It sends a packet of the microphone to the conversations in which the client
// has the floor, or else to one call or conference. It runs for every packet, so it neither locks nor allocates.
func (m *media) Packet(packet *voice.Packet) {
	if m.closed.Load() {
		return
	}
	m.uplink.add(packet)
	at, pressed := packet.Arrived.UnixNano(), false
	var line *leg
	for _, l := range *m.p.legList.Load() {
		switch {
		case l.talkUntil.Load() <= at:
		case !l.duplex: // the client has the floor there
			l.seat.Push(packet)
			pressed = true
		case line == nil || l.openedAs.Load() > line.openedAs.Load():
			line = l
		}
	}
	switch {
	case pressed: // speech for a talk group isn't meant for a call or a conference
	case line != nil:
		line.seat.Push(packet)
	default:
		m.p.deps.Stray() // counts a packet that goes nowhere
	}
}

// Slot implements webrtc.Events.
func (m *media) Slot(slot int, info *voice.Info) {
	if !m.closed.Load() {
		m.p.client.Slot(slot, info)
	}
}

// Connected implements webrtc.Events. The client can hear now, so it joins every conversation again with this
// media.
func (m *media) Connected() { m.p.deps.Go(func() { m.setConnected(true) }) }

// Closed implements webrtc.Events. The conversations are joined again without media, until the client sends a
// new offer.
func (m *media) Closed(string) {
	if !m.closed.Swap(true) {
		m.up.Store(false)
		m.p.deps.Go(func() { m.setConnected(false) })
	}
}

// setConnected joins every conversation again because this media has come or gone. A talker keeps the floor.
func (m *media) setConnected(up bool) {
	p := m.p
	p.changeMu.Lock() // waits until Offer has stored the session
	defer p.changeMu.Unlock()
	p.mu.Lock()
	current := p.media == m
	if current && !up {
		p.media = nil
	}
	p.mu.Unlock()
	if !current || (up && m.closed.Load()) {
		return
	}
	m.up.Store(up)
	for _, l := range *p.legList.Load() {
		p.rejoin(l, l.opt)
	}
	p.client.Media(up)
}
