package servers

import (
	"io"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/linear"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestADeathThatNobodySawFails(t *testing.T) {
	d := harness.NewDrill(io.Discard)
	one := []float64{0}
	all := gaps{other: one, own: one, ownTalker: one, silent: one, link: one, disk: one, commit: one, phone: one}
	for _, x := range []struct {
		what string
		omit func(*gaps)
		pass bool
	}{
		{"everything", func(*gaps) {}, true},
		{"no link was cut", func(g *gaps) { g.link = nil }, false},
		{"no disk hung", func(g *gaps) { g.disk = nil }, false},
		{"no telephone was there", func(g *gaps) { g.phone = nil }, false},
		{"nothing was committed", func(g *gaps) { g.commit = nil }, false},
	} {
		seen := all
		x.omit(&seen)
		d.Report.Checks = nil
		(&deathDrill{drill: d, floor: linear.NewLock(), gaps: seen}).report()
		if d.Report.Passed != x.pass {
			t.Errorf("%s: passed %v: %v", x.what, d.Report.Passed, d.Report.Checks)
		}
	}
}

// TestWhatANodeHoldsAloneIsNoCommit: two seconds after it lost its leader, a node accepts messages on its own
// disk. That doesn't end the gap in replication.
func TestWhatANodeHoldsAloneIsNoCommit(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := &messageWriters{last: time.Now()}
		time.Sleep(2 * time.Second)
		w.acknowledged(state.Message{ID: fusion.ID{1}})
		time.Sleep(2 * time.Second)
		w.acknowledged(state.Message{ID: fusion.ID{2}, Seq: 7})
		if got := w.resetMaxGap(); got != 4*time.Second {
			t.Errorf("nothing was replicated for 4 s, and the gap is %v", got)
		}
	})
}
