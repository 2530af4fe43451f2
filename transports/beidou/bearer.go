package beidou

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

// A Beidou terminal sends with a subscriber card, whose number is its address. A card may send one message
// per Period. Packets use the binary coding, Code, so card.Octets(Code) is the size of the largest packet.

// Peer is the card of another site or of a field terminal.
type Peer struct {
	Site fusion.Site // or fusion.Number.Terminal
	Card Number
	// Subordinate says that the card receives what ours sends to its broadcast address (下属用户).
	Subordinate bool
}

const (
	minPacket    = 32 // octets; a card with smaller messages carries only texts
	typicalDelay = 20 * time.Second
	maxHeld      = 64 // received packets that wait for a reader
	// reofferAfter is the pause before a link that its user has closed is reported again. The peer may not be
	// enrolled yet.
	reofferAfter = 10 * time.Second
)

// Bearer carries packets of the relay to and from the peers' cards.
func (t *Terminal) Bearer() transports.ThinBearer { return thinBearer{t} }

type thinBearer struct{ terminal *Terminal }

// Name implements transports.ThinBearer.
func (b thinBearer) Name() string { return Name }

// Run implements transports.ThinBearer. There is a link to each peer while the terminal has a card that may
// send.
func (b thinBearer) Run(ctx context.Context, up func(transports.ThinLink)) error {
	defer b.terminal.updateLinks(Card{}) // closes all links
	for {
		b.terminal.mu.Lock()
		card := b.terminal.status.Card
		if !b.terminal.status.Condition.works() {
			card = Card{}
		}
		b.terminal.mu.Unlock()
		for _, l := range b.terminal.updateLinks(card) {
			up(l)
		}
		retry := time.NewTimer(reofferAfter)
		select {
		case <-ctx.Done():
		case <-b.terminal.changed:
		case <-retry.C:
		}
		retry.Stop()
		if ctx.Err() != nil {
			return nil
		}
	}
}

// signalChange makes Bearer check what the terminal can do now.
func (t *Terminal) signalChange() { jobs.Poke(t.changed) }

// updateLinks closes the links of any other card, and returns new links for this one. The zero Card closes all.
func (t *Terminal) updateLinks(card Card) (added []*link) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for n, l := range t.links {
		if l.card != card {
			l.Close("the card is not there any more")
			delete(t.links, n)
		}
		select {
		case <-l.Done(): // a closed link stays in the map for a while, which delays its replacement
			if t.cfg.Now().Sub(l.createdAt) >= reofferAfter {
				delete(t.links, n)
			}
		default:
		}
	}
	if card.Octets(Code) < minPacket {
		return nil
	}
	for _, p := range t.cfg.Peers {
		if t.links[p.Card] != nil || p.Card == card.Number {
			continue
		}
		p.Subordinate = p.Subordinate && card.Broadcast != 0 && !t.noBroadcast
		l := &link{terminal: t, peer: p, card: card, createdAt: t.cfg.Now(), Packets: transports.NewPackets(maxHeld)}
		if t.links == nil {
			t.links = make(map[Number]*link)
		}
		t.links[p.Card] = l
		added = append(added, l)
	}
	return added
}

// link is the link to a peer. It implements transports.ThinLink.
type link struct {
	terminal  *Terminal
	peer      Peer
	card      Card // our card
	createdAt time.Time
	*transports.Packets
}

// Neighbour implements transports.ThinLink.
func (l *link) Neighbour() fusion.Site { return l.peer.Site }

// Profile implements transports.ThinLink.
func (l *link) Profile() transports.Profile {
	octets := l.card.Octets(Code)
	return transports.Profile{Name: Name, Rate: max(int64(float64(octets*8)/l.card.Period.Seconds()), 1),
		Delay: typicalDelay, Frame: octets, Lowest: fusion.Routine, Period: l.card.Period,
		Device: l.card.Number.String(), Broadcast: l.peer.Subordinate, Clear: l.terminal.cfg.Clear}
}

// Remote implements transports.ThinLink.
func (l *link) Remote() string { return fmt.Sprintf("%s → %s", l.card.Number, l.peer.Card) }

// Close implements transports.ThinLink.
func (l *link) Close(string) {
	if l.End() {
		l.terminal.signalChange()
	}
}

// SendPacket implements transports.ThinLink.
func (l *link) SendPacket(ctx context.Context, level fusion.Precedence, packet []byte) error {
	return l.send(ctx, Message{To: l.peer.Card, Level: level}, packet)
}

// SendNet implements transports.NetLink.
func (l *link) SendNet(ctx context.Context, level fusion.Precedence, packet []byte, toAll bool) error {
	if toAll && l.peer.Subordinate {
		return l.send(ctx, Message{To: l.card.Broadcast, Level: level, toAll: true}, packet)
	}
	return l.SendPacket(ctx, level, packet)
}

func (l *link) send(ctx context.Context, m Message, packet []byte) error {
	if len(packet) == 0 || len(packet) > l.card.Octets(Code) {
		return transports.ErrTooLarge
	}
	select {
	case <-l.Done():
		return transports.ErrClosed
	default:
	}
	if ctx.Err() != nil {
		return transports.ErrNotSent
	}
	result := make(chan error, 1)
	m.Packet, m.Done = append([]byte(nil), packet...), func(err error) { result <- err }
	cancelSend, err := l.terminal.Send(m)
	if err != nil {
		return errors.Join(transports.ErrNotSent, err)
	}
	select {
	case err = <-result:
	case <-ctx.Done():
		cancelSend()
		err = <-result // the terminal may have sent the packet already
	case <-l.Done():
		cancelSend()
		<-result
		return transports.ErrClosed
	}
	if err != nil {
		return fmt.Errorf("%w: %w", transports.ErrNotSent, err)
	}
	return nil
}
