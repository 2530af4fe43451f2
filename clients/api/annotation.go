package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// annotationRate and annotationBurst limit one user's changes (per second, at once): each goes to other sites.
const annotationRate, annotationBurst = 5, 300

// annotationRoutes serves what people draw on the map.
type annotationRoutes struct{ base }

func (s *annotationRoutes) subject() subject {
	drawers := admitDrawers(quota.NewRate(annotationRate, annotationBurst, s.now))
	return subject{
		routes: []route{
			{pattern: "GET /annotations",
				handler: listOf(s, (*state.View).Annotations, (*visibility).SeesAnnotation, nil),
				summary: "The annotations (标绘) on the map, including those of other sites. One with `only` " +
					"is for its addressees and the duty room. A self-named person " +
					"gets only danger zones, hazards, blocked roads, shelters, assembly points and first aid."},
			{pattern: "PUT /annotations/{id}", handler: withReader(s.putAnnotation).through(drawers), limit: 64 << 10,
				summary: "Create or replace an annotation, under an ID of your choice. It has at most 500 points " +
					"and 100 characters. You need the right `talk_anywhere` or `admin_objects`."},
			{pattern: "DELETE /annotations/{id}", handler: s.byID(command.AnnotationDelete).through(drawers),
				summary: "Delete an annotation at all sites. You need the right `talk_anywhere` or `admin_objects`."},
			{pattern: "GET /annotations/{id}/sites", handler: withID(s.annotationSites), right: identity.SeeStatus,
				summary: "The sites that get an annotation from this one, and whether each has its latest change, " +
					"which may be its deletion."},
		},
		events: eventRules{
			"annotation": seenIf((*visibility).SeesAnnotation),
		},
	}
}

// admitDrawers lets dispatchers and system administrators change annotations.
func admitDrawers(changes *quota.Rate) func(http.ResponseWriter, *http.Request, serveFunc) error {
	return func(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
		c := actorOf(r)
		if !c.May(identity.TalkAnywhere) && !c.May(identity.AdminObjects) {
			return dispatch.Lacks(identity.TalkAnywhere)
		}
		if !changes.Allow(c.User.Name) {
			return fusion.E(fusion.Busy, "too_many_requests", "change at most %d annotations a second", annotationRate)
		}
		return serve(w, r)
	}
}

// putAnnotation keeps a danger zone one, unless the request says otherwise: an older client doesn't know the field.
func (s *annotationRoutes) putAnnotation(
	r *http.Request, read bodyReader[state.AnnotationShape],
) (state.Annotation, error) {
	id, err := pathID(r, "id")
	if err != nil {
		return state.Annotation{}, err
	}
	old, _ := state.Find(s.record, (*state.View).Annotation, id)
	shape := state.AnnotationShape{Danger: old.Danger}
	if err := read(&shape); err != nil {
		return state.Annotation{}, err
	}
	if err := shape.Check(); err != nil {
		return state.Annotation{}, err
	}
	// Administrators take no part in an exercise, so its end must not delete the shelters they enter.
	x := state.AnnotationChange{ID: id, Shape: shape, Real: !actorOf(r).May(identity.TalkAnywhere)}
	return changeAndGet(s, r, command.AnnotationSet, x, (*state.View).Annotation, id)
}

func (s *annotationRoutes) annotationSites(_ *http.Request, id fusion.ID) (page[state.AnnotationSite], error) {
	sites, err := getObject(s, (*state.View).AnnotationSites, id)
	return pageOf(sites), err
}
