package api

import (
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
)

// trustFor moves the links that phones trust already to the front. It returns what a phone must install before
// it opens the first link, or nil.
func (s *phoneRoutes) trustFor(links []string) *wire.SiteTrust {
	if s.trustByLink == nil || len(links) == 0 {
		return s.trust
	}
	var trusted, others []string
	for _, link := range links {
		if s.trustByLink(link) == nil {
			trusted = append(trusted, link)
		} else {
			others = append(others, link)
		}
	}
	copy(links, slices.Concat(trusted, others))
	return s.trustByLink(links[0])
}
