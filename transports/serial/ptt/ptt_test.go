package ptt_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/serial/ptt"
	"github.com/guantong-net/guantong/transports/serial/rig"
)

// Hamlib's error numbers.
const (
	invalidParameter rig.Refusal = -1
	timedOut         rig.Refusal = -5
	notAvailable     rig.Refusal = -11
)

// transmitter is a transmitter that may fail to do what it is told.
type transmitter struct {
	on       atomic.Bool
	commands atomic.Int32
	err      atomic.Pointer[error]
}

// newTransmitter returns a transmitter that is on the air.
func newTransmitter(err error) *transmitter {
	x := new(transmitter)
	x.on.Store(true)
	x.failWith(err)
	return x
}

func (x *transmitter) failWith(err error) { x.err.Store(&err) }

func (x *transmitter) press(_ context.Context, on bool) error {
	x.commands.Add(1)
	err := *x.err.Load()
	if err == nil {
		x.on.Store(on)
	}
	return err
}

// watched returns a key whose Watch is running, and a transmitter that is on, as after a crash.
func watched(t *testing.T) (*ptt.Key, *transmitter) {
	t.Helper()
	k, x := ptt.New(2*time.Second), newTransmitter(nil)
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { defer close(done); k.Watch(ctx) }()
	t.Cleanup(func() { stop(); <-done })
	return k, x
}

func TestReleaseIsRepeatedUntilItWorks(t *testing.T) {
	for _, failure := range []error{timedOut, invalidParameter, errors.New("connection refused")} {
		bubble.Test(t, func(t *testing.T) {
			k, x := watched(t)
			k.Connect(x.press)
			if x.on.Load() {
				t.Error("Connect doesn't release a transmitter that a crash left on")
			}
			if err := k.Press(); err != nil || !x.on.Load() {
				t.Fatal(err)
			}
			x.failWith(failure)
			k.Release()
			if !strings.Contains(k.Fault(), "may still be on") {
				t.Errorf("%q", k.Fault())
			}
			time.Sleep(time.Minute)
			x.failWith(nil)
			time.Sleep(time.Second)
			if x.on.Load() || k.Fault() != "" {
				t.Errorf("%v: it stays on the air: %q", failure, k.Fault())
			}
		})
	}
}

func TestSilentSpeakerLosesTheTransmitter(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, x := watched(t)
		k.Connect(x.press)
		if err := k.Press(); err != nil {
			t.Fatal(err)
		}
		for range 500 {
			k.Alive()
			time.Sleep(20 * time.Millisecond)
		}
		if !x.on.Load() {
			t.Error("a speaker is cut off")
		}
		time.Sleep(3 * time.Second)
		if x.on.Load() || k.Fault() == "" {
			t.Errorf("it stays on the air: %q", k.Fault())
		}
		if k.Alive(); !x.on.Load() || k.Fault() != "" {
			t.Errorf("a late Alive doesn't key the transmitter again: %q", k.Fault())
		}
		k.Release()
		if k.Alive(); x.on.Load() {
			t.Error("Alive keys the transmitter after Release")
		}
	})
}

func TestFailedReleaseIsRepeatedAfterConnect(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, x := watched(t)
		k.Connect(x.press)
		if err := k.Press(); err != nil {
			t.Fatal(err)
		}
		x.failWith(errors.New("pulled out"))
		k.Disconnect()
		if err := k.Press(); !errors.Is(err, ptt.ErrAway) {
			t.Errorf("Press without a connection: %v", err)
		}
		x.failWith(nil)
		if k.Connect(x.press); x.on.Load() {
			t.Error("it stays on the air")
		}
	})
}

func TestRadioWithoutAKeyIsAskedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, x := watched(t)
		x.failWith(notAvailable)
		k.Connect(x.press)
		time.Sleep(time.Minute)
		if x.commands.Load() != 1 || k.Fault() == "" {
			t.Errorf("told %d times: %q", x.commands.Load(), k.Fault())
		}
	})
}

// TestStandReleasesForADeadServer has servers that die or hang. While a server works or nobody
// speaks, nothing is released.
func TestStandReleasesForADeadServer(t *testing.T) {
	for _, c := range []struct {
		name       string
		heartbeats string // one a second; 1 means that the transmitter is on
		hangs      bool
		want       bool // the transmitter is on in the end
	}{{"dead", "0001", false, false}, {"it hangs", "01", true, false}, {"dead in silence", "010", false, true}} {
		bubble.Test(t, func(t *testing.T) {
			in, server := io.Pipe()
			x := newTransmitter(errors.New("connection refused"))
			done := make(chan error, 1)
			go func() { done <- ptt.Stand(in, func(ctx context.Context) error { return x.press(ctx, false) }) }()
			for _, b := range c.heartbeats {
				if _, err := server.Write([]byte{byte(b)}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
			}
			if x.commands.Load() > 0 {
				t.Errorf("%s: released while the server is alive", c.name)
			}
			if !c.hangs {
				_ = server.Close()
			}
			time.Sleep(10 * time.Second)
			x.failWith(nil)
			time.Sleep(time.Second)
			if x.on.Load() != c.want {
				t.Errorf("%s: on the air: %v", c.name, x.on.Load())
			}
			_ = server.Close()
			if err := <-done; err != nil {
				t.Error(err)
			}
		})
	}
}
