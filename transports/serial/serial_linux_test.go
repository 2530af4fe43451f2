package serial_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/fake/pty"
	"github.com/guantong-net/guantong/transports/serial"
)

func TestKeepOpensAReconnectedDevice(t *testing.T) {
	dir := t.TempDir()
	device, err := pty.New(filepath.Join(dir, "usb-Modem_A1-if00"))
	if err != nil {
		t.Skip("no pseudo terminals here:", err)
	}
	t.Cleanup(func() { _ = device.Close() })
	c := serial.Config{Address: filepath.Join(dir, "usb-Modem_*"), Baud: 9600}
	ctx, stop := context.WithCancel(t.Context())
	received, states, done := make(chan string, 8), make(chan error, 16), make(chan struct{})
	go func() {
		defer close(done)
		serial.Keep(ctx, func(ctx context.Context) (serial.Port, error) { return serial.Open(ctx, c) }, func(_ context.Context, p serial.Port) error {
			for {
				b := make([]byte, 4)
				if _, err := io.ReadFull(p, b); err != nil {
					return err
				}
				received <- string(b)
				if _, err := p.Write(bytes.ToUpper(b)); err != nil {
					return err
				}
			}
		}, func(err error) { states <- err })
	}()
	roundTrip := func() {
		t.Helper()
		if err := <-states; err != nil {
			t.Fatal(err)
		}
		if _, err := device.Write([]byte("\x00a\r\n")); err != nil {
			t.Fatal(err)
		}
		if got := <-received; got != "\x00a\r\n" {
			t.Errorf("%q", got)
		}
		b := make([]byte, 4)
		if _, err := io.ReadFull(device, b); err != nil || string(b) != "\x00A\r\n" {
			t.Errorf("%q, %v", b, err)
		}
	}
	roundTrip()
	if err := device.Pull(); err != nil {
		t.Fatal(err)
	}
	if err := <-states; err == nil {
		t.Error("the unplugged device wasn't reported")
	}
	if err := <-states; !errors.Is(err, serial.ErrAbsent) {
		t.Errorf("reopening gives %v, want ErrAbsent", err)
	}
	if err := device.Plug(); err != nil {
		t.Fatal(err)
	}
	roundTrip()
	stop()
	select {
	case <-done:
	case <-time.After(20 * time.Second):
		t.Error("Keep doesn't return after its context has ended")
	}
}

// TestCommandsDoNotInheritPorts matters because RTS, which keys a radio, drops only when every process has
// closed the port.
func TestCommandsDoNotInheritPorts(t *testing.T) {
	name := filepath.Join(t.TempDir(), "usb-Radio_R1")
	device, err := pty.New(name)
	if err != nil {
		t.Skip("no pseudo terminals here:", err)
	}
	defer func() { _ = device.Close() }()
	p, err := serial.Open(t.Context(), serial.Config{Address: name})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = p.Close() }()
	openFiles, err := exec.Command("ls", "-l", "/proc/self/fd").CombinedOutput()
	if err != nil {
		t.Fatal(err, string(openFiles))
	}
	if bytes.Contains(openFiles, []byte("/dev/pts/")) {
		t.Errorf("a child process has inherited the port:\n%s", openFiles)
	}
}

func TestAmbiguousAndInvalidAddressesAreRefused(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a1", "a2"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := serial.Open(t.Context(), serial.Config{Address: filepath.Join(dir, "a*")}); !errors.Is(err, serial.ErrSeveral) {
		t.Error(err)
	}
	for _, bad := range []serial.Config{{}, {Address: "ttyS0"}, {Address: "tcp://host"}, {Address: "/dev/x", Baud: 3}, {Address: "/dev/x", Parity: "mark"}} {
		if bad.Check() == nil {
			t.Errorf("%+v is accepted", bad)
		}
	}
}
