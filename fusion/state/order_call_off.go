package state

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// OrderCallOff calls an order off (解除), and tells its people. A repetition only goes on telling them.
type OrderCallOff struct {
	Order    fusion.ID     `json:"order"`              // the order's ID
	From     fusion.Number `json:"from"`               // the dispatcher's unit
	Position fusion.Number `json:"position,omitempty"` // the dispatcher's position
	Text     string        `json:"text"`               // what its people are told
}

// untold is the part of a call-off's message that is still to be written.
type untold struct {
	Message Message `cbor:"1,keyasint"` // To has all who remain
	Written int     `cbor:"2,keyasint,omitempty"`
}

func untoldKey(order fusion.ID) kv.Key { return tRollIndex.Named("t").ID(order) }

// callOffID returns the ID of a message that calls an order off. Other sites know it by this ID alone.
func callOffID(order fusion.ID, part int) fusion.ID {
	return order.Derive("call-off " + strconv.Itoa(part))
}

// CallOffUnfinished reports whether some of an order's people are still to be told of its call-off.
func (v *View) CallOffUnfinished(order fusion.ID) (bool, error) { return v.has(untoldKey(order)) }

func (c *change) callOffOrder(x OrderCallOff) error {
	c.target = x.Order.String()
	r, there := findRollCall(c, x.Order)
	if !there || !r.IsOrder() {
		return missing("order_unknown", "there is no such order")
	}
	if r.CalledOff != 0 {
		c.continueCallOff(r)
		return nil
	}
	if blank(x.Text) {
		return bad("empty_message", "a call-off has a text")
	}
	m := Message{From: x.From, Position: x.Position, Text: x.Text, Precedence: fusion.Flash,
		Lifetime: int(c.urgentLife()), Exercise: r.Exercise, CallsOff: r.orderID()}
	if _, err := c.checkParties(m); err != nil {
		return err
	}
	if err := checkText(x.Text); err != nil {
		return err
	}
	m.To = c.toBeTold(r)
	c.Save(untoldKey(r.ID), untold{Message: m})
	c.obeyCallOff(r, c.cmd.By, x.Text)
	return nil
}

// toBeTold lists an order's groups, and then its people who are in none of them any more, other sites' first.
func (c *change) toBeTold(r RollCall) []fusion.Number {
	m, _ := kv.Get[Message](c, tMessage.OfID(r.Message))
	groups := slices.DeleteFunc(sortedOnce(slices.Concat(r.To(), m.To)), func(n fusion.Number) bool {
		g, there := kv.Get[Group](c, tGroup.Of(n))
		mayBeAnother := g.Kind == TemporaryGroup && kv.Has(c, tEndedGroup.Of(n))
		return !there || mayBeAnother
	})
	entries := r.Called
	if r.ListIsFull() {
		entries = slices.Concat(entries, r.unlisted(c))
	}
	var ours, others []fusion.Number
	for _, e := range entries {
		n := currentNumber(c, e.Unit)
		u, known := unitOrUnnamed(c, n)
		isMember := func(group fusion.Number) bool { return kv.Has(c, memberKey(group, n)) }
		switch {
		case !known || u.Revoked || n.InBook() || e.Net != "" || slices.ContainsFunc(groups, isMember):
		case n.Site() == c.self().Number:
			ours = append(ours, n)
		default:
			others = append(others, n)
		}
	}
	return slices.Concat(groups, sortedOnce(others), sortedOnce(ours))
}

func sortedOnce(numbers []fusion.Number) []fusion.Number {
	return slices.Compact(slices.Sorted(slices.Values(numbers)))
}

// obeyCallOff carries out a dispatcher's call-off, ours or the giver's.
func (c *change) obeyCallOff(r RollCall, by, text string) {
	r = c.endOrder(r, by)
	c.putEntry(Entry{ID: r.ID.Derive("call-off entry"), At: c.at(), Kind: NoteEntry, By: by, Exercise: r.Exercise,
		Text: "解除撤离令：" + asLabel(r.Order)}) // "order called off"
	c.telephoneCallOff(r, text)
	c.continueCallOff(r)
}

// endOrder ends an order's calling, if it still goes on, and its standing.
func (c *change) endOrder(old RollCall, by string) RollCall {
	r := old
	r.End, r.Cause = cmp.Or(r.End, c.at()), cmp.Or(r.Cause, RollStopped)
	r.CalledOff, r.CalledOffBy = c.at(), by
	c.saveRollCall(r)
	c.shareOrder(old, r)
	return r
}

// continueCallOff stops all that would still tell people to leave, and tells them of the call-off, as far as the
// command has room.
func (c *change) continueCallOff(r RollCall) {
	c.tellOfCallOff(r)
	for _, id := range append(OrderMessageIDs(r.ID), r.Message) { // a partner's has another ID
		if m, there := kv.Get[Message](c, tMessage.OfID(id)); there && !m.Expired && c.Roomy() {
			c.Delete(m.lifetimeKey())
			m.Expired = true
			c.saveMessage(m)
		}
	}
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		switch n, _ := kv.Get[Notice](c, noticeKey(k.LastID())); {
		case !c.Roomy():
		case orderOfCallList(c, n) == r.ID:
			c.stopNotices([]fusion.ID{n.ID})
		case n.Kind == WarningCancelled || n.Kind == WarningExpired: // its readers were told that the order stands
			c.emit("own_notice", n.ID.String(), Concerned{Notice: n.ID})
		}
	}
	if !c.Roomy() {
		c.tendSoon(r.ID)
	}
}

// tellOfCallOff writes at least one message. The call-off of another site's order stays at this site.
func (c *change) tellOfCallOff(r RollCall) {
	rest, there := kv.Get[untold](c, untoldKey(r.ID))
	for more := there; more && len(rest.Message.To) > 0; more = c.Roomy() {
		m, count := rest.Message, min(len(rest.Message.To), MaxRecipients)
		m.ID, m.To = callOffID(r.ID, rest.Written), sortedOnce(m.To[:count])
		rest.Written++
		if kv.Has(c, tMessage.OfID(m.ID)) {
			continue
		}
		rest.Message.To = rest.Message.To[count:]
		m.To = slices.DeleteFunc(m.To, func(n fusion.Number) bool { return kindOf(c, n) == "" })
		switch {
		case !c.postOwn(&m):
		case r.givenHere():
			c.relayMessage(m)
		default:
			c.mailTerminals(m)
		}
	}
	if len(rest.Message.To) > 0 {
		c.Save(untoldKey(r.ID), rest)
	} else if there {
		c.Delete(untoldKey(r.ID))
	}
}

// A call-off's message reaches no mobile and no landline. So each site starts a call list for the people whom the
// order's call lists have texted or called there.

// callOffRule calls somebody whom the text hasn't provably reached. Nobody has to confirm, so no superior is woken.
func callOffRule() CallRule {
	return CallRule{Name: "解除撤离令", Unread: 120, Read: 120, Again: 180, Rounds: 3}
}

func (c *change) telephoneCallOff(r RollCall, text string) {
	part := 0
	for units := range slices.Chunk(telephonedFor(c, r.ID, c.self().Number), MaxNamed) {
		part++
		c.beginNotice(Notice{ID: r.ID.Derive("call-off list " + strconv.Itoa(part)), Kind: CallList, CallsOff: r.ID,
			Title: fusion.Shorten(text, MaxText), Exercise: r.Exercise, Rules: []CallRule{callOffRule()},
			Audience: Audience{Units: units, NamedOnly: true}}, Notice{})
	}
}

// telephonedFor counts every attempt, since a text or a call may have reached somebody without our knowing.
func telephonedFor(s kv.Source, order fusion.ID, site fusion.Site) (units []fusion.Number) {
	for round := range maxCallListRounds {
		kv.Each(s, listKey(callListID(order, round), recipientTag), nil, ascending, func(_ kv.Key, x Recipient) bool {
			if x.Site == site && x.Texts+x.Calls > 0 {
				units = append(units, x.Unit)
			}
			return true
		})
	}
	return sortedOnce(units)
}

// A call-off travels as an ordinary message, which an older site shows. Its ID says what it means.

// nameOrder fills a new message's fields Order and CallsOff from the links that await it.
func (c *change) nameOrder(m *Message) {
	if order := kv.IDAt(c, orderLinkKey(m.ID)); !order.IsZero() {
		m.Order = order
	}
	if r, there := findLinked(c, callOffLinkKey(m.ID)); there && r.Site == m.From.Site() {
		m.CallsOff = r.orderID()
	}
}

func findLinked(s kv.Source, link kv.Key) (RollCall, bool) {
	if id := kv.IDAt(s, link); !id.IsZero() {
		return findRollCall(s, id)
	}
	return RollCall{}, false
}

// checkNoCallOff keeps a client, which chooses its message's ID, from calling an order off at other sites.
func (c *change) checkNoCallOff(m Message) error {
	isPartners := !m.CallsOff.IsZero() && m.ID == PartnersCallOffID(m.CallsOff) && isPartnersUnit(c, m.From)
	if !isPartners && kv.Has(c, callOffLinkKey(m.ID)) {
		return bad("bad_id", "this ID is reserved for the call-off of an order")
	}
	return nil
}

// takeCallOff acts on a message from the site that gave the order.
func (c *change) takeCallOff(m Message) {
	if m.CallsOff.IsZero() {
		return
	}
	if r, there := findOrder(c, m.CallsOff); there && r.CalledOff == 0 {
		c.obeyCallOff(r, m.By, m.Text)
	}
}

// takeEarlyCallOff acts on a call-off that has overtaken its order.
func (c *change) takeEarlyCallOff(r RollCall) {
	for part := range OrderMessageIDs(r.ID) {
		m, there := kv.Get[Message](c, tMessage.OfID(callOffID(r.ID, part)))
		if !there {
			continue
		}
		if c.nameOrder(&m); m.CallsOff == r.orderID() {
			c.Save(tMessage.OfID(m.ID), m)
			if isUpgraded(c) {
				c.indexHeeded(m)
			}
			c.takeCallOff(m)
		}
	}
}
