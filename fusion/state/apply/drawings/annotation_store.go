package drawings

import (
	"bytes"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file stores the versions of annotations, limits their number and size, and deletes old ones.

// Every console loads all annotations. These limits apply to this site's own, and once more to those of all
// other sites together, so that no neighbour can keep our dispatchers from drawing.
const (
	maxPointsOfAnnotations = 25_000
	// Other sites may enlarge shown annotations up to this, since a refusal leaves an outdated shape on our map.
	maxPointsAfterGrowth = 2 * maxPointsOfAnnotations
)

// annotationUsage counts what the limits apply to.
type annotationUsage struct {
	Count  int `cbor:"1,keyasint"`
	Points int `cbor:"2,keyasint"`
}

func storedAnnotationDeletedKey(s state.StoredAnnotation) kv.Key {
	return table.AnnotationDeleted.At(int64(s.Adopted), s.ID())
}

// annotationUsageKey chooses the quota that an annotation counts against: one for our own, one for other sites'
// pins of sites, and one for all else from other sites.
func annotationUsageKey(c *apply.Change, a state.Annotation) kv.Key {
	if a.Site == c.Self().Number {
		return table.Annotation.Named("o")
	}
	if strings.HasPrefix(a.About, "site:") { // a province's pins would leave little room for anything else
		return table.Annotation.Named("s")
	}
	return table.Annotation.Named("f")
}

// hasRoomFor reports whether a may replace old. A version without additional points always fits the quota.
func hasRoomFor(c *apply.Change, a, old state.Annotation) bool {
	used, _ := kv.Get[annotationUsage](c, annotationUsageKey(c, a))
	added := len(a.Points) - len(old.Points)
	pointsFit := used.Points+added <= maxPointsOfAnnotations
	countFits := old.Shown() || used.Count < state.MaxAnnotations
	return added <= 0 || (pointsFit && countFits)
}

// hasRoomForReceived is hasRoomFor for a version that another site has sent.
func hasRoomForReceived(c *apply.Change, a, old state.Annotation) bool {
	if !old.Shown() || a.Site != old.Site || !bytes.Equal(annotationUsageKey(c, a), annotationUsageKey(c, old)) {
		return hasRoomFor(c, a, state.Annotation{}) // a counts as new in its quota
	}
	used, _ := kv.Get[annotationUsage](c, annotationUsageKey(c, a))
	return used.Points+len(a.Points)-len(old.Points) <= maxPointsAfterGrowth
}

// countAnnotation adds an annotation to the usage, or with a sign of -1 takes it out.
func countAnnotation(c *apply.Change, a state.Annotation, sign int) {
	k := annotationUsageKey(c, a)
	used, _ := kv.Get[annotationUsage](c, k)
	c.Save(k, annotationUsage{Count: used.Count + sign, Points: used.Points + sign*len(a.Points)})
}

// adoptVersion makes a version the latest, updates the indexes, and tells consoles. The caller saves stored.
func adoptVersion(c *apply.Change, stored *state.StoredAnnotation, v state.AnnotationVersion) {
	old, a := stored.Latest.Annotation, v.Annotation
	c.Delete(storedAnnotationDeletedKey(*stored), temporaryAnnotationsKey().ID(a.ID))
	if old.Shown() {
		countAnnotation(c, old, -1)
	}
	if old.Danger && !a.Danger {
		c.Delete(table.ZoneVisits.OfID(a.ID))
		stored.WasZone = state.IsUpgraded(c)
	}
	stored.Latest, stored.Adopted, stored.Sketched = v, c.At(), nil
	if a.Site == c.Self().Number {
		stored.Up, stored.Down, stored.MadeHere = true, true, true
		indexIfTemporary(c, a)
	}
	if a.Shown() {
		countAnnotation(c, a, 1)
		if a.HidesFromSome(old) {
			c.EmitDeleted("annotation", a.ID.String())
		}
		c.Emit("annotation", a.ID.String(), a)
		return
	}
	c.Set(storedAnnotationDeletedKey(*stored), kv.Present)
	if old.Shown() {
		c.EmitDeleted("annotation", a.ID.String())
	}
}

// deletedAnnotationsKept is how long a deletion is remembered, so that an older version can't undo it.
const deletedAnnotationsKept = 90 * state.OneDay

func deletedAnnotationAge(x state.ExpireChange) state.Millis { return x.Now - deletedAnnotationsKept }

func temporaryAnnotationsKey() kv.Key { return table.Annotation.Named("t") }

// annotationOwner is the incident or the exercise with which one of our annotations is deleted.
type annotationOwner struct {
	Incident fusion.ID `cbor:"1,keyasint"`
	Exercise string    `cbor:"2,keyasint,omitempty"`
}

// indexIfTemporary notes the incident or the exercise with which an annotation is to be deleted, if there is one.
func indexIfTemporary(c *apply.Change, a state.Annotation) {
	k := temporaryAnnotationsKey().ID(a.ID)
	if id, pinned := a.Incident(); pinned {
		c.Save(k, annotationOwner{Incident: id})
	} else if a.Shown() && a.Exercise != "" {
		c.Save(k, annotationOwner{Exercise: a.Exercise})
	}
}

// obsoleteAnnotations lists our annotations whose exercise has ended, or whose incident was deleted.
func obsoleteAnnotations(r kv.Source, _ state.Millis, limit int) (ids []fusion.ID) {
	present, _ := state.CurrentExercise(r)
	kv.Each(r, temporaryAnnotationsKey(), nil, kv.Ascending, func(k kv.Key, owner annotationOwner) bool {
		exerciseOver := owner.Exercise != "" && owner.Exercise != present.Name
		incidentGone := !owner.Incident.IsZero() && !kv.Has(r, table.Incident.OfID(owner.Incident))
		if exerciseOver || incidentGone {
			ids = append(ids, k.LastID())
		}
		return len(ids) < limit
	})
	return ids
}

// endAnnotations deletes obsolete annotations, as far as the write limit allows. The next Expire continues.
func endAnnotations(c *apply.Change, now state.Millis, limit *int) {
	for _, id := range obsoleteAnnotations(c, now, *limit) {
		if !c.Roomy() {
			return
		}
		apply.IfExists(c, state.AnnotationKey(id), func(x state.StoredAnnotation) { eraseAnnotation(c, x) })
		*limit--
	}
}

// forgettableAnnotations lists the deletions up to a time that no enrolled site is still owed.
func forgettableAnnotations(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.AnnotationDeleted, int64(until), limit, func(k kv.Key) bool {
		stored, _ := kv.Get[state.StoredAnnotation](r, state.AnnotationKey(k.LastID()))
		return slices.ContainsFunc(stored.Sharers, func(s fusion.Site) bool {
			return state.ShowsAnnotations(r, s) && state.OwesAnnotation(r, s, stored.ID())
		})
	})
}

func forgetAnnotations(c *apply.Change, until state.Millis, limit *int) {
	for _, k := range forgettableAnnotations(c, until, *limit) {
		if !c.Roomy() {
			return
		}
		c.Delete(k, state.AnnotationKey(k.LastID()))
		*limit--
	}
}
