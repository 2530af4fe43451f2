package agree

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// drill is the settings, and the sums of all nights.
type drill struct {
	*harness.Drill
	seeds, steps, parallel int
	withFaults, withPages  bool
	countyNodes            int

	mu      sync.Mutex
	figures map[string]int
}

// night is one seed's sites and model.
type night struct {
	*drill
	model
	seed        uint64
	rand        *rand.Rand
	sites       *federation.Federation
	places      [2]*place
	hasMatters  bool // release 0.4 hasn't
	lacksQuorum bool
	seen        [2]*sight
	serial      int
	counted     map[string]bool
}

// Prepare prepares the drill.
func Prepare(h *harness.Drill, fs *flag.FlagSet) harness.Run {
	d := &drill{Drill: h, countyNodes: 1, figures: map[string]int{}}
	fs.IntVar(&d.seeds, "seeds", 20, "nights; the first has -seed, and the others count on")
	fs.IntVar(&d.steps, "steps", 40, "of each night")
	fs.IntVar(&d.parallel, "parallel", 2, "nights that are played at once")
	fs.BoolVar(&d.withFaults, "faults", true, "each night has a cut, a thin link, restarts and a lost quorum")
	fs.BoolVar(&d.withPages, "pages", true, "compare the pages in Chromium too")
	return d.run
}

func (d *drill) run(ctx context.Context) error {
	binary, err := d.Binary(ctx)
	if err != nil {
		return err
	}
	if d.withFaults {
		d.countyNodes = 3
	}
	var nights sync.WaitGroup
	errs, room := make([]error, max(d.seeds, 0)), make(chan struct{}, max(d.parallel, 1))
	for i := range errs {
		room <- struct{}{}
		nights.Go(func() {
			defer func() { <-room }()
			seed := d.Seed + uint64(i)
			n := &night{drill: d, seed: seed, rand: rand.New(rand.NewPCG(seed, 0)), counted: map[string]bool{}}
			if err := n.play(ctx, binary); err != nil {
				errs[i] = fmt.Errorf("seed %d: %w", seed, err)
				d.Say("%v", errs[i])
			}
		})
	}
	nights.Wait()
	d.AtLeast("steps", float64(d.figures["steps"]), float64(max(d.seeds*d.steps, 1)))
	d.Figure("page_looks", float64(d.figures["page_looks"]))
	for _, name := range []string{disagreed, vanished, doubled} {
		d.AtMost(name, float64(d.figures[name]), 0)
	}
	return errors.Join(errs...)
}

func (d *drill) add(figure string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.figures[figure]++
}

func (n *night) play(ctx context.Context, binary string) error {
	dir := filepath.Join(n.Dir, fmt.Sprint("seed-", n.seed))
	err := n.startSites(ctx, federation.Config{Binary: binary, Dir: dir, Seed: n.seed})
	defer func() { _ = n.sites.Close() }() // all checks are done by then
	if err != nil {
		return err
	}
	pages, err := n.openPages(ctx, dir)
	defer pages.close()
	if err != nil {
		return err
	}
	for i, step := range n.script() {
		if err := harness.InTurn(ctx, step, n.compare); err != nil {
			return fmt.Errorf("step %d: %w", i+1, err)
		}
		if n.add("steps"); (i+1)%10 == 0 {
			if err := pages.compare(ctx); err != nil {
				return fmt.Errorf("the pages after step %d: %w", i+1, err)
			}
		}
	}
	return nil
}

// script gives each fault an equal share of the night, in a random order. It lasts for the second half of that.
func (n *night) script() []step {
	script := make([]step, max(n.steps, 0))
	for i := range script {
		script[i] = n.anyDeed
	}
	faults := n.faults()
	share := len(script) / len(faults)
	if !n.withFaults || share < 3 {
		return script
	}
	for i, j := range n.rand.Perm(len(faults)) {
		f := faults[j]
		script[i*share+share/2-1] = func(ctx context.Context) error {
			n.note(nil, "begin: %s", f.name)
			return f.begin(ctx)
		}
		script[(i+1)*share-1] = func(ctx context.Context) error {
			n.note(nil, "end: %s", f.name)
			return f.end(ctx)
		}
	}
	return script
}

func (n *night) anyDeed(ctx context.Context) error {
	for deeds := n.deeds(); ; { // a report is always possible
		if err := deeds[n.rand.IntN(len(deeds))](ctx); !errors.Is(err, errNotNow) {
			return err
		}
	}
}

// note adds a line to a subject's story, which explains a finding. What concerns no single one goes into all.
func (n *night) note(about *subject, format string, args ...any) {
	line := fmt.Sprintf(format, args...)
	for _, s := range n.subjects {
		if about == nil || about == s {
			s.story = append(s.story, line)
		}
	}
	if about != nil {
		line = about.mark + " " + line
	}
	n.Say("seed %d: %s", n.seed, line)
}

// count counts a finding. Its subject is left alone from then on, so that one fault counts once.
func (n *night) count(f finding) {
	if n.counted[f.what] && f.subject == nil || f.subject != nil && f.subject.spoiled {
		return
	}
	n.counted[f.what] = true
	if s := f.subject; s != nil {
		s.spoiled, f.what = true, fmt.Sprintf("%s\n\t%s: %s", f.what, s.mark, strings.Join(s.story, "; "))
	}
	n.add(f.figure)
	n.Say("seed %d: %s: %s", n.seed, strings.ToUpper(f.figure), f.what)
}
