package state

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// annotationOp carries the sender's latest version of an annotation, and says who passes it on.
type annotationOp struct {
	Version annotationVersion `cbor:"1,keyasint"`
	Above   fusion.Site       `cbor:"2,keyasint,omitempty"` // this site passes it further up
	Down    bool              `cbor:"3,keyasint,omitempty"` // the sites below the sender pass it further down
}

// annotationRefusalOp says that the sender had no room for a version of an annotation.
type annotationRefusalOp struct {
	ID      fusion.ID `cbor:"1,keyasint"`
	Command fusion.ID `cbor:"2,keyasint"`
}

func annotationRef(id fusion.ID) string { return "annotation " + id.String() }

// saveAndSendAnnotation sends an annotation to those of the sites that can show it, and stores it.
func (c *change) saveAndSendAnnotation(stored storedAnnotation, sites []fusion.Site) {
	sites = slices.DeleteFunc(sites, func(s fusion.Site) bool { return !showsAnnotations(c, s) })
	stored.Sharers, stored.Full = append(without(stored.Sharers, sites...), sites...), without(stored.Full, sites...)
	sketched := c.sitesToSketchFor(stored, sites)
	stored.Sketched = append(without(stored.Sketched, sketched...), sketched...)
	c.Save(annotationKey(stored.id()), stored)
	if len(sites) == 0 {
		return
	}
	x, about := annotationOp{Version: stored.Latest.forOtherSites(), Down: stored.Down}, annotationRef(stored.id())
	if stored.Up {
		x.Above = c.place().Parent
	}
	o := op.Op{ID: c.ownOpID(about+stored.Latest.Command.String(), sites[0]), Type: op.AnnotationChanged,
		Precedence: uint8(fusion.Routine), Exercise: stored.Latest.Annotation.Exercise}
	if len(sketched) > 0 { // on a fast link the sketch mustn't overtake it
		o.Precedence = uint8(zoneLevel(x.Version.Annotation))
	}
	c.send(ledger.Letter{Op: o, About: about, Stays: true}, x, sites)
	c.sendZoneSketch(x, sketched)
}

// forOtherSites turns a version that is only for its addressees into a deletion. Other sites may show an earlier one.
func (v annotationVersion) forOtherSites() annotationVersion {
	if !v.Annotation.IsForAll() {
		v.Annotation.AnnotationShape, v.Annotation.Only = AnnotationShape{}, nil
	}
	return v
}

func (c *change) annotationAgain(stored storedAnnotation, dest fusion.Site) {
	c.saveAndSendAnnotation(stored, []fusion.Site{dest})
}

func (v annotationVersion) check() error {
	a := v.Annotation
	timesValid := a.At >= 0 && v.Order >= max(a.At, 1) && v.Order <= maxReportTime
	if a.ID.IsZero() || a.Site < 1 || a.Site > fusion.MaxSite || !timesValid || !a.IsForAll() {
		return bad("bad_payload", "an annotation has an ID, a site, a time and no addressees")
	}
	err := cmp.Or(checkLabel("name", a.By), checkLabel("exercise", a.Exercise))
	if deleted := !a.shown() && cmp.Or(a.Kind, a.Text, a.Symbol, a.Colour, a.About) == ""; deleted {
		return err
	}
	return cmp.Or(err, a.Check())
}

// takeAnnotation merges another site's version with ours, and passes on whatever is new.
func (c *change) takeAnnotation(x annotationOp, o *op.Op, _ uint64) error {
	if err := x.Version.check(); err != nil {
		return err
	}
	a := x.Version.Annotation
	old, known := kv.Get[storedAnnotation](c, annotationKey(a.ID))
	// The site changes between versions only if two sites have each made an annotation with this ID.
	if known && a.Site == c.self().Number && !old.MadeHere {
		return bad("bad_payload", "annotation %s wasn't made at this site", a.ID)
	}
	stored, order := old, x.Version.compare(old.Latest)
	if order > 0 {
		if !c.hasRoomForReceived(a, old.Latest.Annotation) {
			c.refuseAnnotation(x.Version, o.Origin)
			return nil
		}
		c.auditForeignChange(old.Latest.Annotation, a, o.Origin)
		c.adoptVersion(&stored, x.Version)
	}
	stored.Up = stored.Up || x.Above == c.self().Number
	stored.Down = stored.Down || (x.Down && o.Origin == c.place().Parent)
	stored.Sharers, stored.Full = append(without(old.Sharers, o.Origin), o.Origin), without(old.Full, o.Origin)
	var to []fusion.Site
	if order > 0 || stored.Up != old.Up || stored.Down != old.Down {
		to = without(annotationAudience(c, stored), o.Origin)
	}
	if senderIsBehind := order < 0; senderIsBehind {
		to = append(to, o.Origin)
	}
	c.saveAndSendAnnotation(stored, to)
	return nil
}

// auditForeignChange records who at another site has changed or deleted one of our annotations.
func (c *change) auditForeignChange(old, a Annotation, from fusion.Site) {
	if old.Site != c.self().Number || !old.shown() {
		return
	}
	action := "annotation.set"
	if !a.shown() {
		action = "annotation.delete"
	}
	c.appendAudit(Audit{By: foreignName(a.By, from), Action: action, Target: old.auditTarget(), Result: "ok",
		From: "site " + siteName(from)})
}

// refuseAnnotation tells a site that our map is full. Otherwise it would take our acknowledgement for success.
func (c *change) refuseAnnotation(v annotationVersion, from fusion.Site) {
	c.appendAudit(Audit{By: foreignName(v.Annotation.By, from), Action: "relay.refused",
		Target: v.Annotation.auditTarget(), Result: "too_many_annotations", From: "site " + siteName(from)})
	about := "refused " + annotationRef(v.Annotation.ID)
	o := op.Op{ID: c.ownOpID(about, from), Type: op.AnnotationRefused, Precedence: uint8(fusion.Routine)}
	x := annotationRefusalOp{ID: v.Annotation.ID, Command: v.Command}
	c.send(ledger.Letter{Op: o, About: about}, x, []fusion.Site{from})
}

func (c *change) takeAnnotationRefusal(x annotationRefusalOp, o *op.Op, _ uint64) error {
	if stored, known := kv.Get[storedAnnotation](c, annotationKey(x.ID)); known && stored.Latest.Command == x.Command {
		stored.Full = append(without(stored.Full, o.Origin), o.Origin)
		c.Save(annotationKey(x.ID), stored)
	}
	return nil
}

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
	return p.enrolled() && !mayRun02(r, s)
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
