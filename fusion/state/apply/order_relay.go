package apply

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Each site keeps its own list (RollCall) of an order, and this file keeps these lists in step. The giver, the site
// that gave the order, tells the others of its start and end; both sides tell each other who has confirmed.
// RollCall.Site is the giver, or 0 at the giver itself. An entry with a Net, such as a radio system, isn't shared.

// orderOp is what the site that gave an order and one other site tell each other. It names only the other site's
// people. The text and the groups are those of the order's message. See "Other sites" in fusion/notify/order/DESIGN.md.
type orderOp struct {
	ID        fusion.ID        `cbor:"1,keyasint"`
	Confirmed []confirmationOp `cbor:"2,keyasint,omitempty"`
	// Only the site that gave the order sets these.
	Start state.Millis  `cbor:"3,keyasint,omitempty"`
	Cause state.RollEnd `cbor:"4,keyasint,omitempty"`
	// Only the other site sets these.
	Offline []fusion.Number `cbor:"5,keyasint,omitempty"`
	Patched int             `cbor:"6,keyasint,omitempty"` // see Carriage.Patched
	Counts  []countOp       `cbor:"7,keyasint,omitempty"`
}

type confirmationOp struct {
	_    struct{} `cbor:",toarray"`
	Unit fusion.Number
	At   state.Millis
	How  string
}

const orderRefPrefix = "order "

func orderRef(id fusion.ID) string { return orderRefPrefix + id.String() }

// orderSites lists the sites that we tell of an order. For another site's order, that is the giver. For ours,
// they are the sites that got its message, if their release understands an orderOp.
func (c *Change) orderSites(r state.RollCall) []fusion.Site {
	if !r.GivenHere() {
		return []fusion.Site{r.Site}
	}
	m, _ := kv.Get[state.Message](c, table.Message.OfID(r.Message))
	sites := append(c.sitesOf(m.To), c.carriedTo(r.Message)...) // a site may have left the group since
	far := c.farAddressees(sites)
	return slices.DeleteFunc(c.addressees(sites), func(s fusion.Site) bool { return !far.Has(s) && !c.KnowsDeliveries(s) })
}

// sitesOf lists the sites that share or own some numbers.
func (c *Change) sitesOf(numbers []fusion.Number) (sites []fusion.Site) {
	for _, n := range numbers {
		sites = append(append(sites, c.Sharers(n)...), n.Site())
	}
	return sites
}

// travelsAsReceipt reports whether other sites learn of a confirmation from the order's message. Somebody who has
// ticked themselves off on the list counts as having signed, but has no receipt.
func (c *Change) travelsAsReceipt(r state.RollCall, e state.RollEntry) bool {
	if e.How != state.RollBySignature {
		return false
	}
	_, signed := state.SignatureOf(c, r.Message, e.Unit)
	return signed
}

// orderFor returns what a site is told of an order.
func (c *Change) orderFor(r state.RollCall, dest fusion.Site) orderOp {
	// The op names the people of the site that didn't give the order.
	x, peopleSite := orderOp{ID: r.ID, Patched: c.unconfirmedByPatch(r)}, c.Self().Number
	if r.GivenHere() && !r.Message.IsZero() {
		x.Start, x.Cause, peopleSite = r.Start, r.Cause, dest
	}
	for _, e := range r.Called {
		if e.Unit.Site() != peopleSite || e.Net != "" {
			continue
		}
		if e.State == state.RollAnswered && !c.travelsAsReceipt(r, e) {
			x.Confirmed = append(x.Confirmed, confirmationOp{Unit: e.Unit, At: e.At, How: e.How})
		}
		if e.Offline {
			x.Offline = append(x.Offline, e.Unit)
		}
		if e.Counted != 0 && !r.GivenHere() && !MayRun04(c, dest) {
			x.Counts = append(x.Counts, countOp{Unit: e.Unit, Moved: e.Moved, Counted: e.Counted})
		}
	}
	return x
}

// shareOrder tells each other site of an order what has changed for it.
func (c *Change) shareOrder(old, r state.RollCall) {
	if !r.IsOrder() || c.IsTerminal() {
		return
	}
	sites, far := c.orderSites(r), state.FarSites(c)
	mayBroadcast := len(sites) <= op.MaxAudience && slices.ContainsFunc(sites, state.ThinNeighbours(c, c.Self().Number).Has)
	oneOpForMany := r.GivenHere() && (mayBroadcast || slices.ContainsFunc(sites, far.Has))
	var alike []fusion.Site // these only lack the order's start or end, so one op serves them all
	oldPart, part := bySite(old), bySite(r)
	for _, s := range sites {
		before, after := c.orderFor(oldPart(s), s), c.orderFor(part(s), s)
		samePeople := slices.Equal(before.Confirmed, after.Confirmed) && slices.Equal(before.Offline, after.Offline) &&
			before.Patched == after.Patched && slices.Equal(before.Counts, after.Counts)
		// The site may have had nobody to list, or have sent a confirmation before we knew of the member.
		hasNewMembers := r.GivenHere() && before.Start != 0 && len(part(s).Called) > len(oldPart(s).Called)
		switch {
		case hasNewMembers:
			c.sendOrder(r, s)
		case samePeople && before.Start == after.Start && before.Cause == after.Cause: // no news for this site
		case samePeople && oneOpForMany:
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
func bySite(r state.RollCall) func(fusion.Site) state.RollCall {
	entries := make(map[fusion.Site][]state.RollEntry)
	for _, e := range r.Called {
		entries[e.Unit.Site()] = append(entries[e.Unit.Site()], e)
	}
	return func(s fusion.Site) state.RollCall {
		if r.GivenHere() && !r.Message.IsZero() {
			r.Called = entries[s]
		}
		return r
	}
}

func (c *Change) sendOrder(r state.RollCall, dest fusion.Site) {
	about := orderRef(r.ID)
	if !kv.Has(c, table.Peer.OfSite(dest)) { // circulars about one subject are searched one by one
		about += "/" + state.SiteName(dest)
	}
	c.sendOrderOp(r, c.orderFor(r, dest), about, []fusion.Site{dest})
}

func (c *Change) sendOrderOp(r state.RollCall, x orderOp, about string, to []fusion.Site) {
	if r.IsPartners() { // each site makes that list itself
		return
	}
	level := fusion.Immediate
	if opens := r.GivenHere() && x.Cause == "" && len(x.Confirmed) == 0; opens {
		level = fusion.Flash // without this op, the other site shows only a message, and rings no telephones
	}
	o := op.Op{ID: c.OwnOpID(about, to[0]), Type: op.OrderChanged, Precedence: uint8(level),
		Lifetime: c.UrgentLife(), Exercise: r.Exercise}
	c.Send(ledger.Letter{Op: o, About: about}, x, to)
}

// takeOrder applies another site's op, which is about its own order or about its people on the list of ours.
func (c *Change) takeOrder(x orderOp, o *op.Op, _ uint64) error {
	if err := x.check(); err != nil {
		return err
	}
	m, there := kv.Get[state.Message](c, table.Message.OfID(state.OrderMessageID(x.ID)))
	if !there {
		return state.ErrWaits{Ref: MessageRef(state.OrderMessageID(x.ID))}
	}
	r, known := state.FindRollCall(c, x.ID)
	switch giver := m.From.Site(); {
	case giver == o.Origin && !known: // the sender's order, new to us
		return c.openOrder(x, m)
	case giver == o.Origin && r.Site == giver: // news of the sender's order
		c.changeOrder(r, x, c.Self().Number, o.Origin)
		if x.Cause == "" && len(c.orderFor(r, giver).Confirmed) > len(x.Confirmed) {
			c.sendOrder(r, giver)
		}
	case giver != c.Self().Number || !r.GivenHere():
		return fusion.E(fusion.NotAllowed, "not_its_own", "order %s isn't between site %d and this one", x.ID, o.Origin)
	case known: // our own order
		offline := state.Missed{}
		for _, n := range x.Offline {
			offline[n] = state.HasAccount // they have an account, but no page was connected
		}
		c.noteMissed(m.ID, o.Origin, offline)
		c.notePatched(m.ID, o.Origin, x.Patched)
		x.Cause = "" // another site can't end our order
		c.changeOrder(r, x, o.Origin, o.Origin)
	}
	return nil
}

func (x orderOp) check() error {
	if len(x.Confirmed) > state.MaxOrdered || len(x.Offline) > state.MaxOrdered || len(x.Counts) > state.MaxOrdered {
		return refuse.Bad("bad_payload", "an order's list has at most %d entries", state.MaxOrdered)
	}
	err := state.CheckLabel("end of an order", string(x.Cause))
	for _, a := range x.Confirmed {
		err = cmp.Or(err, state.CheckLabel("confirmation", a.How))
	}
	for _, count := range x.Counts {
		err = cmp.Or(err, checkCount(count.Moved))
	}
	return err
}

func (c *Change) openOrder(x orderOp, m state.Message) error {
	if err := state.CheckText(m.Text); err != nil {
		return err
	}
	if x.Start > 0 && !m.PassedOn && !c.listOrder(x, m) {
		c.NoteListless(x, m)
	}
	return nil
}

// listOrder makes the list of our people to whom another site's order goes, if there are any. The leader then keeps it.
func (c *Change) listOrder(x orderOp, m state.Message) bool {
	groups := slices.DeleteFunc(slices.Clone(m.To), func(n fusion.Number) bool { return state.KindOf(c, n) != "group" })
	units, partners := c.ownRecipients(m.To), state.PartnersOrdered(c, groups, m.Exercise, c.Moment())
	if len(units)+len(partners) == 0 {
		return false
	}
	r := state.RollCall{ID: x.ID, Lines: 1, By: m.By, Start: min(x.Start, c.At()), Order: m.Text,
		Message: m.ID, Exercise: m.Exercise, Site: m.From.Site(), Came: c.cameAfter(x.Start)}
	if len(groups) > 0 {
		r.Group = groups[0]
	}
	if len(groups) > 1 {
		r.Groups = groups
	}
	for _, u := range units[:min(len(units), state.MaxOrdered)] {
		r.Called = append(r.Called, state.RollEntry{Unit: u.Number, State: state.RollWaiting, Absent: true})
	}
	r.Called = append(r.Called, partners[:min(len(partners), state.MaxOrdered-len(r.Called))]...)
	state.TickOffSigned(c, r.Called, m.ID)
	r.UntilCalledOff = c.willBeCalledOff(r)
	c.changeOrder(r, x, c.Self().Number, r.Site)
	if len(partners) > 0 {
		c.sendOrder(r, r.Site) // the giver doesn't know of them
	}
	c.TakeEarlyCallOff(r)
	return true
}

// changeOrder adds the confirmations of peopleSite's people, and ends the list if the order has ended. A
// confirmation counts even after the end, since a cut link may have held it back.
func (c *Change) changeOrder(r state.RollCall, x orderOp, peopleSite, from fusion.Site) {
	for _, a := range x.Confirmed {
		i := slices.IndexFunc(r.Called, func(e state.RollEntry) bool { return e.Unit == a.Unit && e.Net == "" })
		if i < 0 && a.Unit.Site() == peopleSite {
			c.signBeyondList(r, a, from)
		}
		if i < 0 || a.Unit.Site() != peopleSite || r.Called[i].State == state.RollAnswered {
			continue
		}
		if strings.HasPrefix(a.How, state.RollByWord) { // How ends with the user who spoke with the person: add their site
			a.How = fusion.Label(state.ForeignName(a.How, from), state.MaxName)
		}
		r.Called[i].State, r.Called[i].At, r.Called[i].How = state.RollAnswered, a.At, a.How
	}
	takeCounts(r, x.Counts, from)
	if x.Cause != "" && r.End == 0 {
		r.End, r.Cause = c.At(), x.Cause
	}
	c.SaveRollCall(r)
}

// keepConfirmations copies confirmations from the stored list (old) into a node's update of it (r). They may have come
// after that node read the list, or while it was down.
func keepConfirmations(r *state.RollCall, old state.RollCall) {
	for i, e := range old.Called {
		if e.State != state.RollAnswered && e.How != state.RollVoided {
			continue
		}
		if i >= len(r.Called) || !e.Same(r.Called[i]) { // the lists mostly have the same order
			i = slices.IndexFunc(r.Called, e.Same)
		}
		if i < 0 && len(r.Called) < state.MaxOrdered {
			r.Called = append(r.Called, e)
		} else if i >= 0 && (e.State == state.RollAnswered || e.Voids(r.Called[i].At)) {
			r.Called[i] = e
		}
	}
}

// orderAgain repeats an order's op for a site that has lost it. name holds the order's ID.
func (c *Change) orderAgain(dest fusion.Site, name string) {
	if id, err := IDIn(name); err == nil {
		if r, there := state.FindRollCall(c, id); there {
			c.sendOrder(r, dest)
		}
	}
}

// An order also goes to the groups that another site has patched to ours. We don't know their members, so that site
// counts those who haven't confirmed. The count includes that site's partner organisations.

// unconfirmedByPatch counts the unconfirmed people who are on our list of another site's order only through a patch, or
// as partners.
func (c *Change) unconfirmedByPatch(r state.RollCall) (count int) {
	if r.GivenHere() {
		return 0
	}
	m, _ := kv.Get[state.Message](c, table.Message.OfID(r.Message))
	patched := slices.DeleteFunc(slices.Clone(r.To()), func(g fusion.Number) bool { return slices.Contains(m.To, g) })
	for _, g := range m.To {
		patch, _ := kv.Get[state.Patch](c, table.Patch.OfID(kv.IDAt(c, table.PatchOf.Of(g))))
		patched = append(patched, patch.Groups...)
	}
	for _, e := range r.Called {
		reaches := func(to fusion.Number) bool { return to == e.Unit || kv.Has(c, state.MemberKey(to, e.Unit)) }
		isIndirect := e.IsPartners() || slices.ContainsFunc(patched, reaches)
		if e.State != state.RollAnswered && isIndirect && !slices.ContainsFunc(m.To, reaches) {
			count++
		}
	}
	return count
}

func (c *Change) notePatched(message fusion.ID, at fusion.Site, count int) {
	if x, sent := CarriageOf(c, message, at); sent && x.Patched != count {
		x.Patched = count
		c.saveCarriage(x)
	}
}
