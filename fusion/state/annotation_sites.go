package state

import (
	"bytes"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// annotationBatch is how many annotations one command reads for a site that catches up.
const annotationBatch = 200

func annotationCursorsKey() kv.Key { return tAnnotation.Named("c") }

// isFor reports whether we send an annotation to a peer.
func (s storedAnnotation) isFor(p Peer, self, parent fusion.Site) bool {
	a := s.Latest.Annotation
	inReach := a.Site == self || (s.Up && p.Site == parent) || (s.Down && p.Parent == self)
	return p.enrolled() && !p.Site.Terminal() && ((inReach && a.IsForAll()) || slices.Contains(s.Sharers, p.Site))
}

// annotationAudience lists the enrolled sites that get an annotation from us.
func annotationAudience(r kv.Source, stored storedAnnotation) (sites []fusion.Site) {
	self, _ := kv.Get[Site](r, tSite.Key())
	place, _ := kv.Get[SitePlace](r, placeKey())
	for _, p := range kv.List[Peer](r, tPeer.Key()) {
		if stored.isFor(p, self.Number, place.Parent) {
			sites = append(sites, p.Site)
		}
	}
	return sites
}

// showsAnnotations reports whether a site is enrolled, and known to read annotations. An older site would
// keep each change unread, until it had no room left for other ops that must wait.
func showsAnnotations(r kv.Source, s fusion.Site) bool {
	p, _ := kv.Get[Peer](r, tPeer.OfSite(s))
	return p.enrolled() && releaseOf(r, s).Version >= annotationsSince
}

// queueAnnotations makes later commands send a site all annotations that are for it.
func (c *change) queueAnnotations(s fusion.Site) {
	if s != 0 && !s.Terminal() && kv.Any(c, annotationsKey()) {
		var first fusion.ID
		c.Set(annotationCursorsKey().Site(s), first[:])
	}
}

// siteAwaitingAnnotations returns a site whose queued annotations can be sent now, or 0.
func siteAwaitingAnnotations(r kv.Source) fusion.Site {
	for _, k := range kv.Keys(r, annotationCursorsKey(), noLimit) {
		if showsAnnotations(r, k.LastSite()) {
			return k.LastSite()
		}
	}
	return 0
}

// sendQueuedAnnotations sends the next batch to one site.
func (c *change) sendQueuedAnnotations() {
	dest := siteAwaitingAnnotations(c)
	if dest == 0 {
		return
	}
	cursor := annotationCursorsKey().Site(dest)
	var batch []storedAnnotation
	kv.Each(c, annotationsKey(), annotationKey(kv.IDAt(c, cursor)), ascending, func(_ kv.Key, x storedAnnotation) bool {
		batch = append(batch, x)
		return len(batch) <= annotationBatch // one more, with which the next batch begins
	})
	peer, self, parent := c.peerOf(dest), c.self().Number, c.place().Parent
	for i, stored := range batch {
		if i == annotationBatch || !c.Roomy() {
			next := stored.id()
			c.Set(cursor, next[:])
			return
		}
		if stored.isFor(peer, self, parent) {
			c.annotationAgain(stored, dest)
		}
	}
	c.Delete(cursor)
}

// owesAnnotation reports whether an annotation is queued for a site, or waits for its acknowledgement.
func owesAnnotation(r kv.Source, s fusion.Site, id fusion.ID) bool {
	cursor := annotationCursorsKey().Site(s)
	next := kv.IDAt(r, cursor)
	queued := kv.Has(r, cursor) && bytes.Compare(next[:], id[:]) <= 0
	return queued || ledger.Waits(r, s, annotationRef(id))
}

// AnnotationSite says whether another site has the version of an annotation that this site has.
type AnnotationSite struct {
	Site fusion.Site `json:"site"` // the site's number
	Name string      `json:"name"` // the site's name
	Has  bool        `json:"has"`  // it has our version
	// Why it lacks it is one of: waiting (for a fast link or the acknowledgement), release (it isn't known to
	// show annotations), full (it had no room), sketch (it has only this danger zone's outline).
	Why string `json:"why,omitempty"`
}

// AnnotationSites lists the sites that get an annotation, or its deletion, from this site. It knows nothing of
// the sites that they pass it on to.
func (v *View) AnnotationSites(id fusion.ID) ([]AnnotationSite, error) {
	stored, err := one[storedAnnotation](v, annotationKey(id), "annotation_unknown", "annotation")
	if err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) []AnnotationSite {
		list := []AnnotationSite{}
		if a := stored.Latest.Annotation; a.shown() && !a.IsForAll() {
			return list
		}
		for _, s := range annotationAudience(r, stored) {
			p, _ := kv.Get[Peer](r, tPeer.OfSite(s))
			why := stored.whyMissingAt(r, s)
			list = append(list, AnnotationSite{Site: s, Name: p.Name, Has: why == "", Why: why})
		}
		return list
	})
}

func (s storedAnnotation) whyMissingAt(r kv.Source, site fusion.Site) string {
	switch {
	case !showsAnnotations(r, site):
		return "release"
	case slices.Contains(s.Full, site):
		return "full"
	case slices.Contains(s.Sketched, site) && !ledger.Waits(r, site, zoneSketchRef(s.id())) &&
		owesAnnotation(r, site, s.id()):
		return "sketch"
	case !slices.Contains(s.Sharers, site) || owesAnnotation(r, site, s.id()):
		return "waiting"
	}
	return ""
}
