package deadline_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/deadline"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// node is a record in memory with a wall clock that a test sets.
type node struct {
	t            *testing.T
	mem          *kv.Memory
	wall         time.Time
	uptime       time.Duration
	writes       byte
	nextWriteErr error // returned by the next write, which is applied all the same
}

func (n *node) View(f func(*state.View) error) error { return f(rulebook.Current.View(n.mem)) }
func (n *node) Leads() bool                          { return true }

func (n *node) Write(_ context.Context, t command.Type, id fusion.ID, payload any) error {
	if n.writes++; id.IsZero() {
		id = fusion.ID{n.writes}
	}
	cmd, err := command.New(t, id, uint64(n.wall.UnixMilli())<<16, n.wall.UnixMilli(), "system", payload)
	if err != nil {
		return err
	}
	res, _, err := rulebook.Current.Apply(n.mem, cmd, 0)
	err, n.nextWriteErr = errors.Join(err, res.Err(), n.nextWriteErr), nil
	return err
}

func (n *node) do(t command.Type, payload any) fusion.ID {
	if err := n.Write(n.t.Context(), t, fusion.ID{}, payload); err != nil {
		n.t.Fatal(err)
	}
	return fusion.ID{n.writes}
}

// open opens an incident whose report is due in 30 minutes.
func (n *node) open() fusion.ID {
	return n.do(command.IncidentOpen, state.IncidentOpening{Title: "滑坡", Level: 2})
}

func (n *node) advance(d time.Duration) { n.wall, n.uptime = n.wall.Add(d), n.uptime+d }

func (n *node) check(w *deadline.Watch) {
	if err := w.Check(n.t.Context(), n.wall, n.uptime); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) wantLeft(incident fusion.ID, want time.Duration) {
	n.t.Helper()
	ch, err := rulebook.Current.View(n.mem).ReportChain(incident)
	if left := time.UnixMilli(int64(ch.Due)).Sub(n.wall); err != nil || left != want {
		n.t.Errorf("%s are left, want %s; %v", left, want, err)
	}
}

func newNode(t *testing.T) (*node, *deadline.Watch) {
	n := &node{t: t, mem: memstate.Memory(), wall: time.UnixMilli(1_800_000_000_000)}
	return n, deadline.New(n, slog.New(slog.DiscardHandler))
}

func TestACountdownKeepsItsTimeWhenTheClockJumps(t *testing.T) {
	for _, jump := range []time.Duration{8 * time.Hour, -3 * time.Minute, 365 * 24 * time.Hour, -365 * 24 * time.Hour} {
		n, w := newNode(t)
		before := n.open()
		regular := n.do(command.ReportTimes, state.ReportTiming{Title: "防台", Times: state.ReportTimes{Every: 60}})
		n.check(w)
		n.advance(10 * time.Minute)
		n.wall = n.wall.Add(jump)
		after := n.open()
		n.nextWriteErr = errors.New("the answer was lost")
		if w.Check(t.Context(), n.wall, n.uptime) == nil {
			t.Fatal("the jump wasn't written")
		}
		n.check(w)
		n.wantLeft(before, 20*time.Minute)
		n.wantLeft(regular, 50*time.Minute)
		n.wantLeft(after, 30*time.Minute)
	}
}

func TestADeadlineFromAClockThatWasAheadBeginsAtTheRestart(t *testing.T) {
	n, w := newNode(t)
	id := n.open()
	n.wall = n.wall.AddDate(-1, 0, 0)
	n.check(w)
	n.wantLeft(id, 30*time.Minute)
	writes := n.writes
	n.advance(time.Hour)
	n.check(w)
	if n.wantLeft(id, -30*time.Minute); n.writes != writes {
		t.Error("the watch wrote to the record although the clock didn't jump")
	}
}
