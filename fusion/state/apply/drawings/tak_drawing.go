package drawings

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file turns the drawings of TAK devices into annotations. A device may repeat a drawing that a dispatcher has
// corrected meanwhile. So its last version, the original, is kept: where the map differs from that, the correction
// stays. A drawing's readers are those who got a message about it; they get another when it changes.

// drawByTAK makes or changes the annotation of a device's drawing, or deletes it if the drawing has no points.
func drawByTAK(c *apply.Change, x state.TAKDrawing) error {
	d, err := takDevice(c, x.Device)
	if err != nil {
		return err
	}
	id := x.Annotation()
	stored, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(id))
	old := stored.Latest.Annotation
	switch {
	case old.Danger, x.Shape.Danger, x.Shape.About != "":
		return refuse.Conflict("not_yours", "only dispatchers change danger zones and pins")
	case len(x.Shape.Points) == 0 && d.IsCorrected(old):
		return refuse.Conflict("not_yours", "only dispatchers delete what they have corrected")
	case len(x.Shape.Points) == 0:
		forgetOriginal(&d, id)
		c.Save(table.TAK.OfID(d.ID), d)
		return deleteAnnotation(c, state.IDKey{ID: id})
	}
	d.Drawings = slices.DeleteFunc(d.Drawings, func(other fusion.ID) bool {
		stored, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(other))
		return other == id || !stored.Latest.Annotation.Shown()
	})
	// Devices stop at half of the site's limits, so that dispatchers can always draw.
	used, _ := kv.Get[annotationUsage](c, annotationUsageKey(c, state.Annotation{Site: c.Self().Number}))
	added := len(x.Shape.Points) - len(old.Points)
	crowded := used.Points+added > maxPointsOfAnnotations/2 || (!old.Shown() && used.Count >= state.MaxAnnotations/2)
	if len(d.Drawings) >= state.MaxTAKDrawings || (added > 0 && crowded) {
		return refuse.Conflict("too_many_annotations", "this device or the map has too many annotations: delete some first")
	}
	next := state.AnnotationChange{ID: id, Shape: keepCorrections(d, old, x.Shape), Real: x.Real || drawsForReal(c, d)}
	only := audienceOf(c, x, d, old, next.Shape)
	turnsReal := next.Real && old.Exercise != "" // the annotation loses its exercise mark
	if turnsReal || !reflect.DeepEqual(next.Shape, old.AnnotationShape) || !slices.Equal(only, old.Only) {
		if err := putAnnotation(c, next, only, next.Real || !old.Shown()); err != nil {
			return err
		}
	}
	if !old.Shown() { // the drawing is new or was deleted, so the versions that partners were sent are obsolete
		d.Sent = slices.DeleteFunc(d.Sent, func(s state.SentDrawing) bool { return s.Annotation == id })
		if !x.Addressed {
			d.Sent = append(d.Sent, state.SentDrawing{Annotation: id, To: toldGroups(c, x)})
		}
	}
	d.Drawings = append(d.Drawings, id)
	stored, _ = kv.Get[state.StoredAnnotation](c, state.AnnotationKey(id))
	c.Target = annotationAuditTarget(stored.Latest.Annotation)
	noteOriginal(&d, id, x.Shape, stored.Latest.Annotation.Exercise != "")
	if d.Send(x, c.At(), maxDrawingReaders) {
		noteForgottenReaders(c, d)
	}
	c.Save(table.TAK.OfID(d.ID), d)
	return nil
}

// audienceOf returns who may see a device's drawing; nil means everybody. While the shape stays the same, nobody
// who sees it already is removed.
func audienceOf(
	c *apply.Change, x state.TAKDrawing, d state.TAKDevice, old state.Annotation, next state.AnnotationShape,
) []fusion.Number {
	sameShape := reflect.DeepEqual(next, old.AnnotationShape)
	if !x.Addressed || !state.IsUpgraded(c) || (sameShape && old.IsForAll()) {
		return nil
	}
	user, _ := kv.Get[state.User](c, table.User.Named(d.User))
	only := slices.Concat([]fusion.Number{cmp.Or(d.Unit, user.Unit)}, x.Groups, x.People)
	if sameShape {
		only = append(only, state.Without(old.Only, only...)...)
	}
	only = only[:min(len(only), maxDrawingReaders)]
	return slices.Compact(slices.Sorted(slices.Values(only)))
}

// drawsForReal reports whether a device's drawings are no part of the present exercise, whose end would delete them.
func drawsForReal(c *apply.Change, d state.TAKDevice) bool {
	user, _ := kv.Get[state.User](c, table.User.Named(d.User))
	return !d.Partner.IsZero() || c.SaidNoExercise(user.Unit) || c.InRealDanger(user.Unit)
}

// keepCorrections returns the device's new shape with a dispatcher's corrections. A corrected text or colour always
// stays, and a corrected location stays until the device moves the drawing.
func keepCorrections(d state.TAKDevice, old state.Annotation, next state.AnnotationShape) state.AnnotationShape {
	o, isOwn := d.Original(old.ID)
	if !isOwn || !old.Shown() {
		return next
	}
	if old.Text != o.Text {
		next.Text = old.Text
	}
	if old.Colour != o.Colour {
		next.Colour = old.Colour
	}
	if state.DigestOfPlace(next) == o.Place {
		next.Kind, next.Points = old.Kind, old.Points
	}
	if next.Kind == old.Kind {
		next.Symbol = old.Symbol
	}
	return next
}

// noteOriginal remembers a drawing as its device has sent it. If the list is full, it forgets the oldest drawing
// that is no longer on the map.
func noteOriginal(d *state.TAKDevice, id fusion.ID, s state.AnnotationShape, marked bool) {
	forgetOriginal(d, id)
	isGone := func(o state.OriginalDrawing) bool { return !slices.Contains(d.Drawings, o.Annotation) }
	if i := slices.IndexFunc(d.Originals, isGone); i >= 0 && len(d.Originals) >= state.MaxTAKDrawings {
		d.Originals = slices.Delete(d.Originals, i, i+1)
	}
	d.Originals = append(d.Originals,
		state.OriginalDrawing{Annotation: id, Text: s.Text, Colour: s.Colour, Place: state.DigestOfPlace(s), Marked: marked})
}

func forgetOriginal(d *state.TAKDevice, id fusion.ID) {
	d.Originals = slices.DeleteFunc(d.Originals, func(o state.OriginalDrawing) bool { return o.Annotation == id })
}

// maxDrawingReaders limits the readers of all drawings of one device. The oldest drawings are forgotten.
const maxDrawingReaders = 4 * state.MaxTAKDrawings

// noteToldDrawing stores the readers of one of a device's drawings. If the device has too many readers, those of its
// oldest drawings are forgotten, and the duty log says so unless these drawings have left the map.
func noteToldDrawing(c *apply.Change, x state.ToldDrawing) error {
	d, err := takDevice(c, x.Device)
	if err != nil {
		return err
	}
	forgets := len(x.Readers) > maxDrawingReaders
	x.Readers = x.Readers[:min(len(x.Readers), maxDrawingReaders)]
	for i, r := range x.Readers {
		if r.At != 0 {
			continue
		}
		x.Readers[i].At = c.At()
		if kv.Has(c, table.Group.Of(r.Group)) && !kv.Has(c, state.ToldGroupKey(r.Group)) {
			c.Save(state.ToldGroupKey(r.Group), c.At())
		}
	}
	var kept []state.ToldDrawing
	others := slices.DeleteFunc(state.ToldDrawings(c, x.Device),
		func(o state.ToldDrawing) bool { return o.Annotation == x.Annotation })
	room := maxDrawingReaders
	for _, told := range slices.Insert(others, 0, x) {
		if room -= len(told.Readers); room >= 0 && len(told.Readers) > 0 {
			kept = append(kept, told)
		} else if len(told.Readers) > 0 {
			stored, _ := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(told.Annotation))
			forgets = forgets || stored.Latest.Annotation.Shown()
		}
	}
	if forgets {
		noteForgottenReaders(c, d)
	}
	c.Save(state.ToldDrawingsKey(x.Device), kept)
	return nil
}

func noteForgottenReaders(c *apply.Change, d state.TAKDevice) {
	// "The TAK device … has sent its drawings to too many. The earliest recipients won't learn of changes; tell them."
	c.NoteCut("", "TAK 设备“%s”的标绘接收方或版本过多，最早的接收方不再收到修改和删除，请另行告知。", d.Name)
}

// forgetToldGroup keeps a later group of the same number from getting the changes of drawings.
func forgetToldGroup(c *apply.Change, n fusion.Number) {
	if kv.Has(c, state.ToldGroupKey(n)) {
		c.Delete(state.ToldGroupKey(n))
	}
}

// toldGroups returns the groups that have got a message about a drawing.
func toldGroups(r kv.Source, x state.TAKDrawing) (groups []state.GroupSince) {
	id := x.Annotation()
	for _, told := range state.ToldDrawings(r, x.Device) {
		for _, reader := range told.Readers {
			if told.Annotation == id && reader.Group != 0 {
				groups = append(groups, state.GroupSince{Group: reader.Group, At: reader.At})
			}
		}
	}
	return groups
}

func takDrawingUsesNew(x state.TAKDrawing) bool { return len(x.People) > 0 }
