package transports

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

// NetLink is a ThinLink whose device can serve several neighbours with one transmission.
type NetLink interface {
	ThinLink
	// SendNet is SendPacket for a packet of the device's net. With toAll, every neighbour that hears it receives it, on its
	// own link to us. Packets may be lost, duplicated and reordered.
	SendNet(ctx context.Context, level fusion.Precedence, packet []byte, toAll bool) error
}

// SharedLink is a ThinLink whose device also sends texts to handsets.
type SharedLink interface {
	ThinLink
	// Texts is safe for concurrent use, and doesn't wait.
	Texts() bearer.Texts
}

// StationLink is a NetLink on a radio net, whose stations take turns and repeat lost packets a few times. The net's
// packets are kept apart from those of SendPacket, and one goroutine may send each kind.
type StationLink interface {
	NetLink
	// NetPacket is the largest packet of SendNet, in octets.
	NetPacket() int
	// ReceiveNet is ReceivePacket for the packets of SendNet.
	ReceiveNet(ctx context.Context) ([]byte, error)
	// Hearing is safe for concurrent use, and doesn't wait.
	Hearing() bearer.Hearing
}
