package shortwave_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fake/hf"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/contract"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/shortwave"
)

// port turns a connection into a serial port without modem lines.
type port struct{ net.Conn }

func (port) Set(serial.Line, bool) error   { return serial.ErrNoLines }
func (port) Get(serial.Line) (bool, error) { return false, serial.ErrNoLines }

func opener(conn func() net.Conn) func(context.Context) (serial.Port, error) {
	return func(context.Context) (serial.Port, error) { return port{conn()}, nil }
}

// start runs two radios and returns the first link of each.
func start(t *testing.T, configs [2]shortwave.Config) (links [2]transports.ThinLink, radios [2]*shortwave.Radio) {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	for i, c := range configs {
		if err := c.Check(); err != nil {
			t.Fatal(err)
		}
		up := make(chan transports.ThinLink, 16)
		radios[i] = shortwave.New(c)
		running.Go(func() { _ = radios[i].Run(ctx) })
		running.Go(func() { _ = radios[i].Bearer().Run(ctx, func(l transports.ThinLink) { up <- l }) })
		links[i] = <-up
	}
	t.Cleanup(func() {
		stop()
		running.Wait()
	})
	return links, radios
}

func stationOf(i int) (self string, others []shortwave.Station) {
	return []string{"BA1AA", "BY4QA-7"}[i], []shortwave.Station{{Site: fusion.Site(2 - i), Call: []string{"BY4QA-7", "BA1AA"}[i]}}
}

func TestContractWithALinkStateModem(t *testing.T) {
	contract.TestThin(t, func(t *testing.T) (a, b transports.ThinLink) {
		air := hf.New(hf.Config{Rate: 1 << 20, Frame: 2 * time.Millisecond, Setup: 5 * time.Millisecond, Turn: time.Millisecond})
		t.Cleanup(air.Close)
		var configs [2]shortwave.Config
		for i := range configs {
			m := air.Modem()
			configs[i] = shortwave.Config{Rate: 300, Open: opener(m.Data), Commands: opener(m.Commands)}
			configs[i].Call, configs[i].Stations = stationOf(i)
		}
		links, _ := start(t, configs)
		return links[0], links[1]
	})
}

// wire connects two KISS ports. With echo each one also hears itself.
func wire(echo bool) (a, b net.Conn) {
	a, ax := net.Pipe()
	b, bx := net.Pipe()
	forward := func(from, to net.Conn) {
		buf := make([]byte, 2048)
		for {
			n, err := from.Read(buf)
			if err != nil {
				_ = to.Close()
				return
			}
			if echo {
				go func(data []byte) { _, _ = from.Write(data) }(append([]byte(nil), buf[:n]...))
			}
			_, _ = to.Write(buf[:n])
		}
	}
	go forward(ax, bx)
	go forward(bx, ax)
	return a, b
}

func kissPair(t *testing.T, echo bool) ([2]transports.ThinLink, [2]*shortwave.Radio) {
	a, b := wire(echo)
	var configs [2]shortwave.Config
	for i, conn := range []net.Conn{a, b} {
		configs[i] = shortwave.Config{Rate: 1_000_000, Keying: time.Microsecond, Open: opener(func() net.Conn { return conn })}
		configs[i].Call, configs[i].Stations = stationOf(i)
	}
	return start(t, configs)
}

func TestContractWithAKISSModem(t *testing.T) {
	contract.TestThin(t, func(t *testing.T) (a, b transports.ThinLink) {
		links, _ := kissPair(t, false)
		return links[0], links[1]
	})
}

func TestOwnEchoIsIgnored(t *testing.T) {
	links, radios := kissPair(t, true)
	if err := links[0].SendPacket(t.Context(), fusion.Flash, []byte("hello")); err != nil {
		t.Fatal(err)
	}
	if p, err := links[1].ReceivePacket(t.Context()); err != nil || string(p) != "hello" {
		t.Errorf("%q, %v", p, err)
	}
	for radios[0].Counters().Echoes.Load() == 0 {
		select {
		case <-t.Context().Done():
			t.Fatal("the echo isn't counted")
		case <-time.After(time.Millisecond):
		}
	}
}

// The frequency must be free when there is nothing to say, and an absent station must be called less and less
// often.
func TestLinkIsRequestedAndClosed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		air := hf.New(hf.Config{})
		t.Cleanup(air.Close)
		var configs [2]shortwave.Config
		for i := range configs {
			m := air.Modem()
			configs[i] = shortwave.Config{Rate: 300, Open: opener(m.Data), Commands: opener(m.Commands)}
			configs[i].Call, configs[i].Stations = stationOf(i)
		}
		links, radios := start(t, configs)
		began := time.Now()
		if err := links[0].SendPacket(t.Context(), fusion.Flash, make([]byte, 60)); err != nil {
			t.Fatal(err)
		}
		if _, err := links[1].ReceivePacket(t.Context()); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took < 10*time.Second || took > 20*time.Second {
			t.Errorf("a first packet took %v", took)
		}
		// The idle link is closed.
		time.Sleep(2 * time.Minute)
		before, _ := air.Used()
		time.Sleep(time.Hour)
		if after, _ := air.Used(); after != before {
			t.Errorf("somebody was on the air for %v of an hour with nothing to say", after-before)
		}
		// The other station can't be reached any more.
		air.Cut(true)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		for ctx.Err() == nil {
			_ = links[0].SendPacket(ctx, fusion.Flash, make([]byte, 60))
		}
		if n := radios[0].Counters().Unanswered.Load(); n < 5 || n > 20 {
			t.Errorf("a station that is away was called %d times in an hour", n)
		}
		if air.Faults() != 0 {
			t.Errorf("the modems got %d invalid commands", air.Faults())
		}
	})
}

// scripted configures a radio whose modem answers as the test wants. commands waits until the radio has
// stopped, and returns what the modem received.
func scripted(answer func(words []string) string) (c shortwave.Config, commands func() string, closeData func()) {
	host, modem := net.Pipe()
	data, sink := net.Pipe()
	go func() { _, _ = io.Copy(io.Discard, sink) }()
	all, done := []string{}, make(chan struct{})
	go func() {
		defer close(done)
		r := bufio.NewReader(modem)
		for {
			line, err := r.ReadString('\r')
			if err != nil {
				return
			}
			words := strings.Fields(line)
			all = append(all, words[0])
			if words[0] == "CONNECT" {
				all = append(all, words[2])
			}
			_, _ = io.WriteString(modem, answer(words)+"\r")
		}
	}()
	c = shortwave.Config{Rate: 300, Open: opener(func() net.Conn { return data }), Commands: opener(func() net.Conn { return host })}
	c.Call, c.Stations = stationOf(0)
	return c, func() string { <-done; return strings.Join(all, " ") }, func() { _ = sink.Close() }
}

// The modem refuses the first call, because it was linked while no program was listening.
func TestUnknownLinkOfTheModemIsClosed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		linked := true
		c, commands, closeData := scripted(func(words []string) string {
			switch {
			case words[0] == "CONNECT" && linked, words[0] == "P2P": // not every modem knows this command
				return "WRONG"
			case words[0] == "CONNECT":
				return "CONNECTED BA1AA BY4QA-7 500"
			case words[0] == "DISCONNECT":
				linked = false
				return "OK\rDISCONNECTED"
			}
			return "OK"
		})
		ctx, stop := context.WithCancel(t.Context())
		r, up := shortwave.New(c), make(chan transports.ThinLink, 1)
		var running sync.WaitGroup
		running.Go(func() { _ = r.Run(ctx) })
		running.Go(func() { _ = r.Bearer().Run(ctx, func(l transports.ThinLink) { up <- l }) })
		l, began := <-up, time.Now()
		first, second := l.SendPacket(ctx, fusion.Flash, []byte("x")), l.SendPacket(ctx, fusion.Flash, []byte("x"))
		if !errors.Is(first, transports.ErrNotSent) || second != nil || time.Since(began) > time.Minute {
			t.Errorf("%v, then %v, after %v", first, second, time.Since(began))
		}
		stop()
		running.Wait()
		closeData()
		if got := commands(); !strings.HasPrefix(got, "P2P MYCALL LISTEN CONNECT BY4QA-7 DISCONNECT CONNECT BY4QA-7") {
			t.Error(got)
		}
	})
}

// The call is cancelled in favour of flash to another station. That must not count as an unanswered call.
func TestFlashCancelsACallToAnAbsentStation(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c, commands, closeData := scripted(func(words []string) string {
			switch {
			case words[0] == "CONNECT" && words[2] == "BD4ABC":
				return "CONNECTED BA1AA BD4ABC 500"
			case words[0] == "ABORT" || words[0] == "DISCONNECT":
				return "OK\rDISCONNECTED"
			}
			return "OK"
		})
		c.Stations = append(c.Stations, shortwave.Station{Site: 3, Call: "BD4ABC"})
		ctx, stop := context.WithCancel(t.Context())
		r, up := shortwave.New(c), make(chan transports.ThinLink, 2)
		var running sync.WaitGroup
		running.Go(func() { _ = r.Run(ctx) })
		running.Go(func() { _ = r.Bearer().Run(ctx, func(l transports.ThinLink) { up <- l }) })
		absent, present := <-up, <-up
		if absent.Neighbour() == 3 {
			absent, present = present, absent
		}
		routine := make(chan error, 1)
		go func() { routine <- absent.SendPacket(ctx, fusion.Routine, []byte("x")) }()
		time.Sleep(5 * time.Second)
		began := time.Now()
		if err := present.SendPacket(ctx, fusion.Flash, []byte("x")); err != nil || time.Since(began) > time.Second {
			t.Errorf("flash: %v after %v", err, time.Since(began))
		}
		if err := <-routine; !errors.Is(err, transports.ErrNotSent) {
			t.Errorf("routine: %v", err)
		}
		// The absent station is called again at once, without a back-off.
		soon, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		_ = absent.SendPacket(soon, fusion.Routine, []byte("x"))
		stop()
		running.Wait()
		closeData()
		if got := commands(); got != "P2P MYCALL LISTEN CONNECT BY4QA-7 ABORT CONNECT BD4ABC DISCONNECT CONNECT BY4QA-7 ABORT" {
			t.Error(got)
		}
	})
}
