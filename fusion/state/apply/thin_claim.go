package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A thin link, such as Beidou or shortwave, carries so little that ops compete for it. This file computes each op's
// claim (op.Claim), by which the relay's queue ranks it. See fusion/relay/THIN.md.
//
// A claim has one of six classes, which are served in this order: Help (a call for help), Words (what somebody wrote
// or waits for), News (of a known call for help), Sum (a count that keeps changing), State (only the newest counts) and
// Later (it waits for a fast link). It also lists the definitions, of units and groups, that the op Needs. A definition
// crosses only if an op needs it.

// Claim implements state.Rules. The rule of the op's type makes the claim. Four corrections then adapt its class to the
// op's way to the neighbour "to". They apply in order, and each overrides those before it.
func (m *Machine) Claim(r kv.Source, o *op.Op, to fusion.Site) op.Claim {
	inner := o.Inside()
	isCircular := inner != o // o is only the wrapping: a parcel or a vouched copy
	rule, known := m.ops[inner.Type]
	if !known { // a later release wrote it
		return op.Claim{Class: op.Words}
	}
	claim := rule.claim(Crossing{r, inner, to, isCircular})
	claim.For, claim.Routed = sitesServed(o, to), isCircular
	claim.Chat = claim.Chat || (inner.Type == op.MessageSent && goesDownToMany(r, o, to))
	for _, x := range o.Audience {
		claim.Readers.Add(x.Site)
	}
	if claim.Readers.Add(inner.Origin); o.Type == op.CircularVouched && len(claim.Needs) > 0 {
		// A vouched copy has its sender's name in it, so it doesn't need that unit, which DefinitionsOf puts first.
		claim.Names, claim.Needs = claim.Needs, claim.Needs[1:]
	}

	// 1. A definition goes at once if an op further on is waiting for it.
	if claim.Defines != "" && isNeededAlready(r, o) {
		claim.Class = op.Words
	}
	// 2. A parcel waits unless it is urgent enough, if the ways to all its sites are only guesses.
	if o.Type == op.CircularPassed && !worthAGuess(o, claim) && allWaysAreGuesses(r, claim.For) {
		claim.Class = op.Later
	}
	// 3. An op waits if it would go back to its author, who sent it to us for lack of a better way.
	if inner.Origin == to {
		claim.Class = op.Later
	}
	// 4. A short op doesn't wait if the neighbour is outside the tree, since a fast link to it may never come. The link
	// has room for that, as it carries none of the tree's own traffic.
	mayCross := !o.Type.FastOnly() && len(o.Payload) <= shortOp
	if claim.Class == op.Later && mayCross && !state.TreeOf(r).Members.Has(to) {
		claim.Class = op.State
	}
	return claim
}

const shortOp = 256 // the octets of payload up to which any op crosses to a site outside the tree

// Crossing is an op that waits for a thin link.
type Crossing struct {
	kv.Source
	*op.Op
	to       fusion.Site
	circular bool
}

// goesDownToMany reports whether an op is on its way from this site to three or more, of which "to" lies below. Help is
// asked from above, and a text such as "report your missing people" would hold up an order for minutes.
func goesDownToMany(r kv.Source, o *op.Op, to fusion.Site) bool {
	self, _ := kv.Get[state.Site](r, table.Site.Key())
	return len(o.Audience) >= 3 && state.TreeOf(r).Within(to, self.Number)
}

// isNeededAlready reports whether a definition that we pass on has come by a thin link, or on a detour: through us,
// because its author's own link is silent. Either way it was sent only because an op needs it. That op may have left
// here already, and then nothing in our queue would ask for the definition.
func isNeededAlready(r kv.Source, o *op.Op) bool {
	self, _ := kv.Get[state.Site](r, table.Site.Key())
	if o.Type != op.CircularPassed {
		return o.Origin != self.Number && state.TreeOf(r).Members.Has(o.Origin)
	}
	p, _ := state.OpPayload[op.Parcel](o)
	return len(p.Path) > 0 && state.ThinNeighbours(r, self.Number).Has(p.Path[len(p.Path)-1])
}

// allWaysAreGuesses reports whether our route to each of the sites relies on old news of a link that may be down.
func allWaysAreGuesses(r kv.Source, sites tree.Set) bool {
	return sites.Minus(state.RoutesOf(r).Guessed).Empty()
}

// worthAGuess reports whether a parcel may use a thin link to a neighbour that perhaps can't pass it on. At its
// author's site it must be immediate or above, and at a site on the way flash or above. Help and Vital ops always go.
func worthAGuess(o *op.Op, c op.Claim) bool {
	p, _ := state.OpPayload[op.Parcel](o)
	least := fusion.Immediate
	state.SetIf(&least, fusion.Flash, len(p.Path) > 0)
	return c.Class == op.Help || c.Vital || o.Level() <= least
}

// sitesServed returns the sites that get an op by way of the neighbour "to".
func sitesServed(o *op.Op, to fusion.Site) tree.Set {
	switch o.Type {
	case op.CircularPassed:
		p, _ := state.OpPayload[op.Parcel](o)
		return op.BranchOf(p.Branches, to)
	case op.CircularVouched:
		x, _ := state.OpPayload[state.VouchedOp](o)
		return cmp.Or(x.For, tree.SetOf(to))
	}
	return tree.SetOf(to)
}

func (o Crossing) atTerminal() bool { return o.to.Terminal() || o.Origin.Terminal() }

// DefinitionsOf returns the references of a unit and of some groups, the unit first.
func DefinitionsOf(unit fusion.Number, groups ...fusion.Number) []string {
	refs := []string{UnitRef(unit)}
	for _, g := range groups {
		refs = append(refs, GroupRef(g))
	}
	return refs
}

// sharersOf returns the sites that share any of some groups.
func sharersOf(r kv.Source, groups ...fusion.Number) (sites tree.Set) {
	for _, g := range groups {
		sites = sites.Or(tree.SetOf(state.SharersOf(r, g)...))
	}
	return sites
}

// messageOpClaim puts a message in the class Words or Help, and may set these flags:
//   - Vital: it is from or for somebody with an open alert. It counts as flash, and may take any bearer.
//   - Chat: it is Help only because it is for the duty room, or it goes down to many. Orders and warnings pass it, and a
//     flood of such messages doesn't count as flash.
//   - Leads: it is a real order or its call-off, and goes first within its precedence.
func messageOpClaim(x state.MessageOp, o Crossing) op.Claim {
	c := op.Claim{Class: op.Words, Sender: x.From, Needs: DefinitionsOf(x.From, x.To...), Readers: sharersOf(o, x.To...)}
	m := state.Message{From: x.From, To: x.To, Position: x.Position, Text: x.Text}
	c.Vital = isWithCaller(o, m, o.to)
	distress := m.HasHelpWords()
	chat := !distress && !c.Vital && m.CallsForHelp() // it is for the duty room, or asks for supplies
	if distress || chat {
		c.Class, c.Subject, c.Chat = op.Help, MessageRef(o.ID), chat
	} else if ours, _ := kv.Get[state.Message](o, table.Message.OfID(o.ID)); ours.Exercise == "" {
		c.Leads = !ours.Order.IsZero() || !ours.CallsOff.IsZero()
	}
	return c
}

// isWithCaller reports whether a message for a site is from or for somebody with an open alert.
// Desks answer another site's people in the alert's group.
func isWithCaller(r kv.Source, m state.Message, to fusion.Site) bool {
	return slices.ContainsFunc(state.OpenAlerts(r), func(a state.Alert) bool {
		callerIsThere := a.Unit.Site() == to || a.Unit.Terminal() == to
		answer := callerIsThere && m.Position != 0 && slices.Contains(m.To, a.Group)
		return a.Unit == m.From || slices.Contains(m.To, a.Unit) || answer
	})
}

func mailOpClaim(x state.MailOp, o Crossing) op.Claim {
	return messageOpClaim(state.MessageOp{From: x.From, Position: x.Position, To: x.To, Text: x.Text}, o)
}

// alertOpClaim sets no Sender, so that the caller's earlier messages can't use up the alert's share of the link.
// The Subject of its news lets the queue tell whether the neighbour has the alert; its own site always has.
func alertOpClaim(x state.AlertOp, o Crossing) op.Claim {
	c := op.Claim{Class: op.News, Needs: DefinitionsOf(x.Unit, x.Group), Readers: sharersOf(o, x.Group)}
	state.SetIf(&c.Class, op.Help, x.AckedAt == 0 && x.ClearedAt == 0)
	state.SetIf(&c.Subject, state.AlertRef(x.Alert), c.Class == op.Help || x.Unit.Site() != o.to)
	return c
}

// definition is the claim of a unit or group: it waits until another op needs it.
func (o Crossing) definition(ref string) op.Claim {
	c := op.Claim{Class: op.Later, Defines: ref}
	state.SetIf(&c.Written, o.At, !o.circular)
	return c
}

func groupOpClaim(x state.GroupOp, o Crossing) op.Claim { return o.definition(GroupRef(x.Number)) }

func (x unitOp) claim(o Crossing) op.Claim {
	c := o.definition(UnitRef(x.Number))
	state.SetIf(&c.Class, op.Words, x.Revoked)
	return c
}

// A change of members crosses only if it concerns people beyond the link, since it decides who gets a message there.
func (x membersOp) claim(o Crossing) op.Claim {
	t := state.TreeOf(o)
	isThere := func(n fusion.Number) bool {
		return n.Site() == o.to || (t.Within(n.Site(), o.to) && !t.Within(o.Origin, o.to))
	}
	added := slices.ContainsFunc(x.Adds, func(a state.AddOp) bool { return isThere(a.Unit) })
	removed := slices.ContainsFunc(x.Gone, func(g goneOp) bool { return isThere(g.Unit) })
	if x.Whole || !(added || removed) {
		return op.Claim{Class: op.Later}
	}
	return op.Claim{Class: op.State, Needs: []string{GroupRef(x.Group)}}
}

// A receipt crosses if the sender waits for this very person.
func (x receiptOp) claim(o Crossing) op.Claim {
	m, _ := kv.Get[state.Message](o, table.Message.OfID(x.Message))
	signed := slices.ContainsFunc(x.Steps, func(s stepOp) bool { return s.State == state.Signed })
	readAtDesk := (m.Plea != nil || (m.Unclear != nil && m.DutyRoom)) && m.ReadAtDesk() &&
		slices.ContainsFunc(x.Steps, func(s stepOp) bool { return s.By == *m.DeskReader() })
	switch {
	case readAtDesk || (signed && o.atTerminal()):
		return op.Claim{Class: op.Words}
	case signed || o.atTerminal() || slices.Contains(m.To, x.Recipient) || HasOpenAlert(o, x.Recipient):
		return op.Claim{Class: op.State}
	}
	return op.Claim{Class: op.Later}
}

// An order's start and end cross like a message. Of the lists of those who have confirmed, only the newest crosses.
func (x orderOp) claim(o Crossing) op.Claim {
	if x.Cause != "" || o.Level() == fusion.Flash {
		namesNobody := len(x.Confirmed)+len(x.Offline)+len(x.Counts) == 0
		return op.Claim{Class: op.Words, Leads: x.Cause == "", Public: namesNobody}
	}
	return op.Claim{Class: op.State}
}

// A fix is urgent only if it is the place of an alert.
func (x fixOp) claim(o Crossing) op.Claim {
	c := op.Claim{Class: op.State, Sender: x.Unit, Needs: DefinitionsOf(x.Unit)}
	state.SetIf(&c.Class, op.Words, o.Level() != fusion.Routine)
	return c
}

// IfFromNeighbour lets an op cross in a class, unless it is a circular: that waits for a fast link.
func (o Crossing) IfFromNeighbour(class op.Class) op.Claim {
	if o.circular {
		return op.Claim{Class: op.Later}
	}
	return op.Claim{Class: class}
}

// Every urgent message to all would bring a list of missed people from every township, so only a refusal crosses.
func (x missedOp) claim(Crossing) op.Claim {
	if x.Carriage == "" {
		return op.Claim{Class: op.Later}
	}
	return op.Claim{Class: op.State}
}

// News of a burst brings no speech, and only a neighbour of the talker's site gets a sketch of it.
func (x BurstOp) Claim(o Crossing) op.Claim {
	c := o.IfFromNeighbour(op.State)
	c.Sender, c.Needs = x.Talker, DefinitionsOf(x.Talker, x.Groups...)[1:] // only the groups, without the talker
	return c
}

// SketchClaim lets a photo or speech in small form take turns with locations, in the slots that words leave free.
func SketchClaim[T any](T, Crossing) op.Claim { return op.Claim{Class: op.State, Sketch: true} }

func HeardOpClaim(_ state.HeardOp, o Crossing) op.Claim { return o.IfFromNeighbour(op.State) }

// Each site above tells whom it has asked to take an alert, and the parent passes all of that on.
func (callsOp) claim(o Crossing) op.Claim { return o.IfFromNeighbour(op.State) }

// Without its acknowledgement a circular would cross again.
func (x acksOp) claim(o Crossing) op.Claim {
	if slices.ContainsFunc(x.Acks, func(a circularAck) bool { return a.Heard == nil }) {
		return op.Claim{Class: op.Sum, Subject: o.ID.String()}
	}
	return op.Claim{Class: op.Later}
}

func reachedOpClaim(x state.ReachedOp, _ Crossing) op.Claim {
	return op.Claim{Class: op.Sum, Subject: reachedRef(x.Message)}
}
