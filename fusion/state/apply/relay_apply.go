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

// This file applies the basic ops of other sites: groups, units, messages and receipts. A definition is an op with the
// whole of a group or unit. Only the home site sends it, and we keep a copy. Ops may arrive in any order, so an older
// definition is ignored, and an op that refers to something unknown returns ErrWaits and is tried again later.

// CopyOf marks a number as another site's, and identifies the op that last defined it here.
type CopyOf struct {
	Incarnation uint64       `cbor:"1,keyasint"`
	Seq         uint64       `cbor:"2,keyasint"`
	Gone        bool         `cbor:"3,keyasint,omitempty"`
	HLC         uint64       `cbor:"4,keyasint,omitempty"` // since cluster version 10
	Late        state.Millis `cbor:"5,keyasint,omitempty"` // see noteLateGroup
}

// isOlder reports whether an op is older than the known definition. Plain ops and circulars are numbered apart, so
// their stamps decide unless both are of one sequence.
func (c *Change) isOlder(o *op.Op, seq uint64, known CopyOf) bool {
	anyCircular := (seq|known.Seq)&op.CircularBit != 0
	oneSequence := seq&known.Seq&op.CircularBit != 0 && o.Incarnation == known.Incarnation
	if anyCircular && !oneSequence {
		return o.HLC < known.HLC
	}
	return !c.supersedes(o, known.Incarnation) && known.Seq > seq
}

// acceptDefinition reports whether an op is newer than the known definition of a number, and if so records it
// as the latest.
func (c *Change) acceptDefinition(n fusion.Number, o *op.Op, seq uint64, gone bool) (bool, error) {
	terminal := c.IsTerminal()
	if n.Site() != o.Origin && !terminal {
		return false, fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not define number %s", o.Origin, n)
	}
	peer := c.PeerOf(o.Origin)
	was, there := kv.Get[CopyOf](c, table.Copy.Of(n))
	// A node without a quorum changes no definition, but it may reuse the number of a temporary group that is gone.
	if c.IsProvisionalSender(o.Incarnation) {
		reusesNumber := was.Gone && n.Local() >= state.FirstStandIn
		if there = there && !reusesNumber; there {
			return false, nil
		}
	}
	// A restored site may still send a definition from its earlier incarnation, which waited in the backup.
	// Accept it unless another incarnation has defined the number: it won't come again, and messages depend
	// on it.
	isLatest := !there || was.Incarnation == o.Incarnation
	outdated := ledger.Newer(peer.Incarnation, o.Incarnation) && !isLatest
	if outdated || c.FromCopy(o) { // FromCopy: from a rival or dismissed incarnation
		return false, fusion.E(fusion.NotAllowed, "old_incarnation", "a definition of incarnation %s, the site is at %s",
			state.IncarnationText(o.Incarnation), state.IncarnationText(peer.Incarnation))
	}
	if there && c.isOlder(o, seq, was) {
		return false, nil
	}
	c.Save(table.Copy.Of(n), CopyOf{Incarnation: o.Incarnation, Seq: seq, Gone: gone, HLC: c.sortStamp(o.HLC)})
	return true, nil
}

func (c *Change) defineGroup(x state.GroupOp, o *op.Op, seq uint64) error {
	if err := CheckNumberFor(c, x.Number, "group"); err != nil {
		return err
	}
	g := x.Group()
	if err := checkGroup(g, 0); err != nil { // time 0: a temporary group may have ended on the way
		return err
	}
	if ok, err := c.acceptDefinition(g.Number, o, seq, false); err != nil || !ok {
		return err
	}
	c.noteLateGroup(g, state.Millis(o.At))
	self := c.Self()
	before, hadManySites := c.Sharers(g.Number), state.HasManySites(c, g.Number)
	if len(x.Sites) > op.MaxAudience {
		return refuse.Bad("bad_payload", "a group of %d sites", len(x.Sites))
	}
	if !x.Wide.Empty() {
		x.Sites = x.Wide.List()
		c.unblockSites(sharesRef(g.Number), x.Wide)
	}
	c.saveSharers(g.Number, before, state.Without(x.Sites, self.Number))
	c.keepOlderSharers(g.Number, x.Older)
	c.noteUnshared(g.Number, before, state.Without(x.Sites, self.Number))
	c.introduce(g.Number, before)
	c.TellEnrolments()
	known := kv.Has(c, table.Group.Of(g.Number))
	c.defineCopy(g)
	// A group of many sites takes members without names, so additions that have waited may count now.
	mayEndWaits := state.HasManySites(c, g.Number) &&
		(!hadManySites || c.awaitsUnitsOf(g.Number, state.Without(x.Sites, before...)))
	if revived := c.cancelEnding(g.Number); !known || revived || mayEndWaits {
		c.settleMembers(g.Number)
	}
	return nil
}

func (c *Change) endGroup(x state.GroupOp, o *op.Op, seq uint64) error {
	if ok, err := c.acceptDefinition(x.Number, o, seq, true); err != nil || !ok {
		return err
	}
	if !kv.Has(c, table.Group.Of(x.Number)) {
		return nil
	}
	c.LeavePatch(x.Number)
	c.dropGroup(x.Number)
	return nil
}

func (c *Change) defineUnit(x unitOp, o *op.Op, seq uint64) error {
	if err := CheckNumberFor(c, x.Number, "unit"); err != nil {
		return err
	}
	u := state.Unit(unitFields(x))
	if err := u.Check(); err != nil {
		return err
	}
	if ok, err := c.acceptUnitDefinition(u.Number, o, seq); err != nil || !ok {
		return err
	}
	if u.Revoked {
		c.noteRevocation(u.Number)
	}
	old, _ := kv.Get[state.Unit](c, table.Unit.Of(u.Number))
	c.saveForeignUnit(u)
	c.notePastName(old, u, min(state.Millis(o.At), c.At())) // the op may have waited for a link
	return nil
}

func (c *Change) saveForeignUnit(u state.Unit) {
	u.Revision = c.NextSeq()
	c.Save(table.Unit.Of(u.Number), u)
	c.Emit("unit", u.Number.String(), u)
	c.SettleUnit(u.Number)
}

// acceptUnitDefinition is acceptDefinition, but also accepts an unknown unit from a site that asks us to take
// its alert. Anything that the unit's own site sends replaces this.
func (c *Change) acceptUnitDefinition(n fusion.Number, o *op.Op, seq uint64) (bool, error) {
	if c.IsTerminal() || n.Site() == o.Origin || !c.MayIntroduce(o.Origin, n.Site()) {
		return c.acceptDefinition(n, o, seq, false)
	}
	if kv.Has(c, table.Unit.Of(n)) {
		return false, nil
	}
	countKey := ledger.IntroducedKey(o.Origin)
	count, _ := kv.Get[int](c, countKey)
	if count >= maxIntroduced {
		return false, fusion.E(fusion.Full, "too_many_units", "site %d has spoken for %d units of others", o.Origin, count)
	}
	c.Save(countKey, count+1)
	c.Save(table.Copy.Of(n), CopyOf{})
	return true, nil
}

// maxIntroduced limits the units of other sites that one site may introduce.
const maxIntroduced = 1000

func unitFields(x unitOp) state.Unit {
	return state.Unit{Number: x.Number, Name: x.Name, Kind: x.Kind, Org: x.Org, Revoked: x.Revoked}
}

// takeMessage applies a message from another site. It waits until its sender is known here, and a group or
// number that it is addressed to.
func (c *Change) takeMessage(x state.MessageOp, o *op.Op, _ uint64) error {
	by, err := c.messageAuthor(x, o)
	if err != nil {
		return err
	}
	old, there := kv.Get[state.Message](c, table.Message.OfID(o.ID))
	if there && old.From == x.From && state.IsUpgraded(c) {
		return nil // after a restore, an instruction comes both with its report's receipt and by itself
	}
	m := state.Message{ID: o.ID, From: x.From, By: by, Position: x.Position, To: x.To, Text: x.Text,
		Attachments: x.Attachments,
		Precedence:  o.Level(), Lifetime: int(o.Lifetime), Sign: x.Sign, Exercise: o.Exercise, HLC: o.HLC, At: state.Millis(o.At)}
	m.HLC, m.Verdict, m.Came = c.sortStamp(m.HLC), c.Verdict(), c.cameAfter(m.At)
	if err := c.checkMessage(&m); err != nil {
		return err
	}
	if err := c.CheckAttachments(m.Attachments); err != nil {
		return err
	}
	c.assumeParties(x, o)
	if !kv.Has(c, table.Unit.Of(m.From)) {
		return state.ErrWaits{Ref: UnitRef(m.From)}
	}
	followsSOS := c.followsSOS(m)
	if err := c.addressOurDutyRoom(&m, o.Origin, followsSOS); err != nil {
		return err
	}
	if err := c.CheckAddressedToUs(m, o.Origin); err != nil && !c.passOnForeign(&m, o.Origin) {
		return err
	}
	c.passOnFromSpokesperson(&m)
	c.noteIfFromBackup(&m, o)
	m.Vouch = c.vouchFor(o)
	c.nameOrder(&m)
	c.Rules.On.MessageComing.Run(c, &m)
	c.Counters.Message++
	m.Seq = c.Counters.Message
	c.MadeObject = true
	c.awaitReader(&m)
	if followsSOS {
		m.Unclear = nil // its writer's site sees to it that somebody reads it
	}
	c.indexMessage(m)
	c.Save(table.Message.OfID(m.ID), m)
	c.AwaitFiles(m, o.Origin)
	c.Emit("message", m.ID.String(), m)
	c.createOwnReceipts(m)
	c.tellMissed(m)
	c.sendDeferredAck(o)
	c.withdrawRefusal(o)
	c.index().Fill()
	c.mailTerminals(m)
	c.TakeCallOff(m)
	return c.Rules.On.MessageCame.run(c, m, o.Origin)
}

// sortStamp returns the HLC stamp that sorts another site's message among ours. That is its own stamp, unless
// it is further in the future than clocks may differ: such a message would stay the newest for years, and
// never be deleted. Its displayed time doesn't change.
func (c *Change) sortStamp(hlc uint64) uint64 {
	if hlc > c.Cmd.HLC+uint64(state.MaxClockAhead)<<state.HLCCounterBits {
		return c.Cmd.HLC
	}
	return hlc
}

// messageAuthor returns the user who wrote a message. A site may write for its own units, and for a unit that
// has asked it for pictures.
func (c *Change) messageAuthor(x state.MessageOp, o *op.Op) (string, error) {
	if x.Asked {
		return c.Rules.On.AuthorOfAnswer(c, x, o)
	}
	if x.From.Site() != o.Origin {
		return "", fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.From)
	}
	return c.Cmd.By, nil
}

// CheckAddressedToUs checks that a message is addressed to a group that its site shares with us, or to a
// number of ours.
func (c *Change) CheckAddressedToUs(m state.Message, origin fusion.Site) error {
	self := c.Self()
	unknownGroup, awaitedShare := fusion.Number(0), ""
	for _, to := range m.To {
		kind := state.KindOf(c, to)
		if kind == "group" {
			if c.SharedWith(to, origin) {
				return nil
			}
			ref := c.awaitShare(to, origin)
			if c.circularOf != 0 { // its site may have just returned to the tree, and the group follows a moment later
				ref = shareRef(to, origin)
			}
			awaitedShare = cmp.Or(awaitedShare, ref)
		} else if kind != "" && to.Site() == self.Number {
			return nil
		}
		mayReturn := to.Site() == self.Number && c.AwaitsReturns(origin) // we may have lost it in a restore
		if kind == "" && (mayReturn || (to.Site() != self.Number && unknownGroup == 0)) {
			unknownGroup = to
		}
	}
	if unknownGroup != 0 {
		return state.ErrWaits{Ref: GroupRef(unknownGroup)}
	}
	if awaitedShare != "" {
		return state.ErrWaits{Ref: awaitedShare}
	}
	return fusion.E(fusion.NotAllowed, "not_shared", "site %d shares no group with this one that the message names", origin)
}

// createOwnReceipts makes the receipts of our own units and positions in To.
func (c *Change) createOwnReceipts(m state.Message) {
	self := c.Self()
	ours := m
	ours.To = slices.DeleteFunc(slices.Clone(m.To), func(n fusion.Number) bool { return n.Site() != self.Number })
	kinds := make([]string, len(ours.To))
	for i, to := range ours.To {
		kinds[i] = state.KindOf(c, to)
	}
	c.createReceipts(ours, kinds)
}

// takeReceipt applies another site's receipt for one of its own numbers. The furthest state counts.
func (c *Change) takeReceipt(x receiptOp, o *op.Op, _ uint64) error {
	terminal := c.IsTerminal()
	if x.Recipient.Site() != o.Origin && !terminal {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.Recipient)
	}
	if err := checkSteps(x.Steps); err != nil {
		return err
	}
	x.Message = c.originalOf(x.Message)
	m, there := kv.Get[state.Message](c, table.Message.OfID(x.Message))
	if !there && c.takeFlashReceipt(x.Message, o.Origin, x.Steps[len(x.Steps)-1].State) {
		return nil
	}
	if !there {
		return state.ErrWaits{Ref: MessageRef(x.Message)}
	}
	if c.takeHostsReading(m, x, o.Origin) {
		return nil
	}
	var err error
	if x.Recipient, err = c.farReader(m, x.Recipient, o.Origin); err != nil {
		return err
	}
	r, _ := kv.Get[state.Receipt](c, state.ReceiptKey(x.Message, x.Recipient))
	last := x.Steps[len(x.Steps)-1]
	if last.State <= r.State && !c.completesSum(r, last, o) {
		return nil
	}
	r = state.Receipt{Message: m.ID, Recipient: x.Recipient, State: last.State}
	for _, s := range x.Steps {
		if !terminal {
			s.By = state.ForeignName(s.By, o.Origin)
		}
		r.Steps = append(r.Steps, state.ReceiptStep(s))
	}
	c.PutReceipt(m, r)
	c.receiptToTerminal(m, r)
	return nil
}

// checkSentTo checks that a message went to another site's number, directly or through a group that the site
// shares.
func (c *Change) checkSentTo(m state.Message, n fusion.Number, s fusion.Site) error {
	if c.isForFormerMember(m, n) {
		return nil
	}
	for _, to := range m.To {
		if to == n {
			return nil
		}
		if c.SharedWith(to, s) {
			return nil
		}
	}
	return fusion.E(fusion.NotAllowed, "no_recipient", "message %s did not go to %s", m.ID, n)
}
