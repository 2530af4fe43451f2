package state

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Each site keeps its own list (RollCall) of an order. RollCall.Site is 0 at the site that gave the order,
// and names that site elsewhere. An entry with a Net stands for a radio system, and isn't shared.

// orderOp is what the site that gave an order and one other site tell each other. It names only the other site's
// people. The text and the groups are those of the order's message. See "Other sites" in fusion/notify/order/DESIGN.md.
type orderOp struct {
	ID        fusion.ID        `cbor:"1,keyasint"`
	Confirmed []confirmationOp `cbor:"2,keyasint,omitempty"`
	// Only the site that gave the order sets these.
	Start Millis  `cbor:"3,keyasint,omitempty"`
	Cause RollEnd `cbor:"4,keyasint,omitempty"`
	// Only the other site sets these.
	Offline []fusion.Number `cbor:"5,keyasint,omitempty"`
	Patched int             `cbor:"6,keyasint,omitempty"` // see Carriage.Patched
}

type confirmationOp struct {
	_    struct{} `cbor:",toarray"`
	Unit fusion.Number
	At   Millis
	How  string
}

// OrderMessageID returns the ID of an order's message.
func OrderMessageID(order fusion.ID) fusion.ID { return order.Derive("message") }

// OrderMessageIDs returns the IDs of an order's message and of its possible copies. A copy goes to people outside
// the groups for whom the message has no room.
func OrderMessageIDs(order fusion.ID) []fusion.ID {
	ids := []fusion.ID{OrderMessageID(order)}
	for i := range MaxOrdered/MaxRecipients + 1 {
		ids = append(ids, order.Derive("copy "+strconv.Itoa(i)))
	}
	return ids
}

const orderRefPrefix = "order "

func orderRef(id fusion.ID) string { return orderRefPrefix + id.String() }

// givenHere reports whether this site gave the order.
func (r RollCall) givenHere() bool { return r.Site == 0 }

// orderSites lists the sites that we tell of an order. For another site's order, that is the giver. For ours,
// they are the sites that got its message, if their release understands an orderOp.
func (c *change) orderSites(r RollCall) []fusion.Site {
	if !r.givenHere() {
		return []fusion.Site{r.Site}
	}
	m, _ := kv.Get[Message](c, tMessage.OfID(r.Message))
	sites := append(c.sitesOf(m.To), c.carriedTo(r.Message)...) // a site may have left the group since
	far := c.farAddressees(sites)
	return slices.DeleteFunc(c.addressees(sites), func(s fusion.Site) bool { return !far.Has(s) && !c.knowsDeliveries(s) })
}

// sitesOf lists the sites that share or own some numbers.
func (c *change) sitesOf(numbers []fusion.Number) (sites []fusion.Site) {
	for _, n := range numbers {
		sites = append(append(sites, c.sharers(n)...), n.Site())
	}
	return sites
}

// travelsAsReceipt reports whether other sites learn of a confirmation from the order's message. Somebody who has
// ticked themselves off on the list counts as having signed, but has no receipt.
func (c *change) travelsAsReceipt(r RollCall, e RollEntry) bool {
	if e.How != RollBySignature {
		return false
	}
	_, signed := signatureOf(c, r.Message, e.Unit)
	return signed
}

// orderFor returns what a site is told of an order.
func (c *change) orderFor(r RollCall, dest fusion.Site) orderOp {
	// The op names the people of the site that didn't give the order.
	x, peopleSite := orderOp{ID: r.ID, Patched: c.unconfirmedByPatch(r)}, c.self().Number
	if r.givenHere() && !r.Message.IsZero() {
		x.Start, x.Cause, peopleSite = r.Start, r.Cause, dest
	}
	for _, e := range r.Called {
		if e.Unit.Site() != peopleSite || e.Net != "" {
			continue
		}
		if e.State == RollAnswered && !c.travelsAsReceipt(r, e) {
			x.Confirmed = append(x.Confirmed, confirmationOp{Unit: e.Unit, At: e.At, How: e.How})
		}
		if e.Offline {
			x.Offline = append(x.Offline, e.Unit)
		}
	}
	return x
}

// shareOrder tells each other site of an order what has changed for it.
func (c *change) shareOrder(old, r RollCall) {
	if !r.IsOrder() || c.isTerminal() {
		return
	}
	sites, far := c.orderSites(r), farSites(c)
	mayBroadcast := len(sites) <= op.MaxAudience && slices.ContainsFunc(sites, thinNeighbours(c, c.self().Number).Has)
	asOne := r.givenHere() && (mayBroadcast || slices.ContainsFunc(sites, far.Has))
	var alike []fusion.Site // these only lack the order's start or end, so one op serves them all
	oldPart, part := old.bySite(), r.bySite()
	for _, s := range sites {
		before, after := c.orderFor(oldPart(s), s), c.orderFor(part(s), s)
		samePeople := slices.Equal(before.Confirmed, after.Confirmed) && slices.Equal(before.Offline, after.Offline) &&
			before.Patched == after.Patched
		// The site may have had nobody to list, or have sent a confirmation before we knew of the member.
		hasNewMembers := r.givenHere() && before.Start != 0 && len(part(s).Called) > len(oldPart(s).Called)
		switch {
		case hasNewMembers:
			c.sendOrder(r, s)
		case samePeople && before.Start == after.Start && before.Cause == after.Cause:
		case samePeople && asOne:
			alike = append(alike, s)
		default:
			c.sendOrder(r, s)
		}
	}
	if len(alike) > 0 {
		c.sendOrderOp(r, orderOp{ID: r.ID, Start: r.Start, Cause: r.Cause}, orderRef(r.ID)+"/all", alike)
	}
}

// bySite returns a function that gives an order with only the entries that orderFor needs for a site.
func (r RollCall) bySite() func(fusion.Site) RollCall {
	entries := make(map[fusion.Site][]RollEntry)
	for _, e := range r.Called {
		entries[e.Unit.Site()] = append(entries[e.Unit.Site()], e)
	}
	return func(s fusion.Site) RollCall {
		if r.givenHere() && !r.Message.IsZero() {
			r.Called = entries[s]
		}
		return r
	}
}

func (c *change) sendOrder(r RollCall, dest fusion.Site) {
	about := orderRef(r.ID)
	if !kv.Has(c, tPeer.OfSite(dest)) { // circulars about one subject are searched one by one
		about += "/" + siteName(dest)
	}
	c.sendOrderOp(r, c.orderFor(r, dest), about, []fusion.Site{dest})
}

func (c *change) sendOrderOp(r RollCall, x orderOp, about string, to []fusion.Site) {
	if r.IsPartners() { // each site makes that list itself
		return
	}
	level := fusion.Immediate
	if opens := r.givenHere() && x.Cause == "" && len(x.Confirmed) == 0; opens {
		level = fusion.Flash // until it comes, that site's desks have only a message, and its telephones hear nothing
	}
	o := op.Op{ID: c.ownOpID(about, to[0]), Type: op.OrderChanged, Precedence: uint8(level),
		Lifetime: c.urgentLife(), Exercise: r.Exercise}
	c.send(ledger.Letter{Op: o, About: about}, x, to)
}

// takeOrder applies another site's op, which is about its own order or about its people on the list of ours.
func (c *change) takeOrder(x orderOp, o *op.Op, _ uint64) error {
	if err := x.check(); err != nil {
		return err
	}
	m, there := kv.Get[Message](c, tMessage.OfID(OrderMessageID(x.ID)))
	if !there {
		return errWaits{messageRef(OrderMessageID(x.ID))}
	}
	r, known := findRollCall(c, x.ID)
	switch giver := m.From.Site(); {
	case giver == o.Origin && !known: // the sender's order, new to us
		return c.openOrder(x, m)
	case giver == o.Origin && r.Site == giver: // news of the sender's order
		c.changeOrder(r, x, c.self().Number, o.Origin)
		if x.Cause == "" && len(c.orderFor(r, giver).Confirmed) > len(x.Confirmed) {
			c.sendOrder(r, giver)
		}
	case giver != c.self().Number || !r.givenHere():
		return fusion.E(fusion.NotAllowed, "not_its_own", "order %s isn't between site %d and this one", x.ID, o.Origin)
	case known: // our own order
		offline := Missed{}
		for _, n := range x.Offline {
			offline[n] = HasAccount // they have an account, but no page was connected
		}
		c.noteMissed(m.ID, o.Origin, offline)
		c.notePatched(m.ID, o.Origin, x.Patched)
		x.Cause = "" // another site can't end our order
		c.changeOrder(r, x, o.Origin, o.Origin)
	}
	return nil
}

func (x orderOp) check() error {
	if len(x.Confirmed) > MaxOrdered || len(x.Offline) > MaxOrdered {
		return bad("bad_payload", "an order's list has at most %d entries", MaxOrdered)
	}
	err := checkLabel("end of an order", string(x.Cause))
	for _, a := range x.Confirmed {
		err = cmp.Or(err, checkLabel("confirmation", a.How))
	}
	return err
}

func (c *change) openOrder(x orderOp, m Message) error {
	if err := checkText(m.Text); err != nil {
		return err
	}
	if x.Start > 0 && !m.PassedOn && !c.listOrder(x, m) {
		c.noteListless(x, m)
	}
	return nil
}

// listOrder makes the list of our people to whom another site's order goes, if there are any. The leader then keeps it.
func (c *change) listOrder(x orderOp, m Message) bool {
	groups := slices.DeleteFunc(slices.Clone(m.To), func(n fusion.Number) bool { return kindOf(c, n) != "group" })
	units, partners := c.ownRecipients(m.To), partnersOrdered(c, groups, m.Exercise, c.moment())
	if len(units)+len(partners) == 0 {
		return false
	}
	r := RollCall{ID: x.ID, Lines: 1, By: m.By, Start: min(x.Start, c.at()), Order: m.Text,
		Message: m.ID, Exercise: m.Exercise, Site: m.From.Site(), Came: c.cameAfter(x.Start)}
	if len(groups) > 0 {
		r.Group = groups[0]
	}
	if len(groups) > 1 {
		r.Groups = groups
	}
	for _, u := range units[:min(len(units), MaxOrdered)] {
		r.Called = append(r.Called, RollEntry{Unit: u.Number, State: RollWaiting, Absent: true})
	}
	r.Called = append(r.Called, partners[:min(len(partners), MaxOrdered-len(r.Called))]...)
	tickOffSigned(c, r.Called, m.ID)
	r.UntilCalledOff = c.willBeCalledOff(r)
	c.changeOrder(r, x, c.self().Number, r.Site)
	if len(partners) > 0 {
		c.sendOrder(r, r.Site) // the giver doesn't know of them
	}
	c.takeEarlyCallOff(r)
	return true
}

// tickOffSigned confirms the entries whose people have signed for the order's message, maybe while no node kept the list.
func tickOffSigned(r kv.Source, entries []RollEntry, message fusion.ID) {
	for i := range entries {
		e := &entries[i]
		if e.State == RollAnswered {
			continue
		}
		if at, signed := signatureOf(r, message, e.Unit); signed && !e.Voids(at) {
			e.State, e.At, e.How = RollAnswered, at, RollBySignature
		}
	}
}

// changeOrder adds the confirmations of peopleSite's people, and ends the list if the order has ended. A
// confirmation counts even after the end, since a cut link may have held it back.
func (c *change) changeOrder(r RollCall, x orderOp, peopleSite, from fusion.Site) {
	for _, a := range x.Confirmed {
		i := slices.IndexFunc(r.Called, func(e RollEntry) bool { return e.Unit == a.Unit && e.Net == "" })
		if i < 0 && a.Unit.Site() == peopleSite {
			c.signBeyondList(r, a, from)
		}
		if i < 0 || a.Unit.Site() != peopleSite || r.Called[i].State == RollAnswered {
			continue
		}
		if strings.HasPrefix(a.How, RollByWord) { // How ends with the user who spoke with the person: add their site
			a.How = fusion.Label(foreignName(a.How, from), MaxName)
		}
		r.Called[i].State, r.Called[i].At, r.Called[i].How = RollAnswered, a.At, a.How
	}
	if x.Cause != "" && r.End == 0 {
		r.End, r.Cause = c.at(), x.Cause
	}
	c.saveRollCall(r)
}

// keepConfirmations copies confirmations from the stored list (old) into a node's update of it (r). They may have come
// after that node read the list, or while it was down.
func (r *RollCall) keepConfirmations(old RollCall) {
	for i, e := range old.Called {
		if e.State != RollAnswered && e.How != RollVoided {
			continue
		}
		if i >= len(r.Called) || !e.Same(r.Called[i]) { // the lists mostly have the same order
			i = slices.IndexFunc(r.Called, e.Same)
		}
		if i < 0 && len(r.Called) < MaxOrdered {
			r.Called = append(r.Called, e)
		} else if i >= 0 && (e.State == RollAnswered || e.Voids(r.Called[i].At)) {
			r.Called[i] = e
		}
	}
}

// orderAgain repeats an order's op for a site that has lost it. name holds the order's ID.
func (c *change) orderAgain(dest fusion.Site, name string) {
	if id, err := idIn(name); err == nil {
		if r, there := findRollCall(c, id); there {
			c.sendOrder(r, dest)
		}
	}
}

// An order also goes to the groups that another site has patched to ours. We don't know their members, so that site
// counts those who haven't confirmed. Its partners count with them.

// unconfirmedByPatch counts the people on our list of another site's order whom its message doesn't mean.
func (c *change) unconfirmedByPatch(r RollCall) (count int) {
	if r.givenHere() {
		return 0
	}
	m, _ := kv.Get[Message](c, tMessage.OfID(r.Message))
	further := slices.DeleteFunc(slices.Clone(r.To()), func(g fusion.Number) bool { return slices.Contains(m.To, g) })
	for _, g := range m.To {
		patch, _ := kv.Get[Patch](c, tPatch.OfID(kv.IDAt(c, tPatchOf.Of(g))))
		further = append(further, patch.Groups...)
	}
	for _, e := range r.Called {
		means := func(to fusion.Number) bool { return to == e.Unit || kv.Has(c, memberKey(to, e.Unit)) }
		isFurther := e.IsPartners() || slices.ContainsFunc(further, means)
		if e.State != RollAnswered && isFurther && !slices.ContainsFunc(m.To, means) {
			count++
		}
	}
	return count
}

func (c *change) notePatched(message fusion.ID, at fusion.Site, count int) {
	if x, sent := carriageOf(c, message, at); sent && x.Patched != count {
		x.Patched = count
		c.saveCarriage(x)
	}
}
