package ptt_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/serial/ptt"
	"github.com/guantong-net/guantong/transports/serial/rig"
)

// TestMain lets the test program act as the second process too.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "let-go" {
		if err := ptt.Main(os.Args[2:]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// TestGuardReleasesForADeadServer needs the second process, because rigctld itself keeps the transmitter
// on.
func TestGuardReleasesForADeadServer(t *testing.T) {
	needs.Programs(t, "rigctld")
	r := rig.New(peer.Rigctld(t, "-P", "RIG"))
	defer func() { _ = r.Close() }()
	k := ptt.New(time.Hour)
	k.Connect(r.Transmit)
	if err := k.Press(); err != nil {
		t.Fatal(err)
	}
	ctx, killServer := context.WithCancel(t.Context())
	done, started := make(chan struct{}), make(chan struct{}, 9)
	go func() {
		defer close(done)
		k.Guard(ctx, slog.New(slog.DiscardHandler), func(address string) ([]string, error) {
			started <- struct{}{}
			return []string{os.Args[0], "let-go", address}, nil
		}, r.Address())
	}()
	<-started
	killServer()
	<-done
	for range 500 {
		if on, err := r.Transmits(t.Context()); err == nil && !on {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Error("the transmitter stays on the air")
}
