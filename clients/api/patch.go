package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *Server) patchSubject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /patches", handler: listOf(s, (*state.View).Patches, (*visibility).patch, nil),
				summary: "The current patches."},
			{pattern: "POST /patches", handler: withBody(s.addPatch), right: identity.Patch,
				summary: "Patch groups together, so that they share one floor."},
			{pattern: "DELETE /patches/{id}", handler: s.byID(command.PatchPart), right: identity.Patch,
				summary: "End a patch."},
		},
		events: eventRules{
			"patch": seenIf((*visibility).patch),
		},
	}
}

type patchBody struct {
	Name   string          `json:"name"`
	Groups []fusion.Number `json:"groups"`
}

func (s *Server) addPatch(r *http.Request, q patchBody) (state.Patch, error) {
	id, err := s.change(r, command.PatchSet, state.Patch{Name: q.Name, Groups: q.Groups})
	if err != nil {
		return state.Patch{}, err
	}
	return object(s, (*state.View).Patch, id)
}

func (s *visibility) patch(p state.Patch) bool { return s.anyGroup(p.Groups) }

func (s *visibility) anyGroup(ns []fusion.Number) bool { return slices.ContainsFunc(ns, s.group) }
