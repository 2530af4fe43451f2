package apply

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An order to evacuate is stored as a RollCall: the list of the people who must confirm it. A call-off ends the order:
// its message expires, its calls stop, and all who got it are told by flash messages. These are ordinary messages, so
// older sites show them too. Other sites recognise a call-off by its ID, which is derived from the order's.

func (c *Change) callOffOrder(x state.OrderCallOff) error {
	c.Target = x.Order.String()
	r, there := state.FindRollCall(c, x.Order)
	if !there || !r.IsOrder() {
		return refuse.Missing("order_unknown", "there is no such order")
	}
	if r.CalledOff != 0 {
		c.continueCallOff(r)
		return nil
	}
	if state.Blank(x.Text) {
		return refuse.Bad("empty_message", "a call-off has a text")
	}
	m := state.Message{From: x.From, Position: x.Position, Text: x.Text, Precedence: fusion.Flash,
		Lifetime: int(c.UrgentLife()), Exercise: r.Exercise, CallsOff: orderID(r)}
	if _, err := c.CheckParties(m); err != nil {
		return err
	}
	if err := state.CheckText(x.Text); err != nil {
		return err
	}
	m.To = c.toBeTold(r)
	c.Save(state.UntoldKey(r.ID), Untold{Message: m})
	c.obeyCallOff(r, c.Cmd.By, x.Text)
	return nil
}

// Untold is the part of a call-off that is still to be sent. One message holds at most MaxRecipients recipients.
type Untold struct {
	Message state.Message `cbor:"1,keyasint"`           // To has all remaining recipients
	Written int           `cbor:"2,keyasint,omitempty"` // how many IDs are used up: the next CallOffID has this number
}

// toBeTold lists a call-off's recipients: the order's groups, then other sites' people outside them, then ours.
func (c *Change) toBeTold(r state.RollCall) []fusion.Number {
	m, _ := kv.Get[state.Message](c, table.Message.OfID(r.Message))
	groups := slices.DeleteFunc(state.SortedOnce(slices.Concat(r.To(), m.To)), func(n fusion.Number) bool {
		g, there := kv.Get[state.Group](c, table.Group.Of(n))
		// The number of an ended group is given out again, so this may not be the group that got the order.
		numberWasReused := g.Kind == state.TemporaryGroup && kv.Has(c, table.EndedGroup.Of(n))
		return !there || numberWasReused
	})
	entries := r.Called
	if r.ListIsFull() {
		entries = slices.Concat(entries, r.Unlisted(c))
	}
	var ours, others []fusion.Number
	for _, e := range entries {
		n := state.CurrentNumber(c, e.Unit)
		u, known := state.UnitOrUnnamed(c, n)
		isMember := func(group fusion.Number) bool { return kv.Has(c, state.MemberKey(group, n)) }
		// No message reaches a person who is only in the address book, or an entry with a Net, such as a radio system.
		getsMessages := known && !u.Revoked && !n.InBook() && e.Net == ""
		if !getsMessages || slices.ContainsFunc(groups, isMember) { // a member is told through the group
			continue
		}
		if n.Site() == c.Self().Number {
			ours = append(ours, n)
		} else {
			others = append(others, n)
		}
	}
	return slices.Concat(groups, state.SortedOnce(others), state.SortedOnce(ours))
}

// obeyCallOff carries out a call-off, by our own dispatcher or by the site that gave the order.
func (c *Change) obeyCallOff(r state.RollCall, by, text string) {
	r = c.endOrder(r, by)
	c.PutEntry(state.Entry{ID: r.ID.Derive("call-off entry"), At: c.At(), Kind: state.NoteEntry, By: by, Exercise: r.Exercise,
		Text: "解除撤离令：" + state.AsLabel(r.Order)}) // "order called off"
	c.Rules.On.OrderCalledOff.run(c, r, text)
	c.continueCallOff(r)
}

// endOrder marks an order as called off, and ends its calling if that still goes on.
func (c *Change) endOrder(old state.RollCall, by string) state.RollCall {
	r := old
	r.End, r.Cause = cmp.Or(r.End, c.At()), cmp.Or(r.Cause, state.RollStopped)
	r.CalledOff, r.CalledOffBy = c.At(), by
	c.SaveRollCall(r)
	c.shareOrder(old, r)
	return r
}

// continueCallOff sends the call-off, and stops everything that still tells people to leave. A command may write only
// so much, so it stops at half of that limit (Roomy), and tendSoon has the next Expire command call it again.
func (c *Change) continueCallOff(r state.RollCall) {
	c.tellOfCallOff(r)
	// r.Message is added for a partner organisation's order, whose message ID isn't derived from r.ID.
	for _, id := range append(state.OrderMessageIDs(r.ID), r.Message) {
		if m, there := kv.Get[state.Message](c, table.Message.OfID(id)); there && !m.Expired && c.Roomy() {
			c.Delete(messageLifetimeKey(m))
			m.Expired = true
			c.saveMessage(m)
		}
	}
	c.Rules.On.CallOffGoesOn.Run(c, r)
	if !c.Roomy() {
		c.tendSoon(r.ID)
	}
}

// tellOfCallOff writes the call-off's next messages: at least one, and more while the write limit allows.
func (c *Change) tellOfCallOff(r state.RollCall) {
	rest, there := kv.Get[Untold](c, state.UntoldKey(r.ID))
	for more := there; more && len(rest.Message.To) > 0; more = c.Roomy() {
		m, count := rest.Message, min(len(rest.Message.To), state.MaxRecipients)
		m.ID, m.To = state.CallOffID(r.ID, rest.Written), state.SortedOnce(m.To[:count])
		rest.Written++
		if kv.Has(c, table.Message.OfID(m.ID)) {
			continue // another message has taken this ID, so the same recipients are tried under the next one
		}
		rest.Message.To = rest.Message.To[count:]
		m.To = slices.DeleteFunc(m.To, func(n fusion.Number) bool { return state.KindOf(c, n) == "" })
		if posted := c.PostOwn(&m); !posted {
			continue // the sender may not write any more, or these recipients are gone
		}
		if r.GivenHere() {
			c.RelayMessage(m)
		} else {
			c.mailTerminals(m) // we call another site's order off for our own people only
		}
	}
	if len(rest.Message.To) > 0 {
		c.Save(state.UntoldKey(r.ID), rest)
	} else if there {
		c.Delete(state.UntoldKey(r.ID))
	}
}

// A call-off's message reaches no mobile and no landline. So each site starts a call list, a notice that texts and
// rings people, for those whom it has texted or rung about the order.

// CallOffRule is that call list's rule: ring a person unless the text has provably arrived. No superior is woken,
// since nobody has to confirm. The name means "order called off".
func CallOffRule() state.CallRule {
	return state.CallRule{Name: "解除撤离令", Unread: 120, Read: 120, Again: 180, Rounds: 3}
}

// TelephonedFor lists a site's people whom an order's call lists have tried to text or call. Failed attempts count too,
// since they may have reached somebody without our knowing.
func TelephonedFor(s kv.Source, order fusion.ID, site fusion.Site) (units []fusion.Number) {
	for round := range state.MaxCallListRounds {
		kv.Each(s, state.ListKey(state.CallListID(order, round), state.RecipientTag), nil, kv.Ascending,
			func(_ kv.Key, x state.Recipient) bool {
				if x.Site == site && x.Texts+x.Calls > 0 {
					units = append(units, x.Unit)
				}
				return true
			})
	}
	return state.SortedOnce(units)
}

// nameOrder sets a new message's Order and CallsOff, if linkOrder has reserved its ID for an order.
func (c *Change) nameOrder(m *state.Message) {
	if order := kv.IDAt(c, orderLinkKey(m.ID)); !order.IsZero() {
		m.Order = order
	}
	if r, there := findLinked(c, callOffLinkKey(m.ID)); there && r.Site == m.From.Site() {
		m.CallsOff = orderID(r)
	}
}

func findLinked(s kv.Source, link kv.Key) (state.RollCall, bool) {
	if id := kv.IDAt(s, link); !id.IsZero() {
		return state.FindRollCall(s, id)
	}
	return state.RollCall{}, false
}

// checkNoCallOff keeps a client, which chooses its message's ID, from calling an order off at other sites.
func (c *Change) checkNoCallOff(m state.Message) error {
	fromPartner := !m.CallsOff.IsZero() && m.ID == state.PartnersCallOffID(m.CallsOff) && IsPartnersUnit(c, m.From)
	if !fromPartner && kv.Has(c, callOffLinkKey(m.ID)) {
		return refuse.Bad("bad_id", "this ID is reserved for the call-off of an order")
	}
	return nil
}

// TakeCallOff obeys a message if it is the call-off of an order that we know.
func (c *Change) TakeCallOff(m state.Message) {
	if m.CallsOff.IsZero() {
		return
	}
	if r, there := findOrder(c, m.CallsOff); there && r.CalledOff == 0 {
		c.obeyCallOff(r, m.By, m.Text)
	}
}

// TakeEarlyCallOff acts on a call-off that has overtaken its order.
func (c *Change) TakeEarlyCallOff(r state.RollCall) {
	for part := range state.OrderMessageIDs(r.ID) {
		m, there := kv.Get[state.Message](c, table.Message.OfID(state.CallOffID(r.ID, part)))
		if !there {
			continue
		}
		if c.nameOrder(&m); m.CallsOff == orderID(r) {
			c.Save(table.Message.OfID(m.ID), m)
			if state.IsUpgraded(c) {
				c.IndexHeeded(m)
			}
			c.TakeCallOff(m)
		}
	}
}
