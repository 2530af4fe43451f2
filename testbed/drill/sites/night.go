package sites

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/night"
)

// RunNight plays one night of calls for help, messages and faults for each seed. It compares the deliveries
// that the server claimed with what the witnesses saw: a witness notes what really arrived at a device.
func RunNight(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	var c night.Config
	fs.StringVar(&c.From, "from", "", "an earlier release's guantong for one township; -server sets that of the others")
	fs.IntVar(&c.Actions, "actions", 100, fmt.Sprintf("about so many in each night, at most %d", night.MaxActions))
	fs.BoolVar(&c.Short, "short", false, "no long outages, and the night ends once everybody is reached or named")
	seeds := fs.Int("seeds", 1, "nights to play, with the seeds from -seed on; their figures are added up")
	parallel := fs.Int("parallel", 1, "nights to play at the same time")
	return func(ctx context.Context) (err error) {
		if *seeds < 1 || *parallel < 1 {
			return errors.New("-seeds and -parallel are at least 1")
		}
		if c.Binary, err = d.Binary(ctx); err == nil && c.From != "" {
			c.From, err = filepath.Abs(c.From)
		}
		if err != nil {
			return err
		}
		verdicts, failures := make([]night.Verdict, *seeds), make([]error, *seeds)
		var nights errgroup.Group
		nights.SetLimit(*parallel)
		for i := range *seeds {
			nights.Go(func() error {
				verdicts[i], failures[i] = playNight(ctx, d, c, d.Seed+uint64(i))
				return nil // the other nights go on
			})
		}
		err = errors.Join(nights.Wait(), errors.Join(failures...))
		reportNights(d, verdicts)
		return err
	}
}

func playNight(ctx context.Context, d *harness.Drill, c night.Config, seed uint64) (night.Verdict, error) {
	c.Seed, c.Dir = seed, filepath.Join(d.Dir, fmt.Sprint("seed-", seed))
	c.Say = func(format string, args ...any) { d.Say("seed %d: %s", seed, fmt.Sprintf(format, args...)) }
	v, err := night.Run(ctx, c)
	if err != nil {
		return v, fmt.Errorf("seed %d: %w", seed, err)
	}
	return v, nil
}

// reportNights makes each finding, a disagreement with a witness, a failed check. A night also fails if one
// of its counts of compared things is 0, since it then proves nothing about those.
func reportNights(d *harness.Drill, verdicts []night.Verdict) {
	sums := make(map[string]int)
	var idle []string
	for i, v := range verdicts {
		seed := d.Seed + uint64(i)
		for _, f := range v.Findings {
			d.Check(fmt.Sprintf("%s, seed %d", f.Kind, seed), "the witness agrees", f.String(), false)
			sums[f.Kind]++
		}
		for name, n := range v.Compared() {
			sums[name] += n
			if n == 0 {
				idle = append(idle, fmt.Sprintf("%s in seed %d", name, seed))
			}
		}
	}
	for name := range verdicts[0].Compared() {
		d.Figure(name, float64(sums[name]))
	}
	d.Check("every night compared something of each kind", "no count of 0", harness.OrNone(idle), len(idle) == 0)
	for _, kind := range []string{night.HelpLost, night.FalseGreen, night.SilentMiss} {
		d.AtMost(kind, float64(sums[kind]), 0)
	}
}
