package network

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// The values of wire.NetworkSite.State.
const (
	here      = "here"
	reachable = "reachable"
	forwarded = "forwarded"
	oneWay    = "one_way"
	cutOff    = "cut_off"
	stalled   = "stalled"
	unknown   = "unknown"
)

// describe completes a site's row, after those between it and this site.
func (s *survey) describe(site fusion.Site) *wire.NetworkSite {
	row := s.rows[site]
	if row == nil { // beyond the root, if this site was cut out of the tree
		return &wire.NetworkSite{}
	}
	if row.State != "" {
		return row
	}
	s.addCondition(row)
	if site == s.self {
		row.State = here
		return row
	}
	if row.Parent == s.self && s.link(s.self, site).State == "" { // it joined after our backup
		row.Problems = append(row.Problems, "must_rejoin")
	}
	nearer := s.describe(s.nearer(site))
	var link state.LinkCondition // between the two, if we know how it is now
	if s.current.Has(nearer.Site) {
		link = s.link(nearer.Site, site)
	}
	row.State, row.Bearers, row.Broken = s.stateOf(row, nearer, link), link.Bearers, link.Broken
	row.Thin = s.routes.Reachable.Has(site) && !s.routes.Fast.Has(site)
	heard := s.addFromNeighbours(row)
	if row.State == cutOff {
		s.addCut(row, nearer, heard)
	} else if link.Stalled != 0 {
		row.State, row.Since = stalled, link.Stalled
	}
	return row
}

// nearer returns the next site on the tree's way from a site to this one.
func (s *survey) nearer(site fusion.Site) fusion.Site {
	for x := s.self; x != 0; x = s.tree.Parents.Get(x) {
		if s.tree.Parents.Get(x) == site {
			return x
		}
	}
	return s.tree.Parents.Get(site)
}

func (s *survey) addCondition(row *wire.NetworkSite) {
	if c := s.conditions[row.Site]; c != nil {
		row.Release = cmp.Or(row.Release, c.Condition.Release)
		for _, word := range c.Condition.Problems {
			if word == DeskEmpty {
				row.DeskEmpty = true
			} else {
				row.Problems = append(row.Problems, word)
			}
		}
		row.HasLines = len(c.Condition.Lines) > 0
		row.Unsent, row.Reported = s.link(row.Site, row.Parent).Waiting, c.At
		row.Stale = c.At != 0 && !s.current.Has(row.Site) // without a time, a thin link has brought only its open calls
	}
}

// stateOf trusts our own links first, then the routes, and then the conditions, which take longer to come.
func (s *survey) stateOf(row, nearer *wire.NetworkSite, link state.LinkCondition) string {
	own, outside := s.link(s.self, row.Site).State, !s.tree.Members.Has(row.Site)
	switch {
	case own != "":
		return own
	case outside && slices.Contains([]string{reachable, forwarded, oneWay, cutOff}, link.State):
		return link.State
	case outside && nearer.State != cutOff:
		return unknown
	case link.State == oneWay:
		return oneWay
	case link.Stalled != 0: // the routes avoid such a site, although its link works
		return stalled
	case !s.routes.Reachable.Has(row.Site) || s.link(s.self, s.routes.Next.Get(row.Site)).State == cutOff:
		return cutOff
	case nearer.State == cutOff || link.State == forwarded:
		return forwarded
	case !s.knowsFarLinks || nearer.State == stalled || nearer.State == unknown:
		return unknown
	case nearer.Thin && !s.routes.Fast.Has(row.Site): // news of links doesn't cross a thin one
		return unknown
	}
	return reachable
}

// addFromNeighbours adds what waits for a site, and the extra link that it lives on. It returns when the last
// neighbour lost contact.
func (s *survey) addFromNeighbours(row *wire.NetworkSite) (heard state.Millis) {
	for _, x := range s.sightings[row.Site] {
		if !s.current.Has(x.by) {
			continue
		}
		row.Waiting, row.Urgent, heard = row.Waiting+x.Waiting, row.Urgent+x.Urgent, max(heard, x.Heard)
		if len(row.Bearers) == 0 && len(x.Bearers) > 0 && s.tree.Parents.Get(x.by) != row.Site {
			row.Bearers, row.Via = x.Bearers, x.by
		}
	}
	return heard
}

// addCut dates a cut. A site behind another cut went with that one, unless it was gone before or had another way.
func (s *survey) addCut(row, nearer *wire.NetworkSite, heard state.Millis) {
	row.Bearers, row.Via, row.Thin, row.Since = nil, 0, false, heard
	if nearer.State == cutOff {
		row.Behind = cmp.Or(nearer.Behind, nearer.Site)
		row.Since = max(heard, cmp.Or(s.link(nearer.Site, row.Site).Heard, nearer.Since))
	}
}

// addForgottenLinks names a restored site that must join or link again. The ops for the forgotten link aren't counted:
// messages and orders have gone along the tree instead.
func (s *survey) addForgottenLinks(v *state.View, row *wire.NetworkSite) error {
	for _, x := range s.sightings[row.Site] {
		if x.State != forwarded || !s.current.Has(x.by) || s.tree.Parents.Get(x.by) == row.Site {
			continue
		}
		forgotten, err := v.HasForgotten(row.Site, x.by)
		if err != nil {
			return err
		}
		if forgotten {
			row.Waiting, row.Urgent = row.Waiting-x.Waiting, row.Urgent-x.Urgent
			row.Problems = slices.Compact(append(slices.Clip(row.Problems), "link_forgotten"))
		}
	}
	return nil
}
