package drawings

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// This file sends annotations to other sites and merges theirs: the greatest version wins. An annotation travels up
// or down the tree, but never up and then down. A danger zone also goes as a sketch, since no annotation crosses a thin
// link (danger_zone.go). See "Annotations" in fusion/state/DESIGN.md.

// annotationOp carries the sender's latest version of an annotation, and says who passes it on.
type annotationOp struct {
	Version state.AnnotationVersion `cbor:"1,keyasint"`
	Above   fusion.Site             `cbor:"2,keyasint,omitempty"` // this site passes it further up
	Down    bool                    `cbor:"3,keyasint,omitempty"` // the sites below the sender pass it further down
}

// annotationRefusalOp says that the sender had no room for a version of an annotation.
type annotationRefusalOp struct {
	ID      fusion.ID `cbor:"1,keyasint"`
	Command fusion.ID `cbor:"2,keyasint"`
}

// saveAndSendAnnotation sends an annotation to those of the sites that can show it, and stores it.
func saveAndSendAnnotation(c *apply.Change, stored state.StoredAnnotation, sites []fusion.Site) {
	sites = slices.DeleteFunc(sites, func(s fusion.Site) bool { return !state.ShowsAnnotations(c, s) })
	stored.Sharers = append(state.Without(stored.Sharers, sites...), sites...)
	stored.Full = state.Without(stored.Full, sites...) // sites whose map was full get another try
	sketched := sitesToSketchFor(c, stored, sites)
	stored.Sketched = append(state.Without(stored.Sketched, sketched...), sketched...)
	c.Save(state.AnnotationKey(stored.ID()), stored)
	if len(sites) == 0 {
		return
	}
	x, about := annotationOp{Version: forOtherSites(stored.Latest), Down: stored.Down}, state.AnnotationRef(stored.ID())
	if stored.Up {
		x.Above = c.Place().Parent
	}
	o := op.Op{ID: c.OwnOpID(about+stored.Latest.Command.String(), sites[0]), Type: op.AnnotationChanged,
		Precedence: uint8(fusion.Routine), Exercise: stored.Latest.Annotation.Exercise}
	if len(sketched) > 0 { // on a fast link the zone's sketch (see danger_zone.go) mustn't overtake the whole zone
		o.Precedence = uint8(zonePrecedence(x.Version.Annotation))
	}
	c.Send(ledger.Letter{Op: o, About: about, Stays: true}, x, sites) // it waits for each site, however long
	sendZoneSketch(c, x, sketched)
}

// forOtherSites turns a version that only some people may see into a deletion, since other sites may still show an
// earlier version to everybody.
func forOtherSites(v state.AnnotationVersion) state.AnnotationVersion {
	if !v.Annotation.IsForAll() {
		v.Annotation.AnnotationShape, v.Annotation.Only = state.AnnotationShape{}, nil
	}
	return v
}

// annotationAgain sends an annotation to a site that lacks it.
func annotationAgain(c *apply.Change, stored state.StoredAnnotation, dest fusion.Site) {
	saveAndSendAnnotation(c, stored, []fusion.Site{dest})
}

func checkAnnotationVersion(v state.AnnotationVersion) error {
	a := v.Annotation
	// A version's Order is its wall time, raised above that of the version before.
	timesValid := a.At >= 0 && v.Order >= max(a.At, 1) && v.Order <= state.MaxReportTime
	if a.ID.IsZero() || a.Site < 1 || a.Site > fusion.MaxSite || !timesValid || !a.IsForAll() {
		return refuse.Bad("bad_payload", "an annotation has an ID, a site, a time and no addressees")
	}
	err := cmp.Or(state.CheckLabel("name", a.By), state.CheckLabel("exercise", a.Exercise))
	if deleted := !a.Shown() && cmp.Or(a.Kind, a.Text, a.Symbol, a.Colour, a.About) == ""; deleted {
		return err
	}
	return cmp.Or(err, a.Check())
}

// takeAnnotation merges another site's version with ours, and passes on whatever is new.
func takeAnnotation(c *apply.Change, x annotationOp, o *op.Op, _ uint64) error {
	if err := checkAnnotationVersion(x.Version); err != nil {
		return err
	}
	a := x.Version.Annotation
	old, known := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(a.ID))
	// Another site mustn't name us as the maker of an annotation that we have, and didn't make.
	if known && a.Site == c.Self().Number && !old.MadeHere {
		return refuse.Bad("bad_payload", "annotation %s wasn't made at this site", a.ID)
	}
	stored, order := old, x.Version.Compare(old.Latest)
	if order > 0 {
		if !hasRoomForReceived(c, a, old.Latest.Annotation) {
			refuseAnnotation(c, x.Version, o.Origin)
			return nil
		}
		auditForeignChange(c, old.Latest.Annotation, a, o.Origin)
		adoptVersion(c, &stored, x.Version)
	}
	stored.Up = stored.Up || x.Above == c.Self().Number
	stored.Down = stored.Down || (x.Down && o.Origin == c.Place().Parent)
	stored.Sharers = append(state.Without(old.Sharers, o.Origin), o.Origin)
	stored.Full = state.Without(old.Full, o.Origin)
	var to []fusion.Site
	if order > 0 || stored.Up != old.Up || stored.Down != old.Down {
		to = state.Without(state.AnnotationAudience(c, stored), o.Origin)
	}
	if senderIsBehind := order < 0; senderIsBehind {
		to = append(to, o.Origin)
	}
	saveAndSendAnnotation(c, stored, to)
	return nil
}

// auditForeignChange records who at another site has changed or deleted one of our annotations.
func auditForeignChange(c *apply.Change, old, a state.Annotation, from fusion.Site) {
	if old.Site != c.Self().Number || !old.Shown() {
		return
	}
	action := "annotation.set"
	if !a.Shown() {
		action = "annotation.delete"
	}
	c.AppendAudit(state.Audit{By: state.ForeignName(a.By, from), Action: action, Target: annotationAuditTarget(old),
		Result: "ok",
		From:   "site " + state.SiteName(from)})
}

// refuseAnnotation tells a site that our map is full. Otherwise it would take our acknowledgement for success.
func refuseAnnotation(c *apply.Change, v state.AnnotationVersion, from fusion.Site) {
	c.AppendAudit(state.Audit{By: state.ForeignName(v.Annotation.By, from), Action: "relay.refused",
		Target: annotationAuditTarget(v.Annotation), Result: "too_many_annotations", From: "site " + state.SiteName(from)})
	about := "refused " + state.AnnotationRef(v.Annotation.ID)
	o := op.Op{ID: c.OwnOpID(about, from), Type: op.AnnotationRefused, Precedence: uint8(fusion.Routine)}
	x := annotationRefusalOp{ID: v.Annotation.ID, Command: v.Command}
	c.Send(ledger.Letter{Op: o, About: about}, x, []fusion.Site{from})
}

// takeAnnotationRefusal notes that a site had no room for our latest version.
func takeAnnotationRefusal(c *apply.Change, x annotationRefusalOp, o *op.Op, _ uint64) error {
	if stored, known := kv.Get[state.StoredAnnotation](c, state.AnnotationKey(x.ID)); known &&
		stored.Latest.Command == x.Command {
		stored.Full = append(state.Without(stored.Full, o.Origin), o.Origin)
		c.Save(state.AnnotationKey(x.ID), stored)
	}
	return nil
}

// annotationBatch is how many annotations one command reads for a site that catches up.
const annotationBatch = 200

// queueAnnotations makes later commands send a site all annotations that are for it.
func queueAnnotations(c *apply.Change, s fusion.Site) {
	if s != 0 && !s.Terminal() && kv.Any(c, state.AnnotationsKey()) {
		var first fusion.ID
		c.Set(state.AnnotationCursorsKey().Site(s), first[:])
	}
}

// sendQueuedAnnotations sends the next batch to one site.
func sendQueuedAnnotations(c *apply.Change) {
	dest := state.SiteAwaitingAnnotations(c)
	if dest == 0 {
		return
	}
	cursor := state.AnnotationCursorsKey().Site(dest)
	var batch []state.StoredAnnotation
	kv.Each(c, state.AnnotationsKey(), state.AnnotationKey(kv.IDAt(c, cursor)), kv.Ascending,
		func(_ kv.Key, x state.StoredAnnotation) bool {
			batch = append(batch, x)
			return len(batch) <= annotationBatch // one more, with which the next batch begins
		})
	peer, self, parent := c.PeerOf(dest), c.Self().Number, c.Place().Parent
	for i, stored := range batch {
		if i == annotationBatch || !c.Roomy() {
			next := stored.ID()
			c.Set(cursor, next[:])
			return
		}
		if stored.IsFor(peer, self, parent) {
			annotationAgain(c, stored, dest)
		}
	}
	c.Delete(cursor)
}
