package internet_test

import (
	"context"
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/transports"
)

// The path is a mobile link with a modem that queues a second of data. The link must report the path's rate,
// and speech mustn't wait behind the data that fills the path.
func TestSlowPathIsMeasured(t *testing.T) {
	const rate = 1_000_000
	a, b := newSite(t, 1), newSite(t, 2)
	shape := link.Shape{Rate: rate, Delay: 25 * time.Millisecond, Queue: rate / 8}
	slowPath, err := link.New(link.Config{To: b.port.Addr().String(), Up: shape, Down: shape})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = slowPath.Close() }()
	b.enrol(a, false)
	a.mu.Lock()
	a.peers = append(a.peers, transports.Peer{Site: 2, CA: b.authority.Root().Raw, Addresses: []string{slowPath.Address()}})
	a.mu.Unlock()
	a.dials.Store(true)
	la, lb := a.link(t), b.link(t)
	a.dials.Store(false)
	if p := la.Profile(); p.Rate != 10_000_000 {
		t.Errorf("before anything was sent: %d bit/s", p.Rate)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	go func() {
		for ctx.Err() == nil {
			_ = la.Send(fusion.Routine, make([]byte, 4096))
		}
	}()
	go func() {
		for ctx.Err() == nil {
			_, _ = lb.Receive(ctx)
		}
	}()
	go func() {
		for ctx.Err() == nil {
			_ = la.(transports.Live).SendLive(binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano())))
			time.Sleep(20 * time.Millisecond)
		}
	}()
	var delays []time.Duration
	for {
		d, err := lb.(transports.Live).ReceiveLive(ctx)
		if err != nil {
			break
		}
		delays = append(delays, time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(d)))))
	}
	p := la.Profile()
	for i := 0; i+50 <= len(delays); i += 50 {
		t.Logf("speech in second %d is at most %v late", i/50, slices.Max(delays[i:i+50]).Round(time.Millisecond))
	}
	if p.Rate > rate*5/4 || p.Live.Rate >= p.Rate {
		t.Errorf("it says %d bit/s, %d for live speech", p.Rate, p.Live.Rate)
	}
}
