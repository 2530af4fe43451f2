package county

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

type sites []*site

// byID returns nil for a place that is no site.
func (all sites) byID(id string) *site {
	if i := slices.IndexFunc(all, func(s *site) bool { return s.id == id }); i >= 0 {
		return all[i]
	}
	return nil
}

// idOf returns "" for an unknown site.
func (all sites) idOf(number fusion.Site) string {
	if i := slices.IndexFunc(all, func(s *site) bool { return s.number == number }); i >= 0 {
		return all[i].id
	}
	return ""
}

func (all sites) except(id string) sites {
	return slices.DeleteFunc(slices.Clone(all), func(s *site) bool { return s.id == id })
}

// countyGroups are heard by the county's desk and by its radio.
func (all sites) countyGroups() []fusion.Number {
	groups := []fusion.Number{inCounty(commandGroup)}
	for _, s := range all.except(countyID) {
		groups = append(groups, s.liaisonGroup())
	}
	return groups
}
