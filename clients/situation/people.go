package situation

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// absentFor is how long somebody is listed as out of touch: one shift. After that nobody expects them.
const absentFor = state.Millis(12 * time.Hour / time.Millisecond)

// people lists people who have lost their connection, the latest first. Those who logged out or went off
// shift left on purpose, so they aren't listed.
func (g *collector) people() error {
	last, err := g.lastSeen()
	if err != nil {
		return err
	}
	left, err := g.leftOnPurpose()
	if err != nil {
		return err
	}
	var items []wire.SituationItem
	for n, s := range last {
		online := s.Here
		longGone := s.At+absentFor < g.out.Time
		if online || longGone || presence.IsHandset(s.Via) {
			continue
		}
		if s.Via == "console" && left[n] {
			continue
		}
		u, err := g.view.Unit(n)
		if err != nil || u.Revoked || u.Kind == state.GatewayUnit {
			continue
		}
		items = append(items, wire.SituationItem{ID: n.String(), State: s.Via, Who: u.Label(), Since: s.At})
	}
	slices.SortFunc(items, func(a, b wire.SituationItem) int {
		return cmp.Or(cmp.Compare(b.Since, a.Since), cmp.Compare(a.ID, b.ID))
	})
	g.add("person", items)
	return nil
}

// leftOnPurpose returns the units of the users who have logged out, or have lately left a position and taken
// no other.
func (g *collector) leftOnPurpose() (map[fusion.Number]bool, error) {
	const lately = 2 * absentFor // a console may stay open for a shift after its hand-over
	users := make(map[string]bool)
	positions, err := g.view.Positions()
	for _, p := range positions {
		for h, err := range g.view.AllHandovers(p.Number) {
			if err != nil {
				return nil, err
			}
			if g.out.Time-h.At >= lately {
				break
			}
			users[h.From] = true
		}
	}
	for _, p := range positions {
		delete(users, p.Occupant)
	}
	maps.Copy(users, g.LoggedOut)
	units := make(map[fusion.Number]bool)
	for user := range users {
		if u, err := g.view.User(user); err == nil {
			units[u.Unit] = true
		}
	}
	return units, err
}

// lastSeen tells when units were last online: as this node knows it, else as the record does.
func (g *collector) lastSeen() (map[fusion.Number]state.Seen, error) {
	out := make(map[fusion.Number]state.Seen)
	recorded, err := g.view.Seen()
	for _, s := range recorded {
		out[s.Unit] = s
	}
	for _, s := range g.Seen {
		out[s.Unit] = s
	}
	return out, err
}

// readStatuses finds the statuses that people have chosen and that still hold.
func (g *collector) readStatuses(now state.Millis) error {
	site, siteErr := g.view.Site()
	all, err := g.view.PersonStatuses()
	g.statuses = make(map[fusion.Number]state.PersonStatus)
	for _, x := range all {
		if x.Current(now, site.Exercise) {
			g.statuses[x.Unit] = x
		}
	}
	return cmp.Or(siteErr, err)
}

// activities counts the statuses.
func (g *collector) activities() {
	g.out.Activities = make(map[string]int)
	for _, x := range g.statuses {
		g.out.Activities[string(x.Activity)]++
	}
}
