package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// groupEditRoutes serves edits of shared groups. Only a group's home site changes it. Another site keeps its
// edit as an overlay, and the home site gets that as a request to accept or refuse.
type groupEditRoutes struct{ base }

func (s *groupEditRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /groups/edits", handler: answer(s.listEdits), right: identity.SeeStatus,
				summary: "The groups that are shared with other sites, our edits of other sites' groups, and their " +
					"requests to edit ours."},
			{pattern: "POST /groups/{n}/requests/{site}", handler: withReader(s.answerEdit),
				summary: "Accept or refuse another site's request to edit one of our groups."},
			{pattern: "DELETE /groups/{n}/overlay", handler: answer(s.endEdit),
				summary: "Withdraw our edit of another site's group, or clear one that was answered."},
		},
		events: eventRules{
			"overlay": seenBy[state.Overlay](holderOf(identity.SeeStatus)),
			"request": seenBy[state.GroupRequest](holderOf(identity.SeeStatus)),
		},
	}
}

// listEdits lists the groups that are shared with other sites, edits made here to other sites' groups, and
// edits to our groups that other sites ask for.
func (s *groupEditRoutes) listEdits(_ *http.Request) (wire.Edits, error) {
	out := wire.Edits{Overlays: []state.Overlay{}, Requests: []state.GroupRequest{}, Shared: []state.GroupSharing{}}
	err := s.record.View(func(v *state.View) error {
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

// addGaps adds the sites that a shared group doesn't reach, or may not reach, with their names.
func addGaps(v *state.View, out *wire.Edits) error {
	gaps, err := v.SharingGaps()
	out.Gaps, out.Sites = pageOf(gaps).Items, []wire.SiteName{} // [] instead of null in JSON
	named := make(map[fusion.Site]bool)
	for _, g := range gaps {
		for _, site := range slices.Concat(g.NotReached, g.Unknown) {
			if err == nil && !named[site] {
				x := wire.SiteName{Site: site}
				x.Name, err = v.SiteName(site)
				out.Sites = append(out.Sites, x)
				named[site] = true
			}
		}
	}
	return err
}

// mayEdit checks that the caller may decide about groups, as a dispatcher or an administrator.
func mayEdit(c *dispatch.Actor) error {
	if c.May(identity.Patch) || c.May(identity.AdminObjects) {
		return nil
	}
	return fusion.E(fusion.NotAllowed, "right_missing", "it takes the right %s or %s", identity.Patch, identity.AdminObjects)
}

// answerEdit accepts or refuses another site's request to edit one of our groups.
func (s *groupEditRoutes) answerEdit(r *http.Request, read bodyReader[wire.EditAnswer]) (empty, error) {
	if err := mayEdit(actorOf(r)); err != nil {
		return empty{}, err
	}
	n, err := pathNumber(r, "n")
	if err != nil {
		return empty{}, err
	}
	site, err := pathSite(r)
	if err != nil {
		return empty{}, err
	}
	var q wire.EditAnswer
	if err := read(&q); err != nil {
		return empty{}, err
	}
	return s.do(r, command.EditAnswer, state.RequestAnswer{Site: site, Group: n, ID: q.ID, Accept: q.Accept, Note: q.Note})
}

// endEdit withdraws an edit of another site's group, or clears one that was answered.
func (s *groupEditRoutes) endEdit(r *http.Request) (empty, error) {
	if err := mayEdit(actorOf(r)); err != nil {
		return empty{}, err
	}
	n, err := pathNumber(r, "n")
	if err != nil {
		return empty{}, err
	}
	return s.do(r, command.EditEnd, state.OverlayEnd{Group: n})
}
