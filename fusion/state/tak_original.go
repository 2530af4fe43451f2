package state

import (
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
)

// OriginalDrawing is a drawing as its device last sent it. Where the map differs, a dispatcher has corrected it.
type OriginalDrawing struct {
	Annotation fusion.ID `json:"annotation"`
	Text       string    `json:"text,omitempty"`
	Colour     string    `json:"colour,omitempty"`
	Place      fusion.ID `json:"place"`            // a digest of its points
	Marked     bool      `json:"marked,omitempty"` // the end of its exercise deletes it
}

func digestOfPlace(s AnnotationShape) fusion.ID {
	return fusion.ID{}.Derive(fmt.Sprintf("%.5f", s.Points))
}

// Differs reports whether a shape has another name or place.
func (o OriginalDrawing) Differs(s AnnotationShape) bool {
	return o.Text != s.Text || o.Place != digestOfPlace(s)
}

// Original returns the device's own version of an annotation, also after somebody else has deleted that.
func (d TAKDevice) Original(annotation fusion.ID) (OriginalDrawing, bool) {
	i := slices.IndexFunc(d.Originals, func(o OriginalDrawing) bool { return o.Annotation == annotation })
	if i < 0 {
		return OriginalDrawing{}, false
	}
	return d.Originals[i], true
}

// IsCorrected reports whether an annotation is the device's, and has a name or a place from somebody else.
func (d TAKDevice) IsCorrected(a Annotation) bool {
	o, isOwn := d.Original(a.ID)
	return isOwn && a.shown() && o.Differs(a.AnnotationShape)
}

// keepCorrections lets a dispatcher's name and colour stay, and their place until the device moves the drawing.
func (d TAKDevice) keepCorrections(old Annotation, next AnnotationShape) AnnotationShape {
	o, isOwn := d.Original(old.ID)
	if !isOwn || !old.shown() {
		return next
	}
	if old.Text != o.Text {
		next.Text = old.Text
	}
	if old.Colour != o.Colour {
		next.Colour = old.Colour
	}
	if digestOfPlace(next) == o.Place {
		next.Kind, next.Points = old.Kind, old.Points
	}
	if next.Kind == old.Kind {
		next.Symbol = old.Symbol
	}
	return next
}

// noteOriginal makes room by forgetting the oldest drawing that is no longer on the map.
func (d *TAKDevice) noteOriginal(id fusion.ID, s AnnotationShape, marked bool) {
	d.forgetOriginal(id)
	isGone := func(o OriginalDrawing) bool { return !slices.Contains(d.Drawings, o.Annotation) }
	if i := slices.IndexFunc(d.Originals, isGone); i >= 0 && len(d.Originals) >= MaxTAKDrawings {
		d.Originals = slices.Delete(d.Originals, i, i+1)
	}
	d.Originals = append(d.Originals,
		OriginalDrawing{Annotation: id, Text: s.Text, Colour: s.Colour, Place: digestOfPlace(s), Marked: marked})
}

func (d *TAKDevice) forgetOriginal(id fusion.ID) {
	d.Originals = slices.DeleteFunc(d.Originals, func(o OriginalDrawing) bool { return o.Annotation == id })
}
