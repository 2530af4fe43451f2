package courier

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
)

// GapSettings are the section "gap" of the configuration file: the one-way directory, whose files a device
// (网闸) carries into another network.
type GapSettings struct {
	Out     string        `yaml:"out"`     // directory for outgoing files
	Sites   []fusion.Site `yaml:"sites"`   // their destinations
	In      string        `yaml:"in"`      // directory of incoming files
	Keep    bool          `yaml:"keep"`    // keep imported files instead of deleting them
	Gather  time.Duration `yaml:"gather"`  // how long less urgent letters are collected to share a file
	Largest yamlfile.Size `yaml:"largest"` // approximate maximum size of a file
	Most    yamlfile.Size `yaml:"most"`    // writing stops when this much waits in Out
	Again   time.Duration `yaml:"again"`   // time until an unacknowledged letter is first repeated
	Times   int           `yaml:"times"`   // maximum number of repetitions
}

// Check reports invalid settings at a site. listens says whether the node has a port for other sites. The
// directories need not exist yet: they may be mounted later.
func (g GapSettings) Check(here fusion.Site, listens bool) (errs []error) {
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("gap: "+format, args...)) }
	if g.Out == "" && g.In == "" {
		return nil
	}
	if !listens {
		bad("other sites need nodes.listen")
	}
	if (g.Out == "") != (len(g.Sites) == 0) {
		bad("out and sites belong together")
	}
	if g.Out != "" && g.In != "" && filepath.Clean(g.Out) == filepath.Clean(g.In) {
		bad("out and in are one directory: what we write would come back")
	}
	for _, s := range g.Sites {
		if s < 1 || s > fusion.MaxSite || s == here {
			bad("site %d is no other site", s)
		}
	}
	if g.Gather < 0 || g.Again < time.Minute || g.Times < 0 || g.Times > 100 {
		bad("again is at least 1m, times 0 to 100")
	}
	if g.Largest < 1<<20 || g.Most < g.Largest {
		bad("largest is at least 1MB, most at least as much")
	}
	return errs
}
