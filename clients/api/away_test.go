package api_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
)

// A client that is sent away may return if it finds no other node.
func TestClientsAreSentAwayWhileTheyWouldMissWhatIsNew(t *testing.T) {
	var away atomic.Bool
	polled := make(chan struct{})
	h := apitest.New(t, apitest.Options{Away: func() bool {
		select {
		case polled <- struct{}{}:
		default:
		}
		return away.Load()
	}})
	awaitEnd := func(s *sdk.Session, within time.Duration) error {
		defer func() { _ = s.Close() }()
		select {
		case <-s.Done():
			return s.Err()
		case <-time.After(within):
			return nil
		}
	}
	dora, alice := login(t, h, "dora"), login(t, h, "alice")
	s := must[*sdk.Session](t)(dora.Open(t.Context(), newEventsOnly, sdk.Handler{}))
	away.Store(true)
	wantReason(t, awaitEnd(s, 10*time.Second), "behind")
	// It may be disconnected before it can read why.
	if _, err := alice.Open(t.Context(), newEventsOnly, sdk.Handler{}); fusion.FaultOf(err) != fusion.CutOff {
		t.Errorf("a new client: %v", err)
	}
	for _, c := range []*sdk.Client{dora, alice} {
		if err := awaitEnd(must[*sdk.Session](t)(c.Open(t.Context(), newEventsOnly, sdk.Handler{})),
			700*time.Millisecond); err != nil {
			t.Errorf("a client that found no other node was sent away again: %v", err)
		}
	}
	away.Store(false)
	for range 2 { // after the second poll, the first has taken effect
		<-polled
	}
	if err := awaitEnd(must[*sdk.Session](t)(login(t, h, "bob").Open(t.Context(), newEventsOnly, sdk.Handler{})),
		600*time.Millisecond); err != nil {
		t.Errorf("a client was sent away although the node has recovered: %v", err)
	}
}
