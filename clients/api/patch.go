package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// patchRoutes serves patches, which join groups.
type patchRoutes struct{ base }

func (s *patchRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /patches", handler: listOf(s, (*state.View).Patches, seesPatch, nil),
				summary: "The current patches."},
			{pattern: "POST /patches", handler: withBody(s.addPatch), right: identity.Patch,
				summary: "Patch groups together, so that they share one floor."},
			{pattern: "DELETE /patches/{id}", handler: s.byID(command.PatchPart), right: identity.Patch,
				summary: "End a patch."},
		},
		events: eventRules{
			"patch": seenIf(seesPatch),
		},
	}
}

type patchBody struct {
	Name   string          `json:"name"`   // the patch's name
	Groups []fusion.Number `json:"groups"` // the groups to join together
}

func (s *patchRoutes) addPatch(r *http.Request, q patchBody) (state.Patch, error) {
	id, err := s.change(r, command.PatchSet, state.Patch{Name: q.Name, Groups: q.Groups})
	if err != nil {
		return state.Patch{}, err
	}
	return getObject(s, (*state.View).Patch, id)
}

func seesPatch(vis *visibility, p state.Patch) bool { return seesAnyGroup(vis, p.Groups) }

func seesAnyGroup(vis *visibility, ns []fusion.Number) bool {
	return slices.ContainsFunc(ns, vis.SeesGroup)
}
