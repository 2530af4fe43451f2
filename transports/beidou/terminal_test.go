package beidou_test

import (
	"context"
	"errors"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports/beidou"
)

// station is a terminal connected to an emulated device.
type station struct {
	*beidou.Terminal
	device *peer.BeidouTerminal
	stop   func()

	mu        sync.Mutex
	texts     []string
	plug      net.Conn
	unplugged bool
}

// boot returns a BootTime for a machine that was started an hour before began.
var boot = func(began time.Time) func() (string, time.Duration, bool) {
	return func() (string, time.Duration, bool) { return "boot-1", time.Since(began) + time.Hour, true }
}

func newStation(t *testing.T, device *peer.BeidouTerminal, cards *beidou.Cards) *station {
	t.Helper()
	s := &station{device: device}
	s.Terminal = beidou.New(beidou.Config{
		Name: "test", Cards: cards,
		Open: func(context.Context) (io.ReadWriteCloser, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.unplugged {
				return nil, errors.New("no such port")
			}
			host, end := net.Pipe()
			s.plug = end
			go func() { _ = device.Serve(end) }()
			return host, nil
		},
		Words: func(_ beidou.Number, w string) { s.mu.Lock(); defer s.mu.Unlock(); s.texts = append(s.texts, w) },
	})
	s.stop = leaks.New(t).Run(s.Run)
	return s
}

func (s *station) setUnplugged(unplugged bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unplugged = unplugged; unplugged {
		_ = s.plug.Close()
	}
}

func (s *station) got() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.texts)
}

// send sends a text and returns a channel for the result.
func (s *station) send(t *testing.T, to beidou.Number, level fusion.Precedence, text string) chan error {
	t.Helper()
	done := make(chan error, 1)
	if _, err := s.Send(beidou.Message{To: to, Level: level, Text: text, Done: func(err error) { done <- err }}); err != nil {
		t.Fatal(err)
	}
	return done
}

// pair returns two stations under one simulated satellite, with cards of BDS-2 and BDS-3.
func pair(t *testing.T, sky *peer.BeidouSky, file string) (a, b *station) {
	t.Helper()
	cards := beidou.NewCards(file, boot(time.Now()), time.Now)
	a = newStation(t, sky.Terminal(peer.BeidouCard{Number: 242286, Generation: 2, Period: time.Minute, Level: 3, Bits: 628}), cards)
	b = newStation(t, sky.Terminal(peer.BeidouCard{Number: 4216930, Generation: 3, Period: time.Minute, Level: 5, Bits: 14000}), beidou.NewCards("", boot(time.Now()), time.Now))
	return a, b
}

// checkPeriod fails if a card tried to send before its period was over. It returns the number of messages sent.
func checkPeriod(t *testing.T, sky *peer.BeidouSky, period time.Duration) (sent int) {
	const accepted, periodNotOver = 0, 1 // reason codes of BDS-3
	t.Helper()
	last := make(map[uint32]time.Time)
	for _, x := range sky.Log() {
		if x.Reason == periodNotOver || x.Reason == accepted && !last[x.From].IsZero() && x.At.Sub(last[x.From]) < period {
			t.Errorf("card %d asked to send %s after its last message: %+v", x.From, x.At.Sub(last[x.From]), x)
		}
		if x.Reason == accepted {
			last[x.From] = x.At
			sent++
		}
	}
	return sent
}

func TestThePeriodIsKeptAndFlashGoesFirst(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{DelayMin: 5 * time.Second, DelayMax: 6 * time.Second, Seed: 1})
		a, b := pair(t, sky, "")
		defer b.stop()
		defer a.stop()
		for _, m := range []struct {
			level fusion.Precedence
			text  string
		}{{fusion.Routine, "菜"}, {fusion.Routine, "油"}, {fusion.Priority, "药"}, {fusion.Flash, "堤"}} {
			a.send(t, 4216930, m.level, m.text)
		}
		time.Sleep(time.Minute + time.Second)
		if a.Status().Waiting != 3 {
			t.Errorf("after a minute: %+v", a.Status())
		}
		a.send(t, 4216930, fusion.FlashOverride, "逃")
		a.send(t, 4216930, fusion.Routine, strings.Repeat("水", 50))
		time.Sleep(7 * time.Minute)
		if got := strings.Join(b.got(), " "); got != "堤 逃 药 菜 油 1/2 "+strings.Repeat("水", 34)+" 2/2 "+strings.Repeat("水", 16) {
			t.Errorf("they came as %s", got)
		}
		if n := checkPeriod(t, sky, time.Minute); n != 7 {
			t.Errorf("%d messages", n)
		}
		sky.Wait()
	})
}

func TestFullQueueAcceptsAMoreUrgentMessage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		a, b := pair(t, sky, "")
		defer b.stop()
		defer a.stop()
		var last chan error
		for range 256 {
			last = a.send(t, 4216930, fusion.Routine, "菜")
		}
		if _, err := a.Send(beidou.Message{To: 4216930, Level: fusion.Routine, Text: "油"}); !errors.Is(err, beidou.ErrFull) {
			t.Error("a full queue didn't return ErrFull:", err)
		}
		flash := a.send(t, 4216930, fusion.Flash, "堤")
		if len(last) != 1 || !errors.Is(<-last, beidou.ErrFull) || a.Status().Waiting != 256 {
			t.Errorf("the newest of the others did not make room: %+v", a.Status())
		}
		time.Sleep(61 * time.Second)
		sky.Wait()
		synctest.Wait()
		if got := strings.Join(b.got(), " "); got != "堤" || len(flash) != 1 {
			t.Errorf("in the first slot went %q", got)
		}
	})
}

func TestARestartKeepsThePeriod(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		device := sky.Terminal(peer.BeidouCard{Number: 242286, Generation: 2, Period: time.Minute, Level: 3, Bits: 628})
		began := time.Now()
		runProcess := func(file string, boot func() (string, time.Duration, bool), duration time.Duration) {
			s := newStation(t, device, beidou.NewCards(file, boot, time.Now))
			s.send(t, 1, fusion.Flash, "x")
			time.Sleep(duration)
			s.stop()
		}
		file := filepath.Join(t.TempDir(), "cards.json")
		runProcess(file, boot(began), 70*time.Second) // an unknown card waits first
		if n := checkPeriod(t, sky, time.Minute); n != 1 {
			t.Fatalf("%d messages", n)
		}
		// Sent at 60 s, restarted at 70 s: the next message goes at 120 s.
		runProcess(file, boot(began), 55*time.Second)
		if n := checkPeriod(t, sky, time.Minute); n != 2 {
			t.Errorf("a restart within the period: %d messages", n)
		}
		rebooted := func() (string, time.Duration, bool) { return "boot-2", time.Minute, true }
		runProcess(file, rebooted, 59*time.Second) // after a restart of the machine nothing is known for certain
		if n := checkPeriod(t, sky, time.Minute); n != 2 {
			t.Errorf("a restart of the machine: %d messages", n)
		}
		earlierUptime := func() (string, time.Duration, bool) { return "boot-2", time.Second, true }
		runProcess(file, earlierUptime, 59*time.Second)
		if n := checkPeriod(t, sky, time.Minute); n != 2 {
			t.Errorf("a time that goes backwards: %d messages", n)
		}
	})
}

func TestRefusedMessageIsSentLater(t *testing.T) {
	for _, c := range []struct {
		name   string
		inject func(*peer.BeidouCard)
		repair func(*peer.BeidouCard)
		want   beidou.Condition
		why    beidou.Reason
	}{
		{"silence", func(c *peer.BeidouCard) { c.Refusal = 3 }, func(c *peer.BeidouCard) { c.Refusal = 0 }, beidou.Held, beidou.Silence},
		{"no signal", func(c *peer.BeidouCard) { c.Refusal = 4 }, func(c *peer.BeidouCard) { c.Refusal = 0 }, beidou.Held, beidou.NoSignal},
		{"no card", func(c *peer.BeidouCard) { c.Missing = true }, func(c *peer.BeidouCard) { c.Missing = false }, beidou.Cardless, 0},
		{"mute", func(c *peer.BeidouCard) { c.Mute = true }, func(c *peer.BeidouCard) { c.Mute = false }, beidou.Mute, 0},
		{"halves and an echo", func(c *peer.BeidouCard) { c.Halves, c.Echo, c.FieldsFewer = true, true, true }, func(*peer.BeidouCard) {}, beidou.Ready, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
				device := sky.Terminal(peer.BeidouCard{Number: 4216930, Generation: 3, Period: time.Minute, Level: 3, Bits: 628})
				device.Change(c.inject)
				s := newStation(t, device, beidou.NewCards("", boot(time.Now()), time.Now))
				defer s.stop()
				sent := s.send(t, 4216930, fusion.Flash, "水位上涨")
				time.Sleep(61 * time.Second)
				if st := s.Status(); st.Condition != c.want || st.Why != c.why {
					t.Errorf("it is %s, %d", st.Condition, st.Why)
				}
				device.Change(c.repair)
				time.Sleep(3 * time.Minute)
				sky.Wait()
				synctest.Wait()
				if texts := s.got(); len(sent) != 1 || <-sent != nil || len(texts) != 1 || texts[0] != "水位上涨" {
					t.Errorf("%q came: %+v", texts, s.Status())
				}
				checkPeriod(t, sky, time.Minute)
			})
		})
	}
}

func TestRefusalsWithoutAReasonAreAFaultUntilAMessageLeaves(t *testing.T) {
	const unknownCode = 42
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		device := sky.Terminal(peer.BeidouCard{Number: 4216930, Generation: 3, Period: time.Minute, Level: 3, Bits: 628,
			Refusal: unknownCode})
		s := newStation(t, device, beidou.NewCards("", boot(time.Now()), time.Now))
		defer s.stop()
		s.send(t, 4216930, fusion.Flash, "水位上涨")
		time.Sleep(3 * time.Minute)
		if fault := s.State().Fault; fault != "not_sent" {
			t.Errorf("after three minutes of refusals the fault is %q", fault)
		}
		device.Change(func(c *peer.BeidouCard) { c.Refusal = 0 })
		time.Sleep(2 * time.Minute)
		sky.Wait()
		if fault := s.State().Fault; fault != "" {
			t.Errorf("after the message has left the fault is %q", fault)
		}
	})
}

func TestLateMessageOfTheTerminalIsNotRepeated(t *testing.T) {
	for _, keeps := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
			device := sky.Terminal(peer.BeidouCard{Number: 4216930, Generation: 3, Period: time.Minute, Slower: 10 * time.Second, Keeps: keeps, Level: 3, Bits: 3600})
			s := newStation(t, device, beidou.NewCards("", boot(time.Now()), time.Now))
			defer s.stop()
			for _, text := range []string{"一", "二", "三", "四"} {
				s.send(t, 4216930, fusion.Flash, text)
			}
			time.Sleep(6 * time.Minute)
			sky.Wait()
			synctest.Wait()
			if got := strings.Join(s.got(), " "); got != "一 二 三 四" || s.Status().Sent != 4 {
				t.Errorf("a terminal that sends by itself: %v: %q came, %+v", keeps, got, s.Status())
			}
		})
	}
}

// The message may come from an earlier program, or from somebody who used the terminal's keys.
func TestConfirmationBeforeTheCardIsKnown(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		host, end := net.Pipe()
		s := beidou.New(beidou.Config{
			Cards: beidou.NewCards("", boot(time.Now()), time.Now), Open: func(context.Context) (io.ReadWriteCloser, error) { return host, nil },
		})
		defer leaks.New(t).Run(s.Run)()
		go func() { _, _ = io.Copy(io.Discard, end) }()
		if _, err := end.Write(beidou.NewSentence("BDFKI", "TXA", "Y", "Y", "0", "0000").Append(nil)); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if got := s.Status(); got.Condition != beidou.Mute || got.Sent != 0 {
			t.Errorf("%+v", got)
		}
	})
}

func TestTerminalOfBothGenerationsKeepsItsCard(t *testing.T) {
	for name, generation := range map[string]int{"BDS-2": 2, "BDS-3": 3} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				device := peer.NewBeidouSky(peer.BeidouSkyConfig{}).Terminal(peer.BeidouCard{Number: 242286, Generation: generation, Period: time.Minute, Level: 3, Bits: 628, Both: true, Unheard: 1})
				s := newStation(t, device, beidou.NewCards("", boot(time.Now()), time.Now))
				defer s.stop()
				time.Sleep(6 * time.Second)
				for range 100 {
					time.Sleep(time.Second)
					if st := s.Status(); st.Condition != beidou.Ready || int(st.Card.Generation) != generation {
						t.Fatalf("%+v", st)
					}
				}
			})
		})
	}
}

func TestDuplicateCardNumberIsRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		card := peer.BeidouCard{Number: 242286, Generation: 2, Period: time.Minute, Level: 3, Bits: 628}
		cards := beidou.NewCards("", boot(time.Now()), time.Now)
		first := newStation(t, sky.Terminal(card), cards)
		defer first.stop()
		time.Sleep(time.Second)
		second := newStation(t, sky.Terminal(card), cards)
		defer second.stop()
		time.Sleep(time.Minute)
		if a, b := first.Status().Condition, second.Status().Condition; a != beidou.Ready || b != beidou.Doubled {
			t.Errorf("they are %s and %s", a, b)
		}
		// The second terminal gets the card number when the first is unplugged. The first keeps its queue.
		for range 2 {
			first.send(t, 1, fusion.Flash, "x")
		}
		time.Sleep(time.Second)
		first.setUnplugged(true)
		time.Sleep(20 * time.Second)
		if a, b := first.Status().Condition, second.Status().Condition; a != beidou.Unplugged || b != beidou.Ready {
			t.Errorf("with the first pulled out they are %s and %s", a, b)
		}
		second.setUnplugged(true)
		first.setUnplugged(false)
		time.Sleep(2 * time.Minute)
		if n := checkPeriod(t, sky, time.Minute); n != 2 {
			t.Errorf("%d messages", n)
		}
	})
}

func TestMissingFeedbackBlocksNoOtherMessage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		sky := peer.NewBeidouSky(peer.BeidouSkyConfig{})
		a, b := pair(t, sky, "")
		defer b.stop()
		defer a.stop()
		a.device.Change(func(c *peer.BeidouCard) { c.NoFeedback = true })
		for _, f := range []string{"one", "two"} {
			a.send(t, 4216930, fusion.Flash, f)
		}
		time.Sleep(3 * time.Minute)
		sky.Wait()
		if texts := b.got(); len(texts) < 2 || texts[0] != "one" || texts[1] != "two" {
			t.Errorf("%q came", texts)
		}
		checkPeriod(t, sky, time.Minute)
	})
}
