package province

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

const (
	virtualScenes = "flash,warning,typhoon,positions"
	treeScenes    = "idle,flash,cut,speech,positions" // these share one tree of real servers
	realScenes    = treeScenes + ",centre,nats"
)

// drill is one run, with its flags.
type drill struct {
	*harness.Drill
	form       string
	scenes     []string
	sizes      []int // ascending
	servers    int
	messages   int
	nights     int
	window     time.Duration
	confirming time.Duration
	nats       string
	profile    string
	profiles   string
	from       string
	devices    map[fusion.Site]string // more lines for the configurations of real servers
}

// Run prepares "run province".
func Run(h *harness.Drill, fs *flag.FlagSet) harness.Run {
	d := &drill{Drill: h}
	fs.StringVar(&d.form, "form", "both", "virtual, real or both")
	scenes := fs.String("scenes", "all", "of the virtual form: "+virtualScenes+"; of the real one: "+realScenes)
	sizes := fs.String("sizes", "15,140,1402", "sites of each virtual tree; the scene centre takes the largest")
	fs.IntVar(&d.servers, "servers", 40, "sites of the real tree")
	fs.IntVar(&d.messages, "messages", 10, "flash messages in the scenes flash, cut and nats")
	fs.DurationVar(&d.window, "window", time.Minute, "how long a real rate is measured, and how long a cut lasts")
	fs.DurationVar(&d.confirming, "confirming", 10*time.Minute, "virtual time within which people confirm a warning")
	fs.StringVar(&d.nats, "nats", "", "program to compare with; default: the pinned release")
	fs.StringVar(&d.profile, "profile", "", "file for a CPU profile of the idle centre")
	fs.StringVar(&d.profiles, "profiles", "", "folder for profiles of the real tree's servers (costs some CPU itself)")
	fs.StringVar(&d.from, "from", "", "an earlier release's guantong; it adds the real scene upgrade")
	return func(ctx context.Context) error {
		if err := cmp.Or(d.readScenes(*scenes), d.readSizes(*sizes)); err != nil {
			return err
		}
		var errs []error // a part that breaks off doesn't cost the figures of the others
		if d.form != "real" {
			errs = append(errs, d.play(ctx, virtualScenes, d.virtualForm))
		}
		if d.form != "virtual" {
			errs = append(errs, d.play(ctx, treeScenes, d.realForm), d.play(ctx, "nats", d.besideNATS),
				d.play(ctx, "centre", d.idleCentre), d.play(ctx, "upgrade", d.upgradeScene))
		}
		return errors.Join(errs...)
	}
}

func (d *drill) readScenes(list string) error {
	forms := map[string]string{"virtual": virtualScenes, "real": realScenes, "both": virtualScenes + "," + realScenes}
	known, found := forms[d.form]
	if !found {
		return fmt.Errorf("-form is virtual, real or both, not %q", d.form)
	}
	if d.from != "" && d.form != "virtual" {
		known += ",upgrade"
	}
	return d.chooseScenes(list, known)
}

func (d *drill) chooseScenes(list, known string) error {
	if list == "all" {
		list = known
	}
	d.scenes = strings.Split(list, ",")
	for _, name := range d.scenes {
		if !slices.Contains(strings.Split(known, ","), name) {
			return fmt.Errorf("-scenes: %q is none of %s", name, known)
		}
	}
	return nil
}

func (d *drill) readSizes(list string) error {
	for word := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(word)
		if err != nil || n < minTyphoonSites || n > int(fusion.MaxSite) {
			return fmt.Errorf("-sizes: %q is no number from %d to %d", word, minTyphoonSites, fusion.MaxSite)
		}
		d.sizes = append(d.sizes, n)
	}
	d.sizes = slices.Compact(slices.Sorted(slices.Values(d.sizes)))
	switch {
	case d.servers < minSites || d.servers > int(fusion.MaxSite):
		return fmt.Errorf("-servers is a number from %d to %d", minSites, fusion.MaxSite)
	case d.messages < 1 || d.window <= 0 || d.confirming <= 0:
		return errors.New("-messages, -window and -confirming must be more than 0")
	}
	return nil
}

// play runs a part of the drill if one of its scenes was chosen, and ends all that it has started.
func (d *drill) play(ctx context.Context, scenes string, part harness.Run) error {
	chosen := func(name string) bool { return slices.Contains(d.scenes, name) }
	if ctx.Err() != nil || !slices.ContainsFunc(strings.Split(scenes, ","), chosen) {
		return nil
	}
	defer d.Part()()
	return part(ctx)
}
