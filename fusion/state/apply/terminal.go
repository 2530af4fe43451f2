package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A field terminal keeps a small record of its own, and is a peer of its home site. This file is mostly the home site's
// side: it sends a terminal only what concerns its unit, and accepts its ops only for that unit. A message to a
// terminal is called mail. The terminal's own side is in terminal_self.go.

// checkTerminal checks that a terminal belongs to a unit of this site that isn't revoked. The terminal always
// makes the connection.
func (c *Change) checkTerminal(p state.Peer, self fusion.Site) error {
	if !p.Site.Terminal() {
		return nil
	}
	if p.IsGuest() {
		return c.checkGuest(p)
	}
	if p.Site.Home() != self || len(p.Addresses) > 0 || len(p.Via) > 0 {
		return refuse.Bad("bad_peer", "terminal %s belongs to site %d, and is not called", p.Site.Unit(), p.Site.Home())
	}
	u, there := kv.Get[state.Unit](c, table.Unit.Of(p.Site.Unit()))
	if !there {
		return refuse.Missing("unit_unknown", "no unit %s", p.Site.Unit())
	}
	if u.Revoked {
		return fusion.E(fusion.NotAllowed, "unit_revoked", "unit %s is revoked", u.Number)
	}
	return nil
}

// greetTerminal sends a newly enrolled terminal its groups. Its record is empty, so we forget which units an earlier
// terminal with the same number was sent.
func (c *Change) greetTerminal(unit fusion.Number) {
	for _, k := range kv.Keys(c, table.Told.Key(), kv.NoLimit) {
		if k.LastSite() == unit.Terminal() {
			c.Delete(k)
		}
	}
	for _, k := range kv.Keys(c, table.Membership.Of(unit), kv.NoLimit) {
		g, there := kv.Get[state.Group](c, table.Group.Of(k.LastNumber()))
		if there {
			c.groupToTerminal(g, unit)
		}
	}
	if name := c.Self().Exercise; name != "" {
		c.exerciseToTerminals(name, []fusion.Number{unit})
	}
}

// terminals lists our terminals by number.
func (c *Change) terminals() (out []fusion.Number) {
	// A terminal is a peer under its unit's number. Those begin at LocalNumbers, above all numbers of sites.
	kv.Each(c, table.Peer.Key(), table.Peer.Of(fusion.LocalNumbers), kv.Ascending, func(_ kv.Key, p state.Peer) bool {
		if p.Enrolled() && !p.IsGuest() && p.Site.Home() == c.Self().Number {
			out = append(out, p.Site.Unit())
		}
		return true
	})
	return out
}

// isOurTerminal reports whether a unit is one of our terminals. In a terminal's own record none is.
func (c *Change) isOurTerminal(unit fusion.Number) bool {
	p := c.neighbour(unit.Terminal())
	return p.Enrolled() && !p.IsGuest()
}

// terminalsReached returns the terminals that numbers reach, directly or as members of groups.
func (c *Change) terminalsReached(to []fusion.Number) []fusion.Number {
	all := c.terminals()
	var out []fusion.Number
	for _, unit := range all {
		for _, n := range to {
			if kv.Has(c, state.MemberKey(n, unit)) || n == unit {
				out = append(out, unit)
				break
			}
		}
	}
	// A guest gets only what is for itself.
	return append(out, slices.DeleteFunc(slices.Clone(to), func(n fusion.Number) bool { return !c.hostsTerminal(n) })...)
}

// mailTerminals sends a message to each terminal that it concerns, as an op of its own: the link to a
// terminal is thin.
func (c *Change) mailTerminals(m state.Message) {
	to := c.terminalsReached(m.To)
	x := state.MailOp{Message: m.ID, From: m.From, Position: m.Position, To: m.To, Text: m.Text,
		Attachments: relayedAttachments(m), Sign: m.Sign, Long: m.Long()}
	for _, unit := range to {
		if unit == m.From {
			continue
		}
		if m.Sign { // an order may name dozens of other people
			isOther := func(n fusion.Number) bool { return n != unit && state.KindOf(c, n) == "unit" }
			x.To = slices.DeleteFunc(slices.Clone(m.To), isOther)
		}
		dest := []fusion.Site{unit.Terminal()}
		c.tellAnyUnit(m.From, uint8(m.Precedence), dest)
		o := op.Op{ID: c.OpID("mail " + m.ID.String() + " to " + unit.String()), HLC: m.HLC, At: int64(m.At),
			Type:       op.MailSent,
			Precedence: uint8(m.Precedence),
			Lifetime:   opLifetime(m), Exercise: m.Exercise, By: m.By}
		c.Send(ledger.Letter{Op: o, Came: int64(m.Came)}, x, dest)
	}
}

// receiptToTerminal sends a terminal the receipt of a message that it wrote.
func (c *Change) receiptToTerminal(m state.Message, r state.Receipt) {
	if ours := c.isOurTerminal(m.From) || c.hostsTerminal(m.From); !ours || r.Recipient == m.From ||
		r.State < state.Delivered {
		return
	}
	c.sendReceipt(m, r, m.From.Terminal())
}

// alertToTerminals sends an alert's state to the terminals of its group, and to the one that raised it.
func (c *Change) alertToTerminals(a state.Alert) {
	to := c.terminalsReached([]fusion.Number{a.Group, a.Unit})
	for _, unit := range to {
		if unit == a.Unit && a.State == state.AlertRaised { // it has raised the alert itself
			continue
		}
		dest := []fusion.Site{unit.Terminal()}
		c.tellAnyUnit(a.Unit, uint8(fusion.Flash), dest)
		c.sendAlert(a, c.OpID(state.AlertRef(a.ID)+" to "+unit.String()), dest)
		if unit != a.Unit {
			continue
		}
		for _, id := range a.Gathered { // the terminal has an alert of its own for each press
			press := a
			press.ID = id
			c.sendAlert(press, c.OpID(state.AlertRef(id)+" to "+unit.String()), dest)
		}
	}
}

// groupToTerminals sends a group's definition to the terminals in it.
func (c *Change) groupToTerminals(g state.Group) {
	to := c.terminalsReached([]fusion.Number{g.Number})
	for _, unit := range to {
		c.groupToTerminal(g, unit)
	}
}

func (c *Change) groupToTerminal(g state.Group, unit fusion.Number) {
	ref := GroupRef(g.Number)
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID(ref + " to " + unit.String()), Type: op.GroupDefined,
		Precedence: uint8(fusion.Immediate)},
		About: ref, Stays: true},
		state.GroupOp{Number: g.Number, Name: g.Name, Kind: g.Kind, Priority: g.Priority, Precedence: g.Precedence,
			TalkLimit: g.TalkLimit,
			Ends:      endOfGroup(c, g, c.Moment())}, []fusion.Site{unit.Terminal()})
}

func (c *Change) tellTerminalJoined(group, unit fusion.Number) {
	if !c.isOurTerminal(unit) {
		return
	}
	g, _ := kv.Get[state.Group](c, table.Group.Of(group))
	c.groupToTerminal(g, unit)
}

func (c *Change) tellTerminalLeft(group, unit fusion.Number) {
	if !c.isOurTerminal(unit) {
		return
	}
	ref := GroupRef(group)
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID("gone " + ref + " to " + unit.String()), Type: op.GroupGone,
		Precedence: uint8(fusion.Immediate)},
		About: ref, Stays: true},
		state.GroupOp{Number: group}, []fusion.Site{unit.Terminal()})
}

func checkOwnUnit(n fusion.Number, o *op.Op) error {
	if n != o.Origin.Unit() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "terminal %s does not speak for number %s", o.Origin.Unit(), n)
	}
	return nil
}

// postForTerminal accepts a terminal's message as if it had been written here.
func (c *Change) postForTerminal(x state.MessageOp, o *op.Op, _ uint64) error {
	if err := checkOwnUnit(x.From, o); err != nil {
		return err
	}
	if c.isFromGuest(o) {
		return c.messageOfGuest(x, o)
	}
	m := state.Message{ID: o.ID, From: x.From, To: x.To, Text: x.Text, Attachments: x.Attachments,
		Precedence: o.Level(), Lifetime: int(o.Lifetime), Sign: x.Sign,
		Exercise: o.Exercise, HLC: o.HLC, At: state.Millis(o.At), Came: c.cameAfter(state.Millis(o.At)), Verdict: c.Verdict()}
	files := func(m state.Message) error { return c.expectFiles(m, o.Origin) }
	return c.postOrPassOn(m, o, files)
}

// checkTerminalMember refuses a recipient that is closed to a terminal or a phone.
func (c *Change) checkTerminalMember(unit, to fusion.Number) error {
	u, _ := kv.Get[state.Unit](c, table.Unit.Of(unit))
	if g, isGroup := kv.Get[state.Group](c, table.Group.Of(to)); isGroup && !g.OpenTo(u) &&
		!kv.Has(c, state.MemberKey(to, unit)) {
		return fusion.E(fusion.NotAllowed, "not_a_member", "unit %s is no member of group %s", unit, to)
	}
	return state.MayContact(c, u, to)
}

// expectFiles accepts attachments whose files are here or still on their way.
func (c *Change) expectFiles(m state.Message, from fusion.Site) error {
	if err := c.CheckAttachments(m.Attachments); err != nil {
		return err
	}
	c.AwaitFiles(m, from)
	return nil
}

// receiptOfTerminal advances the receipt of a terminal's unit.
func (c *Change) receiptOfTerminal(x receiptOp, o *op.Op, _ uint64) error {
	if err := checkOwnUnit(x.Recipient, o); err != nil {
		return err
	}
	if err := checkSteps(x.Steps); err != nil {
		return err
	}
	m, r, err := c.ReceiptFor(x.Message, x.Recipient)
	if err != nil {
		return err
	}
	before := r.State
	for _, s := range x.Steps {
		if s.State > r.State {
			s.By = state.ForeignName(s.By, o.Origin)
			r.State, r.Steps = s.State, append(r.Steps, state.ReceiptStep(s))
		}
	}
	if r.State == before {
		return nil
	}
	c.PutReceipt(m, r)
	c.relayReceipt(m, r)
	return nil
}

// alertOfTerminal raises the alert of a terminal's unit.
func (c *Change) alertOfTerminal(x state.AlertOp, o *op.Op, _ uint64) error {
	if err := checkOwnUnit(x.Unit, o); err != nil {
		return err
	}
	if c.isFromGuest(o) {
		return c.alertOfGuest(x, o)
	}
	if x.Alert != o.ID {
		return refuse.Bad("bad_id", "an alert's ID is its request ID")
	}
	if err := state.CheckLabel("name", x.By); err != nil {
		return err
	}
	return c.raiseAlert(state.Alert{ID: x.Alert, Unit: x.Unit, Group: x.Group, Text: x.Text, Lat: x.Lat, Lon: x.Lon,
		Raised: x.Raised, Exercise: o.Exercise, Device: state.TerminalDevice, Came: c.At()})
}

// fixOfTerminal stores the location of a terminal. A time in the future becomes now, so that later fixes
// count once the terminal's clock is right.
func (c *Change) fixOfTerminal(x fixOp, o *op.Op, _ uint64) error {
	if x.Unit != o.Origin.Unit() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "a terminal says where it is itself")
	}
	return c.setFix(state.Fix{Unit: x.Unit, Lat: x.Lat, Lon: x.Lon, Accuracy: x.Accuracy, At: min(x.At, c.At()),
		Exercise: o.Exercise})
}

// refusedOp tells a terminal why its home site has refused one of its ops.
type refusedOp struct {
	ID     fusion.ID `cbor:"1,keyasint"`
	Reason string    `cbor:"2,keyasint"`
	Detail string    `cbor:"3,keyasint,omitempty"`
}

// tellRefused tells a terminal that its op was refused, and why: the person who wrote it must know.
func (c *Change) tellRefused(o *op.Op, refusal *fusion.Error) {
	if !o.Origin.Terminal() || c.isFromGuest(o) { // its home may still accept the op
		return
	}
	level := max(o.Precedence, uint8(fusion.Immediate)) // at most immediate: larger is less urgent
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID("refused"), Type: op.SendRefused, Precedence: level}},
		refusedOp{ID: o.ID, Reason: refusal.Reason,
			Detail: fusion.Shorten(refusal.Detail, state.MaxText)}, []fusion.Site{o.Origin})
}

func checkSteps(steps []stepOp) error {
	byState := func(a, b stepOp) int { return int(a.State) - int(b.State) }
	if len(steps) == 0 || len(steps) > int(state.Signed) || !slices.IsSortedFunc(steps, byState) {
		return refuse.Bad("bad_receipt", "a receipt has steps, in their order")
	}
	for _, s := range steps {
		if err := state.CheckLabel("name", s.By); err != nil || !s.State.Valid() {
			return cmp.Or(err, refuse.Bad("bad_receipt", "no state of a receipt %d", s.State))
		}
	}
	return nil
}

// A terminal gets an order's words as mail. An op of its own says that the order stands, and another that it no longer
// does. An older terminal keeps these ops unread, whereas a new field in the mail would keep the order from it.

// orderToTerminal tells a terminal whether an order stands. The op never expires: a terminal may be off for days.
func (c *Change) orderToTerminal(r state.RollCall, stands bool, unit fusion.Number) {
	x, level := orderOp{ID: r.ID, Start: r.Start}, fusion.Immediate // the order's words go first
	if !stands {
		x.Cause, level = state.RollOver, fusion.Flash
	}
	about := "standing " + r.ID.String() + " to " + unit.String()
	o := op.Op{ID: c.OpID(about), Type: op.OrderChanged, Precedence: uint8(level), Exercise: r.Exercise}
	c.Send(ledger.Letter{Op: o, About: about, Fleeting: true}, x, []fusion.Site{unit.Terminal()})
}

// exerciseOp tells a terminal of its home site's exercise. The terminal only shows it, and marks nothing
// itself: while cut off it may miss the exercise's end, and would then mark a real call for help.
type exerciseOp struct {
	Name string `cbor:"1,keyasint,omitempty"` // empty: it has ended
}

// aboutExercise is the subject of an exerciseOp in the ledger.
const aboutExercise = "exercise"

func (c *Change) exerciseToTerminals(name string, units []fusion.Number) {
	for _, unit := range units {
		id := c.OpID("exercise " + name + " to " + unit.String())
		o := op.Op{ID: id, Type: op.ExerciseTold, Precedence: uint8(fusion.Priority)}
		c.Send(ledger.Letter{Op: o, About: aboutExercise, Stays: true}, exerciseOp{name}, []fusion.Site{unit.Terminal()})
	}
}
