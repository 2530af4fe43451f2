package satphone

import (
	"errors"
	"io"
	"testing"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// refusingPort answers ERROR to each command. It fails after 1000 commands, which ends a busy loop.
type refusingPort struct {
	io.ReadCloser
	lines    chan string
	commands int
}

func (p *refusingPort) Write(b []byte) (int, error) {
	if p.commands++; p.commands > 1000 {
		return 0, io.ErrClosedPipe
	}
	p.lines <- "ERROR"
	return len(b), nil
}

func TestAModemThatRefusesEverythingCountsAsHung(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		port := &refusingPort{lines: make(chan string, 1)}
		s := session{modem: modem{port: port, lines: port.lines}}
		if err := s.awaitModem(t.Context()); !errors.Is(err, errHung) {
			t.Errorf("after %d commands: %v", port.commands, err)
		}
	})
}
