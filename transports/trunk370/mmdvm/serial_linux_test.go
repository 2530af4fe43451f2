package mmdvm

import (
	"context"
	"io"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/fake/pty"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// TestModemAtASerialPortIsPulledOutAndPutBack drives a modem through the kernel's pseudo-terminals.
func TestModemAtASerialPortIsPulledOutAndPutBack(t *testing.T) {
	port, err := pty.New(filepath.Join(t.TempDir(), "modem"))
	if err != nil {
		t.Fatal(err)
	}
	device := trunked.NewModem(modemV2)
	var serving sync.WaitGroup
	plug := func() { serving.Go(func() { _ = device.Serve(port) }) } // serves until the modem is unplugged
	plug()
	heard := make(chan dmr.Traffic, 1000)
	m := New(Config{
		Open: func(ctx context.Context) (io.ReadWriteCloser, error) {
			return serial.Open(ctx, serial.Config{Address: port.Name})
		},
		Heard: func(t *dmr.Traffic) { heard <- *t }, Again: 10 * time.Millisecond, Boot: -1,
	})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- m.Run(ctx) }()
	up := func(want bool) {
		t.Helper()
		for end := time.Now().Add(30 * time.Second); m.State().Up != want; time.Sleep(5 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("up is not %v in 30 s: %+v", want, m.State())
			}
		}
	}
	up(true)
	_ = port.Pull()
	up(false)
	serving.Wait()
	if err := port.Plug(); err != nil {
		t.Fatal(err)
	}
	plug()
	up(true)
	if err := device.Talk(trunked.Speech{Slot: 2, Call: dmr.Call{Source: 1, Destination: 2}, Frames: frames(18)}); err != nil {
		t.Fatal(err)
	}
	for last := false; !last; {
		got := <-heard
		last = got.Data && got.Type == dmr.Terminator
	}
	stop()
	if err := <-done; err != nil {
		t.Error(err)
	}
	_ = port.Pull()
	serving.Wait()
	if faults := device.Faults(); len(faults) > 0 {
		t.Error(faults)
	}
}
