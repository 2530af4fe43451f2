package state

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file has the drawings on the map: their shapes and checks, then their stored versions, and which other sites get
// them. See "Annotations" in DESIGN.md.

// Annotation (标绘) is a point, a line, an arrow or an area that every console shows on its map.
type Annotation struct {
	ID fusion.ID `json:"id" cbor:"10,keyasint"` // chosen by the client
	AnnotationShape
	Site fusion.Site `json:"site" cbor:"11,keyasint"` // the site that made it
	By   string      `json:"by" cbor:"12,keyasint"`   // the name of the person who changed it last
	At   Millis      `json:"at" cbor:"13,keyasint"`   // when that was
	// Exercise is the exercise's name; empty: it is real.
	Exercise string `json:"exercise,omitempty" cbor:"14,keyasint,omitempty"`
	// Only lists its author, and the groups and people to whom a TAK app has sent it. Besides the duty room only they
	// see it, and it stays at this site. Empty: it is for everybody.
	Only []fusion.Number `json:"only,omitempty" cbor:"15,keyasint,omitempty"`
}

// AnnotationShape is the part of an annotation that its author chooses. It travels between sites as it is.
type AnnotationShape struct {
	Kind   string            `json:"kind" cbor:"1,keyasint"`                     // one of: point, line, arrow, area
	Points []AnnotationPoint `json:"points" cbor:"2,keyasint"`                   // its locations, in order
	Text   string            `json:"text,omitempty" cbor:"3,keyasint,omitempty"` // its label
	// A point's Symbol is one of: shelter, hazard, blocked, assembly, medical, supplies, command, landing.
	Symbol string `json:"symbol,omitempty" cbor:"4,keyasint,omitempty"`
	Colour string `json:"colour,omitempty" cbor:"5,keyasint,omitempty"` // one of: red, orange, blue, green
	// About makes a point a pin, which gives a location to "incident:<ID>", "site:<number>" or "camera:<ID>".
	About string `json:"about,omitempty" cbor:"6,keyasint,omitempty"`
	// Danger makes an area a danger zone (危险区), which raises an alert when somebody is in it.
	Danger bool `json:"danger,omitempty" cbor:"7,keyasint,omitempty"`
}

// AnnotationPoint is a location in WGS 84 degrees.
type AnnotationPoint struct {
	Lat float64 `json:"lat" cbor:"1,keyasint"` // WGS 84 degrees
	Lon float64 `json:"lon" cbor:"2,keyasint"` // WGS 84 degrees
}

// Limits of one annotation.
const (
	MaxAnnotationPoints = 500
	MaxAnnotationText   = 100 // characters
)

// MaxAnnotations limits this site's own annotations, since every console loads all. Those of all other sites together
// have the same limit again, so that no neighbour can keep our dispatchers from drawing.
const MaxAnnotations = 2000

// IsForAll is false for an annotation that only its addressees and the duty room may see.
func (a Annotation) IsForAll() bool { return len(a.Only) == 0 }

// HidesFromSome reports whether somebody who saw an earlier version may not see this one.
func (a Annotation) HidesFromSome(old Annotation) bool {
	return old.Shown() && !a.IsForAll() && (old.IsForAll() || len(Without(old.Only, a.Only...)) > 0)
}

// AnnotationChange makes an annotation, or replaces its shape.
type AnnotationChange struct {
	ID    fusion.ID       `json:"id"`
	Shape AnnotationShape `json:"shape"`
	Real  bool            `json:"real,omitempty"` // a new one is no part of the present exercise
}

// Shown is false for a deleted annotation, which has no shape.
func (a Annotation) Shown() bool { return len(a.Points) > 0 }

// ErrNoAnnotation is the refusal for an unknown or deleted annotation.
func ErrNoAnnotation(id fusion.ID) error {
	return refuse.Missing("annotation_unknown", "no annotation %s", id)
}

// Annotations lists the annotations of all sites, by ID.
func (v *View) Annotations() ([]Annotation, error) {
	stored, err := all[StoredAnnotation](v, AnnotationsKey())
	list := []Annotation{}
	for _, x := range stored {
		if a := x.Latest.Annotation; a.Shown() {
			list = append(list, a)
		}
	}
	return list, err
}

// Annotation returns an annotation.
func (v *View) Annotation(id fusion.ID) (Annotation, error) {
	stored, _, err := kv.Find[StoredAnnotation](v.r, AnnotationKey(id))
	if err == nil && !stored.Latest.Annotation.Shown() {
		return Annotation{}, ErrNoAnnotation(id)
	}
	return stored.Latest.Annotation, err
}

// AboutIncident returns the About of an incident's pin.
func AboutIncident(id fusion.ID) string { return "incident:" + id.String() }

// AboutSite returns the About of a site's pin.
func AboutSite(s fusion.Site) string { return "site:" + SiteName(s) }

// Check refuses a shape that can't be drawn, or exceeds a limit.
func (s AnnotationShape) Check() error {
	symbols := []string{"", "shelter", "hazard", "blocked", "assembly", "medical", "supplies", "command", "landing"}
	colours := []string{"", "red", "orange", "blue", "green"}
	switch {
	case !s.pointsFitKind():
		return refuse.Bad("bad_annotation_shape", "a point has 1 location, a line or an arrow 2 to %[1]d, an area 3 to %[1]d",
			MaxAnnotationPoints)
	case slices.ContainsFunc(s.Points, func(p AnnotationPoint) bool { return !p.onEarth() }):
		return refuse.Bad("bad_position", "a location is a latitude and a longitude in WGS 84 degrees")
	case !Printable(s.Text, MaxAnnotationText*utf8.UTFMax) || utf8.RuneCountInString(s.Text) > MaxAnnotationText:
		return refuse.Bad("bad_annotation_text", "the text is one line of at most %d characters", MaxAnnotationText)
	case !slices.Contains(symbols, s.Symbol), !slices.Contains(colours, s.Colour), s.Symbol != "" && s.Kind != "point":
		return refuse.Bad("bad_annotation_style", "the symbol or the colour is unknown, or the symbol is not on a point")
	case s.Danger && s.Kind != "area":
		return refuse.Bad("bad_annotation_shape", "only an area can be a danger zone")
	case s.About != "" && (s.Kind != "point" || !validAbout(s.About)):
		return refuse.Bad("bad_annotation_about", "a pin is a point about incident:<ID>, site:<number> or camera:<ID>")
	}
	return nil
}

// onEarth is false for NaN too.
func (p AnnotationPoint) onEarth() bool { return math.Abs(p.Lat) <= 90 && math.Abs(p.Lon) <= 180 }

func (s AnnotationShape) pointsFitKind() bool {
	n := len(s.Points)
	switch s.Kind {
	case "point":
		return n == 1
	case "line", "arrow":
		return n >= 2 && n <= MaxAnnotationPoints
	case "area":
		return n >= 3 && n <= MaxAnnotationPoints
	}
	return false
}

// validAbout accepts one spelling for each thing, since clients compare the texts.
func validAbout(about string) bool {
	switch kind, name, _ := strings.Cut(about, ":"); kind {
	case "incident", "camera":
		id, err := fusion.ParseID(name)
		return err == nil && !id.IsZero() && id.String() == name
	case "site":
		n, err := strconv.Atoi(name)
		return err == nil && n >= 1 && n <= int(fusion.MaxSite) && strconv.Itoa(n) == name
	}
	return false
}

// Incident returns the incident whose pin this is, if any.
func (s AnnotationShape) Incident() (id fusion.ID, pinned bool) {
	name, pinned := strings.CutPrefix(s.About, "incident:")
	id, _ = fusion.ParseID(name) // Check has read it
	return id, pinned
}

// StoredAnnotation is an annotation, maybe a deleted one, with the sites that must learn of its changes.
type StoredAnnotation struct {
	Latest   AnnotationVersion `cbor:"1,keyasint"`
	Up       bool              `cbor:"2,keyasint,omitempty"` // it goes to the site above
	Down     bool              `cbor:"3,keyasint,omitempty"` // it goes to the sites below
	Sharers  []fusion.Site     `cbor:"4,keyasint,omitempty"` // the sites that it was sent to, or came from
	Full     []fusion.Site     `cbor:"5,keyasint,omitempty"` // those of them that refused it, since their map is full
	Adopted  Millis            `cbor:"6,keyasint"`           // when this site got Latest
	MadeHere bool              `cbor:"7,keyasint,omitempty"` // Latest or an earlier version names this site
	WasZone  bool              `cbor:"8,keyasint,omitempty"` // an earlier version was a danger zone
	Sketched []fusion.Site     `cbor:"9,keyasint,omitempty"` // the sites that were sent a rough outline of Latest
}

func (s StoredAnnotation) ID() fusion.ID { return s.Latest.Annotation.ID }

// AnnotationVersion is an annotation after one change. All sites keep the greatest version.
type AnnotationVersion struct {
	Annotation Annotation `cbor:"1,keyasint"`
	// Order is the time of the change, but greater than that of the replaced version, whatever the clocks say.
	Order   Millis    `cbor:"2,keyasint"`
	Command fusion.ID `cbor:"3,keyasint"` // decides between equal times
}

// Compare orders versions. The greater one wins.
func (v AnnotationVersion) Compare(other AnnotationVersion) int {
	return cmp.Or(cmp.Compare(v.Order, other.Order), bytes.Compare(v.Command[:], other.Command[:]))
}

// IsFor reports whether we send an annotation to a peer. Ours go to all peers, and those of other sites only onwards,
// up or down the tree. Its Sharers get every change. Field terminals get none.
func (s StoredAnnotation) IsFor(p Peer, self, parent fusion.Site) bool {
	a := s.Latest.Annotation
	inReach := a.Site == self || (s.Up && p.Site == parent) || (s.Down && p.Parent == self)
	return p.Enrolled() && !p.Site.Terminal() && ((inReach && a.IsForAll()) || slices.Contains(s.Sharers, p.Site))
}

// AnnotationAudience lists the enrolled sites that get an annotation from us.
func AnnotationAudience(r kv.Source, stored StoredAnnotation) (sites []fusion.Site) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	place, _ := kv.Get[SitePlace](r, PlaceKey())
	for _, p := range kv.List[Peer](r, table.Peer.Key()) {
		if stored.IsFor(p, self.Number, place.Parent) {
			sites = append(sites, p.Site)
		}
	}
	return sites
}

// ShowsAnnotations reports whether a site is enrolled, and known to read annotations. An older site would
// keep each change unread, until it had no room left for other ops that must wait.
func ShowsAnnotations(r kv.Source, s fusion.Site) bool {
	p, _ := kv.Get[Peer](r, table.Peer.OfSite(s))
	return p.Enrolled() && !MayRun02(r, s)
}

// SiteAwaitingAnnotations returns a site whose queued annotations can be sent now, or 0.
func SiteAwaitingAnnotations(r kv.Source) fusion.Site {
	for _, k := range kv.Keys(r, AnnotationCursorsKey(), kv.NoLimit) {
		if ShowsAnnotations(r, k.LastSite()) {
			return k.LastSite()
		}
	}
	return 0
}

// OwesAnnotation reports whether an annotation is queued for a site, or waits for its acknowledgement.
func OwesAnnotation(r kv.Source, s fusion.Site, id fusion.ID) bool {
	cursor := AnnotationCursorsKey().Site(s)
	next := kv.IDAt(r, cursor)
	queued := kv.Has(r, cursor) && bytes.Compare(next[:], id[:]) <= 0
	return queued || ledger.Waits(r, s, AnnotationRef(id))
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
	stored, err := one[StoredAnnotation](v, AnnotationKey(id), "annotation_unknown", "annotation")
	if err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) []AnnotationSite {
		list := []AnnotationSite{}
		if a := stored.Latest.Annotation; a.Shown() && !a.IsForAll() {
			return list
		}
		for _, s := range AnnotationAudience(r, stored) {
			p, _ := kv.Get[Peer](r, table.Peer.OfSite(s))
			why := stored.whyMissingAt(r, s)
			list = append(list, AnnotationSite{Site: s, Name: p.Name, Has: why == "", Why: why})
		}
		return list
	})
}

// whyMissingAt returns AnnotationSite.Why, or "" if the site has our version.
func (s StoredAnnotation) whyMissingAt(r kv.Source, site fusion.Site) string {
	switch {
	case !ShowsAnnotations(r, site):
		return "release"
	case slices.Contains(s.Full, site):
		return "full"
	case slices.Contains(s.Sketched, site) && !ledger.Waits(r, site, ZoneSketchRef(s.ID())) &&
		OwesAnnotation(r, site, s.ID()): // the outline has arrived there, and the whole zone hasn't
		return "sketch"
	case !slices.Contains(s.Sharers, site) || OwesAnnotation(r, site, s.ID()):
		return "waiting"
	}
	return ""
}

func AnnotationsKey() kv.Key            { return table.Annotation.Named("a") }
func AnnotationKey(id fusion.ID) kv.Key { return AnnotationsKey().ID(id) }

// AnnotationRef names an annotation in the ledger, as what an op is about.
func AnnotationRef(id fusion.ID) string { return "annotation " + id.String() }

// AnnotationCursorsKey is followed by a site that is being sent all annotations, and holds the next ID to send.
func AnnotationCursorsKey() kv.Key { return table.Annotation.Named("c") }
