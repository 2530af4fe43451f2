package sites

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	page "github.com/guantong-net/guantong/testbed/drill/report"
	story "github.com/guantong-net/guantong/testbed/drill/scenario"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// BuiltinScenario prepares a built-in scenario file. The values in the file are flags.
func BuiltinScenario(name string) func(*harness.Drill, *flag.FlagSet) harness.Run {
	return func(d *harness.Drill, fs *flag.FlagSet) harness.Run {
		file, err := story.Builtin(name)
		values, valuesErr := story.Values(file)
		set := make(map[string]*string)
		for _, v := range values {
			set[v.Name] = fs.String(v.Name, v.Is, v.About) // name, default and help text
		}
		return func(ctx context.Context) error {
			if err := errors.Join(err, valuesErr); err != nil {
				return err
			}
			given := make(map[string]string)
			for name, v := range set {
				given[name] = *v
			}
			return play(ctx, d, file, given, nil)
		}
	}
}

// ProfiledScenario prepares a built-in scenario file, with flags for CPU profiles.
func ProfiledScenario(name string) func(*harness.Drill, *flag.FlagSet) harness.Run {
	return func(d *harness.Drill, fs *flag.FlagSet) harness.Run {
		profile := profileFlags(d, fs)
		return func(ctx context.Context) error {
			file, err := story.Builtin(name)
			if err != nil {
				return err
			}
			return play(ctx, d, file, nil, profile)
		}
	}
}

// RunScenarioFile plays the scenario file that -file names.
func RunScenarioFile(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	profile := profileFlags(d, fs)
	name := fs.String("file", "", "the scenario, as testbed/drill/scenario/MANUAL.md describes it")
	return func(ctx context.Context) error {
		if *name == "" {
			return errors.New("which scenario? -file FILE")
		}
		text, err := os.ReadFile(*name)
		if err != nil {
			return err
		}
		if err := play(ctx, d, text, nil, profile); err != nil {
			return fmt.Errorf("%s:\n%w", *name, err)
		}
		return nil
	}
}

// profileFlags returns a function that takes a CPU profile of each node if -profile is given.
func profileFlags(d *harness.Drill, fs *flag.FlagSet) func(ctx context.Context, nodes []*site.Node) {
	name := fs.String("profile", "", "beginning of file names for CPU profiles of all nodes from when links come back (costs some CPU itself)")
	seconds := fs.Int("seconds", 20, "of the profiles")
	return func(ctx context.Context, nodes []*site.Node) {
		if *name == "" {
			return
		}
		for i, n := range nodes {
			// The error is ignored: the drill doesn't depend on the profile.
			go func() { _ = harness.SaveProfile(ctx, n.Server, fmt.Sprintf("%s-%d.pprof", *name, i+1), *seconds) }()
		}
	}
}

// play plays a scenario file and fills the drill's report. values override those in the file. mended, which
// may be nil, is called when links come back.
func play(ctx context.Context, d *harness.Drill, file []byte, values map[string]string,
	mended func(context.Context, []*site.Node)) error {
	s, err := story.Parse(file, values)
	if err != nil {
		return err
	}
	d.Report.Name = s.Name
	binary, err := d.Binary(ctx)
	if err != nil {
		return err
	}
	const defaultSeed = 1 // any other overrides the file's seed
	if d.Seed != defaultSeed {
		s.Seed = d.Seed
	}
	d.Report.Seed = s.Seed
	p := &d.Report.Page
	p.Title, p.About = s.Title, s.About
	p.Pace = s.Pace.Seconds()
	p.Notes = s.Notes()
	for _, note := range p.Notes {
		d.Say("%s", note)
	}
	drawing, err := story.Play(ctx, d.Life, s,
		story.Stage{Binary: binary, Dir: filepath.Join(d.Dir, "sites"), Book: book{d}, Mended: mended})
	p.Bands, p.Lines = drawing.Bands, drawing.Lines
	if !drawing.Began.IsZero() {
		p.Began = drawing.Began
	}
	return err
}

// book gives a scenario access to the drill's report.
type book struct{ d *harness.Drill }

func (b book) Say(format string, args ...any) { b.d.Say(format, args...) }
func (b book) Event(at time.Duration, what string, failed bool) {
	b.d.Note(page.Event{Story: at, What: what, Main: true, Failed: failed})
}
func (b book) Check(what, want, got string, ok bool) { b.d.Check(what, want, got, ok) }
func (b book) Figure(name string, v float64)         { b.d.Figure(name, v) }
func (b book) Spread(name, unit string, values []float64, limit float64) {
	b.d.Spread(name, unit, values, limit)
}
