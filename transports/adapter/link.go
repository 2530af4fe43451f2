package adapter

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// link is the link to a peer. It implements transports.ThinLink.
type link struct {
	*transports.Packets
	peer    Peer
	profile transports.Profile
	sender  *sender
	offered bool // guarded by packets.mu
}

func newLink(peer Peer, profile transports.Profile, s *sender) *link {
	return &link{Packets: transports.NewPackets(maxHeld), peer: peer, profile: profile, sender: s}
}

// Neighbour implements transports.ThinLink.
func (l *link) Neighbour() fusion.Site { return l.peer.site() }

// Profile implements transports.ThinLink.
func (l *link) Profile() transports.Profile { return l.profile }

// Remote implements transports.ThinLink.
func (l *link) Remote() string { return l.peer.Address }

// Close implements transports.ThinLink.
func (l *link) Close(string) { l.End() }

// SendPacket implements transports.ThinLink.
func (l *link) SendPacket(ctx context.Context, level fusion.Precedence, packet []byte) error {
	switch {
	case len(packet) == 0 || len(packet) > l.profile.Frame:
		return transports.ErrTooLarge
	case isClosed(l.Done()):
		return transports.ErrClosed
	case ctx.Err() != nil:
		return transports.ErrNotSent
	}
	result := make(chan error, 1)
	m := protocol.Message{Type: protocol.Packet, To: protocol.Word(l.peer.Address), Data: bytes.Clone(packet)}
	withdraw, err := l.sender.add(&outgoing{message: m, level: level, done: func(err error) { result <- err }})
	if err != nil {
		return transports.ErrClosed
	}
	defer context.AfterFunc(ctx, withdraw)()
	select {
	case err = <-result:
	case <-l.Done():
		withdraw()
		return transports.ErrClosed
	}
	switch _, refused := errors.AsType[refusal](err); {
	case err == nil:
		return nil
	case refused || errors.Is(err, errWithdrawn):
		return fmt.Errorf("%w: %w", transports.ErrNotSent, err)
	}
	return transports.ErrClosed
}
