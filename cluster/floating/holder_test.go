package floating_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/cluster/floating"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// fakeKernel removes an address after its lifetime, as Linux does.
type fakeKernel struct {
	expires       time.Time
	announcements int
	addErr        error
}

func (k *fakeKernel) Add(_ floating.Address, life time.Duration) error {
	if k.addErr == nil {
		k.expires = time.Now().Add(life)
	}
	return k.addErr
}
func (k *fakeKernel) Remove(floating.Address) error   { k.expires = time.Time{}; return nil }
func (k *fakeKernel) Announce(floating.Address) error { k.announcements++; return nil }
func (k *fakeKernel) has() bool                       { return time.Now().Before(k.expires) }

func address(t *testing.T) floating.Address {
	t.Helper()
	a, err := floating.Parse("10.9.0.9/24 dev v0")
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestTheAddressFollowsTheLeader(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var leads atomic.Bool
		k := &fakeKernel{}
		h := floating.New(address(t), leads.Load, k, slog.New(slog.DiscardHandler))
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- h.Run(ctx) }()
		time.Sleep(5 * time.Second)
		synctest.Wait()
		if k.has() || k.announcements > 0 {
			t.Error("a follower has or announces the address")
		}
		leads.Store(true)
		time.Sleep(time.Minute)
		synctest.Wait()
		if !k.has() || k.announcements != 6 {
			t.Errorf("leader has the address: %t, with %d announcements; want true, 6", k.has(), k.announcements)
		}
		leads.Store(false)
		time.Sleep(600 * time.Millisecond)
		synctest.Wait()
		if k.has() {
			t.Error("the node keeps the address after losing leadership")
		}
		leads.Store(true)
		time.Sleep(time.Second)
		stop()
		if err := <-done; err != nil || k.has() {
			t.Error("the node keeps the address after Run has returned", err)
		}
	})
}

func TestHangingProcessLosesTheAddress(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := &fakeKernel{}
		h := floating.New(address(t), func() bool { return true }, k, slog.New(slog.DiscardHandler))
		h.Step(time.Now()) // and never again
		time.Sleep(3500 * time.Millisecond)
		if k.has() {
			t.Error("the address stays with a process that does nothing")
		}
		// If the kernel refuses the address, it is neither held nor announced.
		k.addErr = errors.New("operation not permitted")
		other := floating.New(address(t), func() bool { return true }, k, slog.New(slog.DiscardHandler))
		if other.Step(time.Now()); other.Held() || k.announcements != 1 {
			t.Error("an address that was refused is announced")
		}
	})
}

// An address that has expired must be announced again when it is back.
func TestAddressThatIsNotRenewedIsNotHeld(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := &fakeKernel{}
		h := floating.New(address(t), func() bool { return true }, k, slog.New(slog.DiscardHandler))
		steps := func(d time.Duration) {
			for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
				if h.Step(time.Now()); h.Held() != k.has() {
					t.Fatalf("held %t, the kernel has it %t", h.Held(), k.has())
				}
			}
		}
		steps(20 * time.Second)
		k.addErr = errors.New("no such device")
		steps(10 * time.Second)
		if h.Held() {
			t.Error("held without renewal")
		}
		k.addErr = nil
		steps(20 * time.Second)
		time.Sleep(10 * time.Second) // the process is suspended
		steps(20 * time.Second)
		if !h.Held() || k.announcements != 18 {
			t.Errorf("held %t, %d announcements; want true, and 6 for each of 3 acquisitions", h.Held(), k.announcements)
		}
	})
}

func TestParseRefusesAddressesThatCannotMove(t *testing.T) {
	for _, bad := range []string{"", "10.0.0.9", "10.0.0.9/24", "10.0.0.9 eth0", "127.0.0.1/8 lo", "0.0.0.0/0 eth0", "224.0.0.1/4 eth0", "10.0.0.9/24 via eth0", "10.0.0.9/24 aaaaaaaaaaaaaaaa", "fe80::1%eth0/64 eth0"} {
		if a, err := floating.Parse(bad); err == nil {
			t.Errorf("%q was read as %+v", bad, a)
		}
	}
	if a, err := floating.Parse("2001:db8::9/64 eth0"); err != nil || a.Device != "eth0" {
		t.Error(a, err)
	}
}
