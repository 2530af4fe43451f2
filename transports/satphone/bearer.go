package satphone

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/warthog618/sms/encoding/tpdu"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
)

// Peer is the phone of another site. It receives relay packets as short messages with binary data.
type Peer struct {
	Site   fusion.Site `yaml:"site"`
	Number string      `yaml:"number"` // as dialled
}

const (
	bearerName = "satphone"
	// dataPort marks relay packets among short messages. It is one of the application ports (3GPP 23.040
	// §9.2.3.24.4) that anybody may use.
	dataPort     = 16570
	packetOctets = 140 - 7 // of a short message, after the header with the port
	packetEvery  = 6 * time.Second
	packetDelay  = 10 * time.Second // from phone to phone
	packetLife   = 10 * time.Minute // by then the relay has sent the packet again
	packetsHeld  = 64
	reofferAfter = 10 * time.Second // until a link that the relay closed is offered again

	portHeaderID = 0x05 // the header element with two 16-bit ports: destination, then source
)

// encodePacket returns the PDU for a packet. It requests no status report, since the relay repeats lost and
// late packets itself.
func encodePacket(to string, packet []byte) (segment, error) {
	t, err := tpdu.NewSubmit(tpdu.WithDA(addressOf(to)))
	if err != nil {
		return segment{}, fmt.Errorf("%w: %w", ErrText, err)
	}
	t.SetDCS(0x04) // binary data (3GPP 23.038 §4)
	port := []byte{dataPort >> 8, dataPort & 0xff}
	t.SetUDH(tpdu.UserDataHeader{{ID: portHeaderID, Data: append(port, port...)}})
	t.SetUD(packet)
	var vp tpdu.ValidityPeriod
	vp.SetRelative(packetLife)
	t.SetVP(vp)
	b, err := t.MarshalBinary()
	if err != nil {
		return segment{}, fmt.Errorf("%w: %w", ErrText, err)
	}
	// The leading 00 selects the message centre that is stored on the card.
	return segment{len(b), "00" + strings.ToUpper(hex.EncodeToString(b))}, nil
}

// packetIn returns the relay packet in a short message, or false if the message is a text.
func packetIn(t *tpdu.TPDU) ([]byte, bool) {
	for _, e := range t.UDH {
		if e.ID == portHeaderID && len(e.Data) == 4 && int(e.Data[0])<<8|int(e.Data[1]) == dataPort {
			return t.UD, true
		}
	}
	return nil, false
}

// Bearer returns the bearer that carries relay packets between this phone and its peers.
func (p *Phone) Bearer() transports.ThinBearer { return bearer{p} }

type bearer struct{ phone *Phone }

// Name implements transports.ThinBearer.
func (bearer) Name() string { return bearerName }

// Run implements transports.ThinBearer. Each peer has a link while the phone has a network.
func (b bearer) Run(ctx context.Context, up func(transports.ThinLink)) error {
	reoffer := time.NewTicker(reofferAfter)
	defer reoffer.Stop()
	defer b.phone.updateLinks(false) // closes all links
	for {
		for _, l := range b.phone.updateLinks(b.phone.Status().Condition == Ready) {
			up(l)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-b.phone.readyChanged:
		case <-reoffer.C:
		}
	}
}

// updateLinks closes all links if the phone isn't ready. Otherwise it opens the missing links and returns
// them.
func (p *Phone) updateLinks(ready bool) (opened []*link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, peer := range p.cfg.Peers {
		l := p.links[i]
		switch {
		case l != nil && !ready:
			l.End()
			p.links[i] = nil
		case ready && (l == nil || l.dueToReopen()):
			p.links[i] = &link{phone: p, peer: peer, openedAt: time.Now(), Packets: transports.NewPackets(packetsHeld)}
			opened = append(opened, p.links[i])
		}
	}
	return opened
}

func (l *link) dueToReopen() bool { return isClosed(l) && time.Since(l.openedAt) >= reofferAfter }

func isClosed(l *link) bool {
	select {
	case <-l.Done():
		return true
	default:
		return false
	}
}

// handlePacket passes a packet to the link of its sender. The sender's number may be forged, so the relay
// authenticates each packet.
func (p *Phone) handlePacket(from string, packet []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.links {
		if l != nil && sameNumber(l.peer.Number, from) {
			p.status.Received++
			l.Hear(packet)
			return
		}
	}
	p.status.Bad++
}

// link is the transports.ThinLink to one peer.
type link struct {
	*transports.Packets
	phone    *Phone
	peer     Peer
	openedAt time.Time
}

// Neighbour implements transports.ThinLink.
func (l *link) Neighbour() fusion.Site { return l.peer.Site }

// Profile implements transports.ThinLink.
func (l *link) Profile() transports.Profile {
	return transports.Profile{
		Name: bearerName, Delay: packetDelay, Frame: packetOctets, Lowest: l.phone.cfg.Lowest,
		Rate: int64(packetOctets * 8 * time.Second / packetEvery), // bit/s
		// Setting Period also tells the relay that packets may arrive out of order.
		Period: packetEvery,
		Clear:  l.phone.cfg.Clear,
	}
}

// Remote implements transports.ThinLink.
func (l *link) Remote() string { return l.peer.Number }

// Close implements transports.ThinLink.
func (l *link) Close(string) { l.End() }

// SendPacket implements transports.ThinLink.
func (l *link) SendPacket(ctx context.Context, level fusion.Precedence, packet []byte) error {
	if len(packet) == 0 || len(packet) > packetOctets {
		return fmt.Errorf("%d bytes: %w", len(packet), transports.ErrTooLarge)
	}
	if isClosed(l) {
		return transports.ErrClosed
	}
	if ctx.Err() != nil {
		return transports.ErrNotSent
	}
	result := make(chan error, 1)
	m := &outgoing{Message: Message{To: l.peer.Number, Level: level, Expires: time.Now().Add(packetLife),
		Done: func(err error) { result <- err }}, packet: append([]byte(nil), packet...)}
	if err := l.phone.queue(m); err != nil {
		return errors.Join(transports.ErrNotSent, err)
	}
	var err error
	select {
	case err = <-result:
	case <-ctx.Done():
		if l.phone.withdraw(m) {
			return transports.ErrNotSent
		}
		err = <-result // too late to withdraw: the modem is sending it
	case <-l.Done():
		l.phone.withdraw(m)
		return transports.ErrClosed
	}
	if err != nil {
		return fmt.Errorf("%w: %w", transports.ErrNotSent, err)
	}
	return nil
}
