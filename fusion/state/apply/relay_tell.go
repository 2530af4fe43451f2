package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file sends our groups, units, messages and receipts to other sites; relay_apply.go receives them. A site needs a
// unit before any op that refers to it, so we note which revision each site was sent, and send it ahead if need be. A
// "level" is a precedence, so a smaller one is more urgent.

type unitOp struct {
	Number    fusion.Number  `cbor:"1,keyasint"`
	Name      string         `cbor:"2,keyasint"`
	Kind      state.UnitKind `cbor:"3,keyasint"`
	Org       string         `cbor:"4,keyasint,omitempty"`
	Revoked   bool           `cbor:"5,keyasint,omitempty"`
	Undialled bool           `cbor:"6,keyasint,omitempty"` // makes an older site keep the op instead of refusing it
}

type receiptOp struct {
	Message   fusion.ID     `cbor:"1,keyasint"`
	Recipient fusion.Number `cbor:"2,keyasint"`
	Steps     []stepOp      `cbor:"3,keyasint"`
}

type stepOp struct {
	State state.ReceiptState `cbor:"1,keyasint"`
	At    state.Millis       `cbor:"2,keyasint"`
	By    string             `cbor:"3,keyasint,omitempty"`
}

// BurstOp announces a burst of one of our units to the sites that share its groups. A site that didn't hear all of it
// live fetches the recording.
type BurstOp struct {
	Burst     fusion.ID       `cbor:"1,keyasint"`
	Groups    []fusion.Number `cbor:"2,keyasint"`
	Talker    fusion.Number   `cbor:"3,keyasint"`
	Name      string          `cbor:"4,keyasint,omitempty"`
	Start     state.Millis    `cbor:"5,keyasint"`
	Duration  int64           `cbor:"6,keyasint"`
	Heard     int64           `cbor:"7,keyasint,omitempty"`
	Codec     string          `cbor:"8,keyasint"`
	File      string          `cbor:"9,keyasint"`
	Size      int64           `cbor:"10,keyasint"`
	Peaks     []byte          `cbor:"11,keyasint,omitempty"`
	Emergency bool            `cbor:"12,keyasint,omitempty"`
	EndCause  string          `cbor:"13,keyasint,omitempty"`
}

// sentUnit is the state of one of our units that was last sent to a site.
type sentUnit struct {
	Revision   uint64 `cbor:"1,keyasint"`
	Precedence uint8  `cbor:"2,keyasint"`
}

func toldKey(n fusion.Number) kv.Key { return table.Told.Of(n) }

// TellGroup sends one of our groups to the sites that share it.
func (c *Change) TellGroup(g state.Group) {
	c.groupToTerminals(g)
	sites := c.Sharers(g.Number)
	if len(sites) == 0 {
		return
	}
	c.sendGroup(g, sites, sites)
}

// sendGroup sends one of our groups to some of the sites that share it.
func (c *Change) sendGroup(g state.Group, sites, to []fusion.Site) {
	older := tree.SetOf(sites...).And(tree.SetOf(c.olderFarSites()...))
	sites = state.Without(sites, older.List()...)
	all := slices.Sorted(slices.Values(append(slices.Clone(sites), g.Number.Site())))
	storedOlder, _ := kv.Get[tree.Set](c, state.OlderSharersKey(g.Number))
	x := state.GroupOp{Number: g.Number, Name: g.Name, Kind: g.Kind, Priority: g.Priority, Precedence: g.Precedence,
		TalkLimit: g.TalkLimit, Ends: g.Ends, Sites: all, Open: g.Open, Older: older.Or(storedOlder)}
	if state.IsWide(sites) {
		c.sendWideGroup(x, to)
	} else {
		c.sendGroupOp(c.OpID(GroupRef(g.Number)), x, to)
	}
}

func (c *Change) sendGroupOp(id fusion.ID, x state.GroupOp, to []fusion.Site) {
	if !x.Older.Empty() {
		plain, outside := x, state.Without(to, state.TreeOf(c).Members.List()...)
		plain.Older, to = tree.Set{}, state.Without(to, outside...)
		c.sendGroupOp(id.Derive("plain"), plain, outside)
	}
	o := op.Op{ID: id, Type: op.GroupDefined, Precedence: uint8(fusion.Immediate)}
	c.Send(ledger.Letter{Op: o, About: GroupRef(x.Number), Stays: true}, x, to)
}

func (c *Change) tellGroupGone(n fusion.Number, sites []fusion.Site) {
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID("gone " + GroupRef(n)), Type: op.GroupGone,
		Precedence: uint8(fusion.Immediate)},
		About: GroupRef(n), Stays: true},
		state.GroupOp{Number: n}, sites)
}

// TellUnit sends one of our units to the sites that lack it, so that it arrives no later than an op of the
// given precedence that refers to it.
func (c *Change) TellUnit(n fusion.Number, level uint8, sites []fusion.Site) {
	self := c.Self()
	if n.Site() != self.Number {
		return
	}
	c.tellAnyUnit(n, level, sites)
}

// tellAnyUnit is TellUnit for units of any site: a terminal learns of all of them from its home site.
func (c *Change) tellAnyUnit(n fusion.Number, level uint8, sites []fusion.Site) {
	if u, there := kv.Get[state.Unit](c, table.Unit.Of(n)); there {
		c.sendUnit(u, level, c.sitesLacking(u, level, sites))
	}
}

// sitesLacking returns the sites that might get an op of some precedence before a unit.
func (c *Change) sitesLacking(u state.Unit, level uint8, sites []fusion.Site) (need []fusion.Site) {
	n := u.Number
	awaiting, awaitingBatch := state.AwaitingCircular(c, UnitRef(n)), c.awaitingBatch(n)
	haveIt, far := c.farSitesWith(u, level, awaiting), state.FarSites(c).Or(state.OneSided(c))
	for _, s := range sites {
		if awaitingBatch.Has(s) { // no op can pull a batch across a thin link
			need = append(need, s)
			continue
		}
		if haveIt.Has(s) {
			continue
		}
		t, known := kv.Get[sentUnit](c, toldKey(n).Site(s))
		known = known && !far.Has(s) // releases without the tree noted a unit as sent to sites that they couldn't reach
		// Send the unit if the site lacks this revision, or if it still waits here at a less urgent precedence.
		if !known || t.Revision != u.Revision ||
			(t.Precedence > level && (awaiting.Has(s) || ledger.Waits(c, s, UnitRef(n)))) {
			need = append(need, s)
		}
	}
	return need
}

func (c *Change) sendUnit(u state.Unit, level uint8, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	c.noteUnitSent(u, level, sites)
	c.Send(ledger.Letter{Op: op.Op{ID: c.OpID(UnitRef(u.Number)), Type: op.UnitDefined, Precedence: level},
		About: UnitRef(u.Number), Stays: true},
		unitPayload(u), sites)
}

func (c *Change) noteUnitSent(u state.Unit, level uint8, sites []fusion.Site) {
	c.noteFarUnit(u, level, c.farAddressees(sites))
	c.leaveBatch(u.Number, tree.SetOf(sites...))
	for _, s := range sites {
		if kv.Has(c, table.Peer.OfSite(s)) {
			c.Save(toldKey(u.Number).Site(s), sentUnit{Revision: u.Revision, Precedence: level})
		}
	}
}

func unitPayload(u state.Unit) unitOp {
	return unitOp{Number: u.Number, Name: u.Label(), Kind: u.Kind, Org: u.Org, Revoked: u.Revoked,
		Undialled: u.Number.Undialled()}
}

// retellUnit sends a changed unit to the sites that know it. A revocation is sent before everything else.
func (c *Change) retellUnit(u state.Unit) {
	sites := c.farUnit(u.Number).Ever.List()
	for _, k := range kv.Keys(c, toldKey(u.Number), kv.NoLimit) {
		sites = append(sites, k.LastSite())
	}
	level := fusion.Priority
	if u.Revoked {
		level = fusion.FlashOverride
		sites = slices.Compact(slices.Sorted(slices.Values(append(sites, c.sitesListing(u.Number)...))))
	}
	c.sendUnit(u, uint8(level), sites)
}

// tellUnitDeleted revokes a unit at other sites. They keep its name, which their messages and orders still show.
func (c *Change) tellUnitDeleted(u state.Unit) {
	if erased := u.Name == state.ErasedName && state.IsUpgraded(c); erased || !u.Revoked {
		u.Revoked = true
		c.retellUnit(u)
	}
}

// RelayMessage sends a message to the sites that share its groups or own its numbers, and to terminals. A
// terminal sends everything to its home site.
func (c *Change) RelayMessage(m state.Message) {
	c.mailTerminals(m)
	var sites []fusion.Site
	terminal := c.IsTerminal()
	if terminal {
		sites = append(sites, m.From.Site())
	}
	for _, to := range m.To {
		found := c.Sharers(to)
		sites = append(append(sites, found...), to.Site())
	}
	sites = c.addressees(sites)
	if len(sites) == 0 {
		return
	}
	c.TellUnit(m.From, uint8(m.Precedence), sites)
	c.sendMessage(m, sites)
	c.askNamesFor(m)
}

// WithRelayed implements state.Rules.
func (m *Machine) WithRelayed(r kv.Reader, x state.Message) (*state.View, error) {
	cmd := command.Command{ID: x.ID, At: int64(x.At), By: x.By}
	c := &Change{Overlay: kv.NewOverlay(r), Rules: m, Cmd: cmd}
	c.Counters, _ = kv.Get[state.Counters](c, table.Counters.Key())
	c.RelayMessage(x)
	return c.View(), c.Failed()
}

func (c *Change) sendMessage(m state.Message, sites []fusion.Site) {
	letter, payload := c.messageLetter(m)
	c.Send(letter, payload, sites)
}

func (c *Change) messageLetter(m state.Message) (ledger.Letter, state.MessageOp) {
	asked := c.answersRequest(m)
	o := op.Op{ID: m.ID, HLC: m.HLC, At: int64(m.At), Type: op.MessageSent, Precedence: uint8(m.Precedence),
		Lifetime: opLifetime(m), Exercise: m.Exercise, By: m.By}
	stays := !m.CallsOff.IsZero() && state.IsUpgraded(c) // never give up a call-off: the order stands until it comes
	return ledger.Letter{Op: o, Message: m.ID, Came: int64(m.Came), Stays: stays},
		state.MessageOp{From: m.From, Position: m.Position, To: m.To, Text: m.Text, Attachments: relayedAttachments(m),
			Sign: m.Sign, Asked: asked, Long: m.Long()}
}

// answersRequest reports whether our message answers a request for pictures, in the name of the unit that asked.
func (c *Change) answersRequest(m state.Message) bool {
	self := c.Self()
	if m.From.Site() == self.Number || self.Number.Terminal() {
		return false
	}
	return kv.Has(c, table.Picture.OfID(m.ID))
}

// EnrolledPeers returns the neighbours and the members of the tree in a list, each once.
func (c *Change) EnrolledPeers(sites []fusion.Site) []fusion.Site {
	var out []fusion.Site
	members := state.TreeOf(c).Members.Minus(tree.SetOf(c.Self().Number))
	for _, s := range slices.Compact(slices.Sorted(slices.Values(sites))) {
		if p := c.neighbour(s); p.Enrolled() || (p.Site == 0 && members.Has(s)) {
			out = append(out, s)
		}
	}
	return out
}

// relayReceipt sends the receipt of one of our numbers to the message's site.
func (c *Change) relayReceipt(m state.Message, r state.Receipt) {
	self := c.Self()
	c.receiptToTerminal(m, r)
	home := m.From.Site()
	if self.Number.Terminal() {
		home = self.Number.Home()
	} else if r.Recipient.Site() != self.Number {
		return
	}
	if home == self.Number || r.State < state.Delivered || c.batchReceipt(m, r, home) {
		return
	}
	c.sendReceipt(m, r, home)
}

func (c *Change) sendReceipt(m state.Message, r state.Receipt, to fusion.Site) {
	if peers := c.addressees([]fusion.Site{to}); len(peers) == 0 {
		return
	}
	c.tellUnitTo(r.Recipient, receiptLevel(m), to)
	about := state.ReceiptRef(r)
	o := op.Op{ID: c.OpID(about), Type: op.ReceiptMade, Precedence: receiptLevel(m), Exercise: m.Exercise}
	letter := ledger.Letter{Op: o, About: about, FastOnly: c.sumSignatures(m, r, to)}
	c.Send(letter, receiptPayload(r), []fusion.Site{to})
}

// receiptLevel is the message's precedence, but no more urgent than immediate.
func receiptLevel(m state.Message) uint8 { return uint8(max(m.Precedence, fusion.Immediate)) }

func receiptPayload(r state.Receipt) receiptOp {
	x := receiptOp{Message: r.Message, Recipient: r.Recipient}
	for _, s := range r.Steps {
		x.Steps = append(x.Steps, stepOp(s))
	}
	return x
}

// tellUnitTo is TellUnit for a site, and tellAnyUnit for a terminal.
func (c *Change) tellUnitTo(n fusion.Number, level uint8, to fusion.Site) {
	if to.Terminal() {
		c.tellAnyUnit(n, level, []fusion.Site{to})
		return
	}
	c.TellUnit(n, level, []fusion.Site{to})
}

func (c *Change) groupAgain(n fusion.Number, dest fusion.Site) {
	g, there := kv.Get[state.Group](c, table.Group.Of(n))
	sharers := c.Sharers(n)
	if !there || !slices.Contains(sharers, dest) {
		c.tellGroupGone(n, []fusion.Site{dest})
		return
	}
	c.sendGroup(g, sharers, []fusion.Site{dest})
}

// unitAgain sends a unit at flash precedence, ahead of anything that may refer to it.
func (c *Change) unitAgain(n fusion.Number, dest fusion.Site) {
	IfExists(c, table.Unit.Of(n), func(u state.Unit) { c.sendUnit(u, uint8(fusion.Flash), []fusion.Site{dest}) })
}
