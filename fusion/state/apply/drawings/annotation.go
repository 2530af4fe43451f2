package drawings

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// This file applies this site's changes to annotations, the drawings on the map. Each change is a new version of
// the whole annotation, and a deletion is a version without a shape. A pin is an annotation that locates an
// incident, a site or a camera, which its About names. Annotation.Only, if set, lists the only people and groups
// who see it.

// setAnnotation makes or changes an annotation. A restricted annotation keeps its list of viewers, unless it becomes
// a danger zone or a pin: those concern everybody.
func setAnnotation(c *apply.Change, x state.AnnotationChange) error {
	stored, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(x.ID))
	if old := stored.Latest.Annotation; old.Shown() && !x.Shape.Danger && x.Shape.About == "" {
		return putAnnotation(c, x, old.Only, false)
	}
	return putAnnotation(c, x, nil, false)
}

// putAnnotation checks and stores a shape. A new annotation gets the current exercise's mark, unless x.Real is set.
// A known one keeps its mark, unless markAnew is set.
func putAnnotation(c *apply.Change, x state.AnnotationChange, only []fusion.Number, markAnew bool) error {
	c.Target = x.ID.String()
	if x.ID.IsZero() {
		return refuse.Bad("bad_id", "an annotation's ID is not zero")
	}
	if err := x.Shape.Check(); err != nil {
		return err
	}
	stored, known := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(x.ID))
	old := stored.Latest.Annotation
	a := state.Annotation{ID: x.ID, AnnotationShape: x.Shape, Site: old.Site, Exercise: old.Exercise, Only: only}
	if !known {
		a.Site = c.Self().Number
	}
	if !known || markAnew {
		if a.Exercise = c.Self().Exercise; x.Real {
			a.Exercise = ""
		}
	}
	if a.About != "" && a.About != old.About {
		if err := markPin(c, &a); err != nil {
			return err
		}
	}
	c.Target = annotationAuditTarget(a)
	if !hasRoomFor(c, a, old) {
		return refuse.Conflict("too_many_annotations",
			"the map holds %d annotations with %d points in all: delete some first",
			state.MaxAnnotations, maxPointsOfAnnotations)
	}
	reviseAnnotation(c, stored, a)
	return nil
}

// markPin gives an incident's pin the exercise mark of that incident. Pins of sites and cameras have none.
func markPin(c *apply.Change, a *state.Annotation) error {
	id, ofIncident := a.Incident()
	if !ofIncident {
		a.Exercise = ""
		return nil
	}
	x, err := c.Incident(id)
	a.Exercise = x.Exercise
	return err
}

// deleteAnnotation also succeeds if somebody else has just deleted it.
func deleteAnnotation(c *apply.Change, k state.IDKey) error {
	c.Target = k.ID.String()
	stored, known := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(k.ID))
	if !known {
		return state.ErrNoAnnotation(k.ID)
	}
	if a := stored.Latest.Annotation; a.Shown() {
		c.Target = annotationAuditTarget(a)
		eraseAnnotation(c, stored)
	}
	return nil
}

func eraseAnnotation(c *apply.Change, stored state.StoredAnnotation) {
	a := stored.Latest.Annotation
	a.AnnotationShape = state.AnnotationShape{}
	reviseAnnotation(c, stored, a)
}

// reviseAnnotation stores a change that was made at this site, and sends it to the others.
func reviseAnnotation(c *apply.Change, stored state.StoredAnnotation, a state.Annotation) {
	a.By, a.At = c.PersonName(), c.At()
	next := state.AnnotationVersion{Annotation: a, Order: max(c.At(), stored.Latest.Order+1), Command: c.Cmd.ID}
	adoptVersion(c, &stored, next)
	saveAndSendAnnotation(c, stored, state.AnnotationAudience(c, stored))
}

// endExerciseAnnotations returns a function that deletes an ended exercise's annotations. It runs after the
// exercise's orders are called off, since those matter more if the command reaches its write limit.
func endExerciseAnnotations(c *apply.Change, _ state.Exercise) (last func()) {
	return func() { endAnnotations(c, c.At(), new(apply.MaxExpire)) }
}

func annotationAuditTarget(a state.Annotation) string {
	return strings.TrimSpace(a.ID.String() + " " + a.Text)
}
