package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// bulletinRoutes shows the own warnings and response levels of the sites directly below.
type bulletinRoutes struct {
	base
	siteLinks func() ([]wire.SiteState, error)
}

func (s *bulletinRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /bulletins", handler: answer(s.listBulletins), right: identity.ReplayAll,
				summary: "The warnings and response levels that the sites directly below have begun themselves."},
		},
		events: eventRules{"bulletin": seenBy[state.SiteBulletin]((*dispatch.Actor).SeesAll)},
	}
}

func (s *bulletinRoutes) listBulletins(*http.Request) (page[wire.BulletinInfo], error) {
	links, linksErr := s.siteLinks()
	all, err := view(s, (*state.View).Bulletins)
	var list []wire.BulletinInfo
	for _, x := range all {
		list = append(list, wire.BulletinInfo{SiteBulletin: x, LinkDown: dutyroom.LinkDown(links, x.Site)})
	}
	return pageOf(list), cmp.Or(err, linksErr)
}
