package filesync

import (
	"context"
	"io"
	"net"
	"time"

	"golang.org/x/time/rate"
)

const (
	chunkSize    = 32 << 10         // octets that are sent at once
	chunkTimeout = 10 * time.Second // for one chunk to be accepted; after that the node counts as dead
)

// DefaultRate is how much a node sends to the others, in octets per second: about a seventh of gigabit
// Ethernet.
const DefaultRate = 16 << 20

// sendLimiter limits the rate at which this node sends. Background transfers get at most half of it.
type sendLimiter struct{ all, background *rate.Limiter }

func newSendLimiter(octetsPerSecond int) *sendLimiter {
	// Each limiter lets 1/20 s of its rate through at once, and at least one chunk.
	return &sendLimiter{
		all:        rate.NewLimiter(rate.Limit(octetsPerSecond), max(chunkSize, octetsPerSecond/20)),
		background: rate.NewLimiter(rate.Limit(octetsPerSecond)/2, max(chunkSize, octetsPerSecond/40)),
	}
}

func (p *sendLimiter) wait(ctx context.Context, n int, background bool) error {
	if background {
		if err := p.background.WaitN(ctx, n); err != nil {
			return err
		}
	}
	return p.all.WaitN(ctx, n)
}

// send sends n octets of r at the permitted rate.
func (p *sendLimiter) send(ctx context.Context, conn net.Conn, r io.Reader, n int64, background bool) error {
	buf := make([]byte, chunkSize)
	for n > 0 {
		b := buf[:min(n, chunkSize)]
		if _, err := io.ReadFull(r, b); err != nil {
			return err
		}
		if err := p.wait(ctx, len(b), background); err != nil {
			return err
		}
		if err := conn.SetWriteDeadline(time.Now().Add(chunkTimeout)); err != nil {
			return err
		}
		if _, err := conn.Write(b); err != nil {
			return err
		}
		n -= int64(len(b))
	}
	return nil
}

// receive reads n octets into w. It gives up if the other node stops sending.
func receive(conn net.Conn, r io.Reader, w io.Writer, n int64) error {
	buf := make([]byte, chunkSize)
	for n > 0 {
		if err := conn.SetReadDeadline(time.Now().Add(chunkTimeout)); err != nil {
			return err
		}
		read, err := r.Read(buf[:min(n, chunkSize)])
		if _, writeErr := w.Write(buf[:read]); writeErr != nil {
			return writeErr
		}
		n -= int64(read)
		if err != nil && n > 0 {
			if err == io.EOF {
				err = io.ErrUnexpectedEOF
			}
			return err
		}
	}
	return nil
}
