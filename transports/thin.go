package transports

import (
	"context"
	"errors"

	"github.com/guantong-net/guantong/fusion"
)

// ErrNotSent means that a packet wasn't sent and never will be: it was taken back in time, or the device
// didn't accept it. The caller then chooses again what to send.
var ErrNotSent = errors.New("transports: the packet was not sent")

// ThinLink carries packets of a few octets to one neighbour, such as the messages of a Beidou card or the
// frames of a radio modem. Its device is slow, may send only now and then, and perhaps can't receive while it
// sends.
//
// Packets arrive complete or not at all. They may be lost, duplicated and, if Profile().Period isn't 0,
// reordered. The neighbour isn't authenticated, so each op has its own authentication (package compact). A
// link exists as long as its device works, even if the neighbour can't be reached.
//
// The user of a link splits what is larger than a packet, repeats what was lost, and sends as little as
// possible. So a bearer needs no acknowledgements.
//
// SendPacket and ReceivePacket may each be used by one goroutine at a time. Close is safe for concurrent use.
type ThinLink interface {
	// Neighbour is the site, or the field terminal (fusion.Number.Terminal), whose device is at the other end.
	Neighbour() fusion.Site
	// Profile returns the link's current properties. Frame is the largest packet in octets. Rate, Delay,
	// Period and HalfDuplex decide what is sent here and when it is repeated. Lowest is the least urgent
	// level that may use the link. OneWay means that nothing comes back.
	Profile() Profile
	// Remote describes the other end for people, by a card's number or a frequency.
	Remote() string
	// SendPacket sends 1 to Profile().Frame octets when it is the device's turn, and then returns. If several
	// links of a device wait, the most urgent packet goes first. If ctx ends before the device has begun, the
	// packet is never sent, and the error is ErrNotSent. The caller may reuse the packet.
	SendPacket(ctx context.Context, level fusion.Precedence, packet []byte) error
	// ReceivePacket returns the next packet. While nobody receives, some are kept, and the oldest are
	// dropped.
	ReceivePacket(ctx context.Context) ([]byte, error)
	// Done is closed when the link is over: the device is gone, or the neighbour was removed.
	Done() <-chan struct{}
	// Close ends this end of the link. The other end is not told.
	Close(reason string)
}

// ThinBearer makes links for packets, as a Bearer makes links for frames: one for each neighbour while the
// device works, also after it was reconnected. A link that its user closes is offered again after about half
// a minute, because the neighbour may have been enrolled meanwhile.
type ThinBearer interface {
	Name() string
	Run(ctx context.Context, up func(ThinLink)) error
}
