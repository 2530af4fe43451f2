package state

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// TAK (Team Awareness Kit) is a family of map apps, such as ATAK. This file has the devices that may connect, the
// items that each was sent, and what each has drawn: its own version of a drawing, and who was sent or told of it.

// TAKDevice is an app or a program whose certificate names this ID. It belongs to a user or a partner, or is a feed.
// Apply sets ID, Unit, By and At.
type TAKDevice struct {
	ID      fusion.ID     `json:"id"`
	Name    string        `json:"name"`             // the device's name
	User    string        `json:"user,omitempty"`   // the user that it belongs to
	Partner fusion.ID     `json:"partner,omitzero"` // the partner that it belongs to
	Feed    bool          `json:"feed,omitempty"`   // it reports what others track, such as aircraft, and sees nothing
	Unit    fusion.Number `json:"unit,omitempty"`   // a partner's device is a unit of its own
	By      string        `json:"by"`               // the user who added it
	At      Millis        `json:"at"`               // when it was added

	Drawings []fusion.ID   `json:"-" cbor:"drawings,omitempty"` // the annotations that it has made
	Sent     []SentDrawing `json:"-" cbor:"sent,omitempty"`     // those of them that it has sent to groups
	Added    []GroupSince  `json:"-" cbor:"added,omitempty"`    // a partner's device's groups; some may have ended
	// Originals keeps its repetitions from undoing what dispatchers have corrected.
	Originals []OriginalDrawing `json:"-" cbor:"originals,omitempty"`
	// Hash is the SHA-256 of the secret with which a partner's device logs in by Mumble.
	Hash []byte `json:"-" cbor:"hash,omitempty"`
}

// Limits of TAK devices.
const (
	MaxTAKDevices = 2000
	MaxTAKFeeds   = 8
)

// TAKDevices lists all devices.
func (v *View) TAKDevices() ([]TAKDevice, error) { return all[TAKDevice](v, table.TAK.Key()) }

// TAKDevice returns a device.
func (v *View) TAKDevice(id fusion.ID) (TAKDevice, error) {
	return one[TAKDevice](v, table.TAK.OfID(id), "tak_device_unknown", "device")
}

// FormerTAKDevices lists the ended devices that have left drawings or an alert. Each has the name of its unit.
func (v *View) FormerTAKDevices() ([]TAKDevice, error) { return all[TAKDevice](v, FormerDevicesKey()) }

// TAKItem is an alert or a drawing that a device was sent. ATAK keeps it until it is told to delete it, so any node
// must be able to do that.
type TAKItem struct {
	UID  string `json:"uid"`
	Type string `json:"type"`           // of its event
	Zone bool   `json:"zone,omitempty"` // it is a danger zone
}

// TAKItemsChange changes the list of a device's items.
type TAKItemsChange struct {
	Device  fusion.ID `json:"device"`
	Sent    []TAKItem `json:"sent,omitempty"`
	Deleted []string  `json:"deleted,omitempty"` // uids
}

// MaxTAKItemsChanged limits the items in one TAKItemsChange.
const MaxTAKItemsChanged = 500

// TAKItems lists the items that a device may have.
func (v *View) TAKItems(device fusion.ID) ([]TAKItem, error) {
	items, _, err := kv.Find[[]TAKItem](v.r, TAKItemsKey(device))
	return items, err
}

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

// SentDrawing is an annotation that a device has sent to groups, or to its own team of a partner. Partners see it as the
// device has drawn it, since a dispatcher who changes it doesn't mean them. Groups may have different versions.
type SentDrawing struct {
	Annotation fusion.ID       `json:"annotation"`
	Shape      AnnotationShape `json:"shape"`
	To         []GroupSince    `json:"to"`
}

// maxSentVersions limits the versions of one drawing. The groups of an older one lose the drawing.
const maxSentVersions = 4

// Send notes in d.Sent that a drawing's new shape goes to some groups, and forgets the drawings that are gone. It
// reports whether a group has lost the drawing because of maxSentVersions or maxGroups.
func (d *TAKDevice) Send(x TAKDrawing, at Millis, maxGroups int) (lost bool) {
	sent := SentDrawing{Annotation: x.Annotation(), Shape: x.Shape}
	var others, versions []SentDrawing // other drawings, and older versions of this one
	for _, old := range d.Sent {
		if old.Annotation != sent.Annotation {
			if slices.Contains(d.Drawings, old.Annotation) {
				others = append(others, old)
			}
			continue
		}
		old.To = slices.DeleteFunc(old.To, func(g GroupSince) bool { return slices.Contains(x.Groups, g.Group) })
		// Earlier groups get the new shape too, unless the user has addressed a changed one to certain groups.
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
	lost = len(versions) >= maxSentVersions || len(sent.To) > maxGroups
	sent.To = sent.To[max(0, len(sent.To)-maxGroups):]
	if len(sent.To) > 0 || !d.Partner.IsZero() { // a partner's own team sees it without a group
		d.Sent = append(d.Sent, sent)
	}
	return lost
}

// Annotation returns the annotation's ID. It depends on the device, so no device can change another's.
func (x TAKDrawing) Annotation() fusion.ID { return x.Device.Derive("drawing " + x.UID) }

// OriginalDrawing is a drawing as its device last sent it. Where the map differs, a dispatcher has corrected it.
type OriginalDrawing struct {
	Annotation fusion.ID `json:"annotation"`
	Text       string    `json:"text,omitempty"`
	Colour     string    `json:"colour,omitempty"`
	Place      fusion.ID `json:"place"`            // a digest of its points
	Marked     bool      `json:"marked,omitempty"` // the end of its exercise deletes it
}

// DigestOfPlace returns a digest of a shape's points, rounded to five decimals: about a metre.
func DigestOfPlace(s AnnotationShape) fusion.ID {
	return fusion.ID{}.Derive(fmt.Sprintf("%.5f", s.Points))
}

// Differs reports whether a shape has another name or place.
func (o OriginalDrawing) Differs(s AnnotationShape) bool {
	return o.Text != s.Text || o.Place != DigestOfPlace(s)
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
	return isOwn && a.Shown() && o.Differs(a.AnnotationShape)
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

// ToldDrawings lists a device's told drawings, without the groups that have ended since they were told.
func ToldDrawings(r kv.Source, device fusion.ID) []ToldDrawing {
	hasEnded := func(x DrawingReader) bool {
		first, there := kv.Get[Millis](r, ToldGroupKey(x.Group))
		return x.Group != 0 && (!there || x.At < first)
	}
	list, _ := kv.Get[[]ToldDrawing](r, ToldDrawingsKey(device))
	for i := range list {
		list[i].Readers = slices.DeleteFunc(list[i].Readers, hasEnded)
	}
	return list
}

// ToldDrawings lists what a device has told of its drawings, the latest first.
func (v *View) ToldDrawings(device fusion.ID) ([]ToldDrawing, error) {
	return kv.Ask(v.r, func(r kv.Source) []ToldDrawing { return ToldDrawings(r, device) })
}

func FormerDevicesKey() kv.Key                { return table.Annotation.Named("d") }
func TAKItemsKey(device fusion.ID) kv.Key     { return table.Annotation.Named("s").ID(device) }
func ToldDrawingsKey(device fusion.ID) kv.Key { return table.Annotation.Named("w").ID(device) }

// ToldGroupKey holds when a group was first told of a drawing. It is deleted with the group, whose number may be
// reused.
func ToldGroupKey(group fusion.Number) kv.Key { return table.Annotation.Named("g").Number(group) }
