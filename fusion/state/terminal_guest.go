package state

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// A guest is another member's field terminal that can't reach its home. Its letters still go there. This site
// forwards them, and meanwhile shows what a dispatcher must see. See Field terminals in DESIGN.md.

// GuestStays is how long a site writes to a guest after its last visit or letter. By then it may have gone home.
const GuestStays = time.Hour

// IsGuest reports whether a peer is another site's field terminal.
func (p Peer) IsGuest() bool { return p.Site.Terminal() && p.Uninvited }

// isHost reports whether this is a terminal's record, and a site isn't its home.
func isHost(s, self fusion.Site) bool { return self.Terminal() && s != self.Home() }

// guestOf returns a terminal as its home has listed it. It is zero for one of ours.
func guestOf(r kv.Source, s fusion.Site) Peer {
	self, _ := kv.Get[Site](r, tSite.Key())
	if s.Home() == self.Number || self.Number.Terminal() {
		return Peer{}
	}
	home := memberOf(r, s.Home())
	if home.Site == 0 {
		return Peer{}
	}
	entry := rollOf(r, home.Site).Self // newer than its parent's copy, where it is known
	if entry.Identity != home {
		entry = entryOf(r, treeOf(r), home.Site)
	}
	t, listed := entry.Terminals.Find(s.Unit())
	if !listed {
		return Peer{}
	}
	return Peer{Site: s, Name: t.Name, Key: t.Key[:], Box: t.Box[:], Uninvited: true}
}

// ownTerminals lists our terminals for the tree.
func ownTerminals(r kv.Source) tree.Terminals {
	var list []tree.Terminal
	kv.Each(r, tPeer.Key(), tPeer.Of(fusion.LocalNumbers), ascending, func(_ kv.Key, p Peer) bool {
		if p.enrolled() && !p.IsGuest() {
			list = append(list, tree.Terminal{Unit: p.Site.Unit(), Name: fusion.Shorten(p.Name, maxListedName),
				Key: tree.KeyOf(p.Key), Box: tree.KeyOf(p.Box)})
		}
		return true
	})
	return tree.ListTerminals(list)
}

const (
	maxListedName = 45 // octets
	// maxListedBelow limits the children's terminals in a roll, in octets. Only we know those beyond it.
	maxListedBelow = 48 << 10
)

func fitTerminals(children []tree.Entry) []tree.Entry {
	room := maxListedBelow
	for i, e := range children {
		if len(e.Terminals) > room {
			children[i].Terminals = ""
		}
		room -= len(children[i].Terminals)
	}
	return children
}

// checkGuest refuses a terminal that its home doesn't list, or that an administrator has cut out here.
func (c *change) checkGuest(p Peer) error {
	listed := guestOf(c, p.Site)
	if listed.Site == 0 || !slices.Equal(listed.Key, p.Key) || isCutHere(c, p) || len(p.Addresses)+len(p.Via) > 0 {
		return ErrNoMember
	}
	return nil
}

func isCutHere(r kv.Source, guest Peer) bool {
	old, _ := kv.Get[Peer](r, tPeer.OfSite(guest.Site))
	return old.Cut != 0 && !old.Uninvited && slices.Equal(old.Key, guest.Key)
}

// greetGuest tells a guest what has become of its alerts. One of them may have come through its home.
func (c *change) greetGuest(unit fusion.Number) {
	c.knowGuest(unit)
	for _, a := range openAlerts(c) {
		if a.Unit == unit {
			c.alertToTerminals(a)
		}
	}
}

// knowGuest makes a guest's unit known. Any definition from its home prevails.
func (c *change) knowGuest(unit fusion.Number) {
	if !kv.Has(c, tUnit.Of(unit)) && checkNumberFor(c, unit, "unit") == nil {
		c.Save(tCopy.Of(unit), copyOf{})
		c.saveForeignUnit(Unit{Number: unit, Name: fusion.Label(c.peerOf(unit.Terminal()).Name, MaxName), Kind: TerminalUnit})
	}
}

// hostsTerminal reports whether we write to a unit's terminal ourselves, since its home can't.
func (c *change) hostsTerminal(unit fusion.Number) bool {
	if !unit.Terminal().Terminal() {
		return false
	}
	p := c.neighbour(unit.Terminal())
	return p.IsGuest() && p.enrolled() && c.at() < p.Since+Millis(GuestStays.Milliseconds())
}

// openGuestLetter shows a guest's alert or message that is on its way to its home.
func (c *change) openGuestLetter(from, dest fusion.Site, content op.Content) {
	o, isOp := content.(*op.Op)
	if !isOp || !o.Origin.Terminal() || dest != o.Origin.Home() {
		return
	}
	if from == o.Origin {
		_ = c.meet(from) // without room for it, its letters are still shown
	}
	if p := c.neighbour(o.Origin); p.IsGuest() && p.enrolled() { // thin links and sticks know no visits
		p.Since = c.at()
		c.savePeer(p)
	}
	own := *o
	own.Audience = []op.Sequence{{Site: c.self().Number, Seq: o.SequenceAt(dest)}}
	switch o.Type {
	case op.AlertChanged:
		own.ID = o.ID.Derive("guest") // the home's own op about the alert must still count
	case op.MessageSent: // under its own ID, so that it is shown once
	case op.ReceiptMade:
		c.receiptOfGuest(o)
		return
	default:
		return
	}
	c.ledger().Deliver(&own)
}

// receiptOfGuest shows at once that a guest has got one of our messages. Its home will say the same.
func (c *change) receiptOfGuest(o *op.Op) {
	x, err := opPayload[receiptOp](o)
	if m, _ := kv.Get[Message](c, tMessage.OfID(x.Message)); err == nil && slices.Contains(m.To, x.Recipient) && x.Recipient == o.Origin.Unit() {
		_ = c.takeReceipt(x, inHomesName(o), 0) // a malformed one is its home's to refuse
	}
}

// takeHostsReading reports whether a receipt is from a site that stood in for us. A message that its dispatcher has
// read needs no reader here.
func (c *change) takeHostsReading(m Message, x receiptOp, from fusion.Site) bool {
	if c.isTerminal() || !c.isOurTerminal(m.From) || memberOf(c, from).Site == 0 ||
		!m.DutyRoom || c.checkSentTo(m, x.Recipient, from) == nil || slices.Contains(m.To, fusion.NewNumber(from, 0)) {
		return false
	}
	if last := x.Steps[len(x.Steps)-1]; last.State >= Read {
		c.markRead(m, foreignName(last.By, from))
	}
	return true
}

func (c *change) isFromGuest(o *op.Op) bool {
	return o.Origin.Terminal() && o.Origin.Home() != c.self().Number
}

// inHomesName returns a guest's op as if its home had sent it.
func inHomesName(o *op.Op) *op.Op {
	x := *o
	x.Origin = o.Origin.Home()
	return &x
}

// alertOfGuest sounds a guest's alert, as if its home had asked us to take it.
func (c *change) alertOfGuest(x alertOp, o *op.Op) error {
	if kv.Has(c, tAlert.OfID(x.Alert)) {
		return nil
	}
	c.knowGuest(x.Unit)
	if x.Raised <= 0 {
		x.Raised = c.at()
	}
	return c.takeAlert(alertOp{Alert: x.Alert, Unit: x.Unit, By: x.By, Text: x.Text, Lat: x.Lat, Lon: x.Lon, Raised: x.Raised},
		inHomesName(o), 0)
}

// messageOfGuest shows a guest's message in the groups that we share with its home. Our duty room stands in for
// everybody else.
func (c *change) messageOfGuest(x messageOp, o *op.Op) error {
	c.knowGuest(x.From)
	self, home := c.self().Number, o.Origin.Home()
	here := slices.DeleteFunc(slices.Clone(x.To), func(to fusion.Number) bool {
		if kindOf(c, to) == "group" {
			return !c.sharedWith(to, home)
		}
		return to.Site() != self || kindOf(c, to) == ""
	})
	if len(here) < len(x.To) {
		here = append(here, fusion.NewNumber(self, 0))
		// "[Its terminal can't reach <home>; received on that site's behalf]"
		if text := "【终端连不上" + c.peerOf(home).Name + "，由本站代收】" + report.Readable(x.Text); len(text) <= MaxText {
			x.Text = text
		}
	}
	if err := c.checkAttachments(x.Attachments); err != nil {
		return err
	}
	c.awaitFiles(Message{ID: o.ID, Attachments: x.Attachments, Precedence: o.Level()}, o.Origin)
	return c.takeMessage(messageOp{From: x.From, To: here, Text: x.Text, Attachments: x.Attachments, Sign: x.Sign,
		Long: x.Long}, inHomesName(o), 0)
}

// mayHaveHosted reports whether a site may have got one of our alerts from the terminal itself.
func (c *change) mayHaveHosted(a Alert, s fusion.Site) bool {
	return a.Device == terminalDevice && a.Unit.Site() == c.self().Number &&
		memberOf(c, s).Site != 0
}

// maxToldRevocations keeps an Outlook within a greeting.
const maxToldRevocations = 24

// Outlook returns what our field terminals are told of the tree.
func (v *View) Outlook() (tree.Outlook, error) {
	return kv.Ask(v.r, func(r kv.Source) (o tree.Outlook) {
		self, _ := kv.Get[Site](r, tSite.Key())
		t := treeOf(r)
		for _, s := range t.Above(self.Number) {
			e, addresses := entryOf(r, t, s), peerOf(r, s).Addresses
			o.Above = append(o.Above, tree.Host{Identity: e.Identity, Name: e.Name, Box: e.Box, Addresses: addresses})
		}
		revoked := revocationsAt(r, revocationsKey())
		slices.SortFunc(revoked, func(a, b tree.Revocation) int { return int(b.At - a.At) })
		for _, x := range revoked[:min(len(revoked), maxToldRevocations)] {
			o.Revoked = append(o.Revoked, x.Identity)
		}
		o.Root = t.Root
		return o
	})
}

// RollsAbove returns the rolls that prove our membership, from the root's downwards.
func (v *View) RollsAbove() ([]tree.Statement, error) {
	return kv.Ask(v.r, func(r kv.Source) (rolls []tree.Statement) {
		self, _ := kv.Get[Site](r, tSite.Key())
		for _, s := range slices.Backward(treeOf(r).Above(self.Number)) {
			rolls = append(rolls, statementOf(r, tree.RollKind, s))
		}
		return rolls
	})
}

// Guest returns the key that another member has listed for its terminal. It is zero for any other.
func (v *View) Guest(s fusion.Site) (tree.Identity, error) {
	return kv.Ask(v.r, func(r kv.Source) tree.Identity { return guestOf(r, s).identity() })
}
