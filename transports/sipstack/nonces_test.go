package sipstack

import (
	"net/netip"
	"testing"
	"time"
)

func TestNonceIsForOneAddressOneTimeAndOneUse(t *testing.T) {
	n := NewNonces(time.Minute, 2)
	now, here, there := time.Unix(1000, 0), netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	x := n.Make(now, here)
	if st, _ := n.Check(now, x, there); st != Forged {
		t.Error("the nonce is accepted from another address")
	}
	if st, _ := n.Check(now.Add(2*time.Minute), x, here); st != Stale {
		t.Error("the nonce doesn't expire")
	}
	st, made := n.Check(now, x, here)
	if st != Good {
		t.Fatal("a fresh nonce is refused")
	}
	for i, want := range []struct {
		nc uint32
		st State
	}{{1, Good}, {1, Stale}, {3, Good}, {2, Good}, {2, Stale}, {100, Good}, {3, Stale}} {
		if got := n.Use(x, made, want.nc); got != want.st {
			t.Errorf("use %d, count %d: %v, want %v", i, want.nc, got, want.st)
		}
	}
	// The table holds two. Forgetting the first must not make it good again.
	for range 2 {
		y := n.Make(now.Add(time.Second), here)
		n.Use(y, now.Add(time.Second), 1)
	}
	if n.Use(x, made, 1) != Stale {
		t.Error("a forgotten nonce can be replayed")
	}
	if len(n.used) > 2 {
		t.Errorf("%d nonces kept", len(n.used))
	}
}

func TestAClockThatIsSetBackShutsNobodyOut(t *testing.T) {
	n := NewNonces(time.Minute, 2)
	now, here := time.Unix(10000, 0), netip.MustParseAddr("192.0.2.1")
	for range 3 { // one more than the table holds
		n.Use(n.Make(now, here), now, 1)
	}
	now = now.Add(-time.Hour)
	n.Expire(now)
	if len(n.used) != 0 || len(n.order) != 0 {
		t.Errorf("%d nonces of the future are kept", len(n.used))
	}
	x := n.Make(now, here)
	if st, made := n.Check(now, x, here); st != Good || n.Use(x, made, 1) != Good {
		t.Error("nobody can log in")
	}
}
