package virtual

import (
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/thin"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// cardLink does for one peer of a Card what package relay does for a thin link.
type cardLink struct {
	card   *Card
	id     queue.LinkID
	up     queue.LinkUp
	other  *cardLink
	end    *thin.End
	toSend []queue.Send
	packet *thin.Packet // the latest for the card
	dueAt  time.Time
}

func (c *Card) addLink(to *Site) *cardLink {
	s := c.site
	s.Do(command.PeerMeet, state.Meeting{Site: to.Number})
	s.net.lastLink++
	l := &cardLink{card: c, id: s.net.lastLink}
	p := bearer.Profile{Name: "beidou", Bundles: true, Rate: int64(c.Octets) * 8 / 60, Delay: CardDelay, Period: CardPeriod,
		Frame: c.Octets, Packet: c.Octets, Lowest: fusion.Routine, Device: fmt.Sprint(c.number), Broadcast: c.Broadcast,
		Clear: c.Clear}
	out, in, err := compact.Keys(s.Number, s.Box(), to.Number, to.Box().PublicKey().Bytes())
	s.net.fail(err)
	pair := thin.NewPair(thin.PairConfig{Self: s.Number, Neighbour: to.Number, Out: out, In: in, Clear: c.Clear,
		Record: s, Key: s.Key, Texts: c.texts, Sent: l.sealed})
	l.end = thin.New(thin.Config{Link: l.id, Profile: p, Pair: pair, Tell: s.handle,
		Clock: func() time.Time { return s.net.Now }})
	c.links = append(c.links, l)
	c.stream.Add(thin.StreamLink{ID: l.id, Pair: pair, Profile: p, Packet: c.Octets})
	l.up = queue.LinkUp{Link: l.id, Neighbour: to.Number, Profile: p, Streams: true}
	s.handle(l.up)
	s.net.After(0, l.step)
	return l
}

func (l *cardLink) sealed(o *op.Op, octets int) {
	if l.card.Sealed != nil {
		l.card.Sealed(o, octets)
	}
}

func (c *Card) carryOut(out queue.Output) {
	for _, l := range c.links {
		if x, is := out.(queue.Send); is && x.Link == l.id {
			l.toSend = append(l.toSend, x)
			c.site.net.After(0, l.step)
		}
		if x, is := out.(queue.Drop); is && x.Link == l.id {
			c.site.net.After(0, func() {
				l.end.Drop(x.Transfer)
				l.step()
			})
		}
	}
}

func (l *cardLink) step() {
	net, channel := l.card.site.net, l.end.Direct
	for ; len(l.toSend) > 0 || (l.end.ReportRoom() && len(l.toSend) > 0); l.toSend = l.toSend[1:] {
		net.fail(l.end.Send(net.Now, l.toSend[0]))
	}
	if channel.Overtaken() {
		l.card.remove(l)
		channel.TakenBack()
		l.step()
	} else if p := channel.Next(net.Now); p != nil {
		l.packet, l.card.waiting = p, append(l.card.waiting, l)
		l.end.ReportRoom()
		l.card.wake(net.Now)
	} else if at, ok := channel.Due(net.Now); ok && at.After(net.Now) && !at.Equal(l.dueAt) {
		l.dueAt = at
		net.After(at.Sub(net.Now), l.step)
	}
}

func (l *cardLink) receive(message []byte) {
	s := l.card.site
	for _, frame := range l.end.Direct.Receive(s.net.Now, message) {
		_, _, err := l.end.Take(frame)
		if !errors.Is(err, compact.ErrForged) { // a restored site can't read what relies on its lost knowledge
			s.net.fail(err)
		}
	}
	l.step()
}
