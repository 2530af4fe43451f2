package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// MaxTAKDrawings limits the annotations of one TAK device.
const MaxTAKDrawings = 100

const maxSentDrawings = MaxDisclosedGroups * MaxTAKDrawings

// TAKDrawing sets a device's own annotation. A shape without points deletes it.
type TAKDrawing struct {
	Device fusion.ID       `json:"device"`
	UID    string          `json:"uid"` // the device's name for it
	Shape  AnnotationShape `json:"shape"`
	Groups []fusion.Number `json:"groups,omitempty"` // to which it is sent, besides those of earlier changes
}

// SentDrawing says that a device has sent one of its annotations to a group. Partners who read the group see it.
type SentDrawing struct {
	Annotation fusion.ID     `json:"annotation"`
	Group      fusion.Number `json:"group"`
	At         Millis        `json:"at"`
}

// send notes the groups of a drawing, and forgets those of drawings that are gone.
func (d *TAKDevice) send(id fusion.ID, groups []fusion.Number, at Millis) {
	d.Sent = slices.DeleteFunc(d.Sent, func(s SentDrawing) bool {
		return !slices.Contains(d.Drawings, s.Annotation) || (s.Annotation == id && slices.Contains(groups, s.Group))
	})
	for _, n := range groups {
		d.Sent = append(d.Sent, SentDrawing{Annotation: id, Group: n, At: at})
	}
	d.Sent = d.Sent[max(0, len(d.Sent)-maxSentDrawings):]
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
	case len(x.Shape.Points) == 0:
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
	if err := c.setAnnotation(AnnotationChange{ID: id, Shape: x.Shape}); err != nil {
		return err
	}
	if !old.shown() {
		d.send(id, nil, 0) // a drawing that was deleted and made anew has no groups yet
	}
	d.Drawings = append(d.Drawings, id)
	d.send(id, x.Groups, c.at())
	c.Save(tTAK.OfID(d.ID), d)
	return nil
}
