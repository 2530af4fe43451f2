package province

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// sharedGroup is a group and its sites, its home first.
type sharedGroup struct {
	number fusion.Number
	sites  []fusion.Site
}

// pair returns the group of a site and its parent.
func (u *upgrade) pair(child fusion.Site) sharedGroup {
	return sharedGroup{fusion.NewNumber(u.parent[child], 710+uint16(child)), []fusion.Site{u.parent[child], child}}
}

// trios returns the groups that span three levels. The middle site forwards between the other two.
func (u *upgrade) trios() (groups []sharedGroup) {
	for _, n := range slices.Concat(u.counties, u.townships) {
		sites := []fusion.Site{u.parent[u.parent[n]], u.parent[n], n}
		groups = append(groups, sharedGroup{fusion.NewNumber(sites[0], 720+uint16(n)), sites})
	}
	return groups
}

func (u *upgrade) command(ctx context.Context, at fusion.Site, format string, args ...any) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return federation.Insist(ctx, u.nodes[at].Site(), fmt.Sprintf(format, args...))
}

// enrolInPairs uses only the earlier release's commands.
func (u *upgrade) enrolInPairs(ctx context.Context) error {
	if err := u.command(ctx, centre, "site place %s", u.code[centre]); err != nil {
		return err
	}
	for _, n := range u.all[1:] {
		parent := u.parent[n]
		up, err := u.d.openLink(u.nodes[parent].Port())
		if err != nil {
			return err
		}
		u.uplinks[n] = up
		if err := errors.Join(u.command(ctx, n, "site place %s under %d", u.code[n], parent),
			u.admit(ctx, n, parent, up.Address()), u.admit(ctx, parent, n, "wait"),
			federation.Adopt(ctx, u.nodes[parent].Site(), n)); err != nil {
			return err
		}
	}
	for _, g := range u.trios() {
		upper, lower, route := g.sites[0], g.sites[2], fmt.Sprintf("via=%d wait", g.sites[1])
		if err := errors.Join(u.admit(ctx, upper, lower, route), u.admit(ctx, lower, upper, route)); err != nil {
			return err
		}
	}
	return nil
}

func (u *upgrade) admit(ctx context.Context, at, other fusion.Site, route string) error {
	if err := u.command(ctx, other, "site card"); err != nil { // a new site has none at first
		return err
	}
	card, err := u.nodes[other].Command(ctx, "site card")
	if err != nil {
		return err
	}
	return u.command(ctx, at, "site admit %s %s", card, route)
}

func talkerOf(n fusion.Site) fusion.Number { return fusion.NewNumber(n, 121) }

func (u *upgrade) addTalkers(ctx context.Context) (err error) {
	for n, node := range u.nodes {
		u.talkers[n], err = harness.AddUser(ctx, node.Server, node.Admin(), "talker", talkerOf(n), fusion.UnitRole)
		if err != nil {
			return err
		}
	}
	return nil
}

// shareGroups makes the groups, with the talkers of their sites as members.
func (u *upgrade) shareGroups(ctx context.Context) error {
	groups := u.trios()
	for _, n := range u.all[1:] {
		groups = append(groups, u.pair(n))
	}
	for _, g := range groups {
		if err := u.shareGroup(ctx, g); err != nil {
			return fmt.Errorf("group %s: %w", g.number, err)
		}
	}
	err := u.settle(ctx) // a home's first list of members would hide, for a moment, one who was added before it came
	for _, g := range groups {
		for _, n := range g.sites {
			err = errors.Join(err, harness.AddMember(ctx, u.nodes[n].Admin(), g.number, talkerOf(n)))
		}
	}
	return err
}

func (u *upgrade) shareGroup(ctx context.Context, g sharedGroup) error {
	home, others := g.sites[0], strings.Trim(fmt.Sprint(g.sites[1:]), "[]")
	if err := harness.AddGroup(ctx, u.nodes[home].Admin(), g.number, fmt.Sprint("防汛", g.number)); err != nil {
		return err
	}
	return u.command(ctx, home, "site share %d %s", g.number.Local(), others)
}
