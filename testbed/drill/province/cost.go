package province

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// cost is what all sites together have spent.
type cost struct{ octets, letters, cpuMS float64 }

func (c cost) since(before cost) cost {
	return cost{c.octets - before.octets, c.letters - before.letters, c.cpuMS - before.cpuMS}
}

func (c cost) per(n float64) cost { return cost{c.octets / n, c.letters / n, c.cpuMS / n} }

// costOf reads a meter before and after some work.
func costOf(meter func() (cost, error), work func() error) (cost, error) {
	before, err := meter()
	if err == nil {
		err = work()
	}
	if err != nil {
		return cost{}, err
	}
	after, err := meter()
	return after.since(before), err
}

// profiled does some work, and takes profiles of all servers meanwhile if -profiles is given.
func (t *realTree) profiled(ctx context.Context, name string, work func() error) (err error) {
	if t.d.profiles == "" {
		return work()
	}
	for n, node := range t.nodes {
		save, failed := harness.BeginProfiles(ctx, node.Server, filepath.Join(t.d.profiles, fmt.Sprint(name, "-", n)))
		if failed != nil {
			return failed
		}
		defer func() { err = errors.Join(err, save()) }()
	}
	return work()
}

func cpuOf(processes ...*peer.Process) (c cost, err error) {
	for _, p := range processes {
		used, err := p.Usage()
		if err != nil {
			return c, err
		}
		c.cpuMS += milliseconds(used.CPU)
	}
	return c, nil
}

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1000 }
