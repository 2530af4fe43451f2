package transports

import (
	"context"
	"sync"
)

// Packets is the receive queue of a thin link. A ThinLink embeds it.
type Packets struct {
	in   chan []byte
	done chan struct{}
	once sync.Once
}

// NewPackets returns a queue with the given capacity in packets.
func NewPackets(capacity int) *Packets {
	return &Packets{in: make(chan []byte, capacity), done: make(chan struct{})}
}

// Hear adds a packet. If there is no room, the oldest one is dropped.
func (p *Packets) Hear(packet []byte) {
	for {
		select {
		case p.in <- packet:
			return
		default:
		}
		select {
		case <-p.in:
		default:
		}
	}
}

// ReceivePacket implements ThinLink.
func (p *Packets) ReceivePacket(ctx context.Context) ([]byte, error) {
	select {
	case b := <-p.in:
		return b, nil
	case <-p.done:
		return nil, ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Done implements ThinLink.
func (p *Packets) Done() <-chan struct{} { return p.done }

// End ends the link, and reports whether it was the first to do so.
func (p *Packets) End() (first bool) {
	p.once.Do(func() {
		first = true
		close(p.done)
	})
	return first
}
