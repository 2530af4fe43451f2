package udpcl

import (
	"errors"
	"net/netip"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion/relay/bundle"
)

const (
	maxPacketsPerSecond = 2000      // from one peer
	burstOctets         = 256 << 10 // octets that may arrive at once, whatever the peer's rate
	reassemblyTimeoutMS = 60 * 1000 // for the segments of one transfer
)

// gate limits what one peer may send, and joins the segments of its transfers.
type gate struct {
	octets, packets *rate.Limiter
	parts           *bundle.Reassembler
}

func newGate(p *Peer) *gate {
	octetsPerSecond := int(p.profile().Rate / 8)
	return &gate{octets: rate.NewLimiter(rate.Limit(octetsPerSecond), max(burstOctets, octetsPerSecond)),
		packets: rate.NewLimiter(maxPacketsPerSecond, maxPacketsPerSecond),
		parts:   bundle.NewReassembler(reassemblyLimits)}
}

// reassemblyLimits bounds the incomplete transfers of one peer.
var reassemblyLimits = bundle.Hold{Payload: maxBundle, Octets: 16 * maxBundle, Bundles: 256, Parts: 2048,
	WaitMS: reassemblyTimeoutMS}

// allow reports whether a datagram is within the peer's limits.
func (g *gate) allow(n int, now time.Time) bool {
	return g.packets.AllowN(now, 1) && g.octets.AllowN(now, n)
}

// join adds a segment, and returns the transfer's bundle once it is complete. To reuse the bundle reassembler,
// it wraps the segment as a fragment. The sender's address and port are its source, since transfer numbers
// are unique only for one port.
func (g *gate) join(from netip.AddrPort, s Segment, now time.Time) []byte {
	if s.Whole {
		return slices.Clone(s.Data)
	}
	source, err := bundle.ParseEID("dtn://" + from.String())
	if err != nil {
		return nil
	}
	p := bundle.Primary{Flags: bundle.IsFragment, Source: source, Created: bundle.Timestamp{Seq: s.Transfer}, Offset: s.Offset, Total: s.Total}
	at := bundle.DTNTimeOf(now)
	g.parts.Expire(at)
	whole, err := g.parts.Add(bundle.New(p, s.Data), at, reassemblyTimeoutMS)
	if errors.Is(err, bundle.ErrFull) { // lost segments must not keep out new transfers
		g.parts = bundle.NewReassembler(reassemblyLimits)
		whole, err = g.parts.Add(bundle.New(p, s.Data), at, reassemblyTimeoutMS)
	}
	if err != nil || whole == nil {
		return nil
	}
	return whole.Payload()
}
