package admission

import (
	"context"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestABusyNodeLetsClientsInSlowlyAndInOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var backlog atomic.Int64
		q := NewQueue(func() int { return int(backlog.Load()) })
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go q.Run(ctx)
		if q.Enter(1) != nil {
			t.Error("a client waits at an idle node")
		}
		backlog.Store(busyBacklog)
		var turns []<-chan struct{}
		for unit := range fusion.Number(200) {
			turns = append(turns, q.Enter(unit))
		}
		wantTurn := func(unit int, after time.Duration) {
			t.Helper()
			began := time.Now()
			if <-turns[unit]; time.Since(began) != after {
				t.Errorf("client %d waited %v, want %v", unit, time.Since(began), after)
			}
		}
		q.Hurry(199)
		wantTurn(199, 0)
		wantTurn(9, 10*longestTurn)
		backlog.Store(0)
		wantTurn(109, 100*turnEvery)
		stop()
		wantTurn(198, turnEvery)
	})
}

func TestOnlyALastingBacklogIsAnOverload(t *testing.T) {
	var o Overload
	const samples, want = "H.HH..HHHHHH.H......", "...........oooooooo."
	for i, sample := range samples {
		if o.Note(map[rune]int{'H': overloadBacklog}[sample]); o.On() != (want[i] == 'o') {
			t.Errorf("after %q: overloaded %t", samples[:i+1], o.On())
		}
	}
	if n := Backlog(); n >= overloadBacklog {
		t.Errorf("an idle program has a backlog of %d", n)
	}
}

func TestADesksHandshakeDoesNotWaitBehindThePhones(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h, carrier := NewHandshakes(), netip.MustParseAddr("203.0.113.1")
		var done func()
		for range cap(h.public) {
			done, _ = h.Begin(carrier)
		}
		if _, err := h.Begin(carrier); err == nil {
			t.Error("one handshake too many runs")
		}
		if _, err := h.Begin(netip.MustParseAddr("192.168.1.5")); err != nil {
			t.Error(err)
		}
		time.AfterFunc(time.Second, done)
		if _, err := h.Begin(carrier); err != nil {
			t.Error(err)
		}
	})
}

func TestIdlePhonesWaitWhileHandshakesDo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		h := NewHandshakes()
		var callers sync.WaitGroup
		for range cap(h.public) + busyBacklog {
			callers.Go(func() { _, _ = h.Begin(netip.MustParseAddr("203.0.113.1")) })
		}
		synctest.Wait()
		if NewQueue(h.Backlog).Enter(1) == nil {
			t.Error("a phone was let in ahead of unknown callers")
		}
		callers.Wait()
	})
}
