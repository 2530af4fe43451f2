package province

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// A full group has so many phones at so many sites. A smaller tree has as many at each site.
const (
	groupPhones = 2000
	groupSites  = 64

	fixEvery               = 30 * time.Second
	patrol   fusion.Number = 10701 // the phones' group
)

// positionsScene lets the phones of one group move while nobody looks at a map.
func (t *realTree) positionsScene(ctx context.Context) error {
	var phones []state.Fix
	if err := t.profiled(ctx, "join", func() (err error) { phones, err = t.addPhones(ctx); return err }); err != nil {
		return err
	}
	if err := t.move(ctx, phones, 1); err != nil { // first positions may cost more than later ones
		return err
	}
	rounds := max(1, int(t.d.window/fixEvery))
	rates, err := t.uplinkRates(t.townships, func() error { return t.move(ctx, phones, rounds) })
	if err != nil {
		return err
	}
	t.d.Figure("moving_phones", float64(len(phones)))
	t.d.AtMost("real_township_kbit_s", slices.Max(rates)/1000, 2)
	return t.d.Soon(ctx, "the centre has each phone's last position", 2*time.Minute, func() (bool, error) {
		known, err := harness.FirstPage[state.Fix](ctx, t.nodes[centre].Admin(), "/fixes")
		latitudes := make(map[fusion.Number]float64)
		for _, f := range known {
			latitudes[f.Unit] = f.Lat
		}
		isStale := func(f state.Fix) bool { return math.Abs(latitudes[f.Unit]-f.Lat) > stride/2 }
		return !slices.ContainsFunc(phones, isStale), err
	})
}

// addPhones makes the group and its members, and returns where each one starts.
func (t *realTree) addPhones(ctx context.Context) ([]state.Fix, error) {
	g := groupOfAll()
	g.Number, g.Name, g.Open = patrol, "巡查", false
	if err := t.share(ctx, g); err != nil {
		return nil, err
	}
	phones := t.d.startingFixes(t.all)
	began, added := time.Now(), 0
	// One site after the other, since all servers share this machine and each has work with every member.
	for first, n := range t.all {
		admin := t.nodes[n].Admin()
		for i := first; i < len(phones); i, added = i+len(t.all), added+1 {
			u := phoneUnit(i, phones[i])
			if err := cmp.Or(federation.PutUnit(ctx, admin, u), harness.AddMember(ctx, admin, patrol, u.Number)); err != nil {
				return nil, err
			}
		}
		if err := t.awaitMembers(ctx, t.townships[first%len(t.townships)], added); err != nil {
			return nil, err
		}
	}
	for _, n := range t.all {
		if err := t.awaitMembers(ctx, n, added); err != nil {
			return nil, err
		}
	}
	t.d.Figure("members_known_s", time.Since(began).Seconds())
	return phones, errors.Join(t.measureNames(ctx, phones), t.settle(ctx))
}

// measureNames lets a township open the list of members, which must bring it all their names.
func (t *realTree) measureNames(ctx context.Context, phones []state.Fix) error {
	admin, began := t.nodes[t.townships[0]].Admin(), time.Now()
	if _, err := harness.FirstPage[state.Member](ctx, admin, "/groups/"+patrol.String()+"/members"); err != nil {
		return err
	}
	err := awaitEvery(ctx, often, "the members' names", func() (bool, error) {
		units, err := harness.FirstPage[state.Unit](ctx, admin, "/units")
		named := make(map[fusion.Number]bool)
		for _, u := range units {
			named[u.Number] = u.Name != u.Number.String()
		}
		return !slices.ContainsFunc(phones, func(f state.Fix) bool { return !named[f.Unit] }), err
	})
	t.d.Figure("members_named_s", time.Since(began).Seconds())
	return err
}

// often is the pause between looks at a list of members. The drill waits once for each site, so the pauses add up.
const often = 50 * time.Millisecond

func (t *realTree) awaitMembers(ctx context.Context, at fusion.Site, count int) error {
	path := "/groups/" + patrol.String() + "/members?numbers=1" // as a desk's count of members
	return awaitEvery(ctx, often, fmt.Sprint(count, " members at site ", at), func() (bool, error) {
		members, err := harness.FirstPage[state.Member](ctx, t.nodes[at].Admin(), path)
		return len(members) == count, err
	})
}

// stride is the least that a phone moves north between two reports, in degrees: some 50 m.
const stride = 0.0005

func (d *drill) step(f *state.Fix) {
	f.Lat += stride * (1 + d.Rand.Float64())
	f.Lon += stride * d.Rand.NormFloat64()
}

// startingFixes deals the phones out to the sites.
func (d *drill) startingFixes(sites []fusion.Site) []state.Fix {
	phones := make([]state.Fix, groupPhones*min(len(sites), groupSites)/groupSites)
	for i := range phones {
		unit := fusion.NewNumber(sites[i%len(sites)], uint16(2000+i/len(sites)))
		phones[i] = state.Fix{Unit: unit, Lat: 28 + d.Rand.Float64(), Lon: 120 + d.Rand.Float64(), Accuracy: 10}
	}
	return phones
}

func phoneUnit(i int, f state.Fix) state.Unit {
	return state.Unit{Number: f.Unit, Name: fmt.Sprint("巡查员", i+1), Kind: state.PersonUnit}
}

// move has each phone report a new position in each round. It fails if the servers can't keep the pace, since
// the links would then seem less loaded than they are.
func (t *realTree) move(ctx context.Context, phones []state.Fix, rounds int) error {
	due := time.Now()
	for i := range rounds * len(phones) {
		f := &phones[i%len(phones)]
		t.d.step(f)
		due = due.Add(fixEvery / time.Duration(len(phones)))
		err := t.nodes[f.Unit.Site()].Admin().Call(ctx, http.MethodPut, "/units/"+f.Unit.String()+"/fix", f, nil)
		if err := errors.Join(err, harness.Pause(ctx, time.Until(due))); err != nil {
			return err
		}
	}
	if late := time.Since(due); late > fixEvery/10 {
		return fmt.Errorf("the phones' reports are %v behind their pace", late.Round(time.Second))
	}
	return nil
}
