package apply

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file sends alerts to other sites and terminals, and applies theirs. Each op holds the alert's whole state, so
// ops may replace one another or arrive in any order. The requests to the sites above are in alert_climb.go.

// relayAlert sends a change that was made here to all sites and terminals concerned. A terminal tells only its home.
func (c *Change) relayAlert(a state.Alert) {
	if self := c.Self().Number; self.Terminal() {
		c.sendAlert(a, a.ID, []fusion.Site{self.Home()})
		return
	}
	c.alertToTerminals(a)
	const fromNoOtherSite, cameByGroup = 0, false
	c.spreadAlert(a, fromNoOtherSite, cameByGroup)
}

// tellAlert sends other sites an alert, preceded by the definition of the unit that raised it.
func (c *Change) tellAlert(a state.Alert, self fusion.Site, sites []fusion.Site) {
	c.TellUnit(a.Unit, uint8(fusion.Flash), sites)
	c.sendPlaceholderUnit(a.Unit, sites)
	id := c.OpID(state.AlertRef(a.ID))
	firstPress := a.Presses == 0
	if a.State == state.AlertRaised && a.Unit.Site() == self && firstPress {
		id = a.ID // the op that raises our own alert has the alert's ID
	}
	c.sendAlert(a, id, sites)
}

func (c *Change) sendAlert(a state.Alert, id fusion.ID, to []fusion.Site) {
	c.sendAlertAbout(a, id, state.AlertRef(a.ID), to)
}

// sendAlertAbout sends an alert in an op that replaces a waiting one about the same subject.
func (c *Change) sendAlertAbout(a state.Alert, id fusion.ID, about string, to []fusion.Site) {
	x := state.AlertOp{Alert: a.ID, Unit: a.Unit, By: a.By, Group: a.Group, Text: a.Text, Lat: a.Lat, Lon: a.Lon,
		Raised: a.Raised, AckedAt: a.AckedAt, AckedBy: a.AckedBy, AckedPos: a.AckedPos,
		ClearedAt: a.ClearedAt, ClearedBy: a.ClearedBy}
	x.Zone = c.zoneField(a, to)
	allInTree := func() bool { return len(state.Without(to, state.TreeOf(c).Members.List()...)) == 0 }
	if a.First != 0 && allInTree() {
		x.First = a.First
	}
	x.Carries = c.carriedCode(a, to)
	level := fusion.Flash
	toTerminal := len(to) == 1 && to[0].Terminal()
	toBystander := toTerminal && to[0].Unit() != a.Unit
	toRaiser := toTerminal && !toBystander
	if a.State == state.AlertCleared && toBystander {
		level = fusion.Immediate // on a thin link it must not delay an order, or the answer to the terminal's own alert
	} else if toRaiser {
		level = fusion.FlashOverride // the person who raised the alert waits for this answer
	}
	letter := ledger.Letter{About: about, Op: op.Op{ID: id, Type: op.AlertChanged, Precedence: uint8(level),
		Lifetime: c.UrgentLife(), Exercise: a.Exercise}}
	// Only members of the tree get a short text for thin links: at other sites it would replace the whole one.
	if brief := briefText(a); brief != a.Text && allInTree() {
		if a.State == state.AlertRaised {
			whole := letter
			whole.Op.ID, whole.About, whole.FastOnly = id.Derive("whole"), about+"/whole", true
			c.Send(whole, x, to) // first, since the text of a taken alert no longer changes
		}
		x.Text = brief
	}
	c.Send(letter, x, to)
	c.sendLastFix(a, id, to)
}

// takeAlert applies another site's op about an alert. The unit's own site raises it; sites that share its
// group, and sites that were asked to take it, may acknowledge and clear it. The state only advances, in
// whatever order the ops arrive.
func (c *Change) takeAlert(x state.AlertOp, o *op.Op, _ uint64) error {
	if x.Group != 0 && c.groupLost(x.Group, o.Origin) {
		x.Group = 0 // the loss of its group must not hold an alert up
	}
	if err := c.checkAlertSender(x, o.Origin); err != nil {
		return err
	}
	for _, name := range []string{x.By, x.AckedBy, x.ClearedBy} {
		if err := state.CheckLabel("name", name); err != nil {
			return err
		}
	}
	a, there := kv.Get[state.Alert](c, table.Alert.OfID(x.Alert))
	// An alert that has climbed has no group at the sites above.
	otherGroup := a.Group != x.Group && a.Group != 0 && x.Group != 0
	// To older sites, a person without a number to dial appears under another unit's number, the spokesperson's.
	otherUnit := a.Unit != x.Unit && a.Unit.Undialled() == x.Unit.Undialled()
	if there && (otherUnit || otherGroup) {
		return refuse.Conflict("other_alert", "alert %s is another one here", x.Alert)
	}
	if !there {
		var err error
		if a, err = c.newForeignAlert(x, o); err != nil {
			return err
		}
	}
	if a.Unit != x.Unit && x.Unit.Undialled() && x.Unit.Site() == o.Origin && a.Unit.Site() == o.Origin {
		a.Unit = x.Unit // before our upgrade, the alert came under the spokesperson's number
		c.saveAlert(a)
	}
	c.mergeAlert(a, there, x, o.Origin)
	return nil
}

// checkAlertSender checks that a site may send ops about an alert. If the op names a group, the site must share it.
func (c *Change) checkAlertSender(x state.AlertOp, from fusion.Site) error {
	if x.Group == 0 {
		a, there := kv.Get[state.Alert](c, table.Alert.OfID(x.Alert))
		if !there {
			return nil // newForeignAlert checks the sender of a new alert
		}
		itsOwn := x.Unit.Site() == from && (a.Unit.Site() == from || a.Unit.Undialled() == x.Unit.Undialled())
		if concerned := a.CallsInvolve(from) || itsOwn || c.aboveOrBelow(from) || c.mayHaveHosted(a, from); !concerned {
			return fusion.E(fusion.NotAllowed, "not_shared", "site %d has nothing to do with alert %s", from, x.Alert)
		}
		return nil
	}
	if !kv.Has(c, table.Group.Of(x.Group)) {
		return state.ErrWaits{Ref: GroupRef(x.Group)}
	}
	if c.SharedWith(x.Group, from) {
		return nil
	}
	if ref := c.awaitShare(x.Group, from); ref != "" {
		return state.ErrWaits{Ref: ref}
	}
	return fusion.E(fusion.NotAllowed, "not_shared", "group %s is not shared with site %d", x.Group, from)
}

// newForeignAlert makes the alert of another site's unit. The op comes from that site or, if the alert is
// climbing, from a site above it.
func (c *Change) newForeignAlert(x state.AlertOp, o *op.Op) (state.Alert, error) {
	by := state.ForeignName(x.By, o.Origin)
	returned := c.isReturnedAlert(x, o.Origin)
	if returned {
		by, _, _ = strings.Cut(x.By, "@")
	} else if x.Unit.Site() != o.Origin {
		if x.Group != 0 || !c.MayIntroduce(o.Origin, x.Unit.Site()) {
			return state.Alert{}, state.ErrWaits{Ref: state.AlertRef(x.Alert)}
		}
		by = state.QualifiedName(x.By, o.Origin)
	}
	unitless := x.Unit == state.DutyRoom(x.Unit)
	if !unitless && !returned {
		if c.AssumeSender(x.Unit, o); !kv.Has(c, table.Unit.Of(x.Unit)) {
			return state.Alert{}, state.ErrWaits{Ref: UnitRef(x.Unit)}
		}
	}
	a := state.Alert{ID: x.Alert, Unit: x.Unit, By: by, Group: x.Group, Text: x.Text, Lat: x.Lat, Lon: x.Lon,
		State: state.AlertRaised, Raised: x.Raised, Exercise: o.Exercise, Came: c.At(), Carries: x.Carried()}
	a = a.Mended()                        // repair bad fields instead of refusing an emergency
	if a.Unit == state.DutyRoom(a.Unit) { // nothing turns a person's call for help into a zone's alert
		a.Zone = x.Zone
	}
	if a.ID.IsZero() || a.Raised <= 0 {
		return a, refuse.Bad("bad_alert", "an alert has an ID and a time")
	}
	if err := c.checkAlertLimit(o.Origin, a.Unit); err != nil {
		return a, err
	}
	c.Set(table.AlertTime.At(int64(a.Raised), a.ID), kv.Present)
	c.Set(table.AlertOpen.OfID(a.ID), kv.Present)
	return a, nil
}

// A faulty or compromised site must not drown the others. So once it has caused MaxAlerts open alerts here, only
// a unit's first one is accepted, up to maxFirstAlerts.
const maxFirstAlerts = 2000

func (c *Change) checkAlertLimit(from fusion.Site, unit fusion.Number) error {
	found := kv.Keys(c, table.AlertOpen.Key(), kv.NoLimit)
	if len(found) < state.MaxAlerts {
		return nil
	}
	openFromSite, firstOfUnit := 0, true
	for _, k := range found {
		a, _ := kv.Get[state.Alert](c, table.Alert.OfID(k.LastID()))
		if a.Unit.Site() == from || slices.ContainsFunc(a.Calls, func(x state.AlertCall) bool { return x.From == from }) {
			openFromSite++
		}
		firstOfUnit = firstOfUnit && a.Unit != unit
	}
	if openFromSite >= maxFirstAlerts || (openFromSite >= state.MaxAlerts && !firstOfUnit) {
		return fusion.E(fusion.Full, "too_many_alerts", "%d alerts that site %d told of are open", openFromSite, from)
	}
	return nil
}

// mergeAlert applies an op to an alert, and passes on what it changes.
func (c *Change) mergeAlert(a state.Alert, known bool, x state.AlertOp, from fusion.Site) {
	before := a
	self := c.Self()
	if a.First == 0 && 0 < x.First && x.First < a.Raised {
		a.First = x.First
	}
	// If people at two sites have taken or cleared the alert, the earlier one counts.
	if actedFirst(x.AckedAt, state.QualifiedName(x.AckedBy, from), a.AckedAt, state.QualifiedName(a.AckedBy, self.Number)) {
		a.AckedAt, a.AckedBy, a.AckedPos = x.AckedAt, state.QualifiedName(x.AckedBy, from), x.AckedPos
		if a.State == state.AlertRaised {
			a.State = state.AlertAcknowledged
		}
	}
	if actedFirst(x.ClearedAt, state.QualifiedName(x.ClearedBy, from), a.ClearedAt,
		state.QualifiedName(a.ClearedBy, self.Number)) {
		a.State, a.ClearedAt, a.ClearedBy = state.AlertCleared, x.ClearedAt, state.QualifiedName(x.ClearedBy, from)
		c.Delete(table.AlertOpen.OfID(a.ID))
	}
	atTerminal := c.IsTerminal()
	cameByGroup := x.Group != 0
	if !atTerminal && !cameByGroup && !c.tellsOutcome(a, x, from) {
		a = c.confirmCall(a, from)
	}
	if !atTerminal {
		a = c.takePress(a, x, from)
	}
	if a.Group == 0 && a.Unit.Site() == from {
		a.Group = x.Group // the alert has climbed here before the op that names its group came
	}
	outcomeChanged := !known || a.Outcome() != before.Outcome()
	if !outcomeChanged && !atTerminal && a.Group != before.Group {
		c.alertToTerminals(a)
	}
	if outcomeChanged && !atTerminal {
		c.alertToTerminals(a)
		if known {
			c.spreadAlert(a, from, cameByGroup)
		}
	}
	detailsChanged := a.Group != before.Group || a.First != before.First || !sameTextAndPlace(a, before)
	if outcomeChanged || detailsChanged || !slices.Equal(a.Calls, before.Calls) {
		c.saveAlert(a)
	}
	if !known && !atTerminal && a.State == state.AlertRaised {
		previous := c.predecessorOf(a)
		c.repeatCalls(a, previous) // tell the sites above that had it
		c.keepHelpers(previous.ID, a.ID)
	}
	c.keepLaterPress(before, a, c.lacksLatestPress(before, x, from))
}

// actedFirst compares two people who did the same at different sites; a time of 0 means not done. The names
// break a tie, so that all sites name the same person.
func actedFirst(at state.Millis, by string, otherAt state.Millis, otherBy string) bool {
	return at > 0 && (otherAt == 0 || at < otherAt || (at == otherAt && by < otherBy))
}

// alertAgain sends an alert again to a site that shares its group, or that was asked to take it.
func (c *Change) alertAgain(a state.Alert, dest fusion.Site) {
	self := c.Self().Number
	switch {
	case self.Terminal():
		c.sendAlert(a, a.ID, []fusion.Site{dest})
	case c.SharedWith(a.Group, dest):
		c.tellAlert(a, self, []fusion.Site{dest})
	case a.CallsInvolve(dest) || a.Unit.Site() == dest:
		c.sendToAsked(a, dest)
	}
}

// sendPlaceholderUnit sends other sites a made-up unit if an alert's unit doesn't exist here. They would otherwise wait
// for the unit, and never show its alert.
func (c *Change) sendPlaceholderUnit(n fusion.Number, sites []fusion.Site) {
	if n.Site() != c.Self().Number || n == state.DutyRoom(n) || kv.Has(c, table.Unit.Of(n)) {
		return
	}
	var need []fusion.Site
	toldFar := c.farUnit(n).Ever
	for _, s := range sites {
		if !toldFar.Has(s) && !kv.Has(c, toldKey(n).Site(s)) { // the site wasn't told of this unit yet
			need = append(need, s)
		}
	}
	c.sendUnit(state.Unit{Number: n, Name: n.String(), Kind: state.PersonUnit}, uint8(fusion.Flash), need)
}

// groupLost reports whether a group has ended here, or is no longer shared with a site. That site may not know
// it yet.
func (c *Change) groupLost(group fusion.Number, s fusion.Site) bool {
	if kv.Has(c, table.Group.Of(group)) {
		// awaitShare returns "" if no announcement that the site shares the group is to be expected.
		return !c.SharedWith(group, s) && c.awaitShare(group, s) == ""
	}
	copied, _ := kv.Get[CopyOf](c, table.Copy.Of(group))
	return copied.Gone || group.Site() == c.Self().Number
}

// raiseWithoutGroup raises a terminal's alert again after an older home site has refused it for its group.
func (c *Change) raiseWithoutGroup(refused fusion.ID) {
	old, there := kv.Get[state.Alert](c, table.Alert.OfID(refused))
	if !there || old.State != state.AlertRaised || old.Group == 0 {
		return
	}
	a := old
	a.ID, a.Group = c.OpID("without group "+old.ID.String()), 0
	c.openAlert(a)
	c.saveAlert(c.closeAsReplaced(old, a.ID))
}

// zoneField tells other sites whether a danger zone raised an alert, since they don't learn its device. It is nil for a
// person's alert, and if one of the sites is too old for the field.
func (c *Change) zoneField(a state.Alert, to []fusion.Site) *bool {
	isOlder := func(s fusion.Site) bool { return s.Terminal() || state.MayRun03(c, s) }
	switch {
	case a.Unit != state.DutyRoom(a.Unit), slices.ContainsFunc(to, isOlder):
		return nil
	case a.Device != "":
		return new(a.IsFrom(state.ZoneDevice))
	}
	return a.Zone
}
