package state

import (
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
	if !c.clusterReached(annotationsSince) {
		return errNeedsUpgrade
	}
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
	if !c.clusterReached(annotationsSince) {
		return errNeedsUpgrade
	}
	if stored, known := kv.Get[storedAnnotation](c, annotationKey(x.ID)); known && stored.Latest.Command == x.Command {
		stored.Full = append(without(stored.Full, o.Origin), o.Origin)
		c.Save(annotationKey(x.ID), stored)
	}
	return nil
}
