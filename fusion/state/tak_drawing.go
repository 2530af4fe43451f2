package state

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MaxTAKDrawings limits the annotations of one TAK device.
const MaxTAKDrawings = 100

// TAKDrawing sets a device's own annotation. A shape without points deletes it.
type TAKDrawing struct {
	Device fusion.ID       `json:"device"`
	UID    string          `json:"uid"` // the device's name for it
	Shape  AnnotationShape `json:"shape"`
	Groups []fusion.Number `json:"groups,omitempty"` // to which it is sent
	Real   bool            `json:"real,omitempty"`   // its words say that this is no exercise
	// Addressed keeps this change from the groups of earlier changes, since the user has chosen whom it is for.
	Addressed bool            `json:"addressed,omitempty"`
	People    []fusion.Number `json:"people,omitempty"` // to whom it is sent
}

func (x TAKDrawing) usesNew() bool { return len(x.People) > 0 }

// audienceOf returns Annotation.Only for a device's drawing. Those who see it already keep it while its shape stays.
func (c *change) audienceOf(x TAKDrawing, d TAKDevice, old Annotation, next AnnotationShape) []fusion.Number {
	sameShape := reflect.DeepEqual(next, old.AnnotationShape)
	if !x.Addressed || !isUpgraded(c) || (sameShape && old.IsForAll()) {
		return nil
	}
	user, _ := kv.Get[User](c, tUser.Named(d.User))
	only := slices.Concat([]fusion.Number{cmp.Or(d.Unit, user.Unit)}, x.Groups, x.People)
	if sameShape {
		only = append(only, without(old.Only, only...)...)
	}
	only = only[:min(len(only), maxDrawingReaders)]
	return slices.Compact(slices.Sorted(slices.Values(only)))
}

// SentDrawing is an annotation that a device has sent to groups, or to its own team of a partner. Partners see it as the
// device has drawn it, since a dispatcher who changes it doesn't mean them. Groups may have different versions.
type SentDrawing struct {
	Annotation fusion.ID       `json:"annotation"`
	Shape      AnnotationShape `json:"shape"`
	To         []GroupSince    `json:"to"`
}

// maxSentVersions limits the versions of one drawing. The groups of an older one lose the drawing.
const maxSentVersions = 4

// send notes a drawing's shape and further groups, and forgets the drawings that are gone. It reports whether a group
// has lost the drawing to a limit.
func (d *TAKDevice) send(x TAKDrawing, at Millis, maxGroups int) (cut bool) {
	sent := SentDrawing{Annotation: x.Annotation(), Shape: x.Shape}
	var others, versions []SentDrawing
	for _, old := range d.Sent {
		if old.Annotation != sent.Annotation {
			if slices.Contains(d.Drawings, old.Annotation) {
				others = append(others, old)
			}
			continue
		}
		old.To = slices.DeleteFunc(old.To, func(g GroupSince) bool { return slices.Contains(x.Groups, g.Group) })
		if !x.Addressed || reflect.DeepEqual(old.Shape, x.Shape) {
			sent.To = append(sent.To, old.To...)
		} else if len(old.To) > 0 {
			versions = append(versions, old)
		}
	}
	d.Sent = append(others, versions[max(0, len(versions)+1-maxSentVersions):]...)
	for _, n := range x.Groups {
		sent.To = append(sent.To, GroupSince{Group: n, At: at})
	}
	cut = len(versions) >= maxSentVersions || len(sent.To) > maxGroups
	if sent.To = sent.To[max(0, len(sent.To)-maxGroups):]; len(sent.To) > 0 || !d.Partner.IsZero() {
		d.Sent = append(d.Sent, sent)
	}
	return cut
}

// Annotation returns the annotation's ID. It depends on the device, so no device can change another's.
func (x TAKDrawing) Annotation() fusion.ID { return x.Device.Derive("drawing " + x.UID) }

func (c *change) drawByTAK(x TAKDrawing) error {
	d, err := c.takDevice(x.Device)
	if err != nil {
		return err
	}
	id := x.Annotation()
	stored, _ := kv.Get[storedAnnotation](c, annotationKey(id))
	old := stored.Latest.Annotation
	switch {
	case old.Danger, x.Shape.Danger, x.Shape.About != "":
		return conflict("not_yours", "only dispatchers change danger zones and pins")
	case len(x.Shape.Points) == 0 && d.IsCorrected(old):
		return conflict("not_yours", "only dispatchers delete what they have corrected")
	case len(x.Shape.Points) == 0:
		d.forgetOriginal(id)
		c.Save(tTAK.OfID(d.ID), d)
		return c.deleteAnnotation(IDKey{ID: id})
	}
	d.Drawings = slices.DeleteFunc(d.Drawings, func(other fusion.ID) bool {
		stored, _ := kv.Get[storedAnnotation](c, annotationKey(other))
		return other == id || !stored.Latest.Annotation.shown()
	})
	// Devices stop at half of the site's limits, so that dispatchers can always draw.
	used, _ := kv.Get[annotationUsage](c, c.annotationUsageKey(Annotation{Site: c.self().Number}))
	added := len(x.Shape.Points) - len(old.Points)
	crowded := used.Points+added > maxPointsOfAnnotations/2 || (!old.shown() && used.Count >= MaxAnnotations/2)
	if len(d.Drawings) >= MaxTAKDrawings || (added > 0 && crowded) {
		return conflict("too_many_annotations", "this device or the map has too many annotations: delete some first")
	}
	next := AnnotationChange{ID: id, Shape: d.keepCorrections(old, x.Shape), Real: x.Real || c.drawsForReal(d)}
	only, turnsReal := c.audienceOf(x, d, old, next.Shape), next.Real && old.Exercise != ""
	if turnsReal || !reflect.DeepEqual(next.Shape, old.AnnotationShape) || !slices.Equal(only, old.Only) {
		if err := c.putAnnotation(next, only, next.Real || !old.shown()); err != nil {
			return err
		}
	}
	if !old.shown() { // it may have been deleted, and its old versions with it
		d.Sent = slices.DeleteFunc(d.Sent, func(s SentDrawing) bool { return s.Annotation == id })
		if !x.Addressed {
			d.Sent = append(d.Sent, SentDrawing{Annotation: id, To: toldGroups(c, x)})
		}
	}
	d.Drawings = append(d.Drawings, id)
	stored, _ = kv.Get[storedAnnotation](c, annotationKey(id))
	c.target = stored.Latest.Annotation.auditTarget()
	d.noteOriginal(id, x.Shape, stored.Latest.Annotation.Exercise != "")
	if d.send(x, c.at(), maxDrawingReaders) {
		c.noteForgottenReaders(d)
	}
	c.Save(tTAK.OfID(d.ID), d)
	return nil
}

// drawsForReal reports whether a device's drawings are no part of the present exercise, whose end would delete them.
func (c *change) drawsForReal(d TAKDevice) bool {
	user, _ := kv.Get[User](c, tUser.Named(d.User))
	return !d.Partner.IsZero() || c.saidNoExercise(user.Unit) || c.inRealDanger(user.Unit)
}

// markedDrawingsNote stands in an alert that has turned out to be real. Only people can tell which drawings are too.
const markedDrawingsNote = "（此人此前的标绘或后送请求标为演练，随演练结束删除，请核实是否真实）"

func (c *change) hasMarkedDrawings(unit fusion.Number) bool {
	isMarked := func(id fusion.ID) bool {
		stored, _ := kv.Get[storedAnnotation](c, annotationKey(id))
		return stored.Latest.Annotation.shown() && stored.Latest.Annotation.Exercise != ""
	}
	return slices.ContainsFunc(kv.List[TAKDevice](c, tTAK.Key()), func(d TAKDevice) bool {
		user, _ := kv.Get[User](c, tUser.Named(d.User))
		return user.Unit == unit && slices.ContainsFunc(d.Drawings, isMarked)
	})
}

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

// ToldDrawing says who has got a message about a device's drawing, so that they get another when it no longer holds.
// It outlives the device's connections, and a dispatcher's deletion of the drawing.
type ToldDrawing struct {
	Device     fusion.ID       `json:"device"`
	Annotation fusion.ID       `json:"annotation"`
	Casevac    bool            `json:"casevac,omitempty"` // it asks to evacuate casualties
	Readers    []DrawingReader `json:"readers"`           // none: the drawing is forgotten
}

// DrawingReader is the duty room, a group or a person, with the version of a drawing that they were last told of.
type DrawingReader struct {
	Group  fusion.Number `json:"group,omitempty"`
	Person fusion.Number `json:"person,omitempty"`
	Name   string        `json:"name"`             // of the drawing
	Words  fusion.ID     `json:"words"`            // a digest of its name and remarks
	Place  fusion.ID     `json:"place"`            // a digest of its points
	Marked bool          `json:"marked,omitempty"` // the message had an exercise's mark
	Moves  int           `json:"moves,omitempty"`  // the messages in a row that told only of a new place
	At     Millis        `json:"at,omitempty"`     // Apply sets it if it is 0
}

// maxDrawingReaders limits the readers of all drawings of one device. The oldest drawings are forgotten.
const maxDrawingReaders = 4 * MaxTAKDrawings

func toldDrawingsKey(device fusion.ID) kv.Key { return tAnnotation.Named("w").ID(device) }
func toldGroupKey(group fusion.Number) kv.Key { return tAnnotation.Named("g").Number(group) }

func (c *change) noteToldDrawing(x ToldDrawing) error {
	d, err := c.takDevice(x.Device)
	if err != nil {
		return err
	}
	forgets := len(x.Readers) > maxDrawingReaders
	x.Readers = x.Readers[:min(len(x.Readers), maxDrawingReaders)]
	for i, r := range x.Readers {
		if r.At != 0 {
			continue
		}
		x.Readers[i].At = c.at()
		if kv.Has(c, tGroup.Of(r.Group)) && !kv.Has(c, toldGroupKey(r.Group)) {
			c.Save(toldGroupKey(r.Group), c.at())
		}
	}
	var kept []ToldDrawing
	others := slices.DeleteFunc(toldDrawings(c, x.Device),
		func(o ToldDrawing) bool { return o.Annotation == x.Annotation })
	room := maxDrawingReaders
	for _, told := range slices.Insert(others, 0, x) {
		if room -= len(told.Readers); room >= 0 && len(told.Readers) > 0 {
			kept = append(kept, told)
		} else if len(told.Readers) > 0 {
			stored, _ := kv.Get[storedAnnotation](c, annotationKey(told.Annotation))
			forgets = forgets || stored.Latest.Annotation.shown()
		}
	}
	if forgets {
		c.noteForgottenReaders(d)
	}
	c.Save(toldDrawingsKey(x.Device), kept)
	return nil
}

func (c *change) noteForgottenReaders(d TAKDevice) {
	// "The TAK device … has sent its drawings to too many. The earliest recipients won't learn of changes; tell them."
	c.noteCut("", "TAK 设备“%s”的标绘接收方或版本过多，最早的接收方不再收到修改和删除，请另行告知。", d.Name)
}

// forgetToldGroup keeps a later group of the same number from getting the changes of drawings.
func (c *change) forgetToldGroup(n fusion.Number) {
	if kv.Has(c, toldGroupKey(n)) {
		c.Delete(toldGroupKey(n))
	}
}

func toldDrawings(r kv.Source, device fusion.ID) []ToldDrawing {
	hasEnded := func(x DrawingReader) bool {
		first, there := kv.Get[Millis](r, toldGroupKey(x.Group))
		return x.Group != 0 && (!there || x.At < first)
	}
	list, _ := kv.Get[[]ToldDrawing](r, toldDrawingsKey(device))
	for i := range list {
		list[i].Readers = slices.DeleteFunc(list[i].Readers, hasEnded)
	}
	return list
}

// toldGroups returns the groups that have got a message about a drawing.
func toldGroups(r kv.Source, x TAKDrawing) (groups []GroupSince) {
	id := x.Annotation()
	for _, told := range toldDrawings(r, x.Device) {
		for _, reader := range told.Readers {
			if told.Annotation == id && reader.Group != 0 {
				groups = append(groups, GroupSince{Group: reader.Group, At: reader.At})
			}
		}
	}
	return groups
}

// ToldDrawings lists what a device has told of its drawings, the latest first.
func (v *View) ToldDrawings(device fusion.ID) ([]ToldDrawing, error) {
	return kv.Ask(v.r, func(r kv.Source) []ToldDrawing { return toldDrawings(r, device) })
}
