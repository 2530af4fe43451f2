package county

import (
	"context"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

// rideTime stands for the hour that a motorcycle would take.
const rideTime = 8 * time.Second

// road is a motorcycle that carries a stick from a township to the county, and back.
type road struct {
	county, township *site
	leg              atomic.Pointer[leg] // nil: the motorcycle is at home
	octets, files    atomic.Int64
}

type leg struct {
	back  bool
	began time.Time
}

func (r *road) ride(ctx context.Context) error {
	defer r.leg.Store(nil)
	if err := r.carry(ctx, r.township, r.county); err != nil {
		return err
	}
	return r.carry(ctx, r.county, r.township)
}

func (r *road) carry(ctx context.Context, from, to *site) error {
	file := filepath.Join(r.township.deviceNode().dir, "stick.gtc")
	defer os.Remove(file)
	if _, err := from.operate(ctx, "courier export", file, to.number); err != nil {
		return err
	}
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	r.leg.Store(&leg{back: to == r.township, began: time.Now()})
	jobs.Pause(ctx, rideTime)
	if _, err := to.operate(ctx, "courier import", file); err != nil {
		return err
	}
	r.octets.Add(info.Size())
	r.files.Add(1)
	return nil
}

func (r *road) reading() Reading {
	out := Reading{DelayMS: rideTime.Milliseconds(), Octets: r.octets.Load(), Packets: int(r.files.Load())}
	if l := r.leg.Load(); l != nil {
		if out.Ride = min(1, float64(time.Since(l.began))/float64(rideTime)); l.back {
			out.Ride++
		}
	}
	return out
}
