package state

import (
	"cmp"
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

// AddresseesSince is the cluster version from which only its addressees see a drawing that was sent to some.
const AddresseesSince = 12

func (x TAKDrawing) version() uint32 { return needs(AddresseesSince, len(x.People) > 0) }

// audienceOf returns Annotation.Only for a device's drawing. Those who see it already keep it while its shape stays.
func (c *change) audienceOf(x TAKDrawing, d TAKDevice, old Annotation, next AnnotationShape) []fusion.Number {
	sameShape := reflect.DeepEqual(next, old.AnnotationShape)
	if !x.Addressed || !c.clusterReached(AddresseesSince) || (sameShape && old.IsForAll()) {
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
	if d.send(x, c.at(), c.raisedCap(MaxRecipients, maxDrawingReaders)) {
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
