package api

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// peerRoutes serves other sites.
type peerRoutes struct {
	base
	sites     *dutyroom.Sites
	masks     *dispatch.Masks
	siteLinks func() ([]wire.SiteState, error)
}

func (s *peerRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /sites", handler: answer(s.listSites), right: identity.SeeStatus,
				summary: "The state of the other sites and of the links to them."},
			{pattern: "GET /sites/{site}/name", handler: answer(s.siteName),
				summary: "The name of another site. Every user may ask."},
			{pattern: "GET /sites/{site}/problems", handler: answer(s.listSiteProblems), right: identity.SeeStatus,
				summary: "The first lines of the list of problems of a site below, as it last reported them."},
			{pattern: "GET /site-contacts", handler: answer(s.listSiteContacts), right: identity.TalkAnywhere,
				summary: "The telephone numbers that the sites directly below have last given: their duty rooms, " +
					"those on duty, their leaders, and the senders of open alerts."},
			{pattern: "GET /network", handler: answer(s.getNetwork), right: identity.SeeStatus,
				summary: "The tree of sites: how each is reached, what waits for it, its release and its problems."},
			{pattern: "GET /network/names", handler: answer(s.listNetworkNames),
				summary: "The names of all sites of the tree. Every user may ask."},
			{pattern: "POST /sites/{site}/lost", handler: withReader(s.reportSiteLost),
				right: identity.TalkAnywhere, limit: 64 << 10,
				summary: "Report a site as lost (失联): nobody there answers by any available means. The report ends " +
					"when the site is heard again."},
			{pattern: "DELETE /sites/{site}/lost", handler: answer(s.reportSiteFound), right: identity.TalkAnywhere,
				summary: "Withdraw the report that a site is lost."},
		},
		events: eventRules{
			"peer":          seenBy[state.Peer](holderOf(identity.SeeStatus)),
			"tree":          seenBy[state.TreeSummary](holderOf(identity.SeeStatus)),
			"lost":          seenBy[state.Lost](holderOf(identity.SeeStatus)),
			"carriage":      seenIfFound(seesCarriage),
			"site_contacts": seenBy[state.PeerKey](holderOf(identity.TalkAnywhere)),
			"refused":       seenBy[state.SendRefusal](nobody),
		},
	}
}

func (s *peerRoutes) listSites(_ *http.Request) (page[wire.SiteState], error) {
	list, err := s.sites.States()
	return pageOf(list), err
}

func (s *peerRoutes) listSiteContacts(r *http.Request) (page[state.SiteContacts], error) {
	list, err := view(s, (*state.View).SiteContacts)
	if len(list) > 0 {
		s.masks.AuditReading(actorOf(r), "sites")
	}
	return pageOf(list), err
}

func (s *peerRoutes) getNetwork(_ *http.Request) (wire.Network, error) {
	neighbours, err := s.siteLinks()
	if err != nil {
		return wire.Network{}, err
	}
	return view(s, func(v *state.View) (wire.Network, error) { return network.Survey(v, neighbours) })
}

func (s *peerRoutes) listSiteProblems(r *http.Request) (page[state.ProblemLine], error) {
	site, err := pathSite(r)
	if err != nil {
		return page[state.ProblemLine]{}, err
	}
	c, err := view(s, func(v *state.View) (state.SiteCondition, error) { return v.Condition(site) })
	return pageOf(c.Condition.Lines), err
}

func (s *peerRoutes) listNetworkNames(_ *http.Request) (page[wire.NetworkName], error) {
	list, err := view(s, network.Names)
	return pageOf(list), err
}

func pathSite(r *http.Request) (fusion.Site, error) {
	site, err := strconv.ParseUint(r.PathValue("site"), 10, 16)
	if err != nil {
		return 0, bad("bad_peer", "%q is no site", r.PathValue("site"))
	}
	return fusion.Site(site), nil
}

// siteName needs no right: everybody must be able to tell another site's people from ours.
func (s *peerRoutes) siteName(r *http.Request) (wire.SiteName, error) {
	site, err := pathSite(r)
	if err != nil {
		return wire.SiteName{}, err
	}
	return view(s, func(v *state.View) (wire.SiteName, error) {
		name, err := v.SiteName(site)
		return wire.SiteName{Site: site, Name: name}, err
	})
}

// reportSiteLost notes a person's report that nobody at a site answers by any means (失联). It refuses that for
// a site that we can reach.
func (s *peerRoutes) reportSiteLost(r *http.Request, read bodyReader[wire.LostRequest]) (empty, error) {
	site, err := pathSite(r)
	if err != nil {
		return empty{}, err
	}
	var q wire.LostRequest
	if err := read(&q); err != nil {
		return empty{}, err
	}
	list, err := s.siteLinks()
	if err != nil {
		return empty{}, err
	}
	if slices.ContainsFunc(list, func(x wire.SiteState) bool {
		return x.Site == site && (x.State == "reachable" || x.State == "forwarded")
	}) {
		return empty{}, fusion.E(fusion.Conflict, "site_reachable", "site %d is reached by our own links", site)
	}
	return s.do(r, command.SiteLost, state.Lost{Site: site, Tried: q.Tried, Lacking: q.Lacking, Note: q.Note})
}

// reportSiteFound withdraws such a report.
func (s *peerRoutes) reportSiteFound(r *http.Request) (empty, error) {
	site, err := pathSite(r)
	if err != nil {
		return empty{}, err
	}
	return s.do(r, command.SiteFound, state.PeerKey{Site: site})
}
