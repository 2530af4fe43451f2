package servers

import (
	"context"
	"flag"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/chaos"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/skew"
)

// RunChaos injects random faults into a site while clients use it.
func RunChaos(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	nodes := fs.Int("nodes", 3, "of the site")
	minutes := fs.Float64("minutes", 3, "of faults")
	return func(ctx context.Context) error {
		c := harness.SiteConfig()
		c.Nodes = *nodes
		if !c.Apart { // Apart: each node has its own network namespace, which needs root
			d.Check("links and disks are harmed too", "run as root", "not root: processes only", false)
		}
		s, err := d.StartSite(ctx, c)
		if err != nil {
			return err
		}
		d.Say("seed %d", d.Seed)
		means := chaos.Means{Apart: c.Apart, Disks: c.Disk > 0, Clocks: skew.Able()}
		if !means.Clocks {
			d.Say("clocks of processes cannot be made wrong here: they stay right")
		}
		r, err := chaos.Run(ctx, s,
			chaos.Config{Seed: d.Seed, Plan: chaos.NewPlan(d.Seed, len(s.Nodes), means),
				Last: time.Duration(*minutes * float64(time.Minute)), Say: d.Say})
		if err != nil {
			return err
		}
		reportChaos(d, r)
		return nil
	}
}

// reportChaos reports the result of a run.
func reportChaos(d *harness.Drill, r chaos.Result) {
	faults := 0
	for kind, n := range r.Faults {
		d.Say("%d × %v", n, kind)
		faults += n
	}
	d.Figure("faults", float64(faults))
	d.Figure("messages", float64(r.Messages))
	d.Figure("edits", float64(r.Edits))
	d.Figure("receipts", float64(r.Receipts))
	d.Figure("floor_grants", float64(r.Grants))
	d.Figure("floor_grants_apart", float64(r.Apart)) // not checked, because their node had a fault
	d.Figure("whole_again_s_max", r.Worst.Seconds())
	for _, double := range r.Doubles {
		d.Say("two had the floor: %v", double)
	}
	d.AtMost("floor_double_grants", float64(len(r.Doubles)), 0)
	for _, lost := range append(r.Lost, r.Twice...) {
		d.Say("lost or twice: %s", lost)
	}
	d.AtMost("acknowledged_lost", float64(len(r.Lost)), 0)
	d.AtMost("applied_twice", float64(len(r.Twice)), 0)
	for _, h := range []struct {
		what string
		err  error
	}{
		{"acceptance is linearizable", r.Order},
		{"edits are linearizable", r.Swaps},
		{"receipts are linearizable", r.Pushes},
		{"one talks at a time", r.Floor},
	} {
		got := "yes"
		if h.err != nil {
			got = h.err.Error()
		}
		d.Check(h.what, "yes", got, h.err == nil)
	}
	d.Check("there was work", "messages, edits, receipts, grants",
		fmt.Sprint(r.Messages, r.Edits, r.Receipts, r.Grants),
		r.Messages > 0 && r.Edits > 0 && r.Receipts > 0 && r.Grants > 0)
}
