package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// An alert that nobody takes climbs the tree of sites: see Alerts in DESIGN.md. In this file a call is an
// AlertCall, not a telephone call. A sharer is a site that shares the alert's group, and so gets the alert
// without being asked.

const (
	maxAbove = 8  // levels of the tree above a site
	maxCalls = 32 // calls of one alert
)

// AlertCall records that one site asked another to take an alert.
type AlertCall struct {
	From fusion.Site `json:"from"`          // the site that asked
	To   fusion.Site `json:"to"`            // the site that was asked
	At   Millis      `json:"at"`            // when it asked
	Had  bool        `json:"had,omitempty"` // To has confirmed that it has the alert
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

// callsOp carries the calls of an alert. They travel beside the alert, not in it: a site of an older version
// must learn of an emergency without waiting for its upgrade.
type callsOp struct {
	Alert fusion.ID `cbor:"1,keyasint"`
	Calls []callOp  `cbor:"2,keyasint"`
}

type callOp struct {
	_    struct{} `cbor:",toarray"`
	From fusion.Site
	To   fusion.Site
	At   Millis
	Had  bool
}

// Climbs lists the open alerts with their next steps.
func (v *View) Climbs() ([]Climb, error) {
	return kv.Ask(v.r, func(r kv.Source) []Climb {
		out := []Climb{}
		for _, a := range openAlerts(r) {
			x := Climb{Alert: a}
			if a.State == AlertRaised {
				x = climbOf(r, a)
				x.LeftToParent = isLeftToParent(r, a)
			}
			out = append(out, x)
		}
		return out
	})
}

func isLeftToParent(r kv.Source, a Alert) bool {
	self, _ := kv.Get[Site](r, tSite.Key())
	above, next := sitesAbove(r, self.Number), routesOf(r).Next
	for len(above) > 1 && slices.Contains(above[1:], next.Get(above[0])) { // that site stands in for a silent parent
		above = above[1:]
	}
	if len(above) == 0 || !thinNeighbours(r, self.Number).Has(above[0]) {
		return false
	}
	parent := above[0]
	hasOtherWay := func(s fusion.Site) bool { return next.Get(s) != parent || kv.Has(r, tPeer.OfSite(s)) }
	getsIt := a.callsInvolve(parent) || (a.Unit.Site() == self.Number && sharedBy(r, a.Group, parent))
	return getsIt && !slices.ContainsFunc(above[1:], hasOtherWay)
}

// climbOf finds the site to ask next: the nearest one above all those that have the alert, unless this site
// has already asked it.
func climbOf(r kv.Source, a Alert) Climb {
	x := Climb{Alert: a}
	self, _ := kv.Get[Site](r, tSite.Key())
	if !escalatesAt(r, a, self.Number) {
		return x
	}
	for _, s := range sitesAbove(r, self.Number) {
		p := peerOf(r, s)
		call := bestCallTo(r, a, s)
		switch {
		case call.Had: // s has the alert, so only sites above s remain to be asked
			x.Next, x.Asked, x.Silent = 0, call.At, false
		case x.Next == 0 && p.enrolled(): // no nearer site is next, and s can be asked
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

// escalatesAt reports whether a site escalates an alert further: the unit's own site, each site that was
// asked, and those above the unit's site. A site that only shares the alert's group doesn't, since the sites
// above it aren't the unit's.
func escalatesAt(r kv.Source, a Alert, self fusion.Site) bool {
	return a.Unit.Site() == self || slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return x.To == self }) ||
		slices.Contains(sitesAbove(r, a.Unit.Site()), self)
}

// bestCallTo returns the call that asked a site to take an alert. It prefers a confirmed call, then our own.
// A site that got the alert through its group counts as having confirmed.
func bestCallTo(r kv.Source, a Alert, s fusion.Site) (best AlertCall) {
	self, _ := kv.Get[Site](r, tSite.Key())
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

// gotThroughGroup reports whether a site that shares an alert's group has the alert from there. Only the unit's own
// site can tell: it sends to each sharer itself, and may not have enrolled that one, or be cut off from it.
func gotThroughGroup(r kv.Source, a Alert, self, s fusion.Site) bool {
	if !sharedBy(r, a.Group, s) || owes(r, s, alertRef(a.ID)) {
		return false // s is no sharer, or we still owe it the alert
	}
	p := peerOf(r, s)
	return a.Unit.Site() == self && p.enrolled()
}

// sitesAbove lists the sites above a site, the nearest first, as far as the tree is known here.
func sitesAbove(r kv.Source, s fusion.Site) (out []fusion.Site) {
	self, _ := kv.Get[Site](r, tSite.Key())
	place, _ := kv.Get[SitePlace](r, placeKey())
	parents := treeOf(r).Parents
	for len(out) < maxAbove {
		next := place.Parent
		if s != self.Number {
			p, _ := kv.Get[Peer](r, tPeer.OfSite(s))
			next = cmp.Or(parents.Get(s), p.Parent)
		}
		if next == 0 || next == s || slices.Contains(out, next) {
			break // at the top, or the sites disagree about the tree
		}
		out, s = append(out, next), next
	}
	return out
}

// aboveOrBelow reports whether this site is above or below another one.
func (c *change) aboveOrBelow(s fusion.Site) bool {
	self := c.self().Number
	return slices.Contains(sitesAbove(c, self), s) || slices.Contains(sitesAbove(c, s), self)
}

// mayIntroduce reports whether the sender may introduce unknown units of their home site. That site must lie
// below the sender in the tree, or be unknown. Nobody may speak for a site that was cut out.
func (c *change) mayIntroduce(sender, home fusion.Site) bool {
	if sender.Terminal() || home == c.self().Number {
		return false
	}
	p := c.peerOf(home)
	unknown := p.Site == 0
	return unknown || (p.enrolled() && slices.Contains(sitesAbove(c, home), sender))
}

// callsInvolve reports whether a site has asked for an alert to be taken, or was asked.
func (a Alert) callsInvolve(s fusion.Site) bool {
	return slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return x.From == s || x.To == s })
}

// climb asks the next site above to take an alert. If a site above already has it through the alert's group,
// the first step upwards (parentStage) asks nobody, so that that site has time to take the alert.
func (c *change) climb(a Alert) Alert {
	x := climbOf(c, a)
	aboveHasIt := a.Stage == parentStage && x.Asked != 0 && !x.Silent
	if x.Next == 0 || aboveHasIt || len(a.Calls) >= maxCalls {
		return a
	}
	a.Calls, _ = addCall(a.Calls, AlertCall{From: c.self().Number, To: x.Next, At: c.at()})
	c.askToTake(a, x.Next)
	if len(a.Calls) > 1 { // the new site also learns who was asked before
		c.sendCalls(a, []fusion.Site{x.Next})
	}
	return a
}

// confirmCall records that another site asks this one to take an alert, and confirms it. If that site is
// above us, or was asked by us, its message only reports the alert's state.
func (c *change) confirmCall(a Alert, from fusion.Site) Alert {
	self := c.self().Number
	asked := slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return x.From == self && x.To == from })
	if asked || a.Unit.Site() == self || slices.Contains(sitesAbove(c, self), from) || c.isDirectNews(a, from) {
		return a
	}
	var isNew bool
	a.Calls, isNew = addCall(a.Calls, AlertCall{From: from, To: self, At: c.at(), Had: true})
	if !isNew {
		return a
	}
	if a.State != AlertRaised { // it was taken before we were asked
		c.sendToAsked(a, from)
	}
	c.tellCalls(a, 0)
	return a
}

// sendToAsked sends an alert to a site that was asked to take it. The group is left out, since that site may
// not share it.
func (c *change) sendToAsked(a Alert, s fusion.Site) {
	to := []fusion.Site{s}
	// s must know the unit before it can show the alert.
	if a.Unit.Site() != s {
		c.tellAnyUnit(a.Unit, uint8(fusion.Flash), to)
		c.sendPlaceholderUnit(a.Unit, to)
	}
	// An op replaces a waiting op that is about the same subject.
	about := alertRef(a.ID)
	if c.sharedWith(a.Group, s) {
		about += "/up" // the op that names the group may still be waiting, and must not be replaced
	}
	a.Group = 0
	c.sendAlertAbout(a, c.answerID(alertRef(a.ID)+" up"), about, to)
}

// spreadAlert sends an alert's new state to the sites that asked this site or were asked by it. It also goes
// to the sharers, unless byGroup says that it came through the group, so they have it already. from is the
// site that told us, or 0 if the change was made here.
func (c *change) spreadAlert(a Alert, from fusion.Site, byGroup bool) {
	self, sharers := c.self().Number, c.sharers(a.Group)
	if others := without(sharers, from); !byGroup && len(others) > 0 {
		c.tellAlert(a, self, others)
	}
	involved := c.askedByOthers(a)
	if from == 0 {
		involved = append(involved, c.askedMembers(a)...)
	}
	if a.Group == 0 {
		involved = append(involved, a.Unit.Site())
	}
	for _, x := range a.Calls {
		if x.From == self {
			involved = append(involved, x.To)
		}
		if x.To == self {
			involved = append(involved, x.From)
		}
	}
	// Leave out the sharers, which were told above. But if the news came through the group, keep them: a
	// sharer that we asked may not hear from the sender.
	if !byGroup {
		involved = without(involved, sharers...)
	}
	if involved = without(involved, from, self); len(involved) > 0 {
		a.Group = 0
		c.sendAlert(a, c.opID(alertRef(a.ID)+" up"), involved)
	}
}

// tellCalls sends the calls of an alert to all sites concerned, except the site that they came from (0:
// none).
func (c *change) tellCalls(a Alert, from fusion.Site) {
	self := c.self().Number
	to := []fusion.Site{a.Unit.Site()}
	t, far := treeOf(c), farSites(c)
	for _, s := range c.sharers(a.Group) {
		if t.Within(s, self) || t.Within(self, s) || (!far.Has(s) && c.aboveOrBelow(s)) {
			to = append(to, s)
		}
	}
	for _, x := range a.Calls {
		if x.From == self || x.To == self {
			to = append(to, x.From, x.To)
		}
	}
	if to = without(to, from, self); len(to) > 0 {
		c.sendCalls(a, to)
	}
}

func (c *change) sendCalls(a Alert, to []fusion.Site) {
	x := callsOp{Alert: a.ID}
	for _, y := range a.Calls {
		x.Calls = append(x.Calls, callOp{From: y.From, To: y.To, At: y.At, Had: y.Had})
	}
	about := "calls " + a.ID.String()
	c.send(ledger.Letter{Op: op.Op{ID: c.opID(about), Type: op.AlertClimbed, Precedence: uint8(fusion.Immediate),
		Lifetime: c.urgentLife(), Exercise: a.Exercise}, About: about}, x, to)
}

// takeCalls applies the calls that another site knows of. A time in the future becomes now, so that a clock
// that is ahead doesn't delay the next step.
func (c *change) takeCalls(x callsOp, o *op.Op, _ uint64) error {
	a, there := kv.Get[Alert](c, tAlert.OfID(x.Alert))
	if !there {
		return errWaits{alertRef(x.Alert)} // apply the op once the alert has come
	}
	if !c.aboveOrBelow(o.Origin) && !a.callsInvolve(o.Origin) && a.Unit.Site() != o.Origin && !c.mayHaveHosted(a, o.Origin) {
		return fusion.E(fusion.NotAllowed, "not_concerned", "site %d has nothing to do with alert %s", o.Origin, a.ID)
	}
	if len(x.Calls) > maxCalls {
		return bad("bad_calls", "at most %d sites are asked to take an alert", maxCalls)
	}
	before, changed := a, false
	for _, y := range x.Calls {
		if !y.From.Valid() || !y.To.Valid() || y.At <= 0 {
			return bad("bad_calls", "site %d cannot have asked site %d", y.From, y.To)
		}
		var isNew bool
		a.Calls, isNew = addCall(a.Calls, AlertCall{From: y.From, To: y.To, At: min(y.At, c.at()), Had: y.Had})
		changed = changed || isNew
	}
	if !changed {
		return nil
	}
	a = c.followCalls(before, a)
	c.answerWokenCopies(before, a)
	c.saveAlert(a)
	// In the tree, every sharer would otherwise write to the site that is in trouble.
	if self := c.self().Number; escalatesAt(c, a, self) || !treeOf(c).Members.Has(a.Unit.Site()) {
		c.tellCalls(a, o.Origin)
	}
	return nil
}

// addCall adds a call or its confirmation, and reports whether that was new.
func addCall(all []AlertCall, x AlertCall) ([]AlertCall, bool) {
	all = slices.Clone(all)
	for i, y := range all {
		if y.From == x.From && y.To == x.To {
			all[i].Had = y.Had || x.Had
			return all, x.Had && !y.Had
		}
	}
	if len(all) >= maxCalls {
		return all, false
	}
	all = append(all, x)
	slices.SortStableFunc(all, func(a, b AlertCall) int { return cmp.Compare(a.At, b.At) })
	return all, true
}

// callsAgain repeats an alert's calls when a site has lost them. They go to all sites concerned.
func (c *change) callsAgain(a Alert, _ fusion.Site) { c.tellCalls(a, 0) }

// News of an alert follows its calls from site to site, and would stop at one that has died. So in a tree, the unit's
// own site also tells each site that was asked, and so does the site that takes or ends it.

// askedByOthers lists the members of the tree that other sites have asked to take one of our alerts.
func (c *change) askedByOthers(a Alert) []fusion.Site {
	if a.Unit.Site() != c.self().Number {
		return nil
	}
	return c.askedMembers(a)
}

// askedMembers is askedByOthers for the alert of any site.
func (c *change) askedMembers(a Alert) []fusion.Site {
	self := c.self().Number
	if len(a.Calls) == 0 {
		return nil
	}
	var asked tree.Set
	for _, x := range a.Calls {
		if x.From != self && x.To != self {
			asked.Add(x.To)
		}
	}
	return asked.And(treeOf(c).Members).List()
}

// hadBy reports whether a site has confirmed any call.
func (a Alert) hadBy(s fusion.Site) bool {
	return slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return x.To == s && x.Had })
}

// isDirectNews reports whether a site's op only keeps us up to date, and is no further call.
func (c *change) isDirectNews(a Alert, from fusion.Site) bool {
	return from == a.Unit.Site() && a.hadBy(c.self().Number) && treeOf(c).Members.Has(from)
}

// followCalls is for one of our alerts whose calls have changed. A site that was asked may lack its latest news, and
// takes a call of ours for such news.
func (c *change) followCalls(before, a Alert) Alert {
	for _, s := range c.askedByOthers(a) {
		if hasNews := len(a.Gathered) > 0 || a.State != AlertRaised; hasNews && !before.callsInvolve(s) {
			c.sendToAsked(a, s)
		}
		for i, x := range a.Calls {
			a.Calls[i].Had = x.Had || (x.To == s && a.hadBy(s))
		}
	}
	return a
}

// lacksLatestPress reports whether a member's op about one of our alerts has an outdated text or place.
func (c *change) lacksLatestPress(a Alert, x alertOp, from fusion.Site) bool {
	a.Text = addLines(x.Text, a.Text) // it may have more lines than we, after our restore
	return len(a.Gathered) > 0 && treeOf(c).Members.Has(from) &&
		!a.sameTextAndPlace(Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon})
}

// tellsOutcome reports whether a member only says that an alert, for which another site has asked us, is dealt with.
func (c *change) tellsOutcome(a Alert, x alertOp, from fusion.Site) bool {
	return (x.AckedAt != 0 || x.ClearedAt != 0) && a.hadBy(c.self().Number) && treeOf(c).Members.Has(from)
}

// returnAlerts gives a restored site below us its open alerts back. Its desk may have taken them, and forgotten it.
func (c *change) returnAlerts(s fusion.Site) {
	if !slices.Contains(sitesAbove(c, s), c.self().Number) {
		return
	}
	for _, a := range openAlerts(c) {
		if (a.Unit.Site() != s && !a.callsInvolve(s)) || !c.Roomy() {
			continue
		}
		c.sendToAsked(a, s)
		c.sendCalls(a, []fusion.Site{s})
	}
}

// isReturnedAlert reports whether a site above gives us one of our own alerts back after a restore.
func (c *change) isReturnedAlert(x alertOp, from fusion.Site) bool {
	self := c.self().Number
	return x.Unit.Site() == self && x.ClearedAt == 0 && c.awaitsReturns(from) && slices.Contains(sitesAbove(c, self), from)
}

// takeLostPresses gives one of our open alerts the words and the place that came after our backup.
func (c *change) takeLostPresses(a Alert, x alertOp, from fusion.Site) Alert {
	restore := c.lastRestore()
	above := Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon}.Mended()
	if a.State == AlertCleared || a.Raised >= restore.At {
		return a
	}
	if a.Pressed >= restore.At {
		a.Text = addLines(above.Text, a.Text)
		if a.State == AlertRaised && !a.sameTextAndPlace(above) { // we may have forgotten that we had asked that site
			c.sendToAsked(a, from)
		}
		return a
	}
	if isOlder := above.Text != a.Text && strings.HasPrefix(a.Text, above.Text); isOlder {
		return a
	}
	// Without new words, only a single press shows that our place is the older one.
	if above.Lat != nil && (above.Text != a.Text || a.Presses == 0) {
		a.Lat, a.Lon = above.Lat, above.Lon
	}
	a.Text = addLines(a.Text, above.Text)
	return a
}
