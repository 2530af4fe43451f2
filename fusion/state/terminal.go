package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// A field terminal (野外终端) keeps a record of its own; it writes only to its home site. See Field terminals in
// DESIGN.md.

// mailOp carries a message from the home site to a terminal.
type mailOp struct {
	Message     fusion.ID       `cbor:"1,keyasint"`
	From        fusion.Number   `cbor:"2,keyasint"`
	Position    fusion.Number   `cbor:"3,keyasint,omitempty"`
	To          []fusion.Number `cbor:"4,keyasint"`
	Text        string          `cbor:"5,keyasint,omitempty"`
	Attachments []Attachment    `cbor:"6,keyasint,omitempty"`
	Sign        bool            `cbor:"7,keyasint,omitempty"`
	Long        bool            `cbor:"8,keyasint,omitempty"` // see Message.long; since cluster version 6
}

type refusedOp struct {
	ID     fusion.ID `cbor:"1,keyasint"`
	Reason string    `cbor:"2,keyasint"`
	Detail string    `cbor:"3,keyasint,omitempty"`
}

// checkTerminal checks that a terminal belongs to a unit of this site that isn't revoked. The terminal always
// makes the connection.
func (c *change) checkTerminal(p Peer, self fusion.Site) error {
	if !p.Site.Terminal() {
		return nil
	}
	if p.IsGuest() {
		return c.checkGuest(p)
	}
	if p.Site.Home() != self || len(p.Addresses) > 0 || len(p.Via) > 0 {
		return bad("bad_peer", "terminal %s belongs to site %d, and is not called", p.Site.Unit(), p.Site.Home())
	}
	u, there := kv.Get[Unit](c, tUnit.Of(p.Site.Unit()))
	if !there {
		return missing("unit_unknown", "no unit %s", p.Site.Unit())
	}
	if u.Revoked {
		return fusion.E(fusion.NotAllowed, "unit_revoked", "unit %s is revoked", u.Number)
	}
	return nil
}

// greetTerminal sends its groups to a newly enrolled terminal. It knows nothing yet, so units that an earlier
// terminal of the same number had are sent again.
func (c *change) greetTerminal(unit fusion.Number) {
	for _, k := range kv.Keys(c, tTold.Key(), noLimit) {
		if k.LastSite() == unit.Terminal() {
			c.Delete(k)
		}
	}
	for _, k := range kv.Keys(c, tMembership.Of(unit), noLimit) {
		g, there := kv.Get[Group](c, tGroup.Of(k.LastNumber()))
		if there {
			c.groupToTerminal(g, unit)
		}
	}
	if name := c.self().Exercise; name != "" {
		c.exerciseToTerminals(name, []fusion.Number{unit})
	}
}

// terminals lists our terminals by number.
func (c *change) terminals() (out []fusion.Number) {
	// A terminal is a peer under its unit's number. Those begin at LocalNumbers, above all numbers of sites.
	kv.Each(c, tPeer.Key(), tPeer.Of(fusion.LocalNumbers), ascending, func(_ kv.Key, p Peer) bool {
		if p.enrolled() && !p.IsGuest() && p.Site.Home() == c.self().Number {
			out = append(out, p.Site.Unit())
		}
		return true
	})
	return out
}

// isOurTerminal reports whether a unit is one of our terminals. In a terminal's own record none is.
func (c *change) isOurTerminal(unit fusion.Number) bool {
	p := c.neighbour(unit.Terminal())
	return p.enrolled() && !p.IsGuest()
}

// terminalsReached returns the terminals that numbers reach, directly or as members of groups.
func (c *change) terminalsReached(to []fusion.Number) []fusion.Number {
	all := c.terminals()
	var out []fusion.Number
	for _, unit := range all {
		for _, n := range to {
			if kv.Has(c, memberKey(n, unit)) || n == unit {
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
func (c *change) mailTerminals(m Message) {
	to := c.terminalsReached(m.To)
	x := mailOp{Message: m.ID, From: m.From, Position: m.Position, To: m.To, Text: m.Text,
		Attachments: m.relayedAttachments(), Sign: m.Sign, Long: m.long()}
	for _, unit := range to {
		if unit == m.From {
			continue
		}
		if m.Sign { // an order may name dozens of other people
			isOther := func(n fusion.Number) bool { return n != unit && kindOf(c, n) == "unit" }
			x.To = slices.DeleteFunc(slices.Clone(m.To), isOther)
		}
		dest := []fusion.Site{unit.Terminal()}
		c.tellAnyUnit(m.From, uint8(m.Precedence), dest)
		o := op.Op{ID: c.opID("mail " + m.ID.String() + " to " + unit.String()), HLC: m.HLC, At: int64(m.At), Type: op.MailSent,
			Precedence: uint8(m.Precedence),
			Lifetime:   m.opLifetime(), Exercise: m.Exercise, By: m.By}
		c.send(ledger.Letter{Op: o, Came: int64(m.Came)}, x, dest)
	}
}

// receiptToTerminal sends a terminal the receipt of a message that it wrote.
func (c *change) receiptToTerminal(m Message, r Receipt) {
	if ours := c.isOurTerminal(m.From) || c.hostsTerminal(m.From); !ours || r.Recipient == m.From || r.State < Delivered {
		return
	}
	c.sendReceipt(m, r, m.From.Terminal())
}

// alertToTerminals sends an alert's state to the terminals of its group, and to the one that raised it.
func (c *change) alertToTerminals(a Alert) {
	to := c.terminalsReached([]fusion.Number{a.Group, a.Unit})
	for _, unit := range to {
		if unit == a.Unit && a.State == AlertRaised { // it has raised the alert itself
			continue
		}
		dest := []fusion.Site{unit.Terminal()}
		c.tellAnyUnit(a.Unit, uint8(fusion.Flash), dest)
		c.sendAlert(a, c.opID(alertRef(a.ID)+" to "+unit.String()), dest)
		if unit != a.Unit {
			continue
		}
		for _, id := range a.Gathered { // the terminal has an alert of its own for each press
			press := a
			press.ID = id
			c.sendAlert(press, c.opID(alertRef(id)+" to "+unit.String()), dest)
		}
	}
}

// groupToTerminals sends a group's definition to the terminals in it.
func (c *change) groupToTerminals(g Group) {
	to := c.terminalsReached([]fusion.Number{g.Number})
	for _, unit := range to {
		c.groupToTerminal(g, unit)
	}
}

func (c *change) groupToTerminal(g Group, unit fusion.Number) {
	ref := groupRef(g.Number)
	c.send(ledger.Letter{Op: op.Op{ID: c.opID(ref + " to " + unit.String()), Type: op.GroupDefined, Precedence: uint8(fusion.Immediate)},
		About: ref, Stays: true},
		groupOp{Number: g.Number, Name: g.Name, Kind: g.Kind, Priority: g.Priority, Precedence: g.Precedence, TalkLimit: g.TalkLimit,
			Ends: endOfGroup(c, g, c.moment())}, []fusion.Site{unit.Terminal()})
}

// tellTerminalJoined tells a terminal that it has joined a group.
func (c *change) tellTerminalJoined(group, unit fusion.Number) {
	if !c.isOurTerminal(unit) {
		return
	}
	g, _ := kv.Get[Group](c, tGroup.Of(group))
	c.groupToTerminal(g, unit)
}

// tellTerminalLeft tells a terminal that it has left a group.
func (c *change) tellTerminalLeft(group, unit fusion.Number) {
	if !c.isOurTerminal(unit) {
		return
	}
	ref := groupRef(group)
	c.send(ledger.Letter{Op: op.Op{ID: c.opID("gone " + ref + " to " + unit.String()), Type: op.GroupGone, Precedence: uint8(fusion.Immediate)},
		About: ref, Stays: true},
		groupOp{Number: group}, []fusion.Site{unit.Terminal()})
}

func checkOwnUnit(n fusion.Number, o *op.Op) error {
	if n != o.Origin.Unit() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "terminal %s does not speak for number %s", o.Origin.Unit(), n)
	}
	return nil
}

// postForTerminal accepts a terminal's message as if it had been written here.
func (c *change) postForTerminal(x messageOp, o *op.Op, _ uint64) error {
	if err := checkOwnUnit(x.From, o); err != nil {
		return err
	}
	if c.isFromGuest(o) {
		return c.messageOfGuest(x, o)
	}
	m := Message{ID: o.ID, From: x.From, To: x.To, Text: x.Text, Attachments: x.Attachments, Precedence: o.Level(), Lifetime: int(o.Lifetime), Sign: x.Sign,
		Exercise: o.Exercise, HLC: o.HLC, At: Millis(o.At), Came: c.cameAfter(Millis(o.At)), Verdict: c.verdict()}
	files := func(m Message) error { return c.expectFiles(m, o.Origin) }
	return c.postOrPassOn(m, o, files)
}

// checkTerminalMember refuses a recipient that is closed to a terminal or a phone.
func (c *change) checkTerminalMember(unit, to fusion.Number) error {
	u, _ := kv.Get[Unit](c, tUnit.Of(unit))
	if g, isGroup := kv.Get[Group](c, tGroup.Of(to)); isGroup && !g.OpenTo(u) && !kv.Has(c, memberKey(to, unit)) {
		return fusion.E(fusion.NotAllowed, "not_a_member", "unit %s is no member of group %s", unit, to)
	}
	return mayContact(c, u, to)
}

// expectFiles accepts attachments whose files are here or still on their way.
func (c *change) expectFiles(m Message, from fusion.Site) error {
	if err := c.checkAttachments(m.Attachments); err != nil {
		return err
	}
	c.awaitFiles(m, from)
	return nil
}

// receiptOfTerminal advances the receipt of a terminal's unit.
func (c *change) receiptOfTerminal(x receiptOp, o *op.Op, _ uint64) error {
	if err := checkOwnUnit(x.Recipient, o); err != nil {
		return err
	}
	if err := checkSteps(x.Steps); err != nil {
		return err
	}
	m, r, err := c.receiptFor(x.Message, x.Recipient)
	if err != nil {
		return err
	}
	before := r.State
	for _, s := range x.Steps {
		if s.State > r.State {
			s.By = foreignName(s.By, o.Origin)
			r.State, r.Steps = s.State, append(r.Steps, ReceiptStep(s))
		}
	}
	if r.State == before {
		return nil
	}
	c.putReceipt(m, r)
	c.relayReceipt(m, r)
	return nil
}

// alertOfTerminal raises the alert of a terminal's unit.
func (c *change) alertOfTerminal(x alertOp, o *op.Op, _ uint64) error {
	if err := checkOwnUnit(x.Unit, o); err != nil {
		return err
	}
	if c.isFromGuest(o) {
		return c.alertOfGuest(x, o)
	}
	if x.Alert != o.ID {
		return bad("bad_id", "an alert's ID is its request ID")
	}
	if err := checkLabel("name", x.By); err != nil {
		return err
	}
	return c.raiseAlert(Alert{ID: x.Alert, Unit: x.Unit, Group: x.Group, Text: x.Text, Lat: x.Lat, Lon: x.Lon,
		Raised: x.Raised, Exercise: o.Exercise, Device: terminalDevice, Came: c.at()})
}

// fixOfTerminal stores the location of a terminal. A time in the future becomes now, so that later fixes
// count once the terminal's clock is right.
func (c *change) fixOfTerminal(x fixOp, o *op.Op, _ uint64) error {
	if x.Unit != o.Origin.Unit() {
		return fusion.E(fusion.NotAllowed, "not_its_own", "a terminal says where it is itself")
	}
	return c.setFix(Fix{Unit: x.Unit, Lat: x.Lat, Lon: x.Lon, Accuracy: x.Accuracy, At: min(x.At, c.at()), Exercise: o.Exercise})
}

// tellRefused tells a terminal that its op was refused, and why: the person who wrote it must know.
func (c *change) tellRefused(o *op.Op, refusal *fusion.Error) {
	if !o.Origin.Terminal() || c.isFromGuest(o) { // its home may still accept the op
		return
	}
	level := max(o.Precedence, uint8(fusion.Immediate)) // at most immediate: larger is less urgent
	c.send(ledger.Letter{Op: op.Op{ID: c.opID("refused"), Type: op.SendRefused, Precedence: level}},
		refusedOp{ID: o.ID, Reason: refusal.Reason, Detail: fusion.Shorten(refusal.Detail, MaxText)}, []fusion.Site{o.Origin})
}

func checkSteps(steps []stepOp) error {
	byState := func(a, b stepOp) int { return int(a.State) - int(b.State) }
	if len(steps) == 0 || len(steps) > int(Signed) || !slices.IsSortedFunc(steps, byState) {
		return bad("bad_receipt", "a receipt has steps, in their order")
	}
	for _, s := range steps {
		if err := checkLabel("name", s.By); err != nil || !s.State.Valid() {
			return cmp.Or(err, bad("bad_receipt", "no state of a receipt %d", s.State))
		}
	}
	return nil
}

// A terminal gets an order's words as mail. An op of its own says that the order stands, and another that it no longer
// does. An older terminal keeps these ops unread, whereas a new field in the mail would keep the order from it.

// noLongerStands is the Cause in a terminal's orderOp after a call-off, a lapse or the end of an exercise.
const noLongerStands RollEnd = "over"

// orderToTerminal gives the op no lifetime, since a terminal may be off for longer than a call-off's message lives.
func (c *change) orderToTerminal(r RollCall, stands bool, unit fusion.Number) {
	x, level := orderOp{ID: r.ID, Start: r.Start}, fusion.Immediate // the order's words go first
	if !stands {
		x.Cause, level = noLongerStands, fusion.Flash
	}
	about := "standing " + r.ID.String() + " to " + unit.String()
	o := op.Op{ID: c.opID(about), Type: op.OrderChanged, Precedence: uint8(level), Exercise: r.Exercise}
	c.send(ledger.Letter{Op: o, About: about, Fleeting: true}, x, []fusion.Site{unit.Terminal()})
}

// orderFromHome keeps a list with the terminal as its only entry. The ops and the mail may come in any sequence.
func (c *change) orderFromHome(x orderOp, o *op.Op, _ uint64) error {
	if x.ID.IsZero() || x.Start <= 0 {
		return bad("bad_payload", "an order has an ID and a start")
	}
	r, known := findRollCall(c, x.ID)
	if !known {
		r = RollCall{ID: x.ID, Lines: 1, Start: x.Start, End: x.Start, Cause: RollDone, Site: o.Origin,
			Order:    "撤离令", // "order to evacuate": its message has the words
			Exercise: o.Exercise, UntilCalledOff: true,
			Called: []RollEntry{{Unit: c.self().Number.Unit(), State: RollWaiting}}}
	}
	if x.Cause == noLongerStands {
		r.CalledOff = c.at()
	}
	c.saveRollCall(r)
	return nil
}

// exerciseOp tells a terminal of its home site's exercise. The terminal only shows it, and marks nothing
// itself: while cut off it may miss the exercise's end, and would then mark a real call for help.
type exerciseOp struct {
	Name string `cbor:"1,keyasint,omitempty"` // empty: it has ended
}

// homeExercise is the latest exerciseOp that a terminal has.
type homeExercise struct {
	Name string `cbor:"1,keyasint,omitempty"`
	HLC  uint64 `cbor:"2,keyasint"`
	// Ended is the HLC of the latest end. The next exercise may have the same name.
	Ended uint64 `cbor:"3,keyasint,omitempty"`
}

// aboutExercise is the subject of an exerciseOp in the ledger.
const aboutExercise = "exercise"

func homeExerciseKey() kv.Key { return tPlan.Named("H") }

func (c *change) exerciseToTerminals(name string, units []fusion.Number) {
	for _, unit := range units {
		id := c.opID("exercise " + name + " to " + unit.String())
		o := op.Op{ID: id, Type: op.ExerciseTold, Precedence: uint8(fusion.Priority)}
		c.send(ledger.Letter{Op: o, About: aboutExercise, Stays: true}, exerciseOp{name}, []fusion.Site{unit.Terminal()})
	}
}

func (c *change) takeExercise(x exerciseOp, o *op.Op, _ uint64) error {
	if err := checkLabel("exercise", x.Name); err != nil {
		return err
	}
	if known, _ := kv.Get[homeExercise](c, homeExerciseKey()); o.HLC >= known.HLC {
		known.Name, known.HLC = x.Name, o.HLC
		if x.Name == "" {
			known.Ended = o.HLC
		}
		c.Save(homeExerciseKey(), known)
	}
	return nil
}

// HomeExercise returns the name of the exercise at a terminal's home site, or "" if it knows of none.
func (v *View) HomeExercise() (string, error) {
	x, _, err := kv.Find[homeExercise](v.r, homeExerciseKey())
	return x.Name, err
}

// ExerciseOver reports whether a terminal knows that a message's exercise has ended. It learns only of its home
// site's exercises, and an urgent message may overtake the news that one has begun.
func (v *View) ExerciseOver(m Message, home fusion.Site) (bool, error) {
	if m.Exercise == "" || m.From.Site() != home {
		return false, nil
	}
	x, _, err := kv.Find[homeExercise](v.r, homeExerciseKey())
	endedSince := m.HLC < x.Ended
	replacedSince := m.HLC < x.HLC && m.Exercise != x.Name
	return endedSince || replacedSince, err
}

// receiptFromHome also copies the mark that the home site has given to the terminal's message.
func (c *change) receiptFromHome(x receiptOp, o *op.Op, seq uint64) error {
	if err := c.takeReceipt(x, o, seq); err != nil {
		return err
	}
	if m, there := kv.Get[Message](c, tMessage.OfID(x.Message)); there && m.Exercise == "" && c.homeMark(o) != "" {
		m.Exercise = o.Exercise
		c.saveMessage(m)
	}
	return nil
}

// homeMark returns the mark of the message or alert that an op of the home site is about.
func (c *change) homeMark(o *op.Op) string {
	if checkLabel("exercise", o.Exercise) != nil {
		return ""
	}
	return o.Exercise
}
