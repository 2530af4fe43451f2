package transports

import (
	"context"
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
)

// Profile describes a bearer: its rate, delay and frame size, and what may use it.
type Profile = bearer.Profile

// Errors of links. Other errors may wrap them.
var (
	ErrClosed   = errors.New("transports: the link is over")
	ErrTooLarge = errors.New("transports: a frame is larger than the bearer's profile says")
)

// Link is a connection to one neighbour through one bearer. The neighbour is authenticated before there is a
// Link.
//
// Frames arrive complete, once, and in order within a precedence. A more urgent frame may overtake less urgent
// ones. A less urgent frame overtakes a more urgent one only if that was lost and is being sent again. A link
// that can't keep these guarantees ends, and the frames that haven't arrived are lost.
//
// Send and Receive may each be used by one goroutine at a time. Close is safe for concurrent use.
type Link interface {
	// Neighbour is the site at the other end.
	Neighbour() fusion.Site
	// Profile returns the link's current properties.
	Profile() Profile
	// Remote describes the other end's address, for people.
	Remote() string
	// Outgoing reports whether this end dialled.
	Outgoing() bool
	// Send gives the link a frame of at most Profile().Frame octets. It returns when there is room for the
	// next one. Only about one frame waits inside the link, so the caller can choose the next one late. The
	// caller may reuse the frame.
	Send(level fusion.Precedence, frame []byte) error
	// Receive returns the next frame of any level. While nobody receives, the other end has to wait.
	Receive(ctx context.Context) ([]byte, error)
	// Done is closed when the link is over.
	Done() <-chan struct{}
	// Close ends the link. The other end is told the reason if that is possible.
	Close(reason string)
}

// BundleLink is a connection to a neighbour that carries whole bundles by a standard protocol: TCPCLv4 (RFC
// 9174) or UDPCL. The neighbour is a site, or a foreign node that brings bundles to sites. An interrupted
// bundle is sent again from its beginning. An urgent bundle overtakes others only between two bundles.
//
// SendBundle and ReceiveBundle may each be used by one goroutine at a time. Close is safe for concurrent use.
type BundleLink interface {
	// Neighbour is the site at the other end, or bearer.ForeignNeighbour of a foreign node's ID.
	Neighbour() fusion.Site
	// Carries lists the sites that a foreign node brings bundles to through this link.
	Carries() []fusion.Site
	// Profile returns the link's properties. Frame is the largest bundle. OneWay means that nothing is
	// acknowledged.
	Profile() Profile
	// Remote describes the other end's address and how it was identified, for people.
	Remote() string
	// Clear reports whether the link is unencrypted.
	Clear() bool
	// Outgoing reports whether this end dialled.
	Outgoing() bool
	// SendBundle sends a bundle under a transfer number that the caller chooses, and returns when there is room
	// for the next one. Instead of a bundle, p may be the answer that accepts or refuses a received bundle;
	// then SendBundle doesn't wait. The caller may reuse p.
	SendBundle(p bearer.Bundle) error
	// ReceiveBundle returns the next received bundle, with a number for the answer, or the answer to a sent
	// one.
	ReceiveBundle(ctx context.Context) (bearer.Bundle, error)
	// Done is closed when the link is over.
	Done() <-chan struct{}
	// Close ends the link in the way that the protocol provides. The reason is for the log.
	Close(reason string)
}

// BundleBearer makes links for whole bundles, as a Bearer makes links for frames.
type BundleBearer interface {
	Name() string
	Run(ctx context.Context, up func(BundleLink)) error
}

// Live is implemented by each Link whose Profile().Live has a Rate. It carries datagrams both ways: live
// speech, and the floor control between two sites. They are sent before all waiting frames, arrive soon or
// not at all, and may be lost, reordered or duplicated.
//
// The sender must keep to Profile().Live, because the link drops the rest. A bearer may only correct errors
// within its Delay. The methods are safe for concurrent use.
type Live interface {
	// SendLive sends a datagram of at most Profile().Live.Size octets. It never waits. If there is no room, a
	// datagram is dropped without an error. The caller may reuse the datagram.
	SendLive(datagram []byte) error
	// ReceiveLive returns the next datagram. While nobody receives, the link keeps a few and drops the
	// others.
	ReceiveLive(ctx context.Context) ([]byte, error)
}

// Pictures may be implemented by a Link with Live. It is a second queue for datagrams, behind all speech and
// before everything that is less urgent than the precedence fusion.Flash. The other end gets them by
// ReceiveLive.
type Pictures interface {
	// SendPictures sends a datagram of at most Profile().Live.Size octets. It never waits. It returns false
	// while others are waiting. The caller then offers the datagram again, or a newer one. The caller may
	// reuse the datagram.
	SendPictures(datagram []byte) bool
}

// Bearer makes links.
type Bearer interface {
	// Name is the bearer's name in profiles, decisions and metrics.
	Name() string
	// Run dials and accepts until ctx ends. It calls up for each new link, one call at a time. The callback
	// must not block.
	Run(ctx context.Context, up func(Link)) error
}

// Peer is an enrolled site as a bearer between sites needs it.
type Peer struct {
	Site      fusion.Site
	CA        []byte   // its CA certificate in DER
	Addresses []string // host:port; if there is none, the other site dials
}

// AuthorityOf returns the CA certificate of a site among peers, or nil.
func AuthorityOf(peers []Peer, s fusion.Site) []byte {
	for _, p := range peers {
		if p.Site == s {
			return p.CA
		}
	}
	return nil
}
