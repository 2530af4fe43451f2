package state

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// vouchedOp is a circular's message or alert without its author's signature, but with all that is needed to show it.
// See "The far end speaks for the tree" in fusion/relay/THIN.md.
type vouchedOp struct {
	Op    op.Op    `cbor:"1,keyasint"`           // op.Op.Inside reads it too
	Name  string   `cbor:"2,keyasint"`           // of the unit that wrote it
	Kind  UnitKind `cbor:"3,keyasint,omitempty"` // of that unit; empty: a person
	For   tree.Set `cbor:"4,keyasint,omitempty"` // on the way up: its sites, unless it is only for the receiver
	Group *groupOp `cbor:"5,keyasint,omitempty"` // on the way down: its group, without the sites
}

func vouchedRef(circular fusion.ID) string { return "vouched " + circular.String() }

func isVouchable(t op.Type) bool { return t == op.MessageSent || t == op.AlertChanged }

// parties returns the unit that wrote the op, and its recipients.
func (x *vouchedOp) parties() (from fusion.Number, to []fusion.Number) {
	if x.Op.Type == op.AlertChanged {
		a, _ := opPayload[alertOp](&x.Op) // an unreadable op is refused when it is applied
		return a.Unit, []fusion.Number{a.Group}
	}
	m, _ := opPayload[messageOp](&x.Op)
	return m.From, m.To
}

// mayVouch reports whether a site's word for an op counts at another site. A site speaks for its subtree, whose keys
// it certifies anyway. To its subtree it also speaks for the rest of the tree, but only in messages, which show that.
func mayVouch(r kv.Source, by, at fusion.Site, o *op.Op) bool {
	t := treeOf(r)
	if !isVouchable(o.Type) || !t.Members.Has(by) || o.Origin == at || peerOf(r, o.Origin).Cut != 0 {
		return false
	}
	return t.Within(o.Origin, by) || (o.Type == op.MessageSent && t.Within(at, by) && !t.Within(o.Origin, at))
}

// thinNeighbours returns the sites to which we have thin links only, whether they have answered there or not.
func thinNeighbours(r kv.Source, self fusion.Site) tree.Set {
	links := linksOf(r, self)
	return links.Thin.Or(links.Untried)
}

// readVouched reports whether all of some members have a release that reads a vouchedOp.
func readVouched(r kv.Source, sites tree.Set) bool {
	return listedPast03(r, sites) == sites
}

// vouchedCopy returns what crosses a thin link in place of a parcel. It is nil if the parcel itself must cross.
func (c *change) vouchedCopy(h *heldCircular, b op.Branch) *vouchedOp {
	self, t := c.self().Number, treeOf(c)
	p, _ := kv.Get[op.Parcel](c, parcelKey(h.ID))
	circular, err := p.Read(b.Via)
	if err != nil {
		return nil
	}
	x := vouchedOp{Op: circular.Op}
	if x.Op.Type == op.CircularVouched {
		if x, err = opPayload[vouchedOp](&circular.Op); err != nil || !mayVouch(c, h.Origin, b.Via, &x.Op) {
			return nil
		}
		x.For, x.Group = tree.Set{}, nil
	}
	via := tree.SetOf(b.Via)
	if !mayVouch(c, self, b.Via, &x.Op) || !readVouched(c, b.For.Or(via)) {
		return nil
	}
	from, to := x.parties()
	ifExists(c, tUnit.Of(from), func(u Unit) {
		x.Name = u.Label()
		setIf(&x.Kind, u.Kind, u.Kind != PersonUnit)
	})
	switch {
	case x.Name == "":
		return nil
	case x.Op.Origin == self && t.Within(self, b.Via):
		setIf(&x.For, b.For, b.For != via)
	case b.For == via && t.Within(b.Via, self):
		if x.Group = c.commonGroup(to, x.Op.Origin, b.Via); x.Group == nil {
			return nil // we can't tell that it will be shown there
		}
	default:
		return nil
	}
	return &x
}

// commonGroup returns the first of some recipients that is a group of two sites, or nil.
func (c *change) commonGroup(recipients []fusion.Number, a, b fusion.Site) *groupOp {
	for _, n := range recipients {
		if g, is := kv.Get[Group](c, tGroup.Of(n)); is && c.sharedWith(n, a) && c.sharedWith(n, b) {
			return new(groupPayload(g))
		}
	}
	return nil
}

// vouchOnThinLinks sends vouched copies of a circular, and returns those of the due branches that got none. A parcel
// that was waiting when its fast link broke gets one too.
func (c *change) vouchOnThinLinks(h *heldCircular, thin tree.Set, due []op.Branch) []op.Branch {
	receivers := make(map[string][]fusion.Site) // by payload
	for _, b := range h.Branches {
		isDue := !op.BranchOf(due, b.Via).Empty()
		if !thin.Has(b.Via) || (!isDue && (h.Vouched.Has(b.Via) || !ledger.Waits(c, b.Via, parcelRef(h.ID)))) {
			continue
		}
		x, shown := c.vouchedCopy(h, b), c.lackOnlySignature(h, b.For)
		if x != nil || shown {
			h.Vouched.Add(b.Via)
			c.sendParcel(h, []op.Branch{b}, ledger.Letter{FastOnly: true})
			due = slices.DeleteFunc(due, func(d op.Branch) bool { return d.Via == b.Via })
		}
		if x != nil && !shown {
			payload := string(c.Encode(x))
			receivers[payload] = append(receivers[payload], b.Via)
		}
	}
	for _, payload := range slices.Sorted(maps.Keys(receivers)) {
		c.sendVouched([]byte(payload), h.ID, receivers[payload])
	}
	for _, b := range due {
		h.Vouched = h.Vouched.Minus(tree.SetOf(b.Via))
	}
	return due
}

// lackOnlySignature reports whether some sites have our message already, so that a new way needn't carry it.
func (c *change) lackOnlySignature(h *heldCircular, sites tree.Set) bool {
	if h.Own == nil || h.Own.Message.IsZero() || h.Vouched.Empty() {
		return false
	}
	all := kv.List[Carriage](c, tCarriage.OfID(h.Own.Message))
	for _, x := range append(all, wideCarriages(c, h.Own.Message, sites.Has)...) {
		if x.State == Arrived {
			sites = sites.Minus(tree.SetOf(x.Site))
		}
	}
	return sites.Empty()
}

// sendVouched gives several neighbours the same op, so that one transmission can serve them.
func (c *change) sendVouched(payload []byte, circular fusion.ID, to []fusion.Site) {
	o := op.Op{ID: compact.PayloadID(c.self().Number, payload), Type: op.CircularVouched, Payload: payload}
	inner := o.Inside()
	o.HLC, o.At, o.Precedence, o.Lifetime = inner.HLC, inner.At, inner.Precedence, inner.Lifetime
	letter := ledger.Letter{Op: o, About: vouchedRef(circular), Circular: circular, Fleeting: true,
		Came: int64(c.cameAfter(Millis(o.At)))}
	if n := min(len(to), op.MaxAudience); n > 1 && !ledger.Holds(c, o.ID) {
		c.ledger().Send(letter, to[:n])
		to = to[n:]
	}
	for _, s := range to {
		c.sendByThinLink(letter, s)
	}
}

// sendByThinLink sends an op that a restored site doesn't get again: it gets the signed parcel instead.
func (c *change) sendByThinLink(letter ledger.Letter, to fusion.Site) {
	letter.Op.ID, letter.Fleeting = c.thinID(to), true
	c.ledger().Send(letter, []fusion.Site{to})
}

// thinID returns an ID for our next op to a neighbour. The neighbour can compute it, so a frame leaves it out.
func (c *change) thinID(to fusion.Site) fusion.ID {
	l := c.ledger()
	return compact.ThinID(l.Self, l.Incarnation, to, l.NextNumber(to))
}

// Reached implements ledger.Host. The neighbour needn't spend its thin link on a circularAck too.
func (h host) Reached(circular fusion.ID, neighbour fusion.Site) {
	held, there := heldOf(h, circular)
	switch sites := held.pending().And(tree.SetOf(neighbour)); {
	case !there || sites.Empty():
	case held.Own != nil:
		h.confirmCircular(held, sites)
	default:
		h.addReached(held, sites)
	}
}
