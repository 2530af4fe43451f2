package apply

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The parent site keeps a quiet copy of each alert that nobody has taken, and shows it to nobody. The copy "sounds",
// that is, becomes an alert at the parent, if the alert's site falls silent or asks the parent to take it. The
// functions up to answerWokenCopies run at the alert's site, the others at its parent.

// CopySubject declares quiet copies. A copy needs no retention, since it soon ends or becomes an alert.
func CopySubject() Subject {
	return Subject{
		Commands: Commands{
			command.CopyWake: OnCommand[state.IDKey]{
				Run: (*Change).wakeCopy, Class: FollowUp, Reserve: UseWholeReserve,
			},
		},
		Ops: Ops{
			op.AlertCopied: OnOp[state.AlertOp]{
				Claim: alertOpClaim, FromSite: (*Change).takeCopy, Vital: true,
				Brings: RefBy(func(x state.AlertOp) string { return quietRef(x.Alert) }),
			},
			op.CopyCalled: OnOp[copyCallOp]{
				Claim: copyCallOp.claim, FromSite: (*Change).takeCopyCall, Vital: true,
				Brings: RefBy(func(x copyCallOp) string { return state.AlertRef(x.Alert) }),
			},
		},
		Again: Resenders{"quiet": Resend(table.Alert.OfID, (*Change).copyAgain)},
	}
}

// copyCallOp asks the parent to take the alert of which it has a copy, so a thin link needn't carry the text again.
type copyCallOp struct {
	Alert fusion.ID `cbor:"1,keyasint"`
}

func (x copyCallOp) claim(Crossing) op.Claim {
	return op.Claim{Class: op.Help, Subject: quietRef(x.Alert)}
}

// sentCopy is what the parent was last told of one of our alerts.
type sentCopy struct {
	To    fusion.Site `cbor:"1,keyasint"`
	Alert state.Alert `cbor:"2,keyasint"` // only its text and place
}

func quietRef(id fusion.ID) string    { return "quiet " + id.String() }
func sentCopyKey(id fusion.ID) kv.Key { return table.AlertCopy.Named("s").ID(id) }

// updateCopy keeps the parent's copy in step with one of our alerts, until the parent is asked to take the alert.
func (c *Change) updateCopy(a state.Alert) {
	if a.Carries != "" || a.Unit.Site() != c.Self().Number || c.IsTerminal() {
		return
	}
	sent, there := kv.Get[sentCopy](c, sentCopyKey(a.ID))
	switch {
	case !there:
		if to := c.copyTarget(a); to != 0 {
			c.sendCopy(a, to)
		}
	case a.CallsInvolve(sent.To):
		c.Delete(sentCopyKey(a.ID))
	case a.State != state.AlertRaised || !sameTextAndPlace(a, sent.Alert):
		c.sendCopy(a, sent.To)
	}
}

// copyTarget returns the parent if it needs a copy and can keep it quiet, or else 0.
func (c *Change) copyTarget(a state.Alert) fusion.Site {
	parent := c.PeerOf(c.Place().Parent)
	getsItAnyway := a.HasClimbed() || c.SharedWith(a.Group, parent.Site)
	if a.State != state.AlertRaised || !parent.Enrolled() || getsItAnyway || state.MayRun03(c, parent.Site) {
		return 0
	}
	return parent.Site
}

// sendCopy sends the whole alert while it is untaken. Afterwards it sends only who took or cleared it, and when.
func (c *Change) sendCopy(a state.Alert, parent fusion.Site) {
	to, about := []fusion.Site{parent}, quietRef(a.ID)
	x := state.AlertOp{Alert: a.ID, Unit: a.Unit, Raised: a.Raised, AckedAt: a.AckedAt, AckedBy: a.AckedBy,
		ClearedAt: a.ClearedAt, ClearedBy: a.ClearedBy}
	if a.State == state.AlertRaised {
		x.By, x.Text, x.Lat, x.Lon, x.Zone = a.By, a.Text, a.Lat, a.Lon, c.zoneField(a, to)
		x = c.withLastFix(x, parent)
		c.TellUnit(a.Unit, uint8(fusion.Flash), to)
		c.sendPlaceholderUnit(a.Unit, to)
		c.Save(sentCopyKey(a.ID), sentCopy{parent, state.Alert{Text: a.Text, Lat: a.Lat, Lon: a.Lon}})
	} else {
		c.Delete(sentCopyKey(a.ID))
	}
	c.Send(c.copyLetter(a, op.AlertCopied, about), x, to)
}

// withLastFix adds the caller's last fix to a copy that has no location. A separate fix op would show on the parent's
// map at once. Over a thin link the fix is left out, and askToTake sends it later.
func (c *Change) withLastFix(x state.AlertOp, parent fusion.Site) state.AlertOp {
	f, known := kv.Get[state.Fix](c, table.Fix.Of(x.Unit))
	if known && x.Lat == nil && !state.ThinNeighbours(c, c.Self().Number).Has(parent) {
		note := "（位置是其" + warning.TimeInWords(time.UnixMilli(int64(f.At))) + "的最后定位）" // "(last fix, from …)"
		x.Lat, x.Lon, x.Text = &f.Lat, &f.Lon, state.AddLine(x.Text, note)
	}
	return x
}

func (c *Change) copyLetter(a state.Alert, t op.Type, about string) ledger.Letter {
	return ledger.Letter{About: about, Op: op.Op{ID: c.OpID(about), Type: t, Precedence: uint8(fusion.Flash),
		Lifetime: c.UrgentLife(), Exercise: a.Exercise}}
}

// askToTake asks a site above to take an alert. Over a thin link it sends only the ID, if the site has a copy.
func (c *Change) askToTake(a state.Alert, s fusion.Site) {
	sent, _ := kv.Get[sentCopy](c, sentCopyKey(a.ID))
	hasCopy := sent.To == s && !state.MayRun03(c, s) // it may have gone back to an older release
	if hasCopy && state.ThinNeighbours(c, c.Self().Number).Has(s) {
		c.Send(c.copyLetter(a, op.CopyCalled, quietRef(a.ID)+"/call"), copyCallOp{a.ID}, []fusion.Site{s})
		c.sendLastFix(a, c.OpID(quietRef(a.ID)), []fusion.Site{s})
		return
	}
	if sent.To == s {
		c.Ledger().Withdraw(s, quietRef(a.ID))
	}
	c.sendToAsked(a, s)
}

// copyAgain repeats a copy, or the request to take its alert, for a parent that has lost it.
func (c *Change) copyAgain(a state.Alert, parent fusion.Site) {
	if a.CallsInvolve(parent) {
		c.sendToAsked(a, parent)
	} else {
		c.sendCopy(a, parent)
	}
}

// answerWokenCopies tells a parent that has sounded a copy by itself what has become of the alert meanwhile.
func (c *Change) answerWokenCopies(before, a state.Alert) {
	self := c.Self().Number
	if a.Unit.Site() != self || a.State == state.AlertRaised {
		return
	}
	// A parent that sounds a copy records a call from us, although we haven't asked it.
	inOurName := func(x state.AlertCall) bool { return x.From == self && !before.CallsInvolve(x.To) }
	if i := slices.IndexFunc(a.Calls, inOurName); i >= 0 {
		c.sendToAsked(a, a.Calls[i].To)
	}
}

// takeCopy keeps, updates or ends a copy. If the copy has become an alert here, the op updates that alert.
func (c *Change) takeCopy(x state.AlertOp, o *op.Op, seq uint64) error {
	if x.Unit.Site() != o.Origin || x.Group != 0 || x.Alert.IsZero() || x.Raised <= 0 {
		return refuse.Bad("bad_alert", "a copy has an ID, a time and a unit of its sender, and no group")
	}
	k := keptCopyKey(o.Origin, x.Alert)
	switch old, there := kv.Get[state.KeptCopy](c, k); {
	case kv.Has(c, table.Alert.OfID(x.Alert)):
		return c.takeAlert(x, o, seq)
	case x.AckedAt != 0 || x.ClearedAt != 0:
		c.Delete(k)
	case x.Unit != state.DutyRoom(x.Unit) && !kv.Has(c, table.Unit.Of(x.Unit)):
		return state.ErrWaits{Ref: UnitRef(x.Unit)}
	case !there && len(kv.Keys(c, state.KeptCopiesKey().Site(o.Origin), maxFirstAlerts)) == maxFirstAlerts:
		return fusion.E(fusion.Full, "too_many_alerts", "%d copies of site %d are kept", maxFirstAlerts, o.Origin)
	default:
		x.Text, x.By = state.Alert{Text: x.Text}.Mended().Text, fusion.Label(x.By, state.MaxName)
		c.Save(k, state.KeptCopy{Op: x, Came: cmp.Or(old.Came, c.At()), Exercise: o.Exercise})
	}
	return nil
}

func (c *Change) takeCopyCall(x copyCallOp, o *op.Op, _ uint64) error {
	if kept, there := kv.Get[state.KeptCopy](c, keptCopyKey(o.Origin, x.Alert)); there {
		return c.soundCopy(kept)
	}
	if !kv.Has(c, table.Alert.OfID(x.Alert)) {
		return state.ErrWaits{Ref: quietRef(x.Alert)}
	}
	return nil
}

// wakeCopy sounds a copy whose site has fallen silent. The copy may have ended meanwhile.
func (c *Change) wakeCopy(k state.IDKey) error {
	c.Target = k.ID.String()
	for _, kept := range kv.List[state.KeptCopy](c, state.KeptCopiesKey()) {
		if kept.Op.Alert == k.ID {
			return c.soundCopy(kept)
		}
	}
	return nil
}

// soundCopy makes a copy an alert, as if its site had asked us to take it.
func (c *Change) soundCopy(kept state.KeptCopy) error {
	x, from := kept.Op, kept.Op.Unit.Site()
	c.Delete(keptCopyKey(from, x.Alert))
	if !kv.Has(c, table.Unit.Of(x.Unit)) { // a command can't wait for the unit
		x.Unit = state.DutyRoom(x.Unit)
	}
	return c.takeAlert(x, &op.Op{Origin: from, Exercise: kept.Exercise}, 0)
}

// dropCopy deletes the copy of an alert that has come by another way.
func (c *Change) dropCopy(a state.Alert) {
	if k := keptCopyKey(a.Unit.Site(), a.ID); kv.Has(c, k) {
		c.Delete(k)
	}
}

func keptCopyKey(s fusion.Site, id fusion.ID) kv.Key { return state.KeptCopiesKey().Site(s).ID(id) }
