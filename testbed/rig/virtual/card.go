package virtual

import (
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/post"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// A usual Beidou card.
const (
	cardOctets = 78
	cardPeriod = time.Minute
	cardDelay  = 5 * time.Second
)

// Card is one end of a Beidou link. It takes one letter at a time, and those that overtake it.
type Card struct {
	Sent int         // short messages
	Lose func() bool // picks those that get lost; may be nil

	site     *Site
	link     queue.LinkID
	other    *Card
	codec    *queue.Thin
	post     *post.Machine
	levels   map[uint64]fusion.Precedence // of the transfers that haven't left
	received uint64
}

// ConnectByCards gives two neighbours a Beidou link, which stays when their other links are cut.
func (s *Site) ConnectByCards(other *Site, texts compact.Coder) (own, theirs *Card) {
	own, theirs = s.addCard(other.Number, texts), other.addCard(s.Number, texts)
	own.other, theirs.other = theirs, own
	return own, theirs
}

func (s *Site) addCard(to fusion.Site, texts compact.Coder) *Card {
	s.net.lastLink++
	c := &Card{site: s, link: s.net.lastLink, levels: make(map[uint64]fusion.Precedence),
		post: post.New(post.Config{Packet: cardOctets, Period: cardPeriod, Delay: cardDelay}),
		codec: queue.NewThin(queue.ThinConfig{Self: s.Number, Neighbour: to, Record: s, Key: s.Key, Coder: texts,
			Out: fmt.Append(nil, s.Number, to), In: fmt.Append(nil, to, s.Number)})}
	s.cards = append(s.cards, c)
	s.handle(queue.LinkUp{Link: c.link, Neighbour: to, Profile: bearer.Profile{Name: "beidou", Bundles: true,
		Rate: cardOctets * 8 / 60, Delay: cardDelay, Period: cardPeriod, Packet: cardOctets, Lowest: fusion.Routine}})
	s.net.After(cardPeriod, c.useSlot)
	return c
}

func (c *Card) useSlot() {
	net := c.site.net
	net.After(cardPeriod, c.useSlot)
	const levels = int(fusion.Routine) + 1
	full := 0
	for _, level := range c.levels {
		full = max(full, levels-int(level))
	}
	c.site.handle(queue.Room{Link: c.link, Full: full})
	c.site.handle(queue.Room{Link: c.link, Full: levels})
	if packet, _ := c.post.Next(net.Now); packet != nil {
		if c.Sent++; c.Lose == nil || !c.Lose() {
			net.After(cardDelay, func() { c.other.receive(packet) })
		}
	}
	for _, transfer := range c.post.Done() {
		c.left(transfer)
	}
}

func (c *Card) left(transfer uint64) {
	delete(c.levels, transfer)
	c.site.net.After(0, func() { c.site.handle(queue.Left{Link: c.link, Transfer: transfer}) })
}

func (c *Card) carryOut(out queue.Output) {
	x, isSend := out.(queue.Send)
	if !isSend || x.Link != c.link {
		return
	}
	net := c.site.net
	frame, err := c.codec.Out(net.Now, x.Bundle.Data)
	if errors.Is(err, queue.ErrSilent) {
		c.left(x.Bundle.Transfer)
		return
	}
	c.levels[x.Bundle.Transfer] = x.Level
	net.fail(errors.Join(err, c.post.Send(net.Now, x.Bundle.Transfer, x.Level, frame)))
}

func (c *Card) receive(packet []byte) {
	net := c.site.net
	for _, frame := range c.post.Receive(net.Now, packet) {
		data, err := c.codec.In(net.Now, frame)
		net.fail(err)
		c.received++
		c.site.handle(queue.Received{Link: c.link, Bundle: bearer.Bundle{Transfer: c.received, Data: data}})
	}
}
