package udpcl

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/transports"
)

// link carries bundles to and from one peer. It implements transports.BundleLink.
type link struct {
	bearer *Bearer
	peer   *Peer
	sends  bool
	to     netip.AddrPort

	events       chan bearer.Bundle
	done         chan struct{}
	once         sync.Once
	lastTransfer uint64 // of the last received bundle; guarded by the bearer's mu

	nextSendAt time.Time // used only by SendBundle

	mu       sync.Mutex
	lastSent time.Time
}

func newLink(b *Bearer, p *Peer, sends bool) *link {
	return &link{bearer: b, peer: p, sends: sends, events: make(chan bearer.Bundle, 256), done: make(chan struct{})}
}

// Neighbour implements transports.BundleLink.
func (l *link) Neighbour() fusion.Site { return l.peer.neighbour() }

// Carries implements transports.BundleLink.
func (l *link) Carries() []fusion.Site {
	if !l.sends {
		return nil
	}
	return l.peer.Carries
}

// Profile implements transports.BundleLink.
func (l *link) Profile() transports.Profile { return l.peer.profile() }

// Remote implements transports.BundleLink.
func (l *link) Remote() string {
	return fmt.Sprintf("%s, %s at %s, in the clear", l.peer.Name, l.peer.Node, l.peer.Address)
}

// Clear implements transports.BundleLink.
func (l *link) Clear() bool { return true }

// Outgoing implements transports.BundleLink.
func (l *link) Outgoing() bool { return l.sends }

// Done implements transports.BundleLink.
func (l *link) Done() <-chan struct{} { return l.done }

// Close implements transports.BundleLink.
func (l *link) Close(string) { l.once.Do(func() { close(l.done) }) }

func (l *link) closed() bool {
	select {
	case <-l.done:
		return true
	default:
		return false
	}
}

// deliver passes a received bundle on. If nobody takes it in time, it is lost, which UDP allows anyway. The
// caller holds the bearer's mu.
func (l *link) deliver(data []byte) {
	l.bearer.count.Received.Add(1)
	if len(data) > maxBundle {
		l.bearer.count.Dropped.Add(1)
		return
	}
	l.lastTransfer++
	select {
	case l.events <- bearer.Bundle{Transfer: l.lastTransfer, Data: data}:
	default:
		l.bearer.count.Dropped.Add(1)
	}
}

// ReceiveBundle implements transports.BundleLink.
func (l *link) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	select {
	case p := <-l.events:
		return p, nil
	case <-l.done:
		return bearer.Bundle{}, transports.ErrClosed
	case <-ctx.Done():
		return bearer.Bundle{}, ctx.Err()
	}
}

// SendBundle implements transports.BundleLink. It ignores answers, since the protocol has none.
func (l *link) SendBundle(p bearer.Bundle) error {
	if p.Answer != bearer.NoAnswer {
		return nil
	}
	b, err := bundle.Decode(p.Data, bundle.Limits{})
	if err != nil {
		return fmt.Errorf("send by UDPCL: %w", err)
	}
	parts, err := b.Fragments(l.peer.datagramSize())
	if err != nil { // it must not be fragmented, or its blocks are too large; another bearer may carry it
		l.bearer.count.Failed.Add(1)
		return nil
	}
	for _, x := range parts {
		data, err := x.Append(nil)
		if err != nil {
			return fmt.Errorf("send by UDPCL: %w", err)
		}
		if err := l.send(data); err != nil {
			return err
		}
	}
	return nil
}

// send sends a datagram when the rate allows it.
func (l *link) send(data []byte) error {
	now := l.bearer.cfg.Now()
	if wait := l.nextSendAt.Sub(now); wait > 0 {
		t := time.NewTimer(wait)
		defer t.Stop()
		select {
		case <-t.C:
		case <-l.done:
		}
		now = l.bearer.cfg.Now()
	}
	if l.closed() {
		return transports.ErrClosed
	}
	if l.nextSendAt.Before(now) {
		l.nextSendAt = now
	}
	const headerSize = 28 // of IP and UDP
	l.nextSendAt = l.nextSendAt.Add(
		time.Duration(float64(len(data)+headerSize) * 8 / float64(max(1, l.Profile().Rate)) * float64(time.Second)))
	l.write(data, now)
	return nil
}

// write sends a datagram at once. Errors are treated like loss on the path.
func (l *link) write(data []byte, now time.Time) {
	_, err := l.bearer.conn.WriteToUDPAddrPort(data, l.to)
	if err != nil { // this may have been the ICMP error of an earlier datagram
		_, err = l.bearer.conn.WriteToUDPAddrPort(data, l.to)
	}
	if err != nil {
		l.bearer.count.Failed.Add(1)
		return
	}
	l.bearer.count.Sent.Add(1)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lastSent = now
}

// keepalive sends a keepalive if one is due.
func (l *link) keepalive(now time.Time) {
	if !l.sends || l.peer.Keepalive <= 0 {
		return
	}
	l.mu.Lock()
	due := now.Sub(l.lastSent) >= l.peer.Keepalive
	l.mu.Unlock()
	if due {
		l.write(Keepalive(), now)
	}
}
