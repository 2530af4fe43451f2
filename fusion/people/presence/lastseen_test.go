package presence_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// record is the site's record, which survives restarts.
type record struct {
	mu     sync.Mutex
	seen   map[fusion.Number]state.Seen
	writes int
	fails  bool
}

func (r *record) write(_ context.Context, x state.UnitsSeen) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.fails {
		return errors.New("no quorum")
	}
	r.writes++
	for _, s := range x.Units {
		r.seen[s.Unit] = s
	}
	return nil
}

func (r *record) list() (out []state.Seen, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.seen {
		out = append(out, s)
	}
	return out, nil
}

func (r *record) recover() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fails = false
}

func (r *record) size() (writes, units int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.writes, len(r.seen)
}

// serve runs a server for a while, with its own presence board.
func serve(t *testing.T, r *record, lastWrite time.Time, f func(*presence.Board)) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	b := presence.New(time.Now)
	k := presence.NewLastSeen(presence.LastSeenDeps{
		Known: b.Known, Kept: r.list, Record: r.write, Leads: func() bool { return true },
		Before: state.Millis(lastWrite.UnixMilli()), Now: time.Now, Log: slog.New(slog.DiscardHandler),
	})
	done := make(chan error)
	go func() { done <- k.Run(ctx) }()
	f(b)
	stop()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

func TestARestartForgetsNobody(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := &record{seen: make(map[fusion.Number]state.Seen)}
		var left, powerCut time.Time
		serve(t, r, time.Time{}, func(b *presence.Board) {
			leave := b.Enter(10001, "console")
			b.Enter(10002, "phone") // online when the power fails
			time.Sleep(time.Hour)
			leave()
			left = time.Now()
			time.Sleep(time.Hour)
			powerCut = time.Now()
		})
		time.Sleep(8 * time.Hour)
		serve(t, r, powerCut, func(*presence.Board) { time.Sleep(time.Hour) })
		want := map[fusion.Number]state.Seen{
			10001: {Unit: 10001, Via: "console", At: state.Millis(left.UnixMilli())},
			10002: {Unit: 10002, Via: "phone", At: state.Millis(powerCut.UnixMilli())},
		}
		for n, w := range want {
			if r.seen[n] != w {
				t.Errorf("%+v, want %+v", r.seen[n], w)
			}
		}
	})
}

func TestAnIdleSiteWritesNothing(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := &record{seen: make(map[fusion.Number]state.Seen)}
		serve(t, r, time.Time{}, func(b *presence.Board) {
			for n := range fusion.Number(600) {
				b.Enter(10001+n, "phone")
			}
			time.Sleep(time.Minute)
			if writes, units := r.size(); writes != 2 || units != 600 {
				t.Errorf("%d writes of %d units", writes, units)
			}
			time.Sleep(time.Hour)
			if writes, _ := r.size(); writes != 2 {
				t.Errorf("%d writes while nobody comes or goes", writes)
			}
		})
	})
}

func TestWhatCouldNotBeWrittenIsWrittenLater(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := &record{seen: make(map[fusion.Number]state.Seen), fails: true}
		serve(t, r, time.Time{}, func(b *presence.Board) {
			b.Heard(10003, "beidou")
			heard := state.Millis(time.Now().UnixMilli())
			time.Sleep(time.Hour)
			r.recover()
			time.Sleep(time.Minute)
			if all, _ := r.list(); !slices.Equal(all, []state.Seen{{Unit: 10003, Via: "beidou", At: heard}}) {
				t.Errorf("%+v", all)
			}
		})
	})
}

func TestAnAppStaysAwayAfterARestartAlthoughItsPageReturns(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := &record{seen: make(map[fusion.Number]state.Seen)}
		const withPage, alone, returns = 10001, 10002, 10003
		serve(t, r, time.Now(), func(b *presence.Board) {
			b.Enter(withPage, presence.Mobile)
			for _, unit := range []fusion.Number{withPage, alone, returns} {
				b.Enter(unit, presence.Mumble)
			}
			time.Sleep(time.Minute)
		})
		restart := time.Now()
		serve(t, r, restart, func(b *presence.Board) {
			b.Enter(withPage, presence.Mobile)
			b.Enter(returns, presence.Mumble)
			time.Sleep(3 * time.Minute)
		})
		for unit, s := range r.seen {
			if isAway := !s.AppHere && s.AppLeft >= state.MillisOf(restart); isAway != (unit != returns) {
				t.Errorf("%+v", s)
			}
		}
	})
}
