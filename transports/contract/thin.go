package contract

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
)

// ThinPair returns both ends of a new thin link between two sites. The link must not lose packets, and its
// period should be a few milliseconds.
type ThinPair func(t *testing.T) (a, b transports.ThinLink)

// MinPacket is the smallest useful size for the packets of a link.
const MinPacket = 32

// TestThin checks that a bearer does what transports.ThinLink promises.
func TestThin(t *testing.T, pair ThinPair) {
	for _, c := range []struct {
		name string
		test func(*testing.T, ThinPair)
	}{
		{"both ends know their neighbour", thinKnowsEachOther},
		{"packets arrive whole, both ways", thinArrive},
		{"a packet of the largest size passes and a larger one does not", thinSizes},
		{"a cancelled packet does not arrive", thinCancelled},
		{"closing ends this end", thinClosing},
	} {
		t.Run(c.name, func(t *testing.T) { c.test(t, pair) })
	}
}

func thinKnowsEachOther(t *testing.T, pair ThinPair) {
	a, b := pair(t)
	if a.Neighbour() == b.Neighbour() || !a.Neighbour().Valid() || !b.Neighbour().Valid() {
		t.Errorf("%d and %d", a.Neighbour(), b.Neighbour())
	}
	p := a.Profile()
	usable := p.Name != "" && p.Rate > 0 && p.Frame >= MinPacket && p.Period >= 0
	// A thin bearer gives its packet size in Frame, leaves Packet unset, and carries no live speech.
	if !usable || p.Packet != 0 || p.Live.Rate != 0 {
		t.Errorf("%+v", p)
	}
	if a.Remote() == "" {
		t.Error("Remote is empty")
	}
}

func thinSend(t *testing.T, l transports.ThinLink, packet []byte) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	if err := l.SendPacket(ctx, fusion.Flash, packet); err != nil {
		t.Fatal(err)
	}
}

func thinReceive(t *testing.T, l transports.ThinLink) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	p, err := l.ReceivePacket(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// thinArrive sends octets of every value, because some are control characters for the devices.
func thinArrive(t *testing.T, pair ThinPair) {
	a, b := pair(t)
	for i := range 8 {
		want := make([]byte, MinPacket)
		for j := range want {
			want[j] = byte(i*MinPacket + j)
		}
		from, to := a, b
		if i%2 == 1 {
			from, to = b, a
		}
		thinSend(t, from, want)
		if got := thinReceive(t, to); !bytes.Equal(got, want) {
			t.Fatalf("%x instead of %x", got, want)
		}
	}
}

func thinSizes(t *testing.T, pair ThinPair) {
	a, b := pair(t)
	// These octets are delimiters in KISS frames and in Beidou sentences.
	largest := bytes.Repeat([]byte{0xc0, 0x24, '*', ','}, a.Profile().Frame/4+1)[:a.Profile().Frame]
	for _, want := range [][]byte{{0}, largest} {
		thinSend(t, a, want)
		if got := thinReceive(t, b); !bytes.Equal(got, want) {
			t.Errorf("%d octets came as %d", len(want), len(got))
		}
	}
	for _, bad := range [][]byte{nil, append(largest, 1)} {
		if err := a.SendPacket(t.Context(), fusion.Flash, bad); !errors.Is(err, transports.ErrTooLarge) {
			t.Errorf("a packet of %d octets: %v", len(bad), err)
		}
	}
}

func thinCancelled(t *testing.T, pair ThinPair) {
	a, b := pair(t)
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if err := a.SendPacket(cancelled, fusion.Routine, []byte("taken back")); !errors.Is(err, transports.ErrNotSent) {
		t.Errorf("SendPacket with a cancelled context returned %v, want ErrNotSent", err)
	}
	thinSend(t, a, []byte("urgent"))
	if got := thinReceive(t, b); string(got) != "urgent" {
		t.Errorf("%q arrived", got)
	}
}

func thinClosing(t *testing.T, pair ThinPair) {
	a, _ := pair(t)
	receiveErr := make(chan error, 1)
	go func() {
		_, err := a.ReceivePacket(context.WithoutCancel(t.Context()))
		receiveErr <- err
	}()
	a.Close("once")
	a.Close("twice")
	select {
	case <-a.Done():
	case <-time.After(timeout):
		t.Fatal("Done wasn't closed")
	}
	if err := <-receiveErr; err == nil {
		t.Error("a blocked ReceivePacket returned no error when the link was closed")
	}
	if err := a.SendPacket(t.Context(), fusion.Flash, []byte("gone")); err == nil || errors.Is(err, transports.ErrNotSent) {
		t.Error(fmt.Errorf("it still sends: %w", err))
	}
}
