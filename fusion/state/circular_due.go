package state

import (
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

const (
	// The author repeats a circular at doubling times, since a site on the way may have burnt down.
	firstRepeat = Millis(60_000)
	lastRepeat  = Millis(24 * 3600_000)
	// aloneRepeat is the longest pause while only a node without a quorum has it.
	aloneRepeat = 15 * firstRepeat
	// thinRepeat is the least pause before it crosses a thin link again, where its acks may take that long.
	thinRepeat = 60 * firstRepeat
	// circularLife is when a circular without a lifetime is given up. Definitions, call-offs and orders that
	// stand never are.
	circularLife = 30 * lastRepeat
	// keepPassed is how long a site can still send a circular another way after a neighbour has taken it. For sites
	// below, whose acks it sees, that is keepPassedDown.
	keepPassed     = Millis(45_000)
	keepPassedDown = 2 * lastRepeat

	circularsAtOnce = 256 // looked at by one command
)

// dueCirculars lists those that are to be looked at, also if a wrong clock has put that off.
func dueCirculars(r kv.Source, now Millis, limit int) []kv.Key {
	due := kv.Until(r, tCircularDue, int64(now), limit, nil)
	kv.Scan(r, tCircularDue.Key(), tCircularDue.Key().Time(int64(now+2*lastRepeat)), ascending, func(k kv.Key, _ []byte) bool {
		due = append(due, slices.Clone(k))
		return len(due) < limit
	})
	return due
}

// CircularsDue reports whether a RelayTaking without letters would find a circular to look at or to send.
func (v *View) CircularsDue(now Millis) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return len(dueCirculars(r, now, 1))+len(overdueEchoes(r, now)) > 0 })
}

// treeWorkLeft reports whether continueTreeWork has anything to do, whatever the time.
func treeWorkLeft(r kv.Source) bool {
	return kv.Has(r, treeKey()) && (kv.Has(r, reroutingKey()) || kv.Any(r, circularAcksKey()) || kv.Any(r, repetitionsKey()) ||
		kv.Any(r, resharingKey()) || kv.Any(r, returnsKey()) || kv.Has(r, redirectingKey()) ||
		kv.Any(r, voidingKey()) || kv.Any(r, formerListsKey()) || kv.Has(r, unaskedWarningsKey()) ||
		len(neighboursAwaitingStatements(r)) > 0)
}

// continueTreeWork does as much as one command has room for.
func (c *change) continueTreeWork() {
	c.continueResharing()
	c.sendOwedStatements()
	c.continueRerouting()
	c.continueRedirecting()
	for _, k := range dueCirculars(c, c.at(), circularsAtOnce) {
		if h, there := heldOf(c, k.LastID()); there && c.Roomy() {
			c.review(h)
		}
	}
	c.continueRepetition()
	c.continueReturns()
	c.continueVoiding()
	c.continueAsking()
	c.sendDueBatches()
	c.sendEarlyMembers()
}

func (c *change) review(h *heldCircular) {
	c.tellReached(h)
	h.Came = min(h.Came, c.at())
	age := c.moment().since(h.Came)
	switch stays := h.Own != nil && (h.Own.Stays || (age > circularLife && c.isOfStandingOrder(h.Own))); {
	case (h.Ends != 0 && c.moment().until(h.Ends) <= 0) || (age > circularLife && !stays):
		c.abandon(h, h.pending(), ledger.Expired)
		c.saveHeld(h, 0)
	case h.Own != nil:
		c.abandon(h, h.pending().And(c.cutOutSites()), ledger.Evicted)
		if age > circularLife { // definitions wait for every member, but not for a site that has left for good
			c.abandon(h, h.pending().Minus(treeOf(c).Listed).Minus(c.farOrphans()), ledger.Expired)
		}
		c.route(h, h.pending())
		h.Own.Tries++
		c.tellAuthor(h, tree.Set{})
		const maxDoublings = 20
		pause := min(firstRepeat<<min(h.Own.Tries, maxDoublings), lastRepeat)
		setIf(&pause, min(pause, aloneRepeat), !h.pending().And(h.Own.Alone).Empty())
		c.saveHeld(h, c.at()+pause)
	default:
		c.forgetPassed(h, age)
		c.saveHeld(h, c.at()+min(max(age, keepPassed), lastRepeat))
	}
}

// isOfStandingOrder reports whether a circular has the message or the op of an order that stands.
func (c *change) isOfStandingOrder(x *ownCircular) bool {
	m, _ := kv.Get[Message](c, tMessage.OfID(x.Message))
	id := m.Order
	if name, isOp := strings.CutPrefix(x.About, orderRefPrefix); isOp {
		id, _ = idIn(name) // orderRef has written it
	}
	r, _ := findOrder(c, id)
	return r.Stands(c.at()) && isUpgraded(c)
}

func (c *change) abandon(h *heldCircular, sites tree.Set, why ledger.Fate) {
	if h.Own != nil {
		c.carryAll(h.Own.Message, sites.Minus(h.Own.Alone), why)
	}
	c.giveUp(h, sites)
}

func (c *change) cutOutSites() (sites tree.Set) {
	for _, x := range revocationsAt(c, revocationsKey()) {
		sites.Add(x.Site)
	}
	return sites.Minus(treeOf(c).Members)
}

// forgetPassed leaves sites to the neighbours that have taken a circular for them.
func (c *change) forgetPassed(h *heldCircular, age Millis) {
	if h.ThinAt <= c.at() && c.at() < h.ThinAt+thinRepeat { // or each of the author's repetitions would cross again
		return
	}
	var passed tree.Set
	for _, b := range h.Branches {
		if age >= keepPassedDown && b.Via == 0 || age >= keepPassed && b.Via != 0 && !ledger.Waits(c, b.Via, parcelRef(h.ID)) {
			passed = passed.Or(b.For)
		}
	}
	if age < keepPassedDown && h.AckTo != 0 {
		passed = passed.Minus(treeOf(c).Subtree(c.self().Number, passed))
	}
	h.drop(passed)
}

// rerouteCirculars makes later commands route all circulars anew.
func (c *change) rerouteCirculars() {
	if kv.Any(c, heldCircularsKey()) {
		c.Save(reroutingKey(), fusion.ID{})
	}
}

// hurryCirculars repeats our unconfirmed circulars now if we have a new way up, or a site that passes them on has lost
// its record. After a long wait, their next repetition may be hours away.
func (a *adoption) hurryCirculars(rekeyed tree.Set) {
	forgetful := rekeyed.Or(tree.SetOf(slices.Collect(maps.Keys(a.restored))...))
	newWay := !slices.Equal(a.built.Above(a.site), a.before.Above(a.site))
	if (newWay || !a.built.Subtrees(forgetful).Minus(forgetful).Empty()) && kv.Any(a, heldCircularsKey()) {
		a.Set(hurryingKey(), kv.Present)
		a.rerouteCirculars()
	}
}

func (c *change) continueRerouting() {
	first, due := kv.Get[fusion.ID](c, reroutingKey())
	if !due {
		return
	}
	var list []heldCircular
	kv.Each(c, heldCircularsKey(), heldCircularsKey().ID(first), ascending, func(_ kv.Key, h heldCircular) bool {
		list = append(list, h)
		return len(list) <= circularsAtOnce
	})
	for i, h := range list {
		if i == circularsAtOnce || !c.Roomy() {
			c.Save(reroutingKey(), h.ID)
			return
		}
		before, parcels := h.Branches, h.Parcels
		if h.Own != nil && kv.Has(c, hurryingKey()) {
			h.Own.Tries = 0
			c.route(&h, h.pending())
			c.saveHeld(&h, min(h.Due, c.at()+firstRepeat))
		} else if c.route(&h, tree.Set{}); !slices.Equal(before, h.Branches) || h.Parcels != parcels {
			c.saveHeld(&h, h.Due)
		}
	}
	c.Delete(reroutingKey(), hurryingKey())
}
