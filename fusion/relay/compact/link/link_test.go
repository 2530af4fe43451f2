package link_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/link"
	"github.com/guantong-net/guantong/testbed/fault/thin"
)

var start = time.Date(2026, 8, 1, 0, 0, 0, 0, time.UTC)

// tester is a testing.T or a rapid.T.
type tester interface {
	Helper()
	Fatal(args ...any)
	Fatalf(format string, args ...any)
	Errorf(format string, args ...any)
}

// world holds two ends, the path between them, and the messages that were sent and received.
type world struct {
	t      tester
	cfg    link.Config
	path   *thin.Path
	epoch  uint32
	end    [2]*link.Machine
	sent   map[string]int // message → sender
	came   map[string]int // message → how often
	done   [2]map[uint64]bool
	said   []said
	number uint64
}

type said struct {
	from  int
	id    uint64
	level fusion.Precedence
	data  []byte
}

func newWorld(t tester, cfg link.Config, p thin.Config) *world {
	if cfg.Rate == 0 {
		cfg.Rate = 300
	}
	p.Rate, p.HalfDuplex = cfg.Rate, cfg.HalfDuplex
	if cfg.RoundTrip == 0 {
		cfg.RoundTrip = 2*p.Delay + 50*time.Millisecond
	}
	w := &world{t: t, cfg: cfg, path: thin.New(p, start), sent: map[string]int{}, came: map[string]int{}, done: [2]map[uint64]bool{{}, {}}}
	w.path.Delivered = func(to int, now time.Time, m []byte) {
		if from, ok := w.sent[string(m)]; !ok || from == to {
			t.Fatalf("%d octets came to %d that nobody sent there", len(m), to)
		}
		w.came[string(m)]++
	}
	for i := range w.end {
		w.start(i)
	}
	return w
}

// start restarts an end.
func (w *world) start(i int) {
	cfg := w.cfg
	w.epoch++
	cfg.Caller, cfg.Epoch = i == 0, w.epoch*0x9e3779b9
	w.end[i] = link.New(cfg)
	w.path.End[i] = w.end[i]
}

// say queues a unique message of a size.
func (w *world) say(from int, level fusion.Precedence, size int) uint64 {
	w.t.Helper()
	w.number++
	m := bytes.Repeat(fmt.Appendf(nil, "%d,%d;", from, w.number), size/3+1)[:max(size, 8)]
	copy(m, fmt.Appendf(nil, "%04d;%d", w.number, from))
	if err := w.end[from].Send(w.path.Now, w.number, level, m); err != nil {
		w.t.Fatal(err)
	}
	w.sent[string(m)] = from
	w.said = append(w.said, said{from, w.number, level, m})
	return w.number
}

func (w *world) run(d time.Duration) {
	w.path.Run(w.path.Now.Add(d))
	for i, e := range w.end {
		for _, id := range e.Done() {
			w.done[i][id] = true
		}
	}
}

// once checks that every message has arrived and that its sender knows.
func (w *world) once(t tester) {
	t.Helper()
	for m, from := range w.sent {
		if w.came[m] != 1 {
			t.Errorf("message of %d octets from %d came %d times", len(m), from, w.came[m])
		}
	}
	if n := len(w.done[0]) + len(w.done[1]); n != len(w.sent) {
		t.Errorf("%d of %d are known to have arrived", n, len(w.sent))
	}
	for i, e := range w.end {
		if !e.Idle() {
			t.Errorf("end %d is not idle", i)
		}
	}
}

func TestEverythingArrivesOnceOverAnyPath(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		half := rapid.Bool().Draw(rt, "half duplex")
		loss := rapid.SampledFrom([]float64{0, 0.05, 0.2, 0.4}).Draw(rt, "loss")
		seed := rapid.Uint64().Draw(rt, "seed")
		delay := time.Duration(rapid.SampledFrom([]int{0, 40, 1500}).Draw(rt, "delay ms")) * time.Millisecond
		w := newWorld(rt, link.Config{HalfDuplex: half, Rate: rapid.SampledFrom([]int64{75, 300, 2400}).Draw(rt, "rate")},
			thin.Config{Delay: delay, Loss: loss, Burst: min(0.8, 2*loss), Alter: loss / 4, Rand: rand.New(rand.NewPCG(seed, 1))})
		for range rapid.IntRange(1, 12).Draw(rt, "messages") {
			w.say(rapid.IntRange(0, 1).Draw(rt, "from"), fusion.Precedence(rapid.IntRange(0, 4).Draw(rt, "level")), rapid.IntRange(8, 4000).Draw(rt, "size"))
			w.run(time.Duration(rapid.IntRange(0, 20000).Draw(rt, "ms")) * time.Millisecond)
		}
		w.run(48 * time.Hour)
		w.once(rt)
	})
}

// resay restarts an end and queues again what isn't known to have arrived, as the relay does from its record.
func (w *world) resay(i int) {
	w.run(0)
	w.start(i)
	for _, m := range w.said {
		if m.from == i && !w.done[i][m.id] {
			if err := w.end[i].Send(w.path.Now, m.id, m.level, m.data); err != nil {
				w.t.Fatal(err)
			}
		}
	}
}

func TestAfterRestartsOfEitherEndEverythingArrivesAtLeastOnce(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		w := newWorld(rt, link.Config{HalfDuplex: rapid.Bool().Draw(rt, "half duplex")},
			thin.Config{Delay: 40 * time.Millisecond, Loss: 0.1, Rand: rand.New(rand.NewPCG(rapid.Uint64().Draw(rt, "seed"), 1))})
		for range rapid.IntRange(1, 8).Draw(rt, "messages") {
			w.say(rapid.IntRange(0, 1).Draw(rt, "from"), fusion.Precedence(rapid.IntRange(0, 4).Draw(rt, "level")), rapid.IntRange(8, 1000).Draw(rt, "size"))
			w.run(time.Duration(rapid.IntRange(0, 20000).Draw(rt, "ms")) * time.Millisecond)
			if i := rapid.IntRange(0, 3).Draw(rt, "restart"); i < 2 {
				w.resay(i)
			}
		}
		w.run(12 * time.Hour)
		for m := range w.sent {
			if w.came[m] == 0 {
				rt.Errorf("a message of %d octets never came", len(m))
			}
		}
		if n := len(w.done[0]) + len(w.done[1]); n != len(w.sent) || !w.end[0].Idle() || !w.end[1].Idle() {
			rt.Errorf("%d of %d are known to have arrived", n, len(w.sent))
		}
	})
}

func TestAnEndThatStartsAnewSendsAndReceives(t *testing.T) {
	w := newWorld(t, link.Config{}, thin.Config{})
	w.say(0, fusion.Routine, 100)
	w.run(time.Minute)
	w.start(0)
	w.say(0, fusion.Routine, 101)
	w.say(1, fusion.Routine, 102)
	w.run(5 * time.Minute)
	w.once(t)
}

func TestWithNothingToSayThereIsSilence(t *testing.T) {
	for _, half := range []bool{false, true} {
		w := newWorld(t, link.Config{HalfDuplex: half}, thin.Config{})
		w.run(time.Hour)
		if n := w.path.Octets[0] + w.path.Octets[1]; n != 0 {
			t.Errorf("half duplex %t: %d octets before anything was said", half, n)
		}
		w.say(0, fusion.Routine, 500)
		w.run(5 * time.Minute)
		w.once(t)
		n := w.path.Octets[0] + w.path.Octets[1]
		w.run(24 * time.Hour)
		if more := w.path.Octets[0] + w.path.Octets[1] - n; more != 0 {
			t.Errorf("half duplex %t: %d octets after everything was said", half, more)
		}
	}
}

func TestADeafEndIsTriedAtGrowingIntervals(t *testing.T) {
	for _, half := range []bool{false, true} {
		w := newWorld(t, link.Config{HalfDuplex: half}, thin.Config{})
		w.say(0, fusion.Routine, 3000)
		w.run(20 * time.Second)
		w.path.Down = true
		w.run(5 * time.Minute)
		n := w.path.Octets[0] + w.path.Octets[1]
		w.run(time.Hour)
		if share := float64(w.path.Octets[0]+w.path.Octets[1]-n) / (3600 * 300 / 8); share > 0.03 {
			t.Errorf("half duplex %t: %.1f %% of the link to find out that nobody is there", half, 100*share)
		}
		w.path.Down = false
		w.run(5 * time.Minute)
		w.once(t)
	}
}

func TestWhatHasArrivedIsNotSentAgainAfterAnOutage(t *testing.T) {
	for _, half := range []bool{false, true} {
		w := newWorld(t, link.Config{HalfDuplex: half}, thin.Config{})
		w.say(0, fusion.Routine, 6000)
		for range 10 {
			w.run(25 * time.Second)
			w.path.Down = true
			w.run(10 * time.Minute)
			w.path.Down = false
		}
		w.run(10 * time.Minute)
		w.once(t)
		// Fragments that were on their way when the path broke are sent again: at most a window each time,
		// and usually as many as were sent before the silence was noticed.
		if again := w.end[0].Stats().Again; again > 200 {
			t.Errorf("half duplex %t: %d of 218 fragments were sent again", half, again)
		} else {
			t.Logf("half duplex %t: %d fragments were sent again in 10 outages", half, again)
		}
	}
}

func TestAFlashOvertakesAtTheNextFragment(t *testing.T) {
	w := newWorld(t, link.Config{}, thin.Config{})
	frame := time.Duration(link.FrameSize) * 8 * time.Second / 300
	w.say(0, fusion.Routine, 20000)
	w.run(30 * time.Second)
	for n := range 20 {
		at := w.path.Now
		came := len(w.came)
		w.say(0, fusion.Flash, 47)
		w.path.Run(at.Add(frame + 55*8*time.Second/300 + time.Millisecond))
		if len(w.came) != came+1 {
			t.Fatalf("flash %d: has not come after %v", n, w.path.Now.Sub(at))
		}
		w.run(7*time.Second + time.Duration(n)*37*time.Millisecond)
	}
	w.run(15 * time.Minute)
	w.once(t)
	if again := w.end[0].Stats().Again; again != 0 {
		t.Errorf("%d fragments were sent twice on a path that loses nothing", again)
	}
}

func TestManyUnacknowledgedRoutineMessagesDoNotHoldUpFlash(t *testing.T) {
	w := newWorld(t, link.Config{}, thin.Config{})
	w.say(0, fusion.Routine, 30)
	w.run(time.Minute)
	for range 40 {
		w.say(0, fusion.Routine, 20)
	}
	w.run(4 * time.Second)
	came := len(w.came)
	w.say(0, fusion.FlashOverride, 25)
	w.run(2 * time.Second)
	if len(w.came) <= came {
		t.Error("flash waits for slots of routine")
	}
	w.run(5 * time.Minute)
	w.once(t)
}

func TestAnEndDoesNotHearItself(t *testing.T) {
	w := newWorld(t, link.Config{}, thin.Config{})
	var echo [][]byte
	w.path.Sent = func(from int, now time.Time, f []byte) {
		if from == 0 {
			echo = append(echo, f)
		}
	}
	w.say(0, fusion.Routine, 200)
	w.run(time.Minute)
	w.once(t)
	for _, f := range echo {
		if got := w.end[0].Receive(w.path.Now, f); got != nil {
			t.Fatal("a message to itself")
		}
	}
	if n := w.end[0].Stats().Noise; n != uint64(len(echo)) {
		t.Errorf("%d of %d echoes were taken for noise", n, len(echo))
	}
}

func TestLimitsAreKept(t *testing.T) {
	m := link.New(link.Config{Caller: true, Epoch: 1})
	for _, bad := range [][]byte{nil, make([]byte, link.MaxMessage+1)} {
		if m.Send(start, 1, fusion.Routine, bad) == nil {
			t.Errorf("%d octets were taken", len(bad))
		}
	}
	if m.Send(start, 1, 5, []byte("x")) == nil {
		t.Error("a sixth level was taken")
	}
	fill := func(level fusion.Precedence) (n int) {
		for id := uint64(2); ; n++ {
			if err := m.Send(start, id, level, make([]byte, link.MaxMessage)); err != nil {
				if fusion.FaultOf(err) != fusion.Full {
					t.Error(err)
				}
				return n
			}
		}
	}
	if n := fill(fusion.Routine); n != 16 {
		t.Errorf("%d of the largest messages wait", n)
	}
	if n := fill(fusion.Flash); n != 16 {
		t.Errorf("%d of them with flash besides", n)
	}
}

func TestWhatNeedNotGoOnMakesRoom(t *testing.T) {
	m := link.New(link.Config{Caller: true, Epoch: 1})
	for id := range uint64(20) {
		if err := m.Send(start, id, fusion.Routine, make([]byte, link.MaxMessage)); err != nil {
			t.Error(err)
		}
		if !m.Drop(id) || m.Drop(id) || !m.Idle() {
			t.Error("what waits is not dropped once")
		}
	}
}

func TestTheLargestMessageArrives(t *testing.T) {
	w := newWorld(t, link.Config{Rate: 9600}, thin.Config{})
	w.say(0, fusion.Routine, link.MaxMessage)
	w.say(1, fusion.Routine, 28*128)
	w.say(1, fusion.Routine, 28*128+1)
	w.run(10 * time.Minute)
	w.once(t)
}

func TestMostOfTheLinkCarriesMessages(t *testing.T) {
	for _, c := range []struct {
		half bool
		loss float64
		want float64
	}{{false, 0, 0.86}, {false, 0.2, 0.63}, {true, 0, 0.8}, {true, 0.2, 0.4}} {
		w := newWorld(t, link.Config{HalfDuplex: c.half}, thin.Config{Delay: 20 * time.Millisecond, Loss: c.loss, Rand: rand.New(rand.NewPCG(5, 1))})
		w.say(0, fusion.Routine, 30000)
		for hours := 0; len(w.came) == 0 && hours < 1000; hours++ {
			w.run(10 * time.Second)
		}
		share := 30000 * 8 / 300 / w.path.Now.Sub(start).Seconds()
		t.Logf("half duplex %t, loss %g: %.3f of the link", c.half, c.loss, share)
		if share < c.want {
			t.Errorf("half duplex %t, loss %g: %.3f of the link, want %g", c.half, c.loss, share, c.want)
		}
	}
}
