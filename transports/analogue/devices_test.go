package analogue

import (
	"errors"
	"io"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/transports/serial"
)

// cable is a serial port that can be disconnected.
type cable struct {
	io.ReadWriter
	up, closed bool
	fault      error
}

func (c *cable) Get(serial.Line) (bool, error) { return false, c.fault }
func (c *cable) Close() error                  { c.closed = true; return nil }

func (c *cable) Set(_ serial.Line, on bool) error {
	if c.fault == nil {
		c.up = on
	}
	return c.fault
}

// gatewayWithCables returns a radio with open devices, and the cables that it has opened. Each new cable
// fails with the current value of *fault.
func gatewayWithCables(t *testing.T, fault *error) (*Gateway, *[]*cable) {
	t.Helper()
	from, _ := fifo(t, "in")
	to, _ := fifo(t, "out")
	g, err := New(Config{Name: "vehicle", Groups: []fusion.Number{group}, Record: []string{"file:" + from}, Play: []string{"file:" + to}, Key: "rts:/dev/ttyUSB0"}, newExchange(t).deps)
	if err != nil {
		t.Fatal(err)
	}
	var cables []*cable
	g.open = func(string) (serial.Port, error) {
		if errors.Is(*fault, serial.ErrAbsent) {
			return nil, *fault
		}
		cables = append(cables, &cable{fault: *fault})
		return cables[len(cables)-1], nil
	}
	s, err := g.openDevices(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { g.closeDevices(s) })
	return g, &cables
}

func TestKeyWorksAfterReconnecting(t *testing.T) {
	var fault error
	g, cables := gatewayWithCables(t, &fault)
	if err := g.Key(radio.Transmission{}); err != nil {
		t.Fatal(err)
	}
	(*cables)[0].fault, fault = io.ErrClosedPipe, serial.ErrAbsent
	g.Unkey()
	if err := g.Key(radio.Transmission{}); err == nil || !(*cables)[0].closed {
		t.Errorf("without its cable: %v, %+v", err, (*cables)[0])
	}
	fault = nil
	if err := g.Key(radio.Transmission{}); err != nil || len(*cables) != 2 || !(*cables)[1].up {
		t.Errorf("the cable is back: %v, opened %d times", err, len(*cables))
	}
}

func TestPortWithoutLinesIsOpenedOnce(t *testing.T) {
	fault := serial.ErrNoLines
	g, cables := gatewayWithCables(t, &fault)
	for range 3 {
		if err := g.Key(radio.Transmission{}); !errors.Is(err, serial.ErrNoLines) {
			t.Error(err)
		}
	}
	if len(*cables) != 1 {
		t.Errorf("opened %d times: each time its lines go up for a moment", len(*cables))
	}
}
