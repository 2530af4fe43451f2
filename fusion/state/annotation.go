package state

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// annotationSubject declares what people draw on the map. See Annotations in DESIGN.md.
func annotationSubject() subject {
	return subject{
		commands: commands{
			command.AnnotationSet: onCommand[AnnotationChange]{
				run: (*change).setAnnotation, audit: "annotation.set", class: Holdable,
			},
			command.AnnotationDelete: onCommand[IDKey]{
				run: (*change).deleteAnnotation, audit: "annotation.delete",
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

// AnnotationShape is the part of an annotation that its author chooses. It travels between sites as it is.
type AnnotationShape struct {
	Kind   string            `json:"kind" cbor:"1,keyasint"`                     // one of: point, line, arrow, area
	Points []AnnotationPoint `json:"points" cbor:"2,keyasint"`                   // its locations, in order
	Text   string            `json:"text,omitempty" cbor:"3,keyasint,omitempty"` // its label
	// A point's Symbol is one of: shelter, hazard, blocked, assembly, medical, supplies, command, landing.
	Symbol string `json:"symbol,omitempty" cbor:"4,keyasint,omitempty"`
	Colour string `json:"colour,omitempty" cbor:"5,keyasint,omitempty"` // one of: red, orange, blue, green
	// About makes a point a pin, which gives a location to "incident:<ID>", "site:<number>" or "camera:<ID>".
	About string `json:"about,omitempty" cbor:"6,keyasint,omitempty"`
	// Danger makes an area a danger zone (危险区), which raises an alert when somebody is in it.
	Danger bool `json:"danger,omitempty" cbor:"7,keyasint,omitempty"`
}

// AnnotationPoint is a location in WGS 84 degrees.
type AnnotationPoint struct {
	Lat float64 `json:"lat" cbor:"1,keyasint"` // WGS 84 degrees
	Lon float64 `json:"lon" cbor:"2,keyasint"` // WGS 84 degrees
}

// Limits of one annotation.
const (
	MaxAnnotationPoints = 500
	MaxAnnotationText   = 100 // characters
)

// AboutIncident returns the About of an incident's pin.
func AboutIncident(id fusion.ID) string { return "incident:" + id.String() }

// AboutSite returns the About of a site's pin.
func AboutSite(s fusion.Site) string { return "site:" + siteName(s) }

// Check refuses a shape that can't be drawn, or exceeds a limit.
func (s AnnotationShape) Check() error {
	symbols := []string{"", "shelter", "hazard", "blocked", "assembly", "medical", "supplies", "command", "landing"}
	colours := []string{"", "red", "orange", "blue", "green"}
	switch {
	case !s.pointsFitKind():
		return bad("bad_annotation_shape", "a point has 1 location, a line or an arrow 2 to %[1]d, an area 3 to %[1]d",
			MaxAnnotationPoints)
	case slices.ContainsFunc(s.Points, func(p AnnotationPoint) bool { return !p.onEarth() }):
		return bad("bad_position", "a location is a latitude and a longitude in WGS 84 degrees")
	case !printable(s.Text, MaxAnnotationText*utf8.UTFMax) || utf8.RuneCountInString(s.Text) > MaxAnnotationText:
		return bad("bad_annotation_text", "the text is one line of at most %d characters", MaxAnnotationText)
	case !slices.Contains(symbols, s.Symbol), !slices.Contains(colours, s.Colour), s.Symbol != "" && s.Kind != "point":
		return bad("bad_annotation_style", "the symbol or the colour is unknown, or the symbol is not on a point")
	case s.Danger && s.Kind != "area":
		return bad("bad_annotation_shape", "only an area can be a danger zone")
	case s.About != "" && (s.Kind != "point" || !validAbout(s.About)):
		return bad("bad_annotation_about", "a pin is a point about incident:<ID>, site:<number> or camera:<ID>")
	}
	return nil
}

// onEarth is false for NaN too.
func (p AnnotationPoint) onEarth() bool { return math.Abs(p.Lat) <= 90 && math.Abs(p.Lon) <= 180 }

func (s AnnotationShape) pointsFitKind() bool {
	n := len(s.Points)
	switch s.Kind {
	case "point":
		return n == 1
	case "line", "arrow":
		return n >= 2 && n <= MaxAnnotationPoints
	case "area":
		return n >= 3 && n <= MaxAnnotationPoints
	}
	return false
}

// validAbout accepts one spelling for each thing, since clients compare the texts.
func validAbout(about string) bool {
	switch kind, name, _ := strings.Cut(about, ":"); kind {
	case "incident", "camera":
		id, err := fusion.ParseID(name)
		return err == nil && !id.IsZero() && id.String() == name
	case "site":
		n, err := strconv.Atoi(name)
		return err == nil && n >= 1 && n <= int(fusion.MaxSite) && strconv.Itoa(n) == name
	}
	return false
}

// incident returns the incident whose pin this is, if any.
func (s AnnotationShape) incident() (id fusion.ID, pinned bool) {
	name, pinned := strings.CutPrefix(s.About, "incident:")
	id, _ = fusion.ParseID(name) // Check has read it
	return id, pinned
}
