package scene

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const allParts = "video,calls,vehicles,terminal"

// Prepare prepares "run scene".
func Prepare(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	chosen := fs.String("parts", allParts, "those to play; vehicles and terminal need root")
	parts := map[string]func(context.Context, *harness.Drill) error{
		"video": playVideo, "calls": playCalls, "vehicles": playVehicles, "terminal": playTerminal,
	}
	return func(ctx context.Context) error {
		names := strings.Split(*chosen, ",")
		if i := slices.IndexFunc(names, func(name string) bool { return parts[name] == nil }); i >= 0 {
			return fmt.Errorf("-parts: %q is none of %s", names[i], allParts)
		}
		if err := site.RaiseLoopback(ctx); err != nil {
			return err
		}
		var errs []error // a part that breaks off doesn't cost the figures of the others
		for _, name := range names {
			part, cancel := context.WithTimeout(ctx, 8*time.Minute)
			end := d.Part()
			if err := parts[name](part, d); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", name, err))
			}
			end()
			cancel()
		}
		return errors.Join(errs...)
	}
}

// await waits up to a minute for a condition, and returns how long that took.
func await(ctx context.Context, what string, done func() bool) (time.Duration, error) {
	took, ok, err := harness.PollFor(ctx, time.Minute, 10*time.Millisecond, func() (bool, error) { return done(), nil })
	if err == nil && !ok {
		err = fmt.Errorf("waited in vain for %s", what)
	}
	return took, err
}

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1000 }
