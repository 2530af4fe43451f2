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

// simulation holds two ends, the path between them, and the messages that were sent and received.
type simulation struct {
	t        tester
	cfg      link.Config
	path     *thin.Path
	epoch    uint32
	end      [2]*link.Machine
	sent     map[string]int // message → sender
	received map[string]int // message → how often
	done     [2]map[uint64]bool
	messages []sentMessage
	lastID   uint64
}

type sentMessage struct {
	from  int
	id    uint64
	level fusion.Precedence
	data  []byte
}

func newSimulation(t tester, cfg link.Config, p thin.Config) *simulation {
	if cfg.Rate == 0 {
		cfg.Rate = 300
	}
	p.Rate, p.HalfDuplex = cfg.Rate, cfg.HalfDuplex
	if cfg.RoundTrip == 0 {
		cfg.RoundTrip = 2*p.Delay + 50*time.Millisecond
	}
	sim := &simulation{t: t, cfg: cfg, path: thin.New(p, start), sent: map[string]int{}, received: map[string]int{}, done: [2]map[uint64]bool{{}, {}}}
	sim.path.Delivered = func(to int, now time.Time, m []byte) {
		if from, ok := sim.sent[string(m)]; !ok || from == to {
			t.Fatalf("%d octets came to %d that nobody sent there", len(m), to)
		}
		sim.received[string(m)]++
	}
	for i := range sim.end {
		sim.start(i)
	}
	return sim
}

// start restarts an end.
func (sim *simulation) start(i int) {
	cfg := sim.cfg
	sim.epoch++
	cfg.Caller, cfg.Epoch = i == 0, sim.epoch*0x9e3779b9
	sim.end[i] = link.New(cfg)
	sim.path.End[i] = sim.end[i]
}

// send queues a unique message of a size.
func (sim *simulation) send(from int, level fusion.Precedence, size int) uint64 {
	sim.t.Helper()
	sim.lastID++
	m := bytes.Repeat(fmt.Appendf(nil, "%d,%d;", from, sim.lastID), size/3+1)[:max(size, 8)]
	copy(m, fmt.Appendf(nil, "%04d;%d", sim.lastID, from))
	if err := sim.end[from].Send(sim.path.Now, sim.lastID, level, m); err != nil {
		sim.t.Fatal(err)
	}
	sim.sent[string(m)] = from
	sim.messages = append(sim.messages, sentMessage{from, sim.lastID, level, m})
	return sim.lastID
}

func (sim *simulation) run(d time.Duration) {
	sim.path.Run(sim.path.Now.Add(d))
	for i, e := range sim.end {
		for _, id := range e.Done() {
			sim.done[i][id] = true
		}
	}
}

// wantAllOnce checks that every message has arrived and that its sender knows.
func (sim *simulation) wantAllOnce(t tester) {
	t.Helper()
	for m, from := range sim.sent {
		if sim.received[m] != 1 {
			t.Errorf("message of %d octets from %d came %d times", len(m), from, sim.received[m])
		}
	}
	if n := len(sim.done[0]) + len(sim.done[1]); n != len(sim.sent) {
		t.Errorf("%d of %d are known to have arrived", n, len(sim.sent))
	}
	for i, e := range sim.end {
		if !e.Idle() {
			t.Errorf("end %d is not idle", i)
		}
	}
}

func TestEverythingArrivesOnceOverAnyPath(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		halfDuplex := rapid.Bool().Draw(rt, "half duplex")
		loss := rapid.SampledFrom([]float64{0, 0.05, 0.2, 0.4}).Draw(rt, "loss")
		seed := rapid.Uint64().Draw(rt, "seed")
		delay := time.Duration(rapid.SampledFrom([]int{0, 40, 1500}).Draw(rt, "delay ms")) * time.Millisecond
		sim := newSimulation(rt,
			link.Config{HalfDuplex: halfDuplex, Rate: rapid.SampledFrom([]int64{75, 300, 2400}).Draw(rt, "rate")},
			thin.Config{Delay: delay, Loss: loss, Burst: min(0.8, 2*loss), Alter: loss / 4, Rand: rand.New(rand.NewPCG(seed, 1))})
		for range rapid.IntRange(1, 12).Draw(rt, "messages") {
			sim.send(rapid.IntRange(0, 1).Draw(rt, "from"), fusion.Precedence(rapid.IntRange(0, 4).Draw(rt, "level")), rapid.IntRange(8, 4000).Draw(rt, "size"))
			sim.run(time.Duration(rapid.IntRange(0, 20000).Draw(rt, "ms")) * time.Millisecond)
		}
		sim.run(48 * time.Hour)
		sim.wantAllOnce(rt)
	})
}

// restartAndResend restarts an end and queues again what isn't known to have arrived, as the relay does from
// its record.
func (sim *simulation) restartAndResend(i int) {
	sim.run(0)
	sim.start(i)
	for _, m := range sim.messages {
		if m.from == i && !sim.done[i][m.id] {
			if err := sim.end[i].Send(sim.path.Now, m.id, m.level, m.data); err != nil {
				sim.t.Fatal(err)
			}
		}
	}
}

func TestAfterRestartsOfEitherEndEverythingArrivesAtLeastOnce(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		sim := newSimulation(rt, link.Config{HalfDuplex: rapid.Bool().Draw(rt, "half duplex")},
			thin.Config{Delay: 40 * time.Millisecond, Loss: 0.1, Rand: rand.New(rand.NewPCG(rapid.Uint64().Draw(rt, "seed"), 1))})
		for range rapid.IntRange(1, 8).Draw(rt, "messages") {
			sim.send(rapid.IntRange(0, 1).Draw(rt, "from"), fusion.Precedence(rapid.IntRange(0, 4).Draw(rt, "level")), rapid.IntRange(8, 1000).Draw(rt, "size"))
			sim.run(time.Duration(rapid.IntRange(0, 20000).Draw(rt, "ms")) * time.Millisecond)
			if i := rapid.IntRange(0, 3).Draw(rt, "restart"); i < 2 {
				sim.restartAndResend(i)
			}
		}
		sim.run(12 * time.Hour)
		for m := range sim.sent {
			if sim.received[m] == 0 {
				rt.Errorf("a message of %d octets never came", len(m))
			}
		}
		if n := len(sim.done[0]) + len(sim.done[1]); n != len(sim.sent) || !sim.end[0].Idle() || !sim.end[1].Idle() {
			rt.Errorf("%d of %d are known to have arrived", n, len(sim.sent))
		}
	})
}

func TestAnEndThatStartsAnewSendsAndReceives(t *testing.T) {
	sim := newSimulation(t, link.Config{}, thin.Config{})
	sim.send(0, fusion.Routine, 100)
	sim.run(time.Minute)
	sim.start(0)
	sim.send(0, fusion.Routine, 101)
	sim.send(1, fusion.Routine, 102)
	sim.run(5 * time.Minute)
	sim.wantAllOnce(t)
}

func TestWithNothingToSayThereIsSilence(t *testing.T) {
	for _, halfDuplex := range []bool{false, true} {
		sim := newSimulation(t, link.Config{HalfDuplex: halfDuplex}, thin.Config{})
		sim.run(time.Hour)
		if n := sim.path.Octets[0] + sim.path.Octets[1]; n != 0 {
			t.Errorf("half duplex %t: %d octets before anything was said", halfDuplex, n)
		}
		sim.send(0, fusion.Routine, 500)
		sim.run(5 * time.Minute)
		sim.wantAllOnce(t)
		n := sim.path.Octets[0] + sim.path.Octets[1]
		sim.run(24 * time.Hour)
		if more := sim.path.Octets[0] + sim.path.Octets[1] - n; more != 0 {
			t.Errorf("half duplex %t: %d octets after everything was said", halfDuplex, more)
		}
	}
}

func TestADeafEndIsTriedAtGrowingIntervals(t *testing.T) {
	for _, halfDuplex := range []bool{false, true} {
		sim := newSimulation(t, link.Config{HalfDuplex: halfDuplex}, thin.Config{})
		sim.send(0, fusion.Routine, 3000)
		sim.run(20 * time.Second)
		sim.path.Down = true
		sim.run(5 * time.Minute)
		n := sim.path.Octets[0] + sim.path.Octets[1]
		sim.run(time.Hour)
		if share := float64(sim.path.Octets[0]+sim.path.Octets[1]-n) / (3600 * 300 / 8); share > 0.03 {
			t.Errorf("half duplex %t: retries use %.1f %% of a dead link", halfDuplex, 100*share)
		}
		sim.path.Down = false
		sim.run(5 * time.Minute)
		sim.wantAllOnce(t)
	}
}

func TestWhatHasArrivedIsNotSentAgainAfterAnOutage(t *testing.T) {
	for _, halfDuplex := range []bool{false, true} {
		sim := newSimulation(t, link.Config{HalfDuplex: halfDuplex}, thin.Config{})
		sim.send(0, fusion.Routine, 6000)
		for range 10 {
			sim.run(25 * time.Second)
			sim.path.Down = true
			sim.run(10 * time.Minute)
			sim.path.Down = false
		}
		sim.run(10 * time.Minute)
		sim.wantAllOnce(t)
		// Fragments that were on their way when the path broke are sent again: at most a window each time,
		// and usually as many as were sent before the silence was noticed.
		if again := sim.end[0].Stats().Again; again > 200 {
			t.Errorf("half duplex %t: %d of 218 fragments were sent again", halfDuplex, again)
		} else {
			t.Logf("half duplex %t: %d fragments were sent again in 10 outages", halfDuplex, again)
		}
	}
}

func TestAFlashOvertakesAtTheNextFragment(t *testing.T) {
	sim := newSimulation(t, link.Config{}, thin.Config{})
	frame := time.Duration(link.FrameSize) * 8 * time.Second / 300
	sim.send(0, fusion.Routine, 20000)
	sim.run(30 * time.Second)
	for n := range 20 {
		at := sim.path.Now
		received := len(sim.received)
		sim.send(0, fusion.Flash, 47)
		// The frame in progress, then the flash in two frames: 55 octets at 300 bit/s.
		sim.path.Run(at.Add(frame + 55*8*time.Second/300 + time.Millisecond))
		if len(sim.received) != received+1 {
			t.Fatalf("flash %d: has not come after %v", n, sim.path.Now.Sub(at))
		}
		sim.run(7*time.Second + time.Duration(n)*37*time.Millisecond)
	}
	sim.run(15 * time.Minute)
	sim.wantAllOnce(t)
	if again := sim.end[0].Stats().Again; again != 0 {
		t.Errorf("%d fragments were sent twice on a path that loses nothing", again)
	}
}

func TestManyUnacknowledgedRoutineMessagesDoNotHoldUpFlash(t *testing.T) {
	sim := newSimulation(t, link.Config{}, thin.Config{})
	sim.send(0, fusion.Routine, 30)
	sim.run(time.Minute)
	for range 40 {
		sim.send(0, fusion.Routine, 20)
	}
	sim.run(4 * time.Second)
	received := len(sim.received)
	sim.send(0, fusion.FlashOverride, 25)
	sim.run(2 * time.Second)
	if len(sim.received) <= received {
		t.Error("flash waits for slots of routine")
	}
	sim.run(5 * time.Minute)
	sim.wantAllOnce(t)
}

func TestAnEndDoesNotHearItself(t *testing.T) {
	sim := newSimulation(t, link.Config{}, thin.Config{})
	var echo [][]byte
	sim.path.Sent = func(from int, now time.Time, f []byte) {
		if from == 0 {
			echo = append(echo, f)
		}
	}
	sim.send(0, fusion.Routine, 200)
	sim.run(time.Minute)
	sim.wantAllOnce(t)
	for _, f := range echo {
		if got := sim.end[0].Receive(sim.path.Now, f); got != nil {
			t.Fatal("an end delivers its own echo as a message")
		}
	}
	if n := sim.end[0].Stats().Noise; n != uint64(len(echo)) {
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
		t.Errorf("%d routine messages of the largest size are queued, want 16", n)
	}
	if n := fill(fusion.Flash); n != 16 {
		t.Errorf("%d more flash messages are queued, want 16", n)
	}
}

func TestWhatNeedNotGoOnMakesRoom(t *testing.T) {
	m := link.New(link.Config{Caller: true, Epoch: 1})
	for id := range uint64(20) {
		if err := m.Send(start, id, fusion.Routine, make([]byte, link.MaxMessage)); err != nil {
			t.Error(err)
		}
		if !m.Drop(id) || m.Drop(id) || !m.Idle() {
			t.Error("Drop should succeed exactly once for a queued message")
		}
	}
}

func TestTheLargestMessageArrives(t *testing.T) {
	sim := newSimulation(t, link.Config{Rate: 9600}, thin.Config{})
	sim.send(0, fusion.Routine, link.MaxMessage)
	const fragmentSize = 28
	sim.send(1, fusion.Routine, fragmentSize*128)
	sim.send(1, fusion.Routine, fragmentSize*128+1)
	sim.run(10 * time.Minute)
	sim.wantAllOnce(t)
}

func TestMostOfTheLinkCarriesMessages(t *testing.T) {
	for _, c := range []struct {
		halfDuplex bool
		loss       float64
		want       float64
	}{{false, 0, 0.86}, {false, 0.2, 0.63}, {true, 0, 0.8}, {true, 0.2, 0.4}} {
		sim := newSimulation(t, link.Config{HalfDuplex: c.halfDuplex}, thin.Config{Delay: 20 * time.Millisecond, Loss: c.loss, Rand: rand.New(rand.NewPCG(5, 1))})
		sim.send(0, fusion.Routine, 30000)
		for steps := 0; len(sim.received) == 0 && steps < 1000; steps++ {
			sim.run(10 * time.Second)
		}
		share := 30000 * 8 / 300 / sim.path.Now.Sub(start).Seconds()
		t.Logf("half duplex %t, loss %g: %.3f of the link", c.halfDuplex, c.loss, share)
		if share < c.want {
			t.Errorf("half duplex %t, loss %g: %.3f of the link, want %g", c.halfDuplex, c.loss, share, c.want)
		}
	}
}
