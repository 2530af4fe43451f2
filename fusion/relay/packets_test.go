package relay_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/contract"
)

// thinPipe is one end of a thin link in memory. It implements transports.ThinLink with a period, and can lose
// packets.
type thinPipe struct {
	neighbour fusion.Site
	profile   transports.Profile
	lose      func(packet []byte) bool
	other     *thinPipe
	in        chan []byte
	turn      chan struct{} // holds one token while the device may send
	done      chan struct{}
	once      sync.Once
}

// newThinPipe returns both ends of a link between two sites. lose, if not nil, picks the packets that get
// lost.
func newThinPipe(a, b fusion.Site, p transports.Profile, lose func(packet []byte) bool) (atA, atB *thinPipe) {
	end := func(neighbour fusion.Site) *thinPipe {
		x := &thinPipe{neighbour: neighbour, profile: p, lose: lose, in: make(chan []byte, 64), turn: make(chan struct{}, 1), done: make(chan struct{})}
		x.turn <- struct{}{}
		return x
	}
	atA, atB = end(b), end(a)
	atA.other, atB.other = atB, atA
	return atA, atB
}

// Neighbour implements transports.ThinLink.
func (x *thinPipe) Neighbour() fusion.Site { return x.neighbour }

// Profile implements transports.ThinLink.
func (x *thinPipe) Profile() transports.Profile { return x.profile }

// Remote implements transports.ThinLink.
func (x *thinPipe) Remote() string { return "memory" }

// Done implements transports.ThinLink.
func (x *thinPipe) Done() <-chan struct{} { return x.done }

// Close implements transports.ThinLink.
func (x *thinPipe) Close(string) { x.once.Do(func() { close(x.done) }) }

// SendPacket implements transports.ThinLink.
func (x *thinPipe) SendPacket(ctx context.Context, _ fusion.Precedence, packet []byte) error {
	if len(packet) == 0 || len(packet) > x.profile.Frame {
		return transports.ErrTooLarge
	}
	select {
	case <-x.done:
		return transports.ErrClosed
	default:
	}
	if ctx.Err() != nil {
		return transports.ErrNotSent
	}
	select {
	case <-x.turn:
	case <-ctx.Done():
		return transports.ErrNotSent
	case <-x.done:
		return transports.ErrClosed
	}
	airTime := time.Duration(len(packet)) * 8 * time.Second / time.Duration(x.profile.Rate)
	time.AfterFunc(max(x.profile.Period, airTime), func() { x.turn <- struct{}{} })
	if x.lose != nil && x.lose(packet) {
		return nil
	}
	packet = append([]byte(nil), packet...)
	time.AfterFunc(airTime+x.profile.Delay, func() {
		select {
		case x.other.in <- packet:
		default: // nobody receives
		}
	})
	return nil
}

// ReceivePacket implements transports.ThinLink.
func (x *thinPipe) ReceivePacket(ctx context.Context) ([]byte, error) {
	select {
	case p := <-x.in:
		return p, nil
	case <-x.done:
		return nil, transports.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func TestContractWithPacketsInMemory(t *testing.T) {
	contract.TestThin(t, func(*testing.T) (a, b transports.ThinLink) {
		p := transports.Profile{Name: "beidou", Rate: 1 << 20, Frame: 78, Period: time.Millisecond, Lowest: fusion.Priority}
		return newThinPipe(1, 2, p, nil)
	})
}
