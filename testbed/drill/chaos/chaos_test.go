package chaos_test

import (
	"context"
	"flag"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/drill/chaos"
	"github.com/guantong-net/guantong/testbed/fault/skew"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// TestMain runs the tests in separate namespaces if root can make them. Short tests need none.
func TestMain(m *testing.M) {
	flag.Parse()
	if !testing.Short() {
		if status, done := site.Rerun(); done {
			os.Exit(status)
		}
	}
	os.Exit(m.Run())
}

func TestSameSeedGivesSameFaults(t *testing.T) {
	draw := func(seed uint64) (out []chaos.Fault) {
		p := chaos.NewPlan(seed, 3, chaos.Means{Apart: true, Disks: true, Clocks: true})
		for range 50 {
			out = append(out, p.Next())
		}
		return out
	}
	if !reflect.DeepEqual(draw(7), draw(7)) {
		t.Error("the same seed gives different faults")
	}
	if reflect.DeepEqual(draw(7), draw(8)) {
		t.Error("different seeds give the same faults")
	}
	for _, f := range draw(9) {
		if f.Node == f.Other || f.Node > 2 || f.Other > 2 || f.For <= 0 {
			t.Errorf("%+v", f)
		}
	}
}

// TestShortRun runs the drill's mode chaos for 20 seconds. Without root, all nodes use loopback, and faults
// can only affect processes.
func TestShortRun(t *testing.T) {
	needs.Time(t, "it runs a drill with real nodes")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	binary, err := peer.BuildServer(ctx, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	c := site.Config{Binary: binary, Dir: t.TempDir(), Nodes: 3}
	if site.Unshared() {
		needs.LoopDevice(t)
		needs.Programs(t, "ip")
		c.Apart, c.Disk = true, 256<<20
	}
	s, err := site.Start(ctx, ctx, c)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}()
	const seed = 3
	r, err := chaos.Run(ctx, s, chaos.Config{Seed: seed, Plan: chaos.NewPlan(seed, 3, chaos.Means{Apart: c.Apart, Disks: c.Disk > 0, Clocks: skew.Able()}), Last: 20 * time.Second, Say: t.Logf})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Err(); err != nil {
		t.Error(err)
	}
	if r.Messages == 0 || r.Edits == 0 || r.Receipts == 0 || r.Grants == 0 {
		t.Errorf("too little was done: %+v", r)
	}
	t.Logf("%+v", r)
}
