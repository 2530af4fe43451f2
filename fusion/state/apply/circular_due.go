package apply

import (
	"maps"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Each held circular is reviewed when its time is due. Its author repeats it until all sites have acknowledged it. A
// site on the way forgets it once the next neighbour has it. After a change of routes, all circulars are routed anew.

const (
	// firstRepeat is the first pause, which then doubles. Repeats are needed, since a site on the way may be destroyed.
	firstRepeat = state.Millis(60_000)
	// aloneRepeat is the longest pause while some site has the circular only on a node without a quorum.
	aloneRepeat = 15 * firstRepeat
	// thinRepeat is the least pause before a circular crosses a thin link again, since acks may take that long.
	thinRepeat = 60 * firstRepeat
	// circularLife is when a circular without a lifetime is given up. Definitions, call-offs and orders that
	// are still in force are never given up.
	circularLife = 30 * state.LastRepeat
	// keepPassed is how long a site keeps a circular that it has passed on, in case it must take another route.
	// keepPassedDown applies instead for the sites below, whose acks pass through this site.
	keepPassed     = state.Millis(45_000)
	keepPassedDown = 2 * state.LastRepeat

	circularsAtOnce = 256 // looked at by one command
)

// continueTreeWork goes on with all work for other sites that is due or was put off, as far as one command may write.
func (c *Change) continueTreeWork() {
	c.continueResharing()
	c.sendOwedStatements()
	c.continueRerouting()
	c.Rules.On.Rerouting.run(c)
	for _, k := range state.DueCirculars(c, c.At(), circularsAtOnce) {
		if h, there := state.HeldOf(c, k.LastID()); there && c.Roomy() {
			c.review(h)
		}
	}
	c.continueRepetition()
	c.continueReturns()
	c.continueVoiding()
	c.Rules.On.Asking.run(c)
	c.sendDueBatches()
	c.sendEarlyMembers()
}

// review expires a due circular, repeats it if it is ours, or else drops the sites that neighbours now serve.
func (c *Change) review(h *state.HeldCircular) {
	c.tellReached(h)
	h.Came = min(h.Came, c.At())
	age := c.Moment().Since(h.Came)
	tooOld := age > circularLife
	neverGivenUp := h.Own != nil && (h.Own.Stays || (tooOld && c.isOfStandingOrder(h.Own)))
	lifetimeOver := h.Ends != 0 && c.Moment().Until(h.Ends) <= 0
	switch {
	case lifetimeOver || (tooOld && !neverGivenUp):
		c.abandon(h, h.Pending(), ledger.Expired)
		c.saveHeld(h, 0)
	case h.Own != nil:
		c.abandon(h, h.Pending().And(c.CutOutSites()), ledger.Evicted)
		if tooOld { // a definition waits for every site in the tree, but not for one that has left for good
			c.abandon(h, h.Pending().Minus(state.TreeOf(c).Listed).Minus(c.FarOrphans()), ledger.Expired)
		}
		c.route(h, h.Pending())
		h.Own.Tries++
		c.tellAuthor(h, tree.Set{})
		const maxDoublings = 20
		pause := min(firstRepeat<<min(h.Own.Tries, maxDoublings), state.LastRepeat)
		state.SetIf(&pause, min(pause, aloneRepeat), !h.Pending().And(h.Own.Alone).Empty())
		c.saveHeld(h, c.At()+pause)
	default:
		c.forgetPassed(h, age)
		c.saveHeld(h, c.At()+min(max(age, keepPassed), state.LastRepeat))
	}
}

// isOfStandingOrder reports whether a circular carries an order that is still in force, or its message.
func (c *Change) isOfStandingOrder(x *state.OwnCircular) bool {
	m, _ := kv.Get[state.Message](c, table.Message.OfID(x.Message))
	id := m.Order
	if name, isOp := strings.CutPrefix(x.About, orderRefPrefix); isOp {
		id, _ = IDIn(name) // orderRef has written it
	}
	r, _ := findOrder(c, id)
	return r.Stands(c.At()) && state.IsUpgraded(c)
}

// abandon gives a circular up for some sites. If it carries a message of ours, its sender is shown why.
func (c *Change) abandon(h *state.HeldCircular, sites tree.Set, why ledger.Fate) {
	if h.Own != nil {
		c.carryAll(h.Own.Message, sites.Minus(h.Own.Alone), why)
	}
	c.giveUp(h, sites)
}

// CutOutSites returns the sites that were revoked, and haven't become members of the tree again.
func (c *Change) CutOutSites() (sites tree.Set) {
	for _, x := range state.RevocationsAt(c, state.RevocationsKey()) {
		sites.Add(x.Site)
	}
	return sites.Minus(state.TreeOf(c).Members)
}

// forgetPassed stops holding a circular for the sites whose neighbour has taken its parcel.
func (c *Change) forgetPassed(h *state.HeldCircular, age state.Millis) {
	if c.crossedThinLinkRecently(h) { // if we forgot that, each of the author's repetitions would cross again
		return
	}
	var passed tree.Set
	for _, b := range h.Branches {
		longWithoutRoute := b.Via == 0 && age >= keepPassedDown
		takenByNeighbour := b.Via != 0 && age >= keepPassed && !ledger.Waits(c, b.Via, state.ParcelRef(h.ID))
		if longWithoutRoute || takenByNeighbour {
			passed = passed.Or(b.For)
		}
	}
	if age < keepPassedDown && h.AckTo != 0 { // the sites below may still send their acks through us
		passed = passed.Minus(state.TreeOf(c).Subtree(c.Self().Number, passed))
	}
	h.Drop(passed)
}

// rerouteCirculars makes later commands route all circulars anew.
func (c *Change) rerouteCirculars() {
	if kv.Any(c, state.HeldCircularsKey()) {
		c.Save(state.ReroutingKey(), fusion.ID{})
	}
}

// hurryCirculars repeats our unconfirmed circulars now if we have a new way up, or a site that passes them on has lost
// its record. After a long wait, their next repetition may be hours away.
func (a *adoption) hurryCirculars(rekeyed tree.Set) {
	forgetful := rekeyed.Or(tree.SetOf(slices.Collect(maps.Keys(a.restored))...))
	newWay := !slices.Equal(a.built.Above(a.site), a.before.Above(a.site))
	// A forgetful site passed circulars on only if there are sites below it.
	if (newWay || !a.built.Subtrees(forgetful).Minus(forgetful).Empty()) && kv.Any(a, state.HeldCircularsKey()) {
		a.Set(hurryingKey(), kv.Present)
		a.rerouteCirculars()
	}
}

func (c *Change) continueRerouting() {
	first, due := kv.Get[fusion.ID](c, state.ReroutingKey())
	if !due {
		return
	}
	var list []state.HeldCircular
	kv.Each(c, state.HeldCircularsKey(), state.HeldCircularsKey().ID(first), kv.Ascending,
		func(_ kv.Key, h state.HeldCircular) bool {
			list = append(list, h)
			return len(list) <= circularsAtOnce
		})
	for i, h := range list {
		if i == circularsAtOnce || !c.Roomy() {
			c.Save(state.ReroutingKey(), h.ID)
			return
		}
		before, parcels := h.Branches, h.Parcels
		if h.Own != nil && kv.Has(c, hurryingKey()) {
			h.Own.Tries = 0
			c.route(&h, h.Pending())
			c.saveHeld(&h, min(h.Due, c.At()+firstRepeat))
			continue
		}
		c.route(&h, tree.Set{})
		if !slices.Equal(before, h.Branches) || h.Parcels != parcels {
			c.saveHeld(&h, h.Due)
		}
	}
	c.Delete(state.ReroutingKey(), hurryingKey())
}
