package state

import (
	"bytes"
	"cmp"
	"slices"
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
		stored.WasZone = isUpgraded(c)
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

// deletedAnnotationsKept is how long a deletion is remembered, so that an older version can't undo it.
const deletedAnnotationsKept = 90 * oneDay

func deletedAnnotationAge(x ExpireChange) Millis { return x.Now - deletedAnnotationsKept }

func temporaryAnnotationsKey() kv.Key { return tAnnotation.Named("t") }

// annotationOwner is the incident or the exercise with which one of our annotations is deleted.
type annotationOwner struct {
	Incident fusion.ID `cbor:"1,keyasint"`
	Exercise string    `cbor:"2,keyasint,omitempty"`
}

func (c *change) indexIfTemporary(a Annotation) {
	k := temporaryAnnotationsKey().ID(a.ID)
	if id, pinned := a.incident(); pinned {
		c.Save(k, annotationOwner{Incident: id})
	} else if a.shown() && a.Exercise != "" {
		c.Save(k, annotationOwner{Exercise: a.Exercise})
	}
}

// obsoleteAnnotations lists our annotations whose exercise has ended, or whose incident was deleted.
func obsoleteAnnotations(r kv.Source, _ Millis, limit int) (ids []fusion.ID) {
	present, _ := currentExercise(r)
	kv.Each(r, temporaryAnnotationsKey(), nil, ascending, func(k kv.Key, owner annotationOwner) bool {
		exerciseOver := owner.Exercise != "" && owner.Exercise != present.Name
		incidentGone := !owner.Incident.IsZero() && !kv.Has(r, tIncident.OfID(owner.Incident))
		if exerciseOver || incidentGone {
			ids = append(ids, k.LastID())
		}
		return len(ids) < limit
	})
	return ids
}

// endAnnotations deletes obsolete annotations, as far as the command has room. The next Expire continues.
func (c *change) endAnnotations(now Millis, limit *int) {
	for _, id := range obsoleteAnnotations(c, now, *limit) {
		if !c.Roomy() {
			return
		}
		ifExists(c, annotationKey(id), c.eraseAnnotation)
		*limit--
	}
}

// forgettableAnnotations lists the deletions up to a time that no enrolled site is still owed.
func forgettableAnnotations(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tAnnotationDeleted, int64(until), limit, func(k kv.Key) bool {
		stored, _ := kv.Get[storedAnnotation](r, annotationKey(k.LastID()))
		return slices.ContainsFunc(stored.Sharers, func(s fusion.Site) bool {
			return showsAnnotations(r, s) && owesAnnotation(r, s, stored.id())
		})
	})
}

func (c *change) forgetAnnotations(until Millis, limit *int) {
	for _, k := range forgettableAnnotations(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		c.Delete(k, annotationKey(k.LastID()))
		*limit--
	}
}
