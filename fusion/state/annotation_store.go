package state

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Every console loads all annotations. These limits apply to this site's own, and once more to those of all
// other sites together, so that no neighbour can keep our dispatchers from drawing.
const (
	MaxAnnotations         = 2000
	maxPointsOfAnnotations = 25_000
	// Other sites may enlarge shown annotations up to this, since a refusal leaves an outdated shape on our map.
	maxPointsAfterGrowth = 2 * maxPointsOfAnnotations
)

// annotationVersion is an annotation after one change. All sites keep the greatest version.
type annotationVersion struct {
	Annotation Annotation `cbor:"1,keyasint"`
	// Order is the time of the change, but greater than that of the replaced version, whatever the clocks say.
	Order   Millis    `cbor:"2,keyasint"`
	Command fusion.ID `cbor:"3,keyasint"` // decides between equal times
}

func (v annotationVersion) compare(other annotationVersion) int {
	return cmp.Or(cmp.Compare(v.Order, other.Order), bytes.Compare(v.Command[:], other.Command[:]))
}

// storedAnnotation is an annotation, maybe a deleted one, with the sites that must learn of its changes.
type storedAnnotation struct {
	Latest   annotationVersion `cbor:"1,keyasint"`
	Up       bool              `cbor:"2,keyasint,omitempty"` // it goes to the site above
	Down     bool              `cbor:"3,keyasint,omitempty"` // it goes to the sites below
	Sharers  []fusion.Site     `cbor:"4,keyasint,omitempty"` // the sites that it was sent to, or came from
	Full     []fusion.Site     `cbor:"5,keyasint,omitempty"` // those of them that had no room for it
	Adopted  Millis            `cbor:"6,keyasint"`           // when this site got Latest
	MadeHere bool              `cbor:"7,keyasint,omitempty"` // Latest or an earlier version names this site
	WasZone  bool              `cbor:"8,keyasint,omitempty"` // an earlier version was a danger zone
	Sketched []fusion.Site     `cbor:"9,keyasint,omitempty"` // the sites that were sent a sketch of Latest
}

// annotationUsage counts what the limits apply to.
type annotationUsage struct {
	Count  int `cbor:"1,keyasint"`
	Points int `cbor:"2,keyasint"`
}

func annotationsKey() kv.Key            { return tAnnotation.Named("a") }
func annotationKey(id fusion.ID) kv.Key { return annotationsKey().ID(id) }

func (s storedAnnotation) id() fusion.ID      { return s.Latest.Annotation.ID }
func (s storedAnnotation) deletedKey() kv.Key { return tAnnotationDeleted.At(int64(s.Adopted), s.id()) }

func (c *change) annotationUsageKey(a Annotation) kv.Key {
	if a.Site == c.self().Number {
		return tAnnotation.Named("o")
	}
	if strings.HasPrefix(a.About, "site:") { // a province's pins would leave little room for anything else
		return tAnnotation.Named("s")
	}
	return tAnnotation.Named("f")
}

// hasRoomFor reports whether a may replace old. There is always room for one that doesn't grow.
func (c *change) hasRoomFor(a, old Annotation) bool {
	used, _ := kv.Get[annotationUsage](c, c.annotationUsageKey(a))
	added := len(a.Points) - len(old.Points)
	return added <= 0 || (used.Points+added <= maxPointsOfAnnotations && (old.shown() || used.Count < MaxAnnotations))
}

// hasRoomForReceived is hasRoomFor for a version that another site has sent.
func (c *change) hasRoomForReceived(a, old Annotation) bool {
	if !old.shown() || a.Site != old.Site || !bytes.Equal(c.annotationUsageKey(a), c.annotationUsageKey(old)) {
		return c.hasRoomFor(a, Annotation{})
	}
	used, _ := kv.Get[annotationUsage](c, c.annotationUsageKey(a))
	return used.Points+len(a.Points)-len(old.Points) <= maxPointsAfterGrowth
}

// countAnnotation adds an annotation to the usage, or with a sign of -1 takes it out.
func (c *change) countAnnotation(a Annotation, sign int) {
	k := c.annotationUsageKey(a)
	used, _ := kv.Get[annotationUsage](c, k)
	c.Save(k, annotationUsage{Count: used.Count + sign, Points: used.Points + sign*len(a.Points)})
}

// adoptVersion makes a version the latest, updates the indexes, and tells consoles. The caller saves stored.
func (c *change) adoptVersion(stored *storedAnnotation, v annotationVersion) {
	old, a := stored.Latest.Annotation, v.Annotation
	c.Delete(stored.deletedKey(), temporaryAnnotationsKey().ID(a.ID))
	if old.shown() {
		c.countAnnotation(old, -1)
	}
	if old.Danger && !a.Danger {
		c.Delete(tZoneVisits.OfID(a.ID))
		stored.WasZone = c.clusterReached(HelpSince)
	}
	stored.Latest, stored.Adopted, stored.Sketched = v, c.at(), nil
	if a.Site == c.self().Number {
		stored.Up, stored.Down, stored.MadeHere = true, true, true
		c.indexIfTemporary(a)
	}
	if a.shown() {
		c.countAnnotation(a, 1)
		if a.HidesFromSome(old) {
			c.emitDeleted("annotation", a.ID.String())
		}
		c.emit("annotation", a.ID.String(), a)
		return
	}
	c.Set(stored.deletedKey(), kv.Present)
	if old.shown() {
		c.emitDeleted("annotation", a.ID.String())
	}
}
