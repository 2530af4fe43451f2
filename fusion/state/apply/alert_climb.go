package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An alert that nobody takes climbs the tree: each site asks the next one above to take it. Such a request is a "call"
// (state.AlertCall), and the site that is asked confirms it. "Sharers" are the other sites that share the alert's
// group, and "members" the sites of the tree. See Alerts in ../DESIGN.md.

// climb asks the next site above to take an alert. If a site above already has it through the alert's group,
// the first step upwards (parentStage) asks nobody, so that that site has time to take the alert.
func (c *Change) climb(a state.Alert) state.Alert {
	x := state.ClimbOf(c, a)
	aboveHasIt := a.Stage == parentStage && x.Asked != 0 && !x.Silent
	if x.Next == 0 || aboveHasIt || len(a.Calls) >= state.MaxCalls {
		return a
	}
	a.Calls, _ = addCall(a.Calls, state.AlertCall{From: c.Self().Number, To: x.Next, At: c.At()})
	c.askToTake(a, x.Next)
	if len(a.Calls) > 1 { // the new site also learns who was asked before
		c.sendCalls(a, []fusion.Site{x.Next})
	}
	return a
}

// confirmCall records that another site's op asks us to take an alert, and confirms that call. The op is mere news if
// we have asked that site, if the alert is ours, or if that site is above us and doesn't pass the alert down.
func (c *Change) confirmCall(a state.Alert, from fusion.Site) state.Alert {
	self := c.Self().Number
	asked := slices.ContainsFunc(a.Calls, func(x state.AlertCall) bool { return x.From == self && x.To == from })
	down := c.isPassedDown(a, from)
	isNewsFromAbove := slices.Contains(state.SitesAbove(c, self), from) && !down
	if asked || a.Unit.Site() == self || isNewsFromAbove || c.isDirectNews(a, from) {
		return a
	}
	var isNew bool
	a.Calls, isNew = addCall(a.Calls, state.AlertCall{From: from, To: self, At: c.At(), Had: true, Down: down})
	if !isNew {
		return a
	}
	if a.State != state.AlertRaised { // it was taken before we were asked
		c.sendToAsked(a, from)
	}
	c.tellCalls(a, 0)
	return a
}

// sendToAsked sends an alert to a site that was asked to take it. The group is left out, since that site may
// not share it.
func (c *Change) sendToAsked(a state.Alert, s fusion.Site) {
	to := []fusion.Site{s}
	// s must know the unit before it can show the alert.
	if a.Unit.Site() != s {
		c.tellAnyUnit(a.Unit, uint8(fusion.Flash), to)
		c.sendPlaceholderUnit(a.Unit, to)
	}
	// An op replaces a waiting op that is about the same subject.
	about := state.AlertRef(a.ID)
	if c.SharedWith(a.Group, s) {
		about += "/up" // the op that names the group may still be waiting, and must not be replaced
	}
	a.Group = 0
	c.sendAlertAbout(a, c.AnswerID(state.AlertRef(a.ID)+" up"), about, to)
}

// spreadAlert sends an alert's new state to the sites that asked us or were asked by us, and to the sharers unless the
// news came through the group (byGroup). from is the site that told us, or 0 if the change was made here.
func (c *Change) spreadAlert(a state.Alert, from fusion.Site, byGroup bool) {
	self, sharers := c.Self().Number, c.Sharers(a.Group)
	if others := state.Without(sharers, from); !byGroup && len(others) > 0 {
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
		involved = state.Without(involved, sharers...)
	}
	if involved = state.Without(involved, from, self); len(involved) > 0 {
		a.Group = 0
		c.sendAlert(a, c.OpID(state.AlertRef(a.ID)+" up"), involved)
	}
}

// tellCalls sends an alert's calls to all sites concerned, except the one that they came from, if any.
func (c *Change) tellCalls(a state.Alert, from fusion.Site) {
	self := c.Self().Number
	to := []fusion.Site{a.Unit.Site()}
	t, far := state.TreeOf(c), state.FarSites(c)
	for _, s := range c.Sharers(a.Group) {
		if t.Within(s, self) || t.Within(self, s) || (!far.Has(s) && c.aboveOrBelow(s)) {
			to = append(to, s)
		}
	}
	for _, x := range a.Calls {
		if x.From == self || x.To == self {
			to = append(to, x.From, x.To)
		}
	}
	if to = state.Without(to, from, self); len(to) > 0 {
		c.sendCalls(a, to)
	}
}

// callsOp carries the calls of an alert. They are an op of their own, since an older site would hold back an alert with
// an unknown field until its upgrade.
type callsOp struct {
	Alert fusion.ID `cbor:"1,keyasint"`
	Calls []callOp  `cbor:"2,keyasint"`
}

type callOp struct {
	_    struct{} `cbor:",toarray"`
	From fusion.Site
	To   fusion.Site
	At   state.Millis
	Had  bool
}

func (c *Change) sendCalls(a state.Alert, to []fusion.Site) {
	x := callsOp{Alert: a.ID}
	for _, y := range a.Calls {
		x.Calls = append(x.Calls, callOp{From: y.From, To: y.To, At: y.At, Had: y.Had})
	}
	about := "calls " + a.ID.String()
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID(about), Type: op.AlertClimbed, Precedence: uint8(fusion.Immediate),
		Lifetime: c.UrgentLife(), Exercise: a.Exercise}, About: about}, x, to)
}

// takeCalls applies the calls that another site knows of. A time in the future becomes now, so that a clock
// that is ahead doesn't delay the next step.
func (c *Change) takeCalls(x callsOp, o *op.Op, _ uint64) error {
	a, there := kv.Get[state.Alert](c, table.Alert.OfID(x.Alert))
	if !there {
		return state.ErrWaits{Ref: state.AlertRef(x.Alert)} // apply the op once the alert has come
	}
	from := o.Origin
	concerned := c.aboveOrBelow(from) || a.CallsInvolve(from) || a.Unit.Site() == from || c.mayHaveHosted(a, from)
	if !concerned {
		return fusion.E(fusion.NotAllowed, "not_concerned", "site %d has nothing to do with alert %s", from, a.ID)
	}
	if len(x.Calls) > state.MaxCalls {
		return refuse.Bad("bad_calls", "at most %d sites are asked to take an alert", state.MaxCalls)
	}
	before, changed := a, false
	for _, y := range x.Calls {
		if !y.From.Valid() || !y.To.Valid() || y.At <= 0 {
			return refuse.Bad("bad_calls", "site %d cannot have asked site %d", y.From, y.To)
		}
		var isNew bool
		a.Calls, isNew = addCall(a.Calls, state.AlertCall{From: y.From, To: y.To, At: min(y.At, c.At()), Had: y.Had,
			Down: c.goesDown(y.From, y.To)})
		changed = changed || isNew
	}
	if !changed {
		return nil
	}
	a = c.followCalls(before, a)
	c.answerWokenCopies(before, a)
	c.saveAlert(a)
	// In the tree, a mere sharer doesn't pass calls on, or all sharers would write to the site that is in trouble.
	if self := c.Self().Number; state.EscalatesAt(c, a, self) || !state.TreeOf(c).Members.Has(a.Unit.Site()) {
		c.tellCalls(a, from)
	}
	return nil
}

// addCall adds a call or its confirmation, and reports whether that was new.
func addCall(all []state.AlertCall, x state.AlertCall) ([]state.AlertCall, bool) {
	all = slices.Clone(all)
	for i, y := range all {
		if y.From == x.From && y.To == x.To {
			all[i].Had = y.Had || x.Had
			return all, x.Had && !y.Had
		}
	}
	if len(all) >= state.MaxCalls {
		return all, false
	}
	all = append(all, x)
	slices.SortStableFunc(all, func(a, b state.AlertCall) int { return cmp.Compare(a.At, b.At) })
	return all, true
}

// callsAgain repeats an alert's calls when a site has lost them. They go to all sites concerned.
func (c *Change) callsAgain(a state.Alert, _ fusion.Site) { c.tellCalls(a, 0) }

// News of an alert follows its calls from site to site, and would stop at a site that has died. So in a tree, every
// asked site is also told directly: by the unit's own site, and by the site that takes or ends the alert.

// askedByOthers is askedMembers for one of our own alerts, and empty for any other.
func (c *Change) askedByOthers(a state.Alert) []fusion.Site {
	if a.Unit.Site() != c.Self().Number {
		return nil
	}
	return c.askedMembers(a)
}

// askedMembers lists the members that other sites have asked to take an alert.
func (c *Change) askedMembers(a state.Alert) []fusion.Site {
	self := c.Self().Number
	if len(a.Calls) == 0 {
		return nil
	}
	var asked tree.Set
	for _, x := range a.Calls {
		if x.From != self && x.To != self {
			asked.Add(x.To)
		}
	}
	return asked.And(state.TreeOf(c).Members).List()
}

func hasConfirmedCall(a state.Alert, s fusion.Site) bool {
	return slices.ContainsFunc(a.Calls, func(x state.AlertCall) bool { return x.To == s && x.Had })
}

// isDirectNews reports whether a site's op only keeps us up to date, and is no further call.
func (c *Change) isDirectNews(a state.Alert, from fusion.Site) bool {
	return from == a.Unit.Site() && hasConfirmedCall(a, c.Self().Number) && state.TreeOf(c).Members.Has(from)
}

// followCalls sends the latest state of one of our alerts to the sites that others have newly asked to take it. Once
// such a site has confirmed one call, all calls to it count as confirmed.
func (c *Change) followCalls(before, a state.Alert) state.Alert {
	for _, s := range c.askedByOthers(a) {
		if hasNews := len(a.Gathered) > 0 || a.State != state.AlertRaised; hasNews && !before.CallsInvolve(s) {
			c.sendToAsked(a, s)
		}
		for i, x := range a.Calls {
			a.Calls[i].Had = x.Had || (x.To == s && hasConfirmedCall(a, s))
		}
	}
	return a
}

// lacksLatestPress reports whether a member's op about one of our alerts has an outdated text or place.
func (c *Change) lacksLatestPress(a state.Alert, x state.AlertOp, from fusion.Site) bool {
	a.Text = addLines(x.Text, a.Text) // after our restore, the op may have lines that we lost
	return len(a.Gathered) > 0 && state.TreeOf(c).Members.Has(from) &&
		!sameTextAndPlace(a, state.Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon})
}

// tellsOutcome reports whether a member's op only says that an alert for which we were asked is taken or cleared.
func (c *Change) tellsOutcome(a state.Alert, x state.AlertOp, from fusion.Site) bool {
	takenOrCleared := x.AckedAt != 0 || x.ClearedAt != 0
	return takenOrCleared && hasConfirmedCall(a, c.Self().Number) && state.TreeOf(c).Members.Has(from)
}

// returnAlerts sends a site below us its open alerts after it was restored from a backup, which may lack them.
func (c *Change) returnAlerts(s fusion.Site) {
	if !slices.Contains(state.SitesAbove(c, s), c.Self().Number) {
		return
	}
	for _, a := range state.OpenAlerts(c) {
		if (a.Unit.Site() != s && !a.CallsInvolve(s)) || !c.Roomy() {
			continue
		}
		c.sendToAsked(a, s)
		c.sendCalls(a, []fusion.Site{s})
	}
}

// isReturnedAlert reports whether a site above gives us one of our own alerts back after a restore.
func (c *Change) isReturnedAlert(x state.AlertOp, from fusion.Site) bool {
	self := c.Self().Number
	return x.Unit.Site() == self && x.ClearedAt == 0 && c.AwaitsReturns(from) &&
		slices.Contains(state.SitesAbove(c, self), from)
}

// takeLostPresses restores the text and place of our open alert from x, which a site above returns after our restore.
func (c *Change) takeLostPresses(a state.Alert, x state.AlertOp, from fusion.Site) state.Alert {
	restore := c.LastRestore()
	above := state.Alert{Text: x.Text, Lat: x.Lat, Lon: x.Lon}.Mended()
	if a.State == state.AlertCleared || a.Raised >= restore.At {
		return a
	}
	if a.Pressed >= restore.At { // pressed again since the restore, so our place is the newer one
		a.Text = addLines(above.Text, a.Text)
		if a.State == state.AlertRaised && !sameTextAndPlace(a, above) { // we may have forgotten that we had asked that site
			c.sendToAsked(a, from)
		}
		return a
	}
	if isOlder := above.Text != a.Text && strings.HasPrefix(a.Text, above.Text); isOlder {
		return a
	}
	// If the texts are equal, the returned place is known to be newer only if we have seen no further press.
	if above.Lat != nil && (above.Text != a.Text || a.Presses == 0) {
		a.Lat, a.Lon = above.Lat, above.Lon
	}
	a.Text = addLines(a.Text, above.Text)
	return a
}

func (c *Change) aboveOrBelow(s fusion.Site) bool {
	self := c.Self().Number
	return slices.Contains(state.SitesAbove(c, self), s) || slices.Contains(state.SitesAbove(c, s), self)
}

// MayIntroduce reports whether sender may tell us of unknown units that belong to the site home. That site must be
// unknown here, or lie below the sender and still be enrolled.
func (c *Change) MayIntroduce(sender, home fusion.Site) bool {
	if sender.Terminal() || home == c.Self().Number {
		return false
	}
	p := c.PeerOf(home)
	unknown := p.Site == 0
	return unknown || (p.Enrolled() && slices.Contains(state.SitesAbove(c, home), sender))
}
