package apply

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A circular is an op for any set of sites in the tree. Each site on its way holds it (state.HeldCircular), and sends
// each neighbour a parcel: the circular with a "branch", the sites which that neighbour must serve. This file does that
// routing. See "Circulars" in fusion/relay/tree/DESIGN.md.

// CircularSubject declares the ops that carry circulars and their acknowledgements.
func CircularSubject() Subject {
	return Subject{
		Ops: Ops{
			op.CircularPassed: OnOp[op.Parcel]{Thin: op.Words, FromSite: (*Change).takeParcel},
			op.CircularAcked:  OnOp[acksOp]{Claim: acksOp.claim, FromSite: (*Change).takeCircularAcks, Vital: true},

			op.CircularVouched: OnOp[state.VouchedOp]{Thin: op.Words, FromSite: (*Change).takeVouched},
			op.VouchedReached:  OnOp[state.ReachedOp]{Claim: reachedOpClaim, FromSite: (*Change).takeReached},
		},
		Retention: RetainBy(MessageAge, (*Change).forgetSentCirculars, sentCircularsBefore),
	}
}

// route assigns each site that still lacks a circular to the neighbour that leads there, and sends parcels for the
// sites whose neighbour has changed. The sites in again get it once more, unless a parcel for them is still waiting, or
// their link is thin and has carried it recently.
func (c *Change) route(h *state.HeldCircular, again tree.Set) {
	before := h.Branches
	h.Branches = c.branchesFor(h.Pending().Or(again), h)
	c.withdrawParcels(h, before)
	var due []op.Branch
	thin, crossedRecently := state.ThinNeighbours(c, c.Self().Number), c.crossedThinLinkRecently(h)
	for _, b := range h.Branches {
		fresh := b.For.Minus(op.BranchOf(before, b.Via))
		if ledger.Waits(c, b.Via, state.ParcelRef(h.ID)) {
			if !fresh.Empty() {
				fresh = b.For // the new parcel replaces the waiting one, so it must name all its sites
			}
		} else if !thin.Has(b.Via) || !crossedRecently {
			fresh = fresh.Or(b.For.And(again))
		}
		if !fresh.Empty() && c.mayPass(h, b.Via) {
			due = append(due, op.Branch{Via: b.Via, For: fresh})
			state.SetIf(&h.ThinAt, c.At(), thin.Has(b.Via))
		}
	}
	due = c.vouchOnThinLinks(h, thin, due) // there a short copy without the signature may go in the parcel's place
	c.sendParcel(h, due, ledger.Letter{FastOnly: h.Own != nil && h.Own.FastOnly})
	c.copyForSticks(h) // for the sites that no link reaches
}

func (c *Change) crossedThinLinkRecently(h *state.HeldCircular) bool {
	return h.ThinAt <= c.At() && c.At() < h.ThinAt+thinRepeat
}

// branchesFor groups sites by the neighbour that leads to them. If the circular may not go to that neighbour, a site
// keeps its former branch.
func (c *Change) branchesFor(sites tree.Set, h *state.HeldCircular) (branches []op.Branch) {
	if sites.Empty() {
		return nil
	}
	next, byVia := state.RoutesOf(c).Next, make(map[fusion.Site]tree.Set)
	thin := state.ThinNeighbours(c, c.Self().Number)
	for s := range sites.All() {
		via := next.Get(s)
		// The usual way to s leads through a site that has passed the circular to us. So that site's link to s is
		// silent, and we try our own.
		if thin.Has(s) && slices.Contains(h.Path, via) {
			via = s
		}
		set := byVia[via]
		set.Add(s)
		byVia[via] = set
	}
	var blocked tree.Set
	for via, set := range byVia {
		if !c.mayPass(h, via) {
			blocked = blocked.Or(set)
			delete(byVia, via)
		}
	}
	for _, former := range h.Branches {
		byVia[former.Via] = byVia[former.Via].Or(former.For.And(blocked))
		blocked = blocked.Minus(former.For)
	}
	const noRoute = 0
	byVia[noRoute] = byVia[noRoute].Or(blocked)
	for _, via := range slices.Sorted(maps.Keys(byVia)) {
		if !byVia[via].Empty() {
			branches = append(branches, op.Branch{Via: via, For: byVia[via]})
		}
	}
	return branches
}

// mayPass keeps a circular from every site that it has passed, so it can't loop.
func (c *Change) mayPass(h *state.HeldCircular, to fusion.Site) bool {
	return !slices.Contains(h.Path, to) && c.neighbour(to).Enrolled()
}

// withdrawParcels gives up the parcels that wait for neighbours which have nobody left to serve.
func (c *Change) withdrawParcels(h *state.HeldCircular, before []op.Branch) {
	for _, b := range before {
		if op.BranchOf(h.Branches, b.Via).Empty() {
			c.Ledger().Withdraw(b.Via, state.ParcelRef(h.ID))
			c.Ledger().Withdraw(b.Via, state.VouchedRef(h.ID))
		}
	}
}

// sendParcel sends all neighbours the same op, so that the ledger keeps it once.
func (c *Change) sendParcel(h *state.HeldCircular, branches []op.Branch, letter ledger.Letter) {
	if len(branches) == 0 {
		return
	}
	p, _ := kv.Get[op.Parcel](c, parcelKey(h.ID))
	p.Path, p.Branches = h.Path, branches
	var to []fusion.Site
	for _, b := range branches {
		to = append(to, b.Via)
	}
	h.Parcels++
	o := op.Op{ID: c.AnswerID(state.ParcelRef(h.ID) + "/" + strconv.Itoa(h.Parcels)), Type: op.CircularPassed,
		Precedence: h.Precedence, Payload: c.Encode(p)}
	if h.Ends != 0 {
		o.Lifetime = uint32(max(c.Moment().Until(h.Ends), 0)/1000 + 1)
	}
	letter.Op, letter.About = o, state.ParcelRef(h.ID)
	c.Ledger().Send(letter, to)
}

// saveHeld stores a circular with the time of its next review, or deletes it if nothing is left to do.
func (c *Change) saveHeld(h *state.HeldCircular, due state.Millis) {
	c.Delete(table.CircularDue.At(int64(h.Due), h.ID))
	if len(h.Branches) > 0 || !h.Reached.Empty() {
		h.Due = due
		if h.Ends != 0 {
			h.Due = min(due, c.At()+c.Moment().Until(h.Ends))
		}
		c.Save(state.HeldCircularsKey().ID(h.ID), h)
		c.Set(table.CircularDue.At(int64(h.Due), h.ID), kv.Present)
		return
	}
	c.withdrawCopies(h, h.Copied.Or(state.CarriedSites(c)))
	c.Delete(state.HeldCircularsKey().ID(h.ID), parcelKey(h.ID))
	if h.Own != nil {
		c.Delete(state.CircularsAboutKey(h.Own.About).ID(h.ID))
	}
}

// circularID is a hash of the circular's content, so that no site can take the ID of another site's circular.
func circularID(body []byte) fusion.ID {
	sum := sha256.Sum256(body)
	return fusion.ID(sum[:len(fusion.ID{})])
}

func parcelKey(id fusion.ID) kv.Key { return table.Circular.Named("p").ID(id) } // op.Parcel, without path and branches
func lastCircularKey() kv.Key       { return table.Circular.Named("n") }        // our last number
func hurryingKey() kv.Key           { return table.Circular.Named("H") }        // present after hurryCirculars
