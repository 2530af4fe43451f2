package api

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// sharingRoutes sets with which sites our groups are shared.
type sharingRoutes struct{ base }

func (s *sharingRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "GET /sharings", handler: listOf(s, listSharings, nil, nil), right: identity.AdminObjects,
			summary: "Our permanent groups, each with the sites that share it."},
		{pattern: "PUT /sharings/{n}/sites/{site}", handler: s.withSite(true), right: identity.AdminObjects,
			summary: "Share one of our groups with a site. That site gets the group by itself."},
		{pattern: "DELETE /sharings/{n}/sites/{site}", handler: s.withSite(false), right: identity.AdminObjects,
			summary: "Stop sharing a group with a site. The site keeps it if it is shared with all."},
		{pattern: "PUT /sharings/{n}/below", handler: s.withAllBelow(true), right: identity.AdminObjects,
			summary: "Share one of our groups with all sites below this one, also those that join later."},
		{pattern: "DELETE /sharings/{n}/below", handler: s.withAllBelow(false), right: identity.AdminObjects,
			summary: "Stop sharing a group with all sites below. Those that were named keep it."},
	}}
}

func listSharings(v *state.View) (list []wire.Sharing, _ error) {
	site, err1 := v.Site()
	groups, err2 := v.Groups()
	for _, g := range groups {
		if g.Number.Site() != site.Number || g.Kind == state.TemporaryGroup {
			continue
		}
		chosen, err1 := v.ChosenSharing(g.Number)
		sharers, err2 := v.Sharers(g.Number)
		if err := cmp.Or(err1, err2); err != nil {
			return nil, err
		}
		list = append(list, wire.Sharing{Group: g.Number, Name: g.Name, All: slices.Contains(chosen.Below, site.Number),
			Named: chosen.Sites, Others: state.Without(sharers, chosen.Sites...)})
	}
	return list, cmp.Or(err1, err2)
}

func (s *sharingRoutes) withSite(shared bool) handler {
	return withNumber(func(r *http.Request, group fusion.Number) (empty, error) {
		site, err := pathSite(r)
		if err != nil || site == 0 {
			return empty{}, bad("bad_peer", "%.16q is no site", r.PathValue("site"))
		}
		return s.do(r, command.GroupShareChange, state.SharingChange{Group: group, Site: site, Shared: shared})
	})
}

func (s *sharingRoutes) withAllBelow(shared bool) handler {
	return withNumber(func(r *http.Request, group fusion.Number) (empty, error) {
		return s.do(r, command.GroupShareChange, state.SharingChange{Group: group, Shared: shared})
	})
}
