package virtual

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
)

// Beidou cards.
const (
	OlderCardOctets = 78
	CardOctets      = 229 // BeiDou-3, level 2
	CardPeriod      = time.Minute
	CardDelay       = 5 * time.Second
)

// Card is a Beidou card. It does for its stream what package relay does.
type Card struct {
	Sent int // short messages
	// Lose is asked for each receiver of each short message. It may be nil.
	Lose func() bool
	// Hears is asked for each short message that would arrive here. It may be nil.
	Hears func() bool
	// Sealed is told of each op that leaves, with the size of its unit. It may be nil.
	Sealed func(o *op.Op, octets int)
	// Air is told of each short message. It may be nil.
	Air func(packet []byte)

	// Set these before Connect.
	Octets    int  // of a short message; OlderCardOctets by default
	Broadcast bool // its peers are subordinate
	Clear     bool // see bearer.Profile

	site    *Site
	number  int
	texts   compact.Coder
	stream  *thin.Stream
	links   []*cardLink
	waiting []*cardLink // to neighbours of release 0.4, with a packet; the oldest first
	freeAt  time.Time
	wakeAt  time.Time // zero: no wake-up is planned
}

// AddCard gives a site a card. Its links stay when the site's others are cut.
func (s *Site) AddCard(texts compact.Coder) *Card {
	c := &Card{Octets: OlderCardOctets, site: s, number: len(s.cards), texts: texts}
	c.stream = thin.NewStream(thin.StreamConfig{Key: s.Key, Box: s.Box(), Record: s, Tell: s.handle,
		Slot:   func(links []queue.LinkID) queue.Slot { return s.letters.Machine().Slot(links) },
		Bundle: func(k queue.Key) ([]byte, error) { return s.letters.Bundle(k) }})
	s.cards = append(s.cards, c)
	return c
}

// Cards returns a site's cards.
func (s *Site) Cards() []*Card { return s.cards }

// Connect enters two cards as each other's peers.
func (c *Card) Connect(other *Card) {
	own, theirs := c.addLink(other.site), other.addLink(c.site)
	own.other, theirs.other = theirs, own
}

// ConnectByCards links two sites by new cards.
func (s *Site) ConnectByCards(other *Site, texts compact.Coder) (own, theirs *Card) {
	own, theirs = s.AddCard(texts), other.AddCard(texts)
	own.Connect(theirs)
	return own, theirs
}

// Replug tells a restarted site of its card's links.
func (c *Card) Replug() {
	for _, l := range c.links {
		c.site.handle(l.up)
	}
}

// wake plans a look at the line, at the card's next slot or later.
func (c *Card) wake(at time.Time) {
	net := c.site.net
	at = slices.MaxFunc([]time.Time{at, c.freeAt, net.Now}, time.Time.Compare)
	if !c.wakeAt.IsZero() && !c.wakeAt.Before(net.Now) && !at.Before(c.wakeAt) {
		return
	}
	c.wakeAt = at
	net.After(at.Sub(net.Now), func() {
		if c.wakeAt.Equal(at) {
			c.wakeAt = time.Time{}
			c.useSlot()
		}
	})
}

// useSlot sends the most urgent packet, as package beidou does.
func (c *Card) useSlot() {
	now := c.site.net.Now
	slices.SortStableFunc(c.waiting, func(a, b *cardLink) int { return cmp.Compare(a.packet.Level, b.packet.Level) })
	switch p, again := c.stream.Next(now); {
	case p != nil && (len(c.waiting) == 0 || p.Level <= c.waiting[0].packet.Level):
		c.transmit(p.Data, func(l *cardLink) bool { return p.ToAll || l.id == p.Link })
		c.stream.Sent(now, p)
	case len(c.waiting) > 0:
		l := c.waiting[0]
		c.stream.TakenBack(p)
		c.remove(l)
		c.transmit(l.packet.Data, func(x *cardLink) bool { return x == l })
		l.end.Direct.Sent()
		l.step()
	case !again.IsZero():
		c.wake(again)
	}
}

func (c *Card) transmit(packet []byte, isFor func(*cardLink) bool) {
	net := c.site.net
	if c.Sent++; c.Air != nil {
		c.Air(packet)
	}
	c.freeAt, c.wakeAt = net.Now.Add(CardPeriod), time.Time{}
	c.wake(c.freeAt)
	for _, l := range c.links {
		if far := l.other.card; isFor(l) && (c.Lose == nil || !c.Lose()) && (far.Hears == nil || far.Hears()) {
			net.After(CardDelay, func() { l.other.receive(packet) })
		}
	}
}

func (c *Card) remove(l *cardLink) {
	c.waiting = slices.DeleteFunc(c.waiting, func(x *cardLink) bool { return x == l })
}
