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

// transmitter is a transmitter that may fail to do what it is told.
type transmitter struct {
	on   atomic.Bool
	told atomic.Int32
	err  atomic.Pointer[error]
}

// newTransmitter returns a transmitter that is on the air.
func newTransmitter(err error) *transmitter {
	x := new(transmitter)
	x.on.Store(true)
	x.fails(err)
	return x
}

func (x *transmitter) fails(err error) { x.err.Store(&err) }

func (x *transmitter) press(_ context.Context, on bool) error {
	x.told.Add(1)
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
	for _, why := range []error{rig.Refusal(-5), rig.Refusal(-1), errors.New("connection refused")} {
		bubble.Test(t, func(t *testing.T) {
			k, x := watched(t)
			k.Connect(x.press)
			if x.on.Load() {
				t.Error("the crash before this leaves it on the air")
			}
			if err := k.Press(); err != nil || !x.on.Load() {
				t.Fatal(err)
			}
			x.fails(why)
			k.Release()
			if !strings.Contains(k.Fault(), "may still be on") {
				t.Errorf("%q", k.Fault())
			}
			time.Sleep(time.Minute)
			x.fails(nil)
			time.Sleep(time.Second)
			if x.on.Load() || k.Fault() != "" {
				t.Errorf("%v: it stays on the air: %q", why, k.Fault())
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
			t.Errorf("one that was late is not heard: %q", k.Fault())
		}
		k.Release()
		if k.Alive(); x.on.Load() {
			t.Error("it comes on though nobody pressed")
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
		x.fails(errors.New("pulled out"))
		k.Disconnect()
		if err := k.Press(); !errors.Is(err, ptt.ErrAway) {
			t.Errorf("pressed without a way: %v", err)
		}
		x.fails(nil)
		if k.Connect(x.press); x.on.Load() {
			t.Error("it stays on the air")
		}
	})
}

func TestRadioWithoutAKeyIsAskedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, x := watched(t)
		x.fails(rig.Refusal(-11))
		k.Connect(x.press)
		time.Sleep(time.Minute)
		if x.told.Load() != 1 || k.Fault() == "" {
			t.Errorf("told %d times: %q", x.told.Load(), k.Fault())
		}
	})
}

// TestStandReleasesForADeadServer has servers that die or hang. While a server works or nobody
// speaks, nothing is released.
func TestStandReleasesForADeadServer(t *testing.T) {
	for _, c := range []struct {
		name  string
		state string
		hangs bool
		want  bool // the transmitter is on in the end
	}{{"dead", "0001", false, false}, {"it hangs", "01", true, false}, {"dead in silence", "010", false, true}} {
		bubble.Test(t, func(t *testing.T) {
			in, server := io.Pipe()
			x := newTransmitter(errors.New("connection refused"))
			done := make(chan error, 1)
			go func() { done <- ptt.Stand(in, func(ctx context.Context) error { return x.press(ctx, false) }) }()
			for _, b := range c.state {
				if _, err := server.Write([]byte{byte(b)}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
			}
			if x.told.Load() > 0 {
				t.Errorf("%s: let go while the server lives", c.name)
			}
			if !c.hangs {
				_ = server.Close()
			}
			time.Sleep(10 * time.Second)
			x.fails(nil)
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
