package apply

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// TerminalSubject declares what only a field terminal's record has. This file runs on the terminal: it applies the ops
// of the home site, whose side is in terminal.go.
func TerminalSubject() Subject {
	return Subject{
		Events: Events{"refused": EventOf[state.SendRefusal]},
		Ops: Ops{
			op.SendRefused: OnOp[refusedOp]{Thin: op.Words, FromHome: (*Change).takeRefusal},
		},
		Hooks: func(on *Hooks) {
			on.MessagePosting.Do((*Change).hastenAnswer)
		},
	}
}

// IsTerminal reports whether this record belongs to a field terminal.
func (c *Change) IsTerminal() bool {
	self := c.Self()
	return self.Number.Terminal()
}

// takeMail stores a message, and reports it as delivered.
func (c *Change) takeMail(x state.MailOp, o *op.Op, _ uint64) error {
	m := state.Message{ID: x.Message, From: x.From, By: o.By, Position: x.Position, To: x.To, Text: x.Text,
		Attachments: x.Attachments, Precedence: o.Level(),
		Lifetime: int(o.Lifetime), Sign: x.Sign, Exercise: o.Exercise, HLC: o.HLC, At: state.Millis(o.At)}
	m.Came = c.cameAfter(m.At)
	if err := c.checkMessage(&m); err != nil || m.ID.IsZero() {
		return cmp.Or(err, refuse.Bad("bad_message", "a message has an ID"))
	}
	if kv.Has(c, table.Message.OfID(m.ID)) {
		return nil
	}
	if err := c.expectFiles(m, o.Origin); err != nil {
		return err
	}
	c.nameOrder(&m)
	c.Counters.Message++
	m.Seq = c.Counters.Message
	c.indexMessage(m)
	c.Save(table.Message.OfID(m.ID), m)
	c.Emit("message", m.ID.String(), m)
	self := c.Self()
	r := state.Receipt{Message: m.ID, Recipient: self.Number.Unit(), State: state.Delivered,
		Steps: []state.ReceiptStep{{State: state.Delivered, At: c.At()}}}
	c.PutReceipt(m, r)
	c.relayReceipt(m, r)
	c.index().Fill()
	return nil
}

// alertFromHome applies the state of an alert. It only advances, in whatever order the ops arrive.
func (c *Change) alertFromHome(x state.AlertOp, o *op.Op, _ uint64) error {
	for _, name := range []string{x.By, x.AckedBy, x.ClearedBy} {
		if err := state.CheckLabel("name", name); err != nil {
			return err
		}
	}
	a, there := kv.Get[state.Alert](c, table.Alert.OfID(x.Alert))
	if !there {
		a = state.Alert{ID: x.Alert, Unit: x.Unit, By: x.By, Group: x.Group, Text: x.Text, Lat: x.Lat, Lon: x.Lon,
			State: state.AlertRaised, Raised: x.Raised,
			Exercise: o.Exercise}
		if err := state.CheckText(a.Text); err != nil || a.ID.IsZero() || a.Raised <= 0 {
			return cmp.Or(err, refuse.Bad("bad_alert", "an alert has an ID and a time"))
		}
		c.Set(table.AlertTime.At(int64(a.Raised), a.ID), kv.Present)
		c.Set(table.AlertOpen.OfID(a.ID), kv.Present)
	}
	a.Exercise = cmp.Or(a.Exercise, c.homeMark(o))
	c.mergeAlert(a, there, x, o.Origin)
	return nil
}

// orderFromHome stores an order as a RollCall whose only entry is the terminal. Its ops and mail come in any sequence.
func (c *Change) orderFromHome(x orderOp, o *op.Op, _ uint64) error {
	if x.ID.IsZero() || x.Start <= 0 {
		return refuse.Bad("bad_payload", "an order has an ID and a start")
	}
	r, known := state.FindRollCall(c, x.ID)
	if !known {
		r = state.RollCall{ID: x.ID, Lines: 1, Start: x.Start, End: x.Start, Cause: state.RollDone, Site: o.Origin,
			Order:    "撤离令", // "order to evacuate": its message has the words
			Exercise: o.Exercise, UntilCalledOff: true,
			Called: []state.RollEntry{{Unit: c.Self().Number.Unit(), State: state.RollWaiting}}}
	}
	if x.Cause == state.RollOver {
		r.CalledOff = c.At()
	}
	c.SaveRollCall(r)
	return nil
}

func (c *Change) takeExercise(x exerciseOp, o *op.Op, _ uint64) error {
	if err := state.CheckLabel("exercise", x.Name); err != nil {
		return err
	}
	if known, _ := kv.Get[state.HomeExercise](c, state.HomeExerciseKey()); o.HLC >= known.HLC {
		known.Name, known.HLC = x.Name, o.HLC
		if x.Name == "" {
			known.Ended = o.HLC
		}
		c.Save(state.HomeExerciseKey(), known)
	}
	return nil
}

// receiptFromHome applies a receipt, and copies the exercise's name if the home site has marked the message with one.
func (c *Change) receiptFromHome(x receiptOp, o *op.Op, seq uint64) error {
	if err := c.takeReceipt(x, o, seq); err != nil {
		return err
	}
	if m, there := kv.Get[state.Message](c, table.Message.OfID(x.Message)); there && m.Exercise == "" && c.homeMark(o) != "" {
		m.Exercise = o.Exercise
		c.saveMessage(m)
	}
	return nil
}

// homeMark returns the exercise with which the home site has marked an op, or "" if the name is invalid.
func (c *Change) homeMark(o *op.Op) string {
	if state.CheckLabel("exercise", o.Exercise) != nil {
		return ""
	}
	return o.Exercise
}

func (c *Change) takeRefusal(x refusedOp, _ *op.Op, _ uint64) error {
	if err := state.CheckText(x.Detail); err != nil || x.ID.IsZero() {
		return cmp.Or(err, refuse.Bad("bad_refusal", "a refusal names what is refused"))
	}
	if err := state.CheckLabel("reason", x.Reason); err != nil {
		return err
	}
	r := state.SendRefusal{ID: x.ID, Reason: x.Reason, Detail: x.Detail, At: c.At()}
	c.Save(table.Refused.OfID(r.ID), r)
	c.Emit("refused", r.ID.String(), r)
	if r.Reason == "group_unknown" {
		c.raiseWithoutGroup(r.ID)
	}
	return nil
}

// setOwnFix stores the terminal's own location, and sends the latest one to the home site.
func (c *Change) setOwnFix(self state.Site, f state.Fix) error {
	if f.Unit != self.Number.Unit() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "a terminal says where it is itself")
	}
	if !c.saveFix(f) {
		return nil
	}
	c.Send(ledger.Letter{Op: op.Op{ID: c.fixOpID(f), Type: op.UnitFixed, Precedence: uint8(fusion.Routine),
		Lifetime: ownFixLife,
		Exercise: f.Exercise}, About: "fix", Fleeting: true},
		fixOp{f.Unit, f.Lat, f.Lon, f.Accuracy, f.At}, []fusion.Site{self.Number.Home()})
	return nil
}

// ownFixLife is the lifetime of a terminal's last fix on its way to the home site, in seconds. It is long,
// because a search for the person begins at that location.
const ownFixLife = 24 * 3600
