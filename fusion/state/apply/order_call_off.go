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

// A call-off ends an order: its message expires, its calls stop, and all who got it are told by flash messages. These
// travel as ordinary messages, which an older site shows too. Their IDs, derived from the order's, mark them.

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

// Untold is a call-off's message with the recipients who haven't got it yet. One message holds only some of them.
type Untold struct {
	Message state.Message `cbor:"1,keyasint"` // To has all who remain
	Written int           `cbor:"2,keyasint,omitempty"`
}

// toBeTold lists an order's groups, and then its people who are in none of them any more, other sites' first.
func (c *Change) toBeTold(r state.RollCall) []fusion.Number {
	m, _ := kv.Get[state.Message](c, table.Message.OfID(r.Message))
	groups := slices.DeleteFunc(state.SortedOnce(slices.Concat(r.To(), m.To)), func(n fusion.Number) bool {
		g, there := kv.Get[state.Group](c, table.Group.Of(n))
		mayBeAnother := g.Kind == state.TemporaryGroup && kv.Has(c, table.EndedGroup.Of(n))
		return !there || mayBeAnother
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
		switch {
		case !known || u.Revoked || n.InBook() || e.Net != "" || slices.ContainsFunc(groups, isMember):
		case n.Site() == c.Self().Number:
			ours = append(ours, n)
		default:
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

// continueCallOff stops all that would still tell people to leave, and tells them of the call-off, as far as the
// command has room.
func (c *Change) continueCallOff(r state.RollCall) {
	c.tellOfCallOff(r)
	for _, id := range append(state.OrderMessageIDs(r.ID), r.Message) { // a partner's has another ID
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

// tellOfCallOff writes the call-off's next messages: at least one, and more while the command has room. Our call-off of
// another site's order goes to no other site.
func (c *Change) tellOfCallOff(r state.RollCall) {
	rest, there := kv.Get[Untold](c, state.UntoldKey(r.ID))
	for more := there; more && len(rest.Message.To) > 0; more = c.Roomy() {
		m, count := rest.Message, min(len(rest.Message.To), state.MaxRecipients)
		m.ID, m.To = state.CallOffID(r.ID, rest.Written), state.SortedOnce(m.To[:count])
		rest.Written++
		if kv.Has(c, table.Message.OfID(m.ID)) {
			continue
		}
		rest.Message.To = rest.Message.To[count:]
		m.To = slices.DeleteFunc(m.To, func(n fusion.Number) bool { return state.KindOf(c, n) == "" })
		switch {
		case !c.PostOwn(&m):
		case r.GivenHere():
			c.RelayMessage(m)
		default:
			c.mailTerminals(m)
		}
	}
	if len(rest.Message.To) > 0 {
		c.Save(state.UntoldKey(r.ID), rest)
	} else if there {
		c.Delete(state.UntoldKey(r.ID))
	}
}

// A call-off's message reaches no mobile and no landline. So each site starts a call list for the people whom the
// order's call lists have texted or called there.

// CallOffRule calls somebody whom the text hasn't provably reached. Nobody has to confirm, so no superior is woken.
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
	isPartners := !m.CallsOff.IsZero() && m.ID == state.PartnersCallOffID(m.CallsOff) && IsPartnersUnit(c, m.From)
	if !isPartners && kv.Has(c, callOffLinkKey(m.ID)) {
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
