package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An alert that nobody takes climbs the tree of sites: see Alerts in DESIGN.md. In this file a call is an
// AlertCall, not a telephone call. A sharer is a site that shares the alert's group, and so gets the alert
// without being asked.

const (
	MaxAbove = 8  // levels of the tree above a site
	MaxCalls = 32 // calls of one alert
)

// AlertCall records that one site asked another to take an alert.
type AlertCall struct {
	From fusion.Site `json:"from"`          // the site that asked
	To   fusion.Site `json:"to"`            // the site that was asked
	At   Millis      `json:"at"`            // when it asked
	Had  bool        `json:"had,omitempty"` // To has confirmed that it has the alert
	// Down says that To is the caller's own township. It helps, and leaves the escalation to From.
	Down bool `json:"down,omitempty"`
}

// Climb is an open alert with the next step of its escalation beyond this site.
type Climb struct {
	Alert
	Next   fusion.Site // site above to ask next; 0: none
	Asked  Millis      // when a site above was last asked; 0: never
	Silent bool        // that site hasn't confirmed that it has the alert
	// LeftToParent says that the parent gets the alert by a thin link, which every further call would have to share.
	LeftToParent bool
}

// Climbs lists the open alerts with their next steps.
func (v *View) Climbs() ([]Climb, error) {
	return kv.Ask(v.r, func(r kv.Source) []Climb {
		out := []Climb{}
		for _, a := range OpenAlerts(r) {
			x := Climb{Alert: a}
			if a.State == AlertRaised {
				x = ClimbOf(r, a)
				x.LeftToParent = isLeftToParent(r, a)
			}
			out = append(out, x)
		}
		return out
	})
}

// isLeftToParent reports whether further escalation is left to the parent: it gets the alert over a thin link, and
// every site above it is reached only over that same link.
func isLeftToParent(r kv.Source, a Alert) bool {
	self, _ := kv.Get[Site](r, table.Site.Key())
	above, next := SitesAbove(r, self.Number), RoutesOf(r).Next
	// If the route to the parent is a detour through a higher site, that site takes the parent's place.
	for len(above) > 1 && slices.Contains(above[1:], next.Get(above[0])) {
		above = above[1:]
	}
	if len(above) == 0 || !ThinNeighbours(r, self.Number).Has(above[0]) {
		return false
	}
	parent := above[0]
	hasOtherWay := func(s fusion.Site) bool { return next.Get(s) != parent || kv.Has(r, table.Peer.OfSite(s)) }
	parentGetsAlert := a.CallsInvolve(parent) || (a.Unit.Site() == self.Number && SharedBy(r, a.Group, parent))
	return parentGetsAlert && !slices.ContainsFunc(above[1:], hasOtherWay)
}

// ClimbOf finds the site to ask next: the nearest one above all those that have the alert, unless this site
// has already asked it.
func ClimbOf(r kv.Source, a Alert) Climb {
	x := Climb{Alert: a}
	self, _ := kv.Get[Site](r, table.Site.Key())
	if !EscalatesAt(r, a, self.Number) {
		return x
	}
	for _, s := range SitesAbove(r, self.Number) {
		p := PeerOf(r, s)
		call := bestCallTo(r, a, s)
		switch {
		case call.Had: // s has the alert, so only sites above s remain to be asked
			x.Next, x.Asked, x.Silent = 0, call.At, false
		case x.Next == 0 && p.Enrolled(): // no nearer site is next, and s can be asked
			if call.From != self.Number { // we haven't asked s yet
				x.Next = s
			}
			if call.At != 0 { // s was asked, and hasn't confirmed
				x.Asked, x.Silent = call.At, true
			}
		}
	}
	return x
}

// EscalatesAt reports whether a site escalates an alert further: the unit's own site, each site that was
// asked from below, and those above the unit's site. A site that only shares the alert's group doesn't, since the
// sites above it aren't the unit's.
func EscalatesAt(r kv.Source, a Alert, self fusion.Site) bool {
	askedFromBelow := func(x AlertCall) bool { return x.To == self && !x.Down }
	return a.Unit.Site() == self || slices.ContainsFunc(a.Calls, askedFromBelow) ||
		slices.Contains(SitesAbove(r, a.Unit.Site()), self)
}

// bestCallTo returns the call that asked a site to take an alert. It prefers a confirmed call, then our own.
// A site that got the alert through its group counts as having confirmed.
func bestCallTo(r kv.Source, a Alert, s fusion.Site) (best AlertCall) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	for _, x := range a.Calls {
		firstConfirmed := x.Had && !best.Had
		oursAndAsGood := x.Had == best.Had && x.From == self.Number
		if x.To == s && (best.At == 0 || firstConfirmed || oursAndAsGood) {
			best = x
		}
	}
	if !best.Had && gotThroughGroup(r, a, self.Number, s) {
		best = AlertCall{From: a.Unit.Site(), To: s, At: cmp.Or(a.Came, a.Raised), Had: true}
	}
	return best
}

// gotThroughGroup reports whether the site s got an alert as a sharer of its group. Only the unit's own site can tell,
// since it sends to each sharer itself. A sharer that it hasn't enrolled, or can't reach, has got nothing.
func gotThroughGroup(r kv.Source, a Alert, self, s fusion.Site) bool {
	if !SharedBy(r, a.Group, s) || Owes(r, s, AlertRef(a.ID)) {
		return false // s is no sharer, or we still owe it the alert
	}
	p := PeerOf(r, s)
	return a.Unit.Site() == self && p.Enrolled()
}

// SitesAbove lists the sites above a site, the nearest first, as far as the tree is known here.
func SitesAbove(r kv.Source, s fusion.Site) (out []fusion.Site) {
	self, _ := kv.Get[Site](r, table.Site.Key())
	place, _ := kv.Get[SitePlace](r, PlaceKey())
	parents := TreeOf(r).Parents
	for len(out) < MaxAbove {
		next := place.Parent
		if s != self.Number {
			p, _ := kv.Get[Peer](r, table.Peer.OfSite(s))
			next = cmp.Or(parents.Get(s), p.Parent)
		}
		if next == 0 || next == s || slices.Contains(out, next) {
			break // at the top, or the sites disagree about the tree
		}
		out, s = append(out, next), next
	}
	return out
}

// CallsInvolve reports whether a site has asked another to take the alert, or was asked to.
func (a Alert) CallsInvolve(s fusion.Site) bool {
	return slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return x.From == s || x.To == s })
}

// HasClimbed reports whether a site above was asked to take the alert.
func (a Alert) HasClimbed() bool {
	return slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return !x.Down })
}

// Township returns the site below that was asked to take the alert, since the caller lives there. It is 0 if none was.
func (a Alert) Township() fusion.Site {
	for _, x := range a.Calls {
		if x.Down {
			return x.To
		}
	}
	return 0
}
