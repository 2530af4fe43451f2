package api

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *Server) listSites(_ *http.Request) (any, error) {
	list, err := s.siteStates()
	return pageOf(list), err
}

// siteStates gives the state of other sites, and which of them people have reported as lost.
func (s *Server) siteStates() ([]wire.SiteState, error) {
	list, err := s.d.Sites()
	if err != nil {
		return nil, err
	}
	lost, err := view(s, (*state.View).Lost)
	for _, l := range lost {
		if i := slices.IndexFunc(list, func(x wire.SiteState) bool { return x.Site == l.Site }); i >= 0 {
			list[i].Lost = &l
		}
	}
	return list, err
}

func pathSite(r *http.Request) (fusion.Site, error) {
	site, err := strconv.ParseUint(r.PathValue("site"), 10, 16)
	if err != nil {
		return 0, bad("bad_peer", "%q is no site", r.PathValue("site"))
	}
	return fusion.Site(site), nil
}

// siteName needs no right: everybody must be able to tell another site's people from ours.
func (s *Server) siteName(r *http.Request) (any, error) {
	site, err := pathSite(r)
	if err != nil {
		return nil, err
	}
	return view(s, func(v *state.View) (wire.SiteName, error) {
		name, err := v.SiteName(site)
		return wire.SiteName{Site: site, Name: name}, err
	})
}

// loseSite notes a person's report that nobody at a site answers by any means (失联). It refuses that for a
// site that we can reach.
func (s *Server) loseSite(r *http.Request) (any, error) {
	site, err := pathSite(r)
	if err != nil {
		return nil, err
	}
	var q wire.LostRequest
	if err := decode(r, &q); err != nil {
		return nil, err
	}
	list, err := s.d.Sites()
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(list, func(x wire.SiteState) bool {
		return x.Site == site && (x.State == "reachable" || x.State == "forwarded")
	}) {
		return nil, fusion.E(fusion.Conflict, "site_reachable", "site %d is reached by our own links", site)
	}
	return s.do(r, command.SiteLost, state.Lost{Site: site, Tried: q.Tried, Lacking: q.Lacking, Note: q.Note})
}

// findSite withdraws such a report.
func (s *Server) findSite(r *http.Request) (any, error) {
	site, err := pathSite(r)
	if err != nil {
		return nil, err
	}
	return s.do(r, command.SiteFound, state.PeerKey{Site: site})
}

// listCarriage tells how far a message has come on its way to each other site.
func (s *Server) listCarriage(r *http.Request, id fusion.ID) (any, error) {
	return s.carriage(r, func(v *state.View, st *sight) ([]state.Carriage, error) {
		m, err := seenMessage(v, st, id)
		if err != nil {
			return nil, err
		}
		return delivery.Carriages(v, m.ID, m.From, m.To, m.At)
	})
}

// carriage adds the sites' names and the routes to the carriages that read finds.
func (s *Server) carriage(r *http.Request, read func(*state.View, *sight) ([]state.Carriage, error)) (any, error) {
	names := make(map[fusion.Site]string)
	found, err := see(s, callerOf(r), func(v *state.View, st *sight) ([]state.Carriage, error) {
		found, err := read(v, st)
		for i := 0; i < len(found) && err == nil; i++ {
			names[found[i].Site], err = v.SiteName(found[i].Site)
		}
		return found, err
	})
	if err != nil {
		return nil, err
	}
	list := []wire.CarriageInfo{}
	waits := false
	for _, c := range found {
		list = append(list, wire.CarriageInfo{Message: c.Message, Site: c.Site, Name: names[c.Site], State: c.State, At: c.At})
		waits = waits || c.State == state.Waiting
	}
	if waits {
		err = s.d.Ways(r.Context(), list)
	}
	return pageOf(list), err
}

// listContents lists the files of other sites that are still being transferred.
func (s *Server) listContents(r *http.Request) (any, error) {
	found, err := see(s, callerOf(r), func(v *state.View, st *sight) ([]state.Content, error) {
		all, err := v.Contents(state.MaxLimit)
		if err != nil {
			return nil, err
		}
		list := []state.Content{}
		for _, x := range all {
			seen, err := st.content(v, x)
			if err != nil {
				return nil, err
			}
			if seen {
				list = append(list, x)
			}
		}
		return list, nil
	})
	return pageOf(found), err
}

// onItsWay gives the reason why a file isn't here: it is still being transferred, or its site has deleted it.
// It gives nil if no transfer is known.
func onItsWay(v *state.View, hash string) error {
	x, there, err := v.Content(hash)
	switch {
	case err != nil || !there:
		return err
	case x.Gone:
		return fusion.E(fusion.NotFound, "file_gone", "site %d, whose file it is, has it no more", x.From)
	}
	return fusion.E(fusion.NotFound, "file_on_its_way", "it is on its way from site %d: %d of %d octets are here", x.From, x.Have, x.Size)
}
