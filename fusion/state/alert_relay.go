package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// An alert reaches another site through a shared group, or it "climbs": a site asks a site above to take it,
// and leaves the group out. Alert.Calls lists these requests; they are no telephone calls. So an op
// with Group 0 is treated as having climbed. The error errWaits keeps an op until the object named has come.

type alertOp struct {
	Alert     fusion.ID     `cbor:"1,keyasint"`
	Unit      fusion.Number `cbor:"2,keyasint"`
	By        string        `cbor:"3,keyasint,omitempty"`
	Group     fusion.Number `cbor:"4,keyasint"`
	Text      string        `cbor:"5,keyasint,omitempty"`
	Lat       *float64      `cbor:"6,keyasint,omitempty"`
	Lon       *float64      `cbor:"7,keyasint,omitempty"`
	Zone      *bool         `cbor:"16,keyasint,omitempty"` // see zoneField
	Raised    Millis        `cbor:"8,keyasint"`
	AckedAt   Millis        `cbor:"9,keyasint,omitempty"`
	AckedBy   string        `cbor:"10,keyasint,omitempty"`
	AckedPos  fusion.Number `cbor:"11,keyasint,omitempty"`
	ClearedAt Millis        `cbor:"12,keyasint,omitempty"`
	ClearedBy string        `cbor:"13,keyasint,omitempty"`
	First     Millis        `cbor:"14,keyasint,omitempty"` // only among members of the tree: an older site would hold the op
	Carries   uint8         `cbor:"15,keyasint,omitempty"` // see carriedCode
}

func alertRef(id fusion.ID) string { return "alert " + id.String() }

// relayAlert sends an alert's state to the sites that share its group. A later op replaces an earlier one.
func (c *change) relayAlert(a Alert) {
	if self := c.self().Number; self.Terminal() {
		c.sendAlert(a, a.ID, []fusion.Site{self.Home()})
		return
	}
	c.alertToTerminals(a)
	const fromNoOtherSite, cameByGroup = 0, false
	c.spreadAlert(a, fromNoOtherSite, cameByGroup)
}

// tellAlert sends other sites an alert, preceded by the definition of the unit that raised it.
func (c *change) tellAlert(a Alert, self fusion.Site, sites []fusion.Site) {
	c.tellUnit(a.Unit, uint8(fusion.Flash), sites)
	c.sendPlaceholderUnit(a.Unit, sites)
	id := c.opID(alertRef(a.ID))
	firstPress := a.Presses == 0
	if a.State == AlertRaised && a.Unit.Site() == self && firstPress {
		id = a.ID // the op that raises our own alert has the alert's ID
	}
	c.sendAlert(a, id, sites)
}

func (c *change) sendAlert(a Alert, id fusion.ID, to []fusion.Site) {
	c.sendAlertAbout(a, id, alertRef(a.ID), to)
}

// sendAlertAbout sends an alert in an op that replaces a waiting one about the same subject.
func (c *change) sendAlertAbout(a Alert, id fusion.ID, about string, to []fusion.Site) {
	x := alertOp{Alert: a.ID, Unit: a.Unit, By: a.By, Group: a.Group, Text: a.Text, Lat: a.Lat, Lon: a.Lon, Raised: a.Raised,
		AckedAt: a.AckedAt, AckedBy: a.AckedBy, AckedPos: a.AckedPos, ClearedAt: a.ClearedAt, ClearedBy: a.ClearedBy}
	x.Zone = c.zoneField(a, to)
	if a.First != 0 && len(without(to, treeOf(c).Members.List()...)) == 0 {
		x.First = a.First
	}
	x.Carries = c.carriedCode(a, to)
	level := fusion.Flash
	toTerminal := len(to) == 1 && to[0].Terminal()
	toBystander := toTerminal && to[0].Unit() != a.Unit
	toRaiser := toTerminal && !toBystander
	if a.State == AlertCleared && toBystander {
		level = fusion.Immediate // on a thin link it must not delay an order, or the answer to the terminal's own alert
	} else if toRaiser {
		level = fusion.FlashOverride // the person who raised the alert waits for this answer
	}
	letter := ledger.Letter{About: about, Op: op.Op{ID: id, Type: op.AlertChanged, Precedence: uint8(level),
		Lifetime: c.urgentLife(), Exercise: a.Exercise}}
	// Outside the tree a shorter text would replace the whole one.
	if brief := a.briefText(); brief != a.Text && len(without(to, treeOf(c).Members.List()...)) == 0 {
		if whole := letter; a.State == AlertRaised {
			whole.Op.ID, whole.About, whole.FastOnly = id.Derive("whole"), about+"/whole", true
			c.send(whole, x, to) // first, since an alert that is taken gets no more words
		}
		x.Text = brief
	}
	c.send(letter, x, to)
	c.sendLastFix(a, id, to)
}

// takeAlert applies another site's op about an alert. The unit's own site raises it; sites that share its
// group, and sites that were asked to take it, may acknowledge and clear it. The state only advances, in
// whatever order the ops arrive.
func (c *change) takeAlert(x alertOp, o *op.Op, _ uint64) error {
	if x.Group != 0 && c.groupLost(x.Group, o.Origin) {
		x.Group = 0 // the loss of its group must not hold an alert up
	}
	if err := c.checkAlertSender(x, o.Origin); err != nil {
		return err
	}
	for _, name := range []string{x.By, x.AckedBy, x.ClearedBy} {
		if err := checkLabel("name", name); err != nil {
			return err
		}
	}
	a, there := kv.Get[Alert](c, tAlert.OfID(x.Alert))
	// An alert that has climbed has no group at the sites above.
	otherGroup := a.Group != x.Group && a.Group != 0 && x.Group != 0
	otherUnit := a.Unit != x.Unit && a.Unit.Undialled() == x.Unit.Undialled() // older sites know only a spokesperson
	if there && (otherUnit || otherGroup) {
		return conflict("other_alert", "alert %s is another one here", x.Alert)
	}
	if !there {
		var err error
		if a, err = c.newForeignAlert(x, o); err != nil {
			return err
		}
	}
	if a.Unit != x.Unit && x.Unit.Undialled() && x.Unit.Site() == o.Origin && a.Unit.Site() == o.Origin {
		a.Unit = x.Unit // we got it from the spokesperson before our upgrade
		c.saveAlert(a)
	}
	c.mergeAlert(a, there, x, o.Origin)
	return nil
}

// checkAlertSender checks that a site may send ops about an alert. An alert with a group needs a site that
// shares it. One without a group has climbed: then any site may speak for its own unit.
func (c *change) checkAlertSender(x alertOp, from fusion.Site) error {
	if x.Group == 0 {
		a, there := kv.Get[Alert](c, tAlert.OfID(x.Alert))
		itsOwn := x.Unit.Site() == from && (a.Unit.Site() == from || a.Unit.Undialled() == x.Unit.Undialled())
		if there && !a.callsInvolve(from) && !itsOwn && !c.aboveOrBelow(from) && !c.mayHaveHosted(a, from) { // newForeignAlert checks new ones
			return fusion.E(fusion.NotAllowed, "not_shared", "site %d has nothing to do with alert %s", from, x.Alert)
		}
		return nil
	}
	if !kv.Has(c, tGroup.Of(x.Group)) {
		return errWaits{groupRef(x.Group)}
	}
	if c.sharedWith(x.Group, from) {
		return nil
	}
	if ref := c.awaitShare(x.Group, from); ref != "" {
		return errWaits{ref}
	}
	return fusion.E(fusion.NotAllowed, "not_shared", "group %s is not shared with site %d", x.Group, from)
}

// newForeignAlert makes the alert of another site's unit. The op comes from that site or, if the alert is
// climbing, from a site above it.
func (c *change) newForeignAlert(x alertOp, o *op.Op) (Alert, error) {
	by := foreignName(x.By, o.Origin)
	returned := c.isReturnedAlert(x, o.Origin)
	if returned {
		by, _, _ = strings.Cut(x.By, "@")
	} else if x.Unit.Site() != o.Origin {
		if x.Group != 0 || !c.mayIntroduce(o.Origin, x.Unit.Site()) {
			return Alert{}, errWaits{alertRef(x.Alert)}
		}
		by = qualifiedName(x.By, o.Origin)
	}
	unitless := x.Unit == DutyRoom(x.Unit)
	if !unitless && !returned {
		if c.assumeSender(x.Unit, o); !kv.Has(c, tUnit.Of(x.Unit)) {
			return Alert{}, errWaits{unitRef(x.Unit)}
		}
	}
	a := Alert{ID: x.Alert, Unit: x.Unit, By: by, Group: x.Group, Text: x.Text, Lat: x.Lat, Lon: x.Lon, State: AlertRaised, Raised: x.Raised,
		Exercise: o.Exercise, Came: c.at(), Carries: x.carried()}
	a = a.Mended()                  // repair bad fields instead of refusing an emergency
	if a.Unit == DutyRoom(a.Unit) { // nothing turns a person's call for help into a zone's alert
		a.Zone = x.Zone
	}
	if a.ID.IsZero() || a.Raised <= 0 {
		return a, bad("bad_alert", "an alert has an ID and a time")
	}
	if err := c.checkAlertLimit(o.Origin, a.Unit); err != nil {
		return a, err
	}
	c.Set(tAlertTime.At(int64(a.Raised), a.ID), kv.Present)
	c.Set(tAlertOpen.OfID(a.ID), kv.Present)
	return a, nil
}

// A faulty or compromised site must not drown the others. So once it has caused maxAlerts open alerts here, only
// a unit's first one is accepted, up to maxFirstAlerts.
const (
	maxAlerts      = 200
	maxFirstAlerts = 2000
)

// checkAlertLimit refuses a new alert from a site that has reached its limit.
func (c *change) checkAlertLimit(from fusion.Site, unit fusion.Number) error {
	found := kv.Keys(c, tAlertOpen.Key(), noLimit)
	if len(found) < maxAlerts {
		return nil
	}
	openFromSite, firstOfUnit := 0, true
	for _, k := range found {
		a, _ := kv.Get[Alert](c, tAlert.OfID(k.LastID()))
		if a.Unit.Site() == from || slices.ContainsFunc(a.Calls, func(x AlertCall) bool { return x.From == from }) {
			openFromSite++
		}
		firstOfUnit = firstOfUnit && a.Unit != unit
	}
	if openFromSite >= maxFirstAlerts || (openFromSite >= maxAlerts && !firstOfUnit) {
		return fusion.E(fusion.Full, "too_many_alerts", "%d alerts that site %d told of are open", openFromSite, from)
	}
	return nil
}

// mergeAlert applies an op to an alert, and passes on what it changes.
func (c *change) mergeAlert(a Alert, known bool, x alertOp, from fusion.Site) {
	before := a
	self := c.self()
	if a.First == 0 && 0 < x.First && x.First < a.Raised {
		a.First = x.First
	}
	// If people at two sites have taken or cleared the alert, the earlier one counts.
	if actedFirst(x.AckedAt, qualifiedName(x.AckedBy, from), a.AckedAt, qualifiedName(a.AckedBy, self.Number)) {
		a.AckedAt, a.AckedBy, a.AckedPos = x.AckedAt, qualifiedName(x.AckedBy, from), x.AckedPos
		if a.State == AlertRaised {
			a.State = AlertAcknowledged
		}
	}
	if actedFirst(x.ClearedAt, qualifiedName(x.ClearedBy, from), a.ClearedAt, qualifiedName(a.ClearedBy, self.Number)) {
		a.State, a.ClearedAt, a.ClearedBy = AlertCleared, x.ClearedAt, qualifiedName(x.ClearedBy, from)
		c.Delete(tAlertOpen.OfID(a.ID))
	}
	atTerminal := c.isTerminal()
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
	outcomeChanged := !known || a.outcome() != before.outcome()
	if !outcomeChanged && !atTerminal && a.Group != before.Group {
		c.alertToTerminals(a)
	}
	if outcomeChanged && !atTerminal {
		c.alertToTerminals(a)
		if known {
			c.spreadAlert(a, from, cameByGroup)
		}
	}
	detailsChanged := a.Group != before.Group || a.First != before.First || !a.sameTextAndPlace(before)
	if outcomeChanged || detailsChanged || !slices.Equal(a.Calls, before.Calls) {
		c.saveAlert(a)
	}
	if !known && !atTerminal && a.State == AlertRaised {
		previous := c.predecessorOf(a)
		c.repeatCalls(a, previous) // tell the sites above that had it
		c.keepHelpers(previous.ID, a.ID)
	}
	c.keepLaterPress(before, a, c.lacksLatestPress(before, x, from))
}

// alertOutcome is the outcome of an alert so far.
type alertOutcome struct {
	state              AlertState
	acked, cleared     Millis
	ackedBy, clearedBy string
}

func (a Alert) outcome() alertOutcome {
	return alertOutcome{state: a.State, acked: a.AckedAt, cleared: a.ClearedAt, ackedBy: a.AckedBy, clearedBy: a.ClearedBy}
}

// actedFirst compares two people who did the same at different sites; a time of 0 means not done. The names
// break a tie, so that all sites name the same person.
func actedFirst(at Millis, by string, otherAt Millis, otherBy string) bool {
	return at > 0 && (otherAt == 0 || at < otherAt || (at == otherAt && by < otherBy))
}

// qualifiedName adds the site to another site's user name, unless it already names one.
func qualifiedName(name string, from fusion.Site) string {
	if strings.Contains(name, "@") {
		return name
	}
	return foreignName(name, from)
}

// alertAgain sends an alert again to a site that shares its group, or that was asked to take it.
func (c *change) alertAgain(a Alert, dest fusion.Site) {
	self := c.self().Number
	switch {
	case self.Terminal():
		c.sendAlert(a, a.ID, []fusion.Site{dest})
	case c.sharedWith(a.Group, dest):
		c.tellAlert(a, self, []fusion.Site{dest})
	case a.callsInvolve(dest) || a.Unit.Site() == dest:
		c.sendToAsked(a, dest)
	}
}

// sendPlaceholderUnit sends other sites a unit in place of one of ours that doesn't exist. They would
// otherwise wait for the unit, and never show its alert.
func (c *change) sendPlaceholderUnit(n fusion.Number, sites []fusion.Site) {
	if n.Site() != c.self().Number || n == DutyRoom(n) || kv.Has(c, tUnit.Of(n)) {
		return
	}
	var need []fusion.Site
	toldFar := c.farUnit(n).Ever
	for _, s := range sites {
		if !toldFar.Has(s) && !kv.Has(c, toldKey(n).Site(s)) { // the site wasn't told of this unit yet
			need = append(need, s)
		}
	}
	c.sendUnit(Unit{Number: n, Name: n.String(), Kind: PersonUnit}, uint8(fusion.Flash), need)
}

// groupLost reports whether a group has ended here, or is no longer shared with a site. That site may not know
// it yet.
func (c *change) groupLost(group fusion.Number, s fusion.Site) bool {
	if kv.Has(c, tGroup.Of(group)) {
		// awaitShare returns "" if no announcement that the site shares the group is to be expected.
		return !c.sharedWith(group, s) && c.awaitShare(group, s) == ""
	}
	copied, _ := kv.Get[copyOf](c, tCopy.Of(group))
	return copied.Gone || group.Site() == c.self().Number
}

// raiseWithoutGroup raises a terminal's alert again after an older home site has refused it for its group.
func (c *change) raiseWithoutGroup(refused fusion.ID) {
	old, there := kv.Get[Alert](c, tAlert.OfID(refused))
	if !there || old.State != AlertRaised || old.Group == 0 {
		return
	}
	a := old
	a.ID, a.Group = c.opID("without group "+old.ID.String()), 0
	c.openAlert(a)
	c.saveAlert(c.closeAsReplaced(old, a.ID))
}
