package province

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// upgrade is the smallest tree, on its way from an earlier release to this one.
type upgrade struct {
	*realTree
	talkers map[fusion.Site]peer.Account
	cut     []fusion.Site // the counties whose links to their cities are cut
	items   []item

	spoken, unheard int // packets
}

// upgradeScene shows that sites that are upgraded one by one lose nothing that waits.
func (d *drill) upgradeScene(ctx context.Context) error {
	s := newShape(minSites)
	d.Say("from the earlier release, %v", s)
	t, err := d.startUnjoined(ctx, "upgrade", s, s.all, d.from)
	if err != nil {
		return err
	}
	u := &upgrade{realTree: t, talkers: make(map[fusion.Site]peer.Account)}
	for _, step := range []harness.Run{
		u.enrolInPairs, u.addTalkers, u.shareGroups, u.settle, u.writeAcrossCuts, u.upgradeAll, u.useTree,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return u.judge(ctx)
}

// writeAcrossCuts cuts both counties from their cities. Letters then wait on both sides, at their authors and at
// forwarders.
func (u *upgrade) writeAcrossCuts(ctx context.Context) error {
	for _, n := range u.counties {
		u.uplinks[n].Cut()
		u.cut = append(u.cut, n)
	}
	err := errors.Join(u.warn(ctx, centre), u.warn(ctx, u.cities[0]))
	for _, g := range u.trios() {
		err = errors.Join(err, u.order(ctx, g), u.writeAtEach(ctx, g))
	}
	if err != nil {
		return err
	}
	for _, n := range u.cut {
		err = errors.Join(err, u.awaitBacklog(ctx, n, u.parent[n]), u.awaitBacklog(ctx, u.parent[n], n))
	}
	return err
}

// awaitBacklog waits until a site holds letters for a neighbour: its own, and those of others.
func (u *upgrade) awaitBacklog(ctx context.Context, at, to fusion.Site) error {
	holdsBoth := func(s wire.SiteState) bool { return s.Site == to && s.Waiting > 0 && s.OnTheWay > 0 }
	return await(ctx, fmt.Sprintf("letters that wait at site %d for site %d", at, to), func() (bool, error) {
		_, found, err := harness.FindItem(ctx, u.nodes[at].Admin(), "/sites", holdsBoth)
		return found, err
	})
}

// upgradeAll takes the sites in an order that puts old ones above, below and between new ones. One link returns
// while its city is still old, and the other after the last upgrade.
func (u *upgrade) upgradeAll(ctx context.Context) error {
	for _, stage := range []struct {
		sites  []fusion.Site
		county fusion.Site // whose link returns then
	}{
		{[]fusion.Site{u.townships[0], u.cities[0], u.counties[1], centre}, u.counties[1]},
		{[]fusion.Site{u.counties[0], u.townships[1], u.cities[1]}, u.counties[0]},
	} {
		for _, n := range stage.sites {
			if err := u.replace(ctx, n); err != nil {
				return fmt.Errorf("upgrade of site %d: %w", n, err)
			}
		}
		if err := u.heal(ctx, stage.county); err != nil {
			return fmt.Errorf("return of site %d: %w", stage.county, err)
		}
	}
	return nil
}

func (u *upgrade) replace(ctx context.Context, n fusion.Site) error {
	u.d.Say("site %d is upgraded", n)
	node := u.nodes[n]
	program, err := u.d.Binary(ctx)
	if err != nil {
		return err
	}
	starting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	node.Trust = nil // an upgrade may issue the certificate anew, so it is pinned again at the start
	if err := errors.Join(node.Stop(harness.StopGrace), node.Replace(program), node.Up(starting)); err != nil {
		return err
	}
	return u.talk(ctx, n)
}

func (u *upgrade) heal(ctx context.Context, county fusion.Site) error {
	if err := u.awaitBacklog(ctx, county, u.parent[county]); err != nil { // else there was a way round the cut
		return err
	}
	u.d.Say("the link of site %d returns", county)
	u.uplinks[county].Heal()
	u.cut = slices.DeleteFunc(u.cut, func(n fusion.Site) bool { return n == county })
	return u.talk(ctx, county)
}

// useTree lets the townships write to all.
func (u *upgrade) useTree(ctx context.Context) error {
	if err := u.share(ctx, groupOfAll()); err != nil {
		return err
	}
	g := sharedGroup{everybody, u.all}
	if err := errors.Join(u.write(ctx, u.author(), g), u.write(ctx, u.farTownship(), g)); err != nil {
		return err
	}
	return u.speak(ctx, sharedGroup{everybody, u.townships})
}
