package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The parent keeps a quiet copy of each untaken SOS, in case its site dies: see Alerts in DESIGN.md.

// copySubject declares quiet copies. A copy needs no retention, since it soon ends or becomes an alert.
func copySubject() subject {
	return subject{
		commands: commands{
			command.CopyWake: onCommand[IDKey]{
				run: (*change).wakeCopy, class: FollowUp, reserve: wholeReserve,
			},
		},
		ops: ops{
			op.AlertCopied: onOp[alertOp]{
				claim: alertOp.claim, fromSite: (*change).takeCopy, vital: true,
				brings: refBy(func(x alertOp) string { return quietRef(x.Alert) }),
			},
			op.CopyCalled: onOp[copyCallOp]{
				claim: copyCallOp.claim, fromSite: (*change).takeCopyCall, vital: true,
				brings: refBy(func(x copyCallOp) string { return alertRef(x.Alert) }),
			},
		},
		again: resenders{"quiet": resend(tAlert.OfID, (*change).copyAgain)},
	}
}

// copyCallOp asks the parent to take the alert of which it has a copy. It spares a thin link the words.
type copyCallOp struct {
	Alert fusion.ID `cbor:"1,keyasint"`
}

func (x copyCallOp) claim(crossing) op.Claim {
	return op.Claim{Class: op.Help, Subject: quietRef(x.Alert)}
}

// sentCopy is what the parent was last told of one of our alerts.
type sentCopy struct {
	To    fusion.Site `cbor:"1,keyasint"`
	Alert Alert       `cbor:"2,keyasint"` // only its text and place
}

func quietRef(id fusion.ID) string    { return "quiet " + id.String() }
func sentCopyKey(id fusion.ID) kv.Key { return tAlertCopy.Named("s").ID(id) }

// updateCopy keeps the parent's copy in step with one of our alerts, until the parent is asked to take that.
func (c *change) updateCopy(a Alert) {
	if a.Carries != "" || a.Unit.Site() != c.self().Number || c.isTerminal() {
		return
	}
	sent, there := kv.Get[sentCopy](c, sentCopyKey(a.ID))
	switch {
	case !there:
		if to := c.copyTarget(a); to != 0 {
			c.sendCopy(a, to)
		}
	case a.callsInvolve(sent.To):
		c.Delete(sentCopyKey(a.ID))
	case a.State != AlertRaised || !a.sameTextAndPlace(sent.Alert):
		c.sendCopy(a, sent.To)
	}
}

// copyTarget returns the parent if it needs a copy and can keep it quiet, or else 0.
func (c *change) copyTarget(a Alert) fusion.Site {
	parent := c.peerOf(c.place().Parent)
	getsItAnyway := len(a.Calls) > 0 || c.sharedWith(a.Group, parent.Site)
	if a.State != AlertRaised || !parent.enrolled() || getsItAnyway || mayRun03(c, parent.Site) {
		return 0
	}
	return parent.Site
}

// sendCopy sends the alert while it is untaken, and afterwards only who has dealt with it.
func (c *change) sendCopy(a Alert, parent fusion.Site) {
	to, about := []fusion.Site{parent}, quietRef(a.ID)
	x := alertOp{Alert: a.ID, Unit: a.Unit, Raised: a.Raised, AckedAt: a.AckedAt, AckedBy: a.AckedBy,
		ClearedAt: a.ClearedAt, ClearedBy: a.ClearedBy}
	if a.State == AlertRaised {
		x.By, x.Text, x.Lat, x.Lon, x.Zone = a.By, a.Text, a.Lat, a.Lon, c.zoneField(a, to)
		x = c.withLastFix(x, parent)
		c.tellUnit(a.Unit, uint8(fusion.Flash), to)
		c.sendPlaceholderUnit(a.Unit, to)
		c.Save(sentCopyKey(a.ID), sentCopy{parent, Alert{Text: a.Text, Lat: a.Lat, Lon: a.Lon}})
	} else {
		c.Delete(sentCopyKey(a.ID))
	}
	c.send(c.copyLetter(a, op.AlertCopied, about), x, to)
}

// withLastFix gives a copy without a place its caller's last fix. The fix itself would show at the parent at once.
// On a thin link it follows the request to take the alert instead.
func (c *change) withLastFix(x alertOp, parent fusion.Site) alertOp {
	f, known := kv.Get[Fix](c, tFix.Of(x.Unit))
	if known && x.Lat == nil && !thinNeighbours(c, c.self().Number).Has(parent) {
		note := "（位置是其" + warning.TimeInWords(time.UnixMilli(int64(f.At))) + "的最后定位）" // "(the last fix, of …)"
		x.Lat, x.Lon, x.Text = &f.Lat, &f.Lon, AddLine(x.Text, note)
	}
	return x
}

func (c *change) copyLetter(a Alert, t op.Type, about string) ledger.Letter {
	return ledger.Letter{About: about, Op: op.Op{ID: c.opID(about), Type: t, Precedence: uint8(fusion.Flash),
		Lifetime: c.urgentLife(), Exercise: a.Exercise}}
}

// askToTake asks a site above to take an alert. Over a thin link it only names the copy that the site has.
func (c *change) askToTake(a Alert, s fusion.Site) {
	sent, _ := kv.Get[sentCopy](c, sentCopyKey(a.ID))
	hasCopy := sent.To == s && !mayRun03(c, s) // it may have gone back to an older release
	if hasCopy && thinNeighbours(c, c.self().Number).Has(s) {
		c.send(c.copyLetter(a, op.CopyCalled, quietRef(a.ID)+"/call"), copyCallOp{a.ID}, []fusion.Site{s})
		c.sendLastFix(a, c.opID(quietRef(a.ID)), []fusion.Site{s})
		return
	}
	if sent.To == s {
		c.ledger().Withdraw(s, quietRef(a.ID))
	}
	c.sendToAsked(a, s)
}

// copyAgain serves a parent that has lost a copy, or the call that names it.
func (c *change) copyAgain(a Alert, parent fusion.Site) {
	if a.callsInvolve(parent) {
		c.sendToAsked(a, parent)
	} else {
		c.sendCopy(a, parent)
	}
}

// answerWokenCopies tells a parent that has sounded a copy by itself what has become of the alert meanwhile.
func (c *change) answerWokenCopies(before, a Alert) {
	self := c.self().Number
	if a.Unit.Site() != self || a.State == AlertRaised {
		return
	}
	inOurName := func(x AlertCall) bool { return x.From == self && !before.callsInvolve(x.To) }
	if i := slices.IndexFunc(a.Calls, inOurName); i >= 0 {
		c.sendToAsked(a, a.Calls[i].To)
	}
}

// QuietCopy is an SOS of a site below, which that site is still expected to take. It is no alert here.
type QuietCopy struct {
	Alert fusion.ID
	From  fusion.Site
	Came  Millis
}

type keptCopy struct {
	Op       alertOp `cbor:"1,keyasint"`
	Came     Millis  `cbor:"2,keyasint"`
	Exercise string  `cbor:"3,keyasint,omitempty"`
}

func keptCopiesKey() kv.Key                          { return tAlertCopy.Named("k") }
func keptCopyKey(s fusion.Site, id fusion.ID) kv.Key { return keptCopiesKey().Site(s).ID(id) }

// takeCopy keeps, updates or ends a copy. Once the alert sounds here, the op is ordinary news of it.
func (c *change) takeCopy(x alertOp, o *op.Op, seq uint64) error {
	if x.Unit.Site() != o.Origin || x.Group != 0 || x.Alert.IsZero() || x.Raised <= 0 {
		return bad("bad_alert", "a copy has an ID, a time and a unit of its sender, and no group")
	}
	k := keptCopyKey(o.Origin, x.Alert)
	switch old, there := kv.Get[keptCopy](c, k); {
	case kv.Has(c, tAlert.OfID(x.Alert)):
		return c.takeAlert(x, o, seq)
	case x.AckedAt != 0 || x.ClearedAt != 0:
		c.Delete(k)
	case x.Unit != DutyRoom(x.Unit) && !kv.Has(c, tUnit.Of(x.Unit)):
		return errWaits{unitRef(x.Unit)}
	case !there && len(kv.Keys(c, keptCopiesKey().Site(o.Origin), maxFirstAlerts)) == maxFirstAlerts:
		return fusion.E(fusion.Full, "too_many_alerts", "%d copies of site %d are kept", maxFirstAlerts, o.Origin)
	default:
		x.Text, x.By = Alert{Text: x.Text}.Mended().Text, fusion.Label(x.By, MaxName)
		c.Save(k, keptCopy{Op: x, Came: cmp.Or(old.Came, c.at()), Exercise: o.Exercise})
	}
	return nil
}

func (c *change) takeCopyCall(x copyCallOp, o *op.Op, _ uint64) error {
	if kept, there := kv.Get[keptCopy](c, keptCopyKey(o.Origin, x.Alert)); there {
		return c.soundCopy(kept)
	}
	if !kv.Has(c, tAlert.OfID(x.Alert)) {
		return errWaits{quietRef(x.Alert)}
	}
	return nil
}

// wakeCopy sounds a copy whose site has fallen silent. The copy may have ended meanwhile.
func (c *change) wakeCopy(k IDKey) error {
	c.target = k.ID.String()
	for _, kept := range kv.List[keptCopy](c, keptCopiesKey()) {
		if kept.Op.Alert == k.ID {
			return c.soundCopy(kept)
		}
	}
	return nil
}

// soundCopy makes a copy an alert, as if its site had asked us to take it.
func (c *change) soundCopy(kept keptCopy) error {
	x, from := kept.Op, kept.Op.Unit.Site()
	c.Delete(keptCopyKey(from, x.Alert))
	if !kv.Has(c, tUnit.Of(x.Unit)) { // a command can't wait for the unit
		x.Unit = DutyRoom(x.Unit)
	}
	return c.takeAlert(x, &op.Op{Origin: from, Exercise: kept.Exercise}, 0)
}

// dropCopy deletes the copy of an alert that has come by another way.
func (c *change) dropCopy(a Alert) {
	if k := keptCopyKey(a.Unit.Site(), a.ID); kv.Has(c, k) {
		c.Delete(k)
	}
}

// QuietCopies lists the copies that this site keeps.
func (v *View) QuietCopies() ([]QuietCopy, error) {
	return kv.Ask(v.r, func(r kv.Source) (list []QuietCopy) {
		for _, kept := range kv.List[keptCopy](r, keptCopiesKey()) {
			list = append(list, QuietCopy{Alert: kept.Op.Alert, From: kept.Op.Unit.Site(), Came: kept.Came})
		}
		return list
	})
}
