package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// listEdits lists the groups that are shared with other sites, edits made here to other sites' groups, and
// edits to our groups that other sites ask for.
func (s *Server) listEdits(_ *http.Request) (any, error) {
	out := wire.Edits{Overlays: []state.Overlay{}, Requests: []state.GroupRequest{}, Shared: []state.GroupSharing{}}
	err := s.d.Record.View(func(v *state.View) error {
		overlays, err := v.Overlays()
		if err != nil {
			return err
		}
		shared, err := v.Sharings()
		if err != nil {
			return err
		}
		out.Shared = append(out.Shared, shared...)
		if err := addGaps(v, &out); err != nil {
			return err
		}
		requests, err := v.GroupRequests()
		out.Overlays, out.Requests = append(out.Overlays, overlays...), append(out.Requests, requests...)
		return err
	})
	return out, err
}

func addGaps(v *state.View, out *wire.Edits) error {
	gaps, err := v.SharingGaps()
	out.Gaps, out.Sites = pageOf(gaps).Items, []wire.SiteName{}
	named := make(map[fusion.Site]bool)
	for _, g := range gaps {
		for _, site := range slices.Concat(g.NotReached, g.Unknown) {
			if err == nil && !named[site] {
				x := wire.SiteName{Site: site}
				x.Name, err = v.SiteName(site)
				out.Sites, named[site] = append(out.Sites, x), true
			}
		}
	}
	return err
}

// mayEdit checks that the caller may decide about groups, as a dispatcher or an administrator.
func mayEdit(c *caller) error {
	if c.may(identity.Patch) || c.may(identity.AdminObjects) {
		return nil
	}
	return fusion.E(fusion.NotAllowed, "right_missing", "it takes the right %s or %s", identity.Patch, identity.AdminObjects)
}

// answerEdit accepts or refuses another site's request to edit one of our groups.
func (s *Server) answerEdit(r *http.Request) (any, error) {
	if err := mayEdit(callerOf(r)); err != nil {
		return nil, err
	}
	n, err := pathNumber(r, "n")
	if err != nil {
		return nil, err
	}
	site, err := pathSite(r)
	if err != nil {
		return nil, err
	}
	var q wire.EditAnswer
	if err := decode(r, &q); err != nil {
		return nil, err
	}
	return s.do(r, command.EditAnswer, state.RequestAnswer{Site: site, Group: n, ID: q.ID, Accept: q.Accept, Note: q.Note})
}

// endEdit withdraws an edit of another site's group, or clears one that was answered.
func (s *Server) endEdit(r *http.Request) (any, error) {
	if err := mayEdit(callerOf(r)); err != nil {
		return nil, err
	}
	n, err := pathNumber(r, "n")
	if err != nil {
		return nil, err
	}
	return s.do(r, command.EditEnd, state.OverlayEnd{Group: n})
}
