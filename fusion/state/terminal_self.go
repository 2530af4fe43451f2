package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// terminalSubject declares what only a field terminal's record has.
func terminalSubject() subject {
	return subject{
		events: events{"refused": eventOf[SendRefusal]},
		ops: ops{
			op.SendRefused: onOp[refusedOp]{thin: op.Words, fromHome: (*change).takeRefusal},
		},
	}
}

// SendRefusal says that the home site refused something that this terminal sent.
type SendRefusal struct {
	ID     fusion.ID `json:"id"` // of the message or alert
	Reason string    `json:"reason"`
	Detail string    `json:"detail,omitempty"`
	At     Millis    `json:"at"`
}

// isTerminal reports whether this record belongs to a field terminal.
func (c *change) isTerminal() bool {
	self := c.self()
	return self.Number.Terminal()
}

// takeMail stores a message, and reports it as delivered.
func (c *change) takeMail(x mailOp, o *op.Op, _ uint64) error {
	m := Message{ID: x.Message, From: x.From, By: o.By, Position: x.Position, To: x.To, Text: x.Text, Attachments: x.Attachments, Precedence: o.Level(),
		Lifetime: int(o.Lifetime), Sign: x.Sign, Exercise: o.Exercise, HLC: o.HLC, At: Millis(o.At)}
	m.Came = c.cameAfter(m.At)
	if err := c.checkMessage(&m); err != nil || m.ID.IsZero() {
		return cmp.Or(err, bad("bad_message", "a message has an ID"))
	}
	if kv.Has(c, tMessage.OfID(m.ID)) {
		return nil
	}
	if err := c.expectFiles(m, o.Origin); err != nil {
		return err
	}
	c.nameOrder(&m)
	c.counters.Message++
	m.Seq = c.counters.Message
	c.indexMessage(m)
	c.Save(tMessage.OfID(m.ID), m)
	c.emit("message", m.ID.String(), m)
	self := c.self()
	r := Receipt{Message: m.ID, Recipient: self.Number.Unit(), State: Delivered, Steps: []ReceiptStep{{State: Delivered, At: c.at()}}}
	c.putReceipt(m, r)
	c.relayReceipt(m, r)
	c.index().Fill()
	return nil
}

func (c *change) putReceipt(m Message, r Receipt) {
	c.Save(receiptKey(r.Message, r.Recipient), r)
	c.noteLateSignature(m, r.State)
	if r.State == Signed {
		c.Delete(tUnsigned.Of(r.Recipient).U64(m.Seq))
	}
	c.emit("receipt", r.Message.String()+"/"+r.Recipient.String(), r)
}

// alertFromHome applies the state of an alert. It only advances, in whatever order the ops arrive.
func (c *change) alertFromHome(x alertOp, o *op.Op, _ uint64) error {
	for _, name := range []string{x.By, x.AckedBy, x.ClearedBy} {
		if err := checkLabel("name", name); err != nil {
			return err
		}
	}
	a, there := kv.Get[Alert](c, tAlert.OfID(x.Alert))
	if !there {
		a = Alert{ID: x.Alert, Unit: x.Unit, By: x.By, Group: x.Group, Text: x.Text, Lat: x.Lat, Lon: x.Lon, State: AlertRaised, Raised: x.Raised,
			Exercise: o.Exercise}
		if err := checkText(a.Text); err != nil || a.ID.IsZero() || a.Raised <= 0 {
			return cmp.Or(err, bad("bad_alert", "an alert has an ID and a time"))
		}
		c.Set(tAlertTime.At(int64(a.Raised), a.ID), kv.Present)
		c.Set(tAlertOpen.OfID(a.ID), kv.Present)
	}
	a.Exercise = cmp.Or(a.Exercise, c.homeMark(o))
	c.mergeAlert(a, there, x, o.Origin)
	return nil
}

func (c *change) takeRefusal(x refusedOp, _ *op.Op, _ uint64) error {
	if err := checkText(x.Detail); err != nil || x.ID.IsZero() {
		return cmp.Or(err, bad("bad_refusal", "a refusal names what is refused"))
	}
	if err := checkLabel("reason", x.Reason); err != nil {
		return err
	}
	r := SendRefusal{ID: x.ID, Reason: x.Reason, Detail: x.Detail, At: c.at()}
	c.Save(tRefused.OfID(r.ID), r)
	c.emit("refused", r.ID.String(), r)
	if r.Reason == "group_unknown" {
		c.raiseWithoutGroup(r.ID)
	}
	return nil
}

// setOwnFix stores the terminal's own location, and sends the latest one to the home site.
func (c *change) setOwnFix(self Site, f Fix) error {
	if f.Unit != self.Number.Unit() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "a terminal says where it is itself")
	}
	if !c.saveFix(f) {
		return nil
	}
	c.send(ledger.Letter{Op: op.Op{ID: c.fixOpID(f), Type: op.UnitFixed, Precedence: uint8(fusion.Routine), Lifetime: ownFixLife,
		Exercise: f.Exercise}, About: "fix", Fleeting: true},
		fixOp{f.Unit, f.Lat, f.Lon, f.Accuracy, f.At}, []fusion.Site{self.Number.Home()})
	return nil
}

// ownFixLife is the lifetime of a terminal's last fix on its way to the home site, in seconds. It is long,
// because a search for the person begins at that location.
const ownFixLife = 24 * 3600

// Refusal returns the home site's refusal of something that this terminal sent, and whether there is one.
func (v *View) Refusal(id fusion.ID) (SendRefusal, bool, error) {
	return kv.Find[SendRefusal](v.r, tRefused.OfID(id))
}

// ReceiptWaits reports whether the home site has yet to acknowledge a receipt of this terminal.
func (v *View) ReceiptWaits(r Receipt) (bool, error) {
	return kv.Ask(v.r, func(s kv.Source) bool { return ledger.Waits(s, r.Recipient.Site(), receiptRef(r)) })
}
