package order_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// board is a switchboard whose units answer after some seconds, or not at all.
type board struct {
	mu      sync.Mutex
	told    func(switchboard.Call)
	answers map[fusion.Number]int // the number of the call that a unit answers; 0: none
	calls   map[fusion.Number]int
	live    map[fusion.ID]switchboard.Call
	most    int
}

func (b *board) Subscribe(f func(switchboard.Call)) func() { b.told = f; return func() {} }

func (b *board) Place(_ switchboard.User, p switchboard.CallRequest) (switchboard.Call, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, known := b.answers[p.To]; !known {
		return switchboard.Call{}, fusion.E(fusion.BadRequest, "whom", "not a unit")
	}
	c := switchboard.Call{ID: p.ID, To: p.To, Status: switchboard.StatusDialling}
	b.live[p.ID] = c
	b.most = max(b.most, len(b.live))
	b.calls[p.To]++
	if b.answers[p.To] == b.calls[p.To] {
		time.AfterFunc(5*time.Second, func() { b.become(c, switchboard.StatusInGroup) })
	} else {
		time.AfterFunc(45*time.Second, func() { b.become(c, switchboard.StatusEnded) })
	}
	return c, nil
}

func (b *board) become(c switchboard.Call, s switchboard.Status) {
	b.mu.Lock()
	_, there := b.live[c.ID]
	if s == switchboard.StatusEnded {
		delete(b.live, c.ID)
	}
	b.mu.Unlock()
	if c.Status = s; there {
		b.told(c)
	}
}

func (b *board) Hang(_ context.Context, id fusion.ID, _ switchboard.User) error {
	b.become(switchboard.Call{ID: id}, switchboard.StatusEnded)
	return nil
}

// log keeps the latest state of each roll-call.
type log struct {
	mu   sync.Mutex
	all  map[fusion.ID]state.RollCall
	slow chan struct{} // if it isn't nil, recording a new roll-call waits for it
}

func (l *log) record(_ context.Context, r state.RollCall, first bool) error {
	if first && l.slow != nil {
		<-l.slow
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.all[r.ID] = r
	return nil
}

// last returns the recorded state of a roll-call.
func (l *log) last(id byte) state.RollCall {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all[fusion.ID{id}]
}

func (l *log) open() (out []state.RollCall, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.all {
		out = append(out, r)
	}
	return out, nil
}

func caller(b *board, l *log) *order.RollCaller {
	n := byte(0)
	var mu sync.Mutex
	return order.NewRollCaller(order.RollCallConfig{Node: "a"}, order.RollCallDeps{Switchboard: b, Record: l.record, Open: l.open, Now: time.Now, Log: slog.New(slog.DiscardHandler), NewID: func() fusion.ID {
		mu.Lock()
		defer mu.Unlock()
		n++
		return fusion.ID{9, n}
	}})
}

func newBoard(answers map[fusion.Number]int) *board {
	return &board{answers: answers, calls: make(map[fusion.Number]int), live: make(map[fusion.ID]switchboard.Call)}
}

func TestTwentyTownshipsOnThreeLines(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		answers := make(map[fusion.Number]int)
		units := []fusion.Number{10999} // nobody has this number
		for i := range 20 {
			units = append(units, fusion.Number(10201+i))
			answers[units[i+1]] = 1
		}
		answers[10203], answers[10207] = 2, 0 // one unit answers the second call, one never answers
		b, l := newBoard(answers), &log{all: make(map[fusion.ID]state.RollCall)}
		c := caller(b, l)
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = c.Run(ctx) })
		synctest.Wait()
		began := time.Now()
		if _, err := c.Start(ctx, fusion.ID{1}, switchboard.User{Name: "值班员"}, 10100, units, 3); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Start(ctx, fusion.ID{2}, switchboard.User{}, 10100, units, 3); fusion.ReasonOf(err) != "roll_call_under_way" {
			t.Errorf("a second one at once: %v", err)
		}
		for l.last(1).End == 0 && time.Since(began) < time.Hour {
			time.Sleep(time.Second)
			synctest.Wait()
		}
		r := l.last(1)
		if r.Cause != state.RollDone || r.Answered() != 19 || b.most != 3 || time.Since(began) > 15*time.Minute {
			t.Errorf("%s after %v on %d lines: %d of %d", r.Cause, time.Since(began), b.most, r.Answered(), len(r.Called))
		}
		for _, e := range r.Called {
			if e.Unit == 10207 && (e.State != state.RollSilent || e.Tries != 2) || e.Unit == 10203 && (e.State != state.RollAnswered || e.Tries != 2) {
				t.Errorf("%+v", e)
			}
		}
		stop()
		running.Wait()
	})
}

func TestARollCallThatIsStoppedOrInterruptedSaysSo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b, l := newBoard(map[fusion.Number]int{1: 1, 2: 0, 3: 0}), &log{all: make(map[fusion.ID]state.RollCall)}
		// Left by a crash.
		l.all[fusion.ID{7}] = state.RollCall{ID: fusion.ID{7}, Node: "a", Called: []state.RollEntry{{Unit: 1, State: state.RollCalling}}}
		c := caller(b, l)
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = c.Run(ctx) })
		synctest.Wait()
		if r := l.last(7); r.Cause != state.RollBroken || r.End == 0 || r.Called[0].State != state.RollWaiting {
			t.Errorf("of before: %+v", r)
		}
		begin := func(id byte) {
			if _, err := c.Start(ctx, fusion.ID{id}, switchboard.User{}, 10100, []fusion.Number{1, 2, 3}, 1); err != nil {
				t.Fatal(err)
			}
			time.Sleep(20 * time.Second) // the first unit has reported, the second doesn't answer
			synctest.Wait()
		}
		begin(1)
		if err := c.Stop(fusion.ID{1}); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if r := l.last(1); r.Cause != state.RollStopped || r.Called[0].State != state.RollAnswered || r.Called[1].State != state.RollWaiting || len(b.live) != 0 {
			t.Errorf("stopped: %+v, %d calls are left", r, len(b.live))
		}
		b.calls = make(map[fusion.Number]int)
		begin(2)
		stop()
		running.Wait()
		if r := l.last(2); r.Cause != state.RollBroken || r.End == 0 || len(b.live) != 0 {
			t.Errorf("interrupted: %+v, %d calls are left", r, len(b.live))
		}
	})
}

func TestCallsAreToldOfWhileTheRecordTakesARollCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		b, l := newBoard(map[fusion.Number]int{1: 1}), &log{all: make(map[fusion.ID]state.RollCall), slow: make(chan struct{})}
		c := caller(b, l)
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = c.Run(ctx) })
		synctest.Wait()
		running.Go(func() { _, _ = c.Start(ctx, fusion.ID{1}, switchboard.User{}, 10100, []fusion.Number{1}, 1) })
		synctest.Wait()
		b.told(switchboard.Call{ID: fusion.ID{2}, Status: switchboard.StatusQueued}) // must not block
		if len(l.all) != 0 {
			t.Error("the record has the roll-call already")
		}
		close(l.slow)
		synctest.Wait()
		stop()
		running.Wait()
	})
}
