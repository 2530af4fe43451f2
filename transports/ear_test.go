package transports_test

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/beidou"
	"github.com/guantong-net/guantong/transports/satphone"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/shortwave"
)

type pipePort struct{ net.Conn }

func (pipePort) Set(serial.Line, bool) error   { return serial.ErrNoLines }
func (pipePort) Get(serial.Line) (bool, error) { return false, serial.ErrNoLines }

// saying opens a port whose device says something each second, a number of times.
func saying(words string, times int) pipePort {
	ours, its := net.Pipe()
	closed := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, its)
		close(closed)
	}()
	go func() {
		for range times {
			select {
			case <-closed:
				return
			case <-time.After(time.Second):
				_, _ = io.WriteString(its, words)
			}
		}
	}()
	return pipePort{ours}
}

func gatewayAt(kind string, port func() pipePort) transports.Gateway {
	open := func(context.Context) (io.ReadWriteCloser, error) { return port(), nil }
	switch kind {
	case "beidou":
		return beidou.New(beidou.Config{Name: kind, Open: open, Cards: new(beidou.Cards)})
	case "satphone":
		return satphone.New(satphone.Config{Name: kind, Open: open})
	}
	return shortwave.New(shortwave.Config{Call: "BA1AA", Rate: 300, Stations: []shortwave.Station{{Site: 2, Call: "BA2AA"}},
		Open: func(context.Context) (serial.Port, error) { return port(), nil }})
}

func TestAPortThatSaysSomethingElseIsToldFromASilentOne(t *testing.T) {
	const beams, always = "$BDPWI,020000.00,00,02,11,44,44,00,16,47,47,00*4D\r\n", 1000
	for _, c := range []struct {
		kind, words string
		times       int
		wrong       bool
	}{
		{"beidou", "", 0, false},
		{"beidou", "\xc0\x00frame\xc0", always, true},
		{"beidou", "$ICXX\x00\x16\x04\xb7\x5e", always, true}, // interface 4.0
		{"beidou", "$BDPWI,020000.00,00,00\r\n", always, true},
		{"beidou", beams, always, false},
		{"satphone", "", 0, false},
		{"satphone", beams, always, true},
		{"shortwave", "", 0, false},
		{"shortwave", beams, always, true},
		{"shortwave", "cmd:", always, true},
		{"shortwave", "TNC-2 ready\r\n", 2, false},
		{"shortwave", "\xc0\x00frame\xc0", always, false},
	} {
		bubble.Test(t, func(t *testing.T) {
			g := gatewayAt(c.kind, func() pipePort { return saying(c.words, c.times) })
			ctx, cancel := context.WithCancel(t.Context())
			var running sync.WaitGroup
			running.Go(func() { _ = g.Run(ctx) })
			time.Sleep(20 * time.Second)
			s := g.State()
			if wrong := s.Fault == transports.FaultWrongDevice; wrong != c.wrong || (wrong && (s.Up || !strings.Contains(s.Why, "by-id"))) {
				t.Errorf("%s hears %q: up %t, %s: %s", c.kind, c.words, s.Up, s.Fault, s.Why)
			}
			cancel()
			running.Wait()
		})
	}
}
