package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// These are the payloads of ops. Their keys are numbers, since a bearer may be thin. If a receiver doesn't
// know a field, it keeps the op until it is upgraded.

type groupOp struct {
	Number     fusion.Number     `cbor:"1,keyasint"`
	Name       string            `cbor:"2,keyasint,omitempty"`
	Kind       GroupKind         `cbor:"3,keyasint,omitempty"`
	Priority   uint8             `cbor:"4,keyasint,omitempty"`
	Precedence fusion.Precedence `cbor:"5,keyasint,omitempty"`
	TalkLimit  int               `cbor:"6,keyasint,omitempty"`
	Ends       Millis            `cbor:"7,keyasint,omitempty"`
	// Sites are all sites that share it, including its home site.
	Sites []fusion.Site `cbor:"8,keyasint,omitempty"`
	Open  bool          `cbor:"9,keyasint,omitempty"` // open to every unit of these sites
	// Wide replaces Sites if they are more than op.MaxAudience; since cluster version 10.
	Wide tree.Set `cbor:"10,keyasint,omitempty"`
	// Older are further sites that will share it after their upgrade, or with a new server. Only members of the
	// tree are told.
	Older tree.Set `cbor:"11,keyasint,omitempty"`
}

type unitOp struct {
	Number    fusion.Number `cbor:"1,keyasint"`
	Name      string        `cbor:"2,keyasint"`
	Kind      UnitKind      `cbor:"3,keyasint"`
	Org       string        `cbor:"4,keyasint,omitempty"`
	Revoked   bool          `cbor:"5,keyasint,omitempty"`
	Undialled bool          `cbor:"6,keyasint,omitempty"` // makes an older site keep the op instead of refusing it
}

type messageOp struct {
	From        fusion.Number   `cbor:"1,keyasint"`
	Position    fusion.Number   `cbor:"2,keyasint,omitempty"`
	To          []fusion.Number `cbor:"3,keyasint"`
	Text        string          `cbor:"4,keyasint,omitempty"`
	Attachments []Attachment    `cbor:"5,keyasint,omitempty"`
	Sign        bool            `cbor:"6,keyasint,omitempty"`
	// Asked: it brings pictures in the asking unit's name.
	Asked bool `cbor:"7,keyasint,omitempty"`
	Long  bool `cbor:"8,keyasint,omitempty"` // see Message.long; since cluster version 6
}

type receiptOp struct {
	Message   fusion.ID     `cbor:"1,keyasint"`
	Recipient fusion.Number `cbor:"2,keyasint"`
	Steps     []stepOp      `cbor:"3,keyasint"`
}

type stepOp struct {
	State ReceiptState `cbor:"1,keyasint"`
	At    Millis       `cbor:"2,keyasint"`
	By    string       `cbor:"3,keyasint,omitempty"`
}

// sentUnit is the state of one of our units that was last sent to a site.
type sentUnit struct {
	Revision   uint64 `cbor:"1,keyasint"`
	Precedence uint8  `cbor:"2,keyasint"`
}

// tellGroup sends one of our groups to the sites that share it.
func (c *change) tellGroup(g Group) {
	c.groupToTerminals(g)
	sites := c.sharers(g.Number)
	if len(sites) == 0 {
		return
	}
	c.sendGroup(g, sites, sites)
}

// sendGroup sends one of our groups to some of the sites that share it.
func (c *change) sendGroup(g Group, sites, to []fusion.Site) {
	older := tree.SetOf(sites...).And(tree.SetOf(c.olderFarSites()...))
	sites = without(sites, older.List()...)
	all := slices.Sorted(slices.Values(append(slices.Clone(sites), g.Number.Site())))
	cutOut, _ := kv.Get[tree.Set](c, olderSharersKey(g.Number))
	x := groupOp{Number: g.Number, Name: g.Name, Kind: g.Kind, Priority: g.Priority, Precedence: g.Precedence,
		TalkLimit: g.TalkLimit, Ends: g.Ends, Sites: all, Open: g.Open, Older: older.Or(cutOut)}
	if isWide(sites) {
		c.sendWideGroup(x, to)
	} else {
		c.sendGroupOp(c.opID(groupRef(g.Number)), x, to)
	}
}

func (c *change) sendGroupOp(id fusion.ID, x groupOp, to []fusion.Site) {
	if !x.Older.Empty() {
		plain, outside := x, without(to, treeOf(c).Members.List()...)
		plain.Older, to = tree.Set{}, without(to, outside...)
		c.sendGroupOp(id.Derive("plain"), plain, outside)
	}
	o := op.Op{ID: id, Type: op.GroupDefined, Precedence: uint8(fusion.Immediate)}
	c.send(ledger.Letter{Op: o, About: groupRef(x.Number), Stays: true}, x, to)
}

func (c *change) tellGroupGone(n fusion.Number, sites []fusion.Site) {
	c.send(ledger.Letter{Op: op.Op{ID: c.opID("gone " + groupRef(n)), Type: op.GroupGone, Precedence: uint8(fusion.Immediate)},
		About: groupRef(n), Stays: true},
		groupOp{Number: n}, sites)
}

// tellUnit sends one of our units to the sites that lack it, so that it arrives no later than an op of the
// given precedence that refers to it.
func (c *change) tellUnit(n fusion.Number, level uint8, sites []fusion.Site) {
	self := c.self()
	if n.Site() != self.Number {
		return
	}
	c.tellAnyUnit(n, level, sites)
}

// tellAnyUnit is tellUnit for units of any site: a terminal learns of all of them from its home site.
func (c *change) tellAnyUnit(n fusion.Number, level uint8, sites []fusion.Site) {
	if u, there := kv.Get[Unit](c, tUnit.Of(n)); there {
		c.sendUnit(u, level, c.sitesLacking(u, level, sites))
	}
}

// sitesLacking returns the sites that might get an op of some precedence before a unit.
func (c *change) sitesLacking(u Unit, level uint8, sites []fusion.Site) (need []fusion.Site) {
	n := u.Number
	awaiting, awaitingBatch := awaitingCircular(c, unitRef(n)), c.awaitingBatch(n)
	haveIt, far := c.farSitesWith(u, level, awaiting), farSites(c).Or(oneSided(c))
	for _, s := range sites {
		if awaitingBatch.Has(s) { // no op can pull a batch across a thin link
			need = append(need, s)
			continue
		}
		if haveIt.Has(s) {
			continue
		}
		t, known := kv.Get[sentUnit](c, toldKey(n).Site(s))
		known = known && !far.Has(s) // before the tree, it was noted as sent even if it couldn't be
		// Send it if the site lacks this revision, or if it still waits here at a less urgent (larger)
		// precedence.
		if !known || t.Revision != u.Revision || (t.Precedence > level && (awaiting.Has(s) || ledger.Waits(c, s, unitRef(n)))) {
			need = append(need, s)
		}
	}
	return need
}

func (c *change) sendUnit(u Unit, level uint8, sites []fusion.Site) {
	if len(sites) == 0 {
		return
	}
	c.noteUnitSent(u, level, sites)
	c.send(ledger.Letter{Op: op.Op{ID: c.opID(unitRef(u.Number)), Type: op.UnitDefined, Precedence: level}, About: unitRef(u.Number), Stays: true},
		unitPayload(u), sites)
}

func (c *change) noteUnitSent(u Unit, level uint8, sites []fusion.Site) {
	c.noteFarUnit(u, level, c.farAddressees(sites))
	c.leaveBatch(u.Number, tree.SetOf(sites...))
	for _, s := range sites {
		if kv.Has(c, tPeer.OfSite(s)) {
			c.Save(toldKey(u.Number).Site(s), sentUnit{Revision: u.Revision, Precedence: level})
		}
	}
}

func unitPayload(u Unit) unitOp {
	return unitOp{Number: u.Number, Name: u.Label(), Kind: u.Kind, Org: u.Org, Revoked: u.Revoked,
		Undialled: u.Number.Undialled()}
}

// retellUnit sends a changed unit to the sites that know it. A revocation is sent before everything else.
func (c *change) retellUnit(u Unit) {
	sites := c.farUnit(u.Number).Ever.List()
	for _, k := range kv.Keys(c, toldKey(u.Number), noLimit) {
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
func (c *change) tellUnitDeleted(u Unit) {
	if !u.Revoked {
		u.Revoked = true
		c.retellUnit(u)
	}
}

// relayMessage sends a message to the sites that share its groups or own its numbers, and to terminals. A
// terminal sends everything to its home site.
func (c *change) relayMessage(m Message) {
	c.mailTerminals(m)
	var sites []fusion.Site
	terminal := c.isTerminal()
	if terminal {
		sites = append(sites, m.From.Site())
	}
	for _, to := range m.To {
		found := c.sharers(to)
		sites = append(append(sites, found...), to.Site())
	}
	sites = c.addressees(sites)
	if len(sites) == 0 {
		return
	}
	c.tellUnit(m.From, uint8(m.Precedence), sites)
	c.sendMessage(m, sites)
	c.askNamesFor(m)
}

func (c *change) sendMessage(m Message, sites []fusion.Site) {
	letter, payload := c.messageLetter(m)
	c.send(letter, payload, sites)
}

func (c *change) messageLetter(m Message) (ledger.Letter, messageOp) {
	asked := c.answersRequest(m)
	o := op.Op{ID: m.ID, HLC: m.HLC, At: int64(m.At), Type: op.MessageSent, Precedence: uint8(m.Precedence),
		Lifetime: m.opLifetime(), Exercise: m.Exercise, By: m.By}
	stays := !m.CallsOff.IsZero() && isUpgraded(c) // its order stands until it comes
	return ledger.Letter{Op: o, Message: m.ID, Came: int64(m.Came), Stays: stays},
		messageOp{From: m.From, Position: m.Position, To: m.To, Text: m.Text, Attachments: m.relayedAttachments(),
			Sign: m.Sign, Asked: asked, Long: m.long()}
}

// enrolledPeers returns the neighbours and the members of the tree in a list, each once.
func (c *change) enrolledPeers(sites []fusion.Site) []fusion.Site {
	var out []fusion.Site
	members := treeOf(c).Members.Minus(tree.SetOf(c.self().Number))
	for _, s := range slices.Compact(slices.Sorted(slices.Values(sites))) {
		if p := c.neighbour(s); p.enrolled() || (p.Site == 0 && members.Has(s)) {
			out = append(out, s)
		}
	}
	return out
}

// relayReceipt sends the receipt of one of our numbers to the message's site.
func (c *change) relayReceipt(m Message, r Receipt) {
	self := c.self()
	c.receiptToTerminal(m, r)
	home := m.From.Site()
	if self.Number.Terminal() {
		home = self.Number.Home()
	} else if r.Recipient.Site() != self.Number {
		return
	}
	if home == self.Number || r.State < Delivered || c.batchReceipt(m, r, home) {
		return
	}
	c.sendReceipt(m, r, home)
}

func (c *change) sendReceipt(m Message, r Receipt, to fusion.Site) {
	if peers := c.addressees([]fusion.Site{to}); len(peers) == 0 {
		return
	}
	c.tellUnitTo(r.Recipient, receiptLevel(m), to)
	about := receiptRef(r)
	o := op.Op{ID: c.opID(about), Type: op.ReceiptMade, Precedence: receiptLevel(m), Exercise: m.Exercise}
	letter := ledger.Letter{Op: o, About: about, FastOnly: c.sumSignatures(m, r, to)}
	c.send(letter, receiptPayload(r), []fusion.Site{to})
}

// receiptLevel is at most immediate: a larger level is less urgent.
func receiptLevel(m Message) uint8 { return uint8(max(m.Precedence, fusion.Immediate)) }

func receiptPayload(r Receipt) receiptOp {
	x := receiptOp{Message: r.Message, Recipient: r.Recipient}
	for _, s := range r.Steps {
		x.Steps = append(x.Steps, stepOp(s))
	}
	return x
}

func receiptRef(r Receipt) string {
	return "receipt " + r.Message.String() + "/" + r.Recipient.String()
}

// tellUnitTo is tellUnit for a site, and tellAnyUnit for a terminal.
func (c *change) tellUnitTo(n fusion.Number, level uint8, to fusion.Site) {
	if to.Terminal() {
		c.tellAnyUnit(n, level, []fusion.Site{to})
		return
	}
	c.tellUnit(n, level, []fusion.Site{to})
}

func (c *change) groupAgain(n fusion.Number, dest fusion.Site) {
	g, there := kv.Get[Group](c, tGroup.Of(n))
	sharers := c.sharers(n)
	if !there || !slices.Contains(sharers, dest) {
		c.tellGroupGone(n, []fusion.Site{dest})
		return
	}
	c.sendGroup(g, sharers, []fusion.Site{dest})
}

// unitAgain sends a unit at flash precedence, ahead of anything that may refer to it.
func (c *change) unitAgain(n fusion.Number, dest fusion.Site) {
	ifExists(c, tUnit.Of(n), func(u Unit) { c.sendUnit(u, uint8(fusion.Flash), []fusion.Site{dest}) })
}
