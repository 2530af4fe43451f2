package state

import (
	"crypto/sha256"
	"maps"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// circularSubject declares how ops reach the sites of the tree that aren't neighbours. See "Circulars" in
// fusion/relay/tree/DESIGN.md.
func circularSubject() subject {
	return subject{
		ops: ops{
			op.CircularPassed: onOp[op.Parcel]{thin: op.Words, fromSite: (*change).takeParcel},
			op.CircularAcked:  onOp[acksOp]{claim: acksOp.claim, fromSite: (*change).takeCircularAcks, vital: true},

			op.CircularVouched: onOp[vouchedOp]{thin: op.Words, fromSite: (*change).takeVouched},
			op.VouchedReached:  onOp[reachedOp]{claim: reachedOp.claim, fromSite: (*change).takeReached},
		},
		retention: retainBy(messageAge, (*change).forgetSentCirculars, sentCircularsBefore),
	}
}

func heldCircularsKey() kv.Key      { return tCircular.Named("h") }        // ID → heldCircular
func parcelKey(id fusion.ID) kv.Key { return tCircular.Named("p").ID(id) } // op.Parcel, without path and branches
func lastCircularKey() kv.Key       { return tCircular.Named("n") }        // our last number
func hurryingKey() kv.Key           { return tCircular.Named("H") }        // present after hurryCirculars
func reroutingKey() kv.Key          { return tCircular.Named("r") }        // the next ID to route anew
func circularAcksKey() kv.Key       { return tCircular.Named("t") }        // site, ID → circularAck that is to go there
func repetitionsKey() kv.Key        { return tCircular.Named("a") }        // ID → repetition

// circularsAboutKey is followed by the IDs of our own circulars about a subject.
func circularsAboutKey(about string) kv.Key { return tCircular.Named("s").Text(about).Text("\x00") }

// circularID names a circular by its content, so that no site can take the ID of another one's.
func circularID(body []byte) fusion.ID {
	sum := sha256.Sum256(body)
	return fusion.ID(sum[:len(fusion.ID{})])
}

func parcelRef(id fusion.ID) string { return "parcel " + id.String() }

// heldCircular is a circular that this site has written or passes on, while sites still lack it.
type heldCircular struct {
	ID         fusion.ID     `cbor:"1,keyasint"`
	Origin     fusion.Site   `cbor:"2,keyasint"`
	Precedence uint8         `cbor:"3,keyasint"`
	Ends       Millis        `cbor:"4,keyasint,omitempty"`
	Path       []fusion.Site `cbor:"5,keyasint,omitempty"` // the sites that it has passed
	Branches   []op.Branch   `cbor:"6,keyasint,omitempty"` // Via is 0 for sites without a route
	Parcels    int           `cbor:"7,keyasint,omitempty"` // how many were sent
	Came       Millis        `cbor:"8,keyasint"`           // when it was written, or last came
	Due        Millis        `cbor:"9,keyasint"`           // when it is looked at again
	// AckTo is the site that we tell who has it: see ackTarget. It is 0 for our own, and for acks.
	AckTo   fusion.Site  `cbor:"10,keyasint,omitempty"`
	Reached tree.Set     `cbor:"11,keyasint"` // not told yet
	Own     *ownCircular `cbor:"12,keyasint,omitempty"`
	Heard   *heardOp     `cbor:"13,keyasint,omitempty"` // it only gathers answers: see addHeard
	Vouched tree.Set     `cbor:"14,keyasint,omitempty"` // the neighbours that were sent a vouched copy
	ThinAt  Millis       `cbor:"15,keyasint,omitempty"` // when a parcel was last sent to a neighbour behind a thin link
	Copied  tree.Set     `cbor:"16,keyasint,omitempty"` // the neighbours for which copyForSticks has written it
}

// pending returns the sites that aren't known to have the circular.
func (h *heldCircular) pending() (sites tree.Set) {
	for _, b := range h.Branches {
		sites = sites.Or(b.For)
	}
	return sites
}

func (h *heldCircular) drop(sites tree.Set) {
	for i := range h.Branches {
		h.Branches[i].For = h.Branches[i].For.Minus(sites)
	}
	h.Branches = slices.DeleteFunc(h.Branches, func(b op.Branch) bool { return b.For.Empty() })
}

func heldOf(r kv.Source, id fusion.ID) (*heldCircular, bool) {
	h, there := kv.Get[heldCircular](r, heldCircularsKey().ID(id))
	return &h, there
}

// saveHeld stores a circular until a time, or deletes it if nothing is left to do.
func (c *change) saveHeld(h *heldCircular, due Millis) {
	c.Delete(tCircularDue.At(int64(h.Due), h.ID))
	if len(h.Branches) > 0 || !h.Reached.Empty() {
		if h.Due = due; h.Ends != 0 {
			h.Due = min(due, c.at()+c.moment().until(h.Ends))
		}
		c.Save(heldCircularsKey().ID(h.ID), h)
		c.Set(tCircularDue.At(int64(h.Due), h.ID), kv.Present)
		return
	}
	c.withdrawCopies(h, h.Copied.Or(carriedSites(c)))
	c.Delete(heldCircularsKey().ID(h.ID), parcelKey(h.ID))
	if h.Own != nil {
		c.Delete(circularsAboutKey(h.Own.About).ID(h.ID))
	}
}

// route gives each pending site to the neighbour that leads there now. It sends a parcel for the sites that are new
// to their neighbour, and for those of again unless one is still waiting.
func (c *change) route(h *heldCircular, again tree.Set) {
	before := h.Branches
	h.Branches = c.branchesFor(h.pending().Or(again), h)
	c.withdrawParcels(h, before)
	var due []op.Branch
	thin, thinRests := thinNeighbours(c, c.self().Number), h.ThinAt <= c.at() && c.at() < h.ThinAt+thinRepeat
	for _, b := range h.Branches {
		fresh := b.For.Minus(op.BranchOf(before, b.Via))
		if ledger.Waits(c, b.Via, parcelRef(h.ID)) {
			setIf(&fresh, b.For, !fresh.Empty()) // the new parcel replaces the waiting one
		} else if !thin.Has(b.Via) || !thinRests {
			fresh = fresh.Or(b.For.And(again))
		}
		if !fresh.Empty() && c.mayPass(h, b.Via) {
			due = append(due, op.Branch{Via: b.Via, For: fresh})
			setIf(&h.ThinAt, c.at(), thin.Has(b.Via))
		}
	}
	c.sendParcel(h, c.vouchOnThinLinks(h, thin, due), ledger.Letter{FastOnly: h.Own != nil && h.Own.FastOnly})
	c.copyForSticks(h)
}

// branchesFor sorts sites by their neighbours. If a site's way leads back onto the path, it stays where it was.
func (c *change) branchesFor(sites tree.Set, h *heldCircular) (branches []op.Branch) {
	if sites.Empty() {
		return nil
	}
	next, byVia := routesOf(c).Next, make(map[fusion.Site]tree.Set)
	thin := thinNeighbours(c, c.self().Number)
	for s := range sites.All() {
		via := next.Get(s)
		if thin.Has(s) && slices.Contains(h.Path, via) { // that site has turned to us, since its own link is silent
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
	for _, b := range append(slices.Clip(h.Branches), op.Branch{For: blocked}) {
		byVia[b.Via], blocked = byVia[b.Via].Or(b.For.And(blocked)), blocked.Minus(b.For)
	}
	for _, via := range slices.Sorted(maps.Keys(byVia)) {
		if !byVia[via].Empty() {
			branches = append(branches, op.Branch{Via: via, For: byVia[via]})
		}
	}
	return branches
}

// mayPass keeps a circular from every site that it has passed, so it can't loop.
func (c *change) mayPass(h *heldCircular, to fusion.Site) bool {
	return !slices.Contains(h.Path, to) && c.neighbour(to).enrolled()
}

// withdrawParcels gives up the parcels that wait for neighbours which have nobody left to serve.
func (c *change) withdrawParcels(h *heldCircular, before []op.Branch) {
	for _, b := range before {
		if op.BranchOf(h.Branches, b.Via).Empty() {
			c.ledger().Withdraw(b.Via, parcelRef(h.ID))
			c.ledger().Withdraw(b.Via, vouchedRef(h.ID))
		}
	}
}

// sendParcel sends all neighbours the same op, so that the ledger keeps it once.
func (c *change) sendParcel(h *heldCircular, branches []op.Branch, letter ledger.Letter) {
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
	o := op.Op{ID: c.answerID(parcelRef(h.ID) + "/" + strconv.Itoa(h.Parcels)), Type: op.CircularPassed,
		Precedence: h.Precedence, Payload: c.Encode(p)}
	if h.Ends != 0 {
		o.Lifetime = uint32(max(c.moment().until(h.Ends), 0)/1000 + 1)
	}
	letter.Op, letter.About = o, parcelRef(h.ID)
	c.ledger().Send(letter, to)
}
