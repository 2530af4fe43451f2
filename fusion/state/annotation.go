package state

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// annotationsSince is the cluster version that added annotations.
const annotationsSince = 10

// annotationSubject declares what people draw on the map. See Annotations in DESIGN.md.
func annotationSubject() subject {
	return subject{
		commands: commands{
			command.AnnotationSet: onCommand[AnnotationChange]{
				run: (*change).setAnnotation, since: annotationsSince, audit: "annotation.set", class: Holdable,
			},
			command.AnnotationDelete: onCommand[IDKey]{
				run: (*change).deleteAnnotation, since: annotationsSince, audit: "annotation.delete",
				class: Holdable,
			},
		},
		events: events{"annotation": eventOf[Annotation]},
		ops: ops{
			op.AnnotationChanged: onOp[annotationOp]{thin: op.Later, fromSite: (*change).takeAnnotation},
			op.AnnotationRefused: onOp[annotationRefusalOp]{
				thin: op.Later, fromSite: (*change).takeAnnotationRefusal,
			},
		},
		again:     resenders{"annotation": resend(annotationKey, (*change).annotationAgain)},
		lifetimes: retainBy(currentTime, (*change).endAnnotations, obsoleteAnnotations),
		retention: retainBy(deletedAnnotationAge, (*change).forgetAnnotations, forgettableAnnotations),
	}
}

// Annotation (标绘) is a point, a line, an arrow or an area that every console shows on its map.
type Annotation struct {
	ID fusion.ID `json:"id" cbor:"10,keyasint"` // chosen by the client
	AnnotationShape
	Site fusion.Site `json:"site" cbor:"11,keyasint"` // the site that made it
	By   string      `json:"by" cbor:"12,keyasint"`   // the name of the person who changed it last
	At   Millis      `json:"at" cbor:"13,keyasint"`   // when that was
	// Exercise is the exercise's name; empty: it is real.
	Exercise string `json:"exercise,omitempty" cbor:"14,keyasint,omitempty"`
	// Only lists its author, and the groups and people to whom a TAK app has sent it. Besides the duty room only they
	// see it, and it stays at this site. Empty: it is for everybody.
	Only []fusion.Number `json:"only,omitempty" cbor:"15,keyasint,omitempty"`
}

// IsForAll is false for an annotation that only its addressees and the duty room may see.
func (a Annotation) IsForAll() bool { return len(a.Only) == 0 }

// HidesFromSome reports whether somebody who saw an earlier version may not see this one.
func (a Annotation) HidesFromSome(old Annotation) bool {
	return old.shown() && !a.IsForAll() && (old.IsForAll() || len(without(old.Only, a.Only...)) > 0)
}

// AnnotationChange makes an annotation, or replaces its shape.
type AnnotationChange struct {
	ID    fusion.ID       `json:"id"`
	Shape AnnotationShape `json:"shape"`
	Real  bool            `json:"real,omitempty"` // a new one is no part of the present exercise
}

// shown is false for a deleted annotation, which has no shape.
func (a Annotation) shown() bool { return len(a.Points) > 0 }

func (a Annotation) auditTarget() string { return strings.TrimSpace(a.ID.String() + " " + a.Text) }

// setAnnotation keeps a drawing's addressees, unless it becomes a danger zone or a pin: those concern everybody.
func (c *change) setAnnotation(x AnnotationChange) error {
	stored, _ := kv.Get[storedAnnotation](c, annotationKey(x.ID))
	if old := stored.Latest.Annotation; old.shown() && !x.Shape.Danger && x.Shape.About == "" {
		return c.putAnnotation(x, old.Only, false)
	}
	return c.putAnnotation(x, nil, false)
}

// putAnnotation keeps a known annotation's mark of an exercise, unless markAnew is set.
func (c *change) putAnnotation(x AnnotationChange, only []fusion.Number, markAnew bool) error {
	c.target = x.ID.String()
	if x.ID.IsZero() {
		return bad("bad_id", "an annotation's ID is not zero")
	}
	if err := x.Shape.Check(); err != nil {
		return err
	}
	stored, known := kv.Get[storedAnnotation](c, annotationKey(x.ID))
	old := stored.Latest.Annotation
	a := Annotation{ID: x.ID, AnnotationShape: x.Shape, Site: old.Site, Exercise: old.Exercise, Only: only}
	if !known {
		a.Site = c.self().Number
	}
	if !known || markAnew {
		if a.Exercise = c.self().Exercise; x.Real {
			a.Exercise = ""
		}
	}
	if a.About != "" && a.About != old.About {
		if err := c.markPin(&a); err != nil {
			return err
		}
	}
	c.target = a.auditTarget()
	if !c.hasRoomFor(a, old) {
		return conflict("too_many_annotations", "the map holds %d annotations with %d points in all: delete some first",
			MaxAnnotations, maxPointsOfAnnotations)
	}
	c.reviseAnnotation(stored, a)
	return nil
}

// markPin makes a pin as real as the thing that it locates. Sites and cameras are always real.
func (c *change) markPin(a *Annotation) error {
	id, ofIncident := a.incident()
	if !ofIncident {
		a.Exercise = ""
		return nil
	}
	x, err := c.incident(id)
	a.Exercise = x.Exercise
	return err
}

// deleteAnnotation also succeeds if somebody else has just deleted it.
func (c *change) deleteAnnotation(k IDKey) error {
	c.target = k.ID.String()
	stored, known := kv.Get[storedAnnotation](c, annotationKey(k.ID))
	if !known {
		return errNoAnnotation(k.ID)
	}
	if a := stored.Latest.Annotation; a.shown() {
		c.target = a.auditTarget()
		c.eraseAnnotation(stored)
	}
	return nil
}

func errNoAnnotation(id fusion.ID) error {
	return missing("annotation_unknown", "no annotation %s", id)
}

func (c *change) eraseAnnotation(stored storedAnnotation) {
	a := stored.Latest.Annotation
	a.AnnotationShape = AnnotationShape{}
	c.reviseAnnotation(stored, a)
}

// reviseAnnotation stores a change that was made at this site, and sends it to the others.
func (c *change) reviseAnnotation(stored storedAnnotation, a Annotation) {
	a.By, a.At = c.personName(), c.at()
	next := annotationVersion{Annotation: a, Order: max(c.at(), stored.Latest.Order+1), Command: c.cmd.ID}
	c.adoptVersion(&stored, next)
	c.saveAndSendAnnotation(stored, annotationAudience(c, stored))
}

// Annotations lists the annotations of all sites, by ID.
func (v *View) Annotations() ([]Annotation, error) {
	stored, err := all[storedAnnotation](v, annotationsKey())
	list := []Annotation{}
	for _, x := range stored {
		if a := x.Latest.Annotation; a.shown() {
			list = append(list, a)
		}
	}
	return list, err
}

// Annotation returns an annotation.
func (v *View) Annotation(id fusion.ID) (Annotation, error) {
	stored, _, err := kv.Find[storedAnnotation](v.r, annotationKey(id))
	if err == nil && !stored.Latest.Annotation.shown() {
		return Annotation{}, errNoAnnotation(id)
	}
	return stored.Latest.Annotation, err
}
