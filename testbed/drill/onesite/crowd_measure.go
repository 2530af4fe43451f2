package onesite

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/crowd"
)

const (
	goalSize    = 5000 // the goals apply from this many phones on
	maxExponent = 1.1
	aftermath   = time.Second // in which the server sends what it has gathered
)

// costSample is a cost with the number of phones that were connected.
type costSample struct{ phones, value float64 }

func (r *crowdRun) named(figure string) string { return fmt.Sprintf("%s_%d", figure, r.size) }

// goal records a figure, and checks its limit if the crowd has the goals' size.
func (r *crowdRun) goal(name string, v, limit float64) {
	if r.size >= goalSize {
		r.drill.AtMost(r.named(name), v, limit)
	} else {
		r.drill.Figure(r.named(name), v)
	}
}

// cost is goal for a figure that also gets an exponent.
func (r *crowdRun) cost(name string, v, limit float64) {
	r.goal(name, v, limit)
	r.sample(name, v)
}

func (r *crowdRun) sample(name string, v float64) {
	if v > 0 && len(r.phones) == r.size {
		r.costs[name] = append(r.costs[name], costSample{float64(r.size), v})
	}
}

// reportExponents compares the two largest crowds, in which the server's fixed costs hide the least.
func (b *crowdBench) reportExponents() {
	for _, name := range slices.Sorted(maps.Keys(b.costs)) {
		samples := b.costs[name]
		if len(samples) < 2 {
			continue
		}
		small, large := samples[len(samples)-2], samples[len(samples)-1]
		exponent := math.Log(large.value/small.value) / math.Log(large.phones/small.phones)
		if large.phones >= goalSize {
			b.drill.AtMost(name+"_exponent", exponent, maxExponent)
		} else {
			b.drill.Figure(name+"_exponent", exponent)
		}
	}
}

// measure returns the server's CPU time during a scene, and prints what the load cost and suffered.
func (r *crowdRun) measure(ctx context.Context, scene string, work func() error) (cpu, took time.Duration, err error) {
	save := func() error { return nil }
	if r.profiles != "" {
		if save, err = harness.BeginProfiles(ctx, r.server, filepath.Join(r.profiles, r.named(scene))); err != nil {
			return 0, 0, err
		}
	}
	own := harness.CPUTime()
	cpu, took, err = busiestDuring(r.servers, work)
	r.drill.Say("%s took %.1f s, with %.2f CPU-s of the server and %.2f of the phones; setbacks: %v",
		scene, took.Seconds(), cpu.Seconds(), (harness.CPUTime() - own).Seconds(), r.site.Setbacks())
	return cpu, took, errors.Join(err, save())
}

// awaitAll waits until a condition holds for all phones at once, as long as their number grows.
func awaitAll(ctx context.Context, phones []*crowd.Phone, holds func(*crowd.Phone) bool) error {
	most, grewAt := 0, time.Now()
	return harness.Poll(ctx, 50*time.Millisecond, func() (bool, error) {
		n := 0
		for _, p := range phones {
			if holds(p) {
				n++
			}
		}
		if n > most {
			most, grewAt = n, time.Now()
		}
		if time.Since(grewAt) > stallTime {
			return false, fmt.Errorf("only %d of %d phones succeeded", n, len(phones))
		}
		return n == len(phones), nil
	})
}

// awaitCalm waits until all phones are connected and back at their slow pace.
func (r *crowdRun) awaitCalm(ctx context.Context) error {
	if err := awaitAll(ctx, r.phones, func(p *crowd.Phone) bool { return p.Ready() && p.Idle() }); err != nil {
		return fmt.Errorf("wait for calm: %w: %v", err, r.site.Setbacks())
	}
	return harness.Pause(ctx, aftermath)
}
