package province

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// virtualTree is a province in virtual time.
type virtualTree struct {
	shape
	*virtual.Network
	d *drill

	suffix   string             // of its figures' names
	costs    map[string]float64 // the figures that get an exponent
	commands int                // that operators would have typed to join the sites
	letters  int
	watch    func(from, at fusion.Site, letter state.RelayLetter) // may be nil
}

func (d *drill) virtualForm(ctx context.Context) error {
	var smaller map[string]float64
	for i, size := range d.sizes {
		t := d.newVirtualTree(size)
		if i < len(d.sizes)-1 {
			t.suffix = fmt.Sprint("_", size)
		}
		d.Say("in virtual time, %v", t.shape)
		if err := t.playScenes(ctx); err != nil {
			return fmt.Errorf("%d sites: %w", size, err)
		}
		for _, name := range slices.Sorted(maps.Keys(smaller)) {
			d.Figure(fmt.Sprintf("%s_exponent_%d_%d", name, d.sizes[i-1], size),
				math.Log(t.costs[name]/smaller[name])/math.Log(float64(size)/float64(d.sizes[i-1])))
		}
		smaller = t.costs
	}
	return d.play(ctx, "positions", d.virtualPositionsScene)
}

func (d *drill) newVirtualTree(size int) *virtualTree {
	t := &virtualTree{shape: newShape(size), Network: virtual.New(), d: d, costs: make(map[string]float64)}
	t.Taken = func(from, at fusion.Site, letter state.RelayLetter) {
		t.letters++
		if t.watch != nil {
			t.watch(from, at, letter)
		}
	}
	return t
}

func (t *virtualTree) playScenes(ctx context.Context) error {
	before := t.spent()
	if err := t.build(ctx); err != nil {
		return err
	}
	t.reportCost("join", t.spent().since(before))
	t.atMost("commands_per_site", float64(t.commands)/float64(len(t.all)-1), 2)
	return errors.Join(t.d.play(ctx, "flash", t.flashScene), t.d.play(ctx, "warning", t.warningScene),
		t.d.play(ctx, "typhoon", t.typhoonScene))
}

func dutyOfficer(n fusion.Site) fusion.Number { return fusion.NewNumber(n, 101) }

// build joins each site to its parent, and shares the group of all.
func (t *virtualTree) build(ctx context.Context) error {
	for _, n := range t.all {
		s := t.Add(n, siteName(n))
		s.Do(command.UnitSet, state.Unit{Number: dutyOfficer(n), Name: "值班员", Kind: state.PersonUnit})
		if n == centre {
			s.Do(command.SitePlaceSet, state.SitePlace{Code: t.code[n]})
			continue
		}
		s.Join(t.Sites[t.parent[n]], t.code[n])
		t.commands += 2 // Join stands for "site invite" and "site join"
	}
	if err := t.pass(ctx, time.Minute); err != nil {
		return err
	}
	t.Sites[centre].Do(command.GroupSet, groupOfAll())
	t.Sites[centre].Do(command.GroupShare, state.GroupSharing{Group: everybody, Below: []fusion.Site{centre}})
	return t.pass(ctx, 30*time.Second)
}

// pass lets virtual time pass, unless the drill is interrupted.
func (t *virtualTree) pass(ctx context.Context, d time.Duration) (err error) {
	for ; d > 0 && err == nil; d -= time.Second {
		err = cmp.Or(t.Run(min(d, time.Second)), ctx.Err())
	}
	return err
}

func (t *virtualTree) spent() cost {
	c := cost{letters: float64(t.letters), cpuMS: milliseconds(harness.CPUTime())}
	for _, s := range t.Sites {
		c.octets += float64(s.Sent)
	}
	return c
}

func (t *virtualTree) reportCost(of string, c cost) {
	report := func(name string, v float64) {
		t.costs[name] = v
		t.d.Figure(name+t.suffix, v)
	}
	report(of+"_octets", c.octets)
	report(of+"_letters", c.letters)
	report(of+"_cpu_ms", c.cpuMS)
}

func (t *virtualTree) atMost(name string, v, limit float64)  { t.d.AtMost(name+t.suffix, v, limit) }
func (t *virtualTree) atLeast(name string, v, limit float64) { t.d.AtLeast(name+t.suffix, v, limit) }
