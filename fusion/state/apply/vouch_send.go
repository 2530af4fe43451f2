package apply

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A signed circular is too long for a thin link. So a neighbour gets a vouched copy first: the bare message or alert,
// which it believes on our word. The signed parcel follows by a fast link. This file sends such copies, and
// vouch_take.go receives them. A branch is a neighbour (Via) with the sites that it passes a circular on to (For).

// readVouched reports whether all these sites have a release that reads a VouchedOp.
func readVouched(r kv.Source, sites tree.Set) bool {
	return listedPast03(r, sites) == sites
}

// vouchedCopy returns what crosses a thin link in place of a parcel. It is nil if the parcel itself must cross.
func (c *Change) vouchedCopy(h *state.HeldCircular, b op.Branch) *state.VouchedOp {
	self, t := c.Self().Number, state.TreeOf(c)
	p, _ := kv.Get[op.Parcel](c, parcelKey(h.ID))
	circular, err := p.Read(b.Via)
	if err != nil {
		return nil
	}
	x := state.VouchedOp{Op: circular.Op}
	if x.Op.Type == op.CircularVouched {
		if x, err = state.OpPayload[state.VouchedOp](&circular.Op); err != nil || !state.MayVouch(c, h.Origin, b.Via, &x.Op) {
			return nil
		}
		x.For, x.Group = tree.Set{}, nil
	}
	via := tree.SetOf(b.Via)
	if !state.MayVouch(c, self, b.Via, &x.Op) || !readVouched(c, b.For.Or(via)) {
		return nil
	}
	from, to := x.Parties()
	IfExists(c, table.Unit.Of(from), func(u state.Unit) {
		x.Name = u.Label()
		state.SetIf(&x.Kind, u.Kind, u.Kind != state.PersonUnit)
	})
	switch {
	case x.Name == "":
		return nil
	case x.Op.Origin == self && t.Within(self, b.Via): // our own op, on its way up
		state.SetIf(&x.For, b.For, b.For != via)
	case b.For == via && t.Within(b.Via, self): // on its way down, and for that neighbour alone
		if x.Group = c.commonGroup(to, x.Op.Origin, b.Via); x.Group == nil {
			return nil // we can't tell that it will be shown there
		}
	default:
		return nil
	}
	return &x
}

// commonGroup returns the first of some recipients that is a group of two sites, or nil.
func (c *Change) commonGroup(recipients []fusion.Number, a, b fusion.Site) *state.GroupOp {
	for _, n := range recipients {
		if g, is := kv.Get[state.Group](c, table.Group.Of(n)); is && c.SharedWith(n, a) && c.SharedWith(n, b) {
			return new(groupPayload(g))
		}
	}
	return nil
}

// vouchOnThinLinks sends vouched copies of a circular, and returns those of the due branches that got none. A parcel
// that was waiting when its fast link broke gets one too.
func (c *Change) vouchOnThinLinks(h *state.HeldCircular, thin tree.Set, due []op.Branch) []op.Branch {
	receivers := make(map[string][]fusion.Site) // by payload
	for _, b := range h.Branches {
		isDue := !op.BranchOf(due, b.Via).Empty()
		if !thin.Has(b.Via) || (!isDue && (h.Vouched.Has(b.Via) || !ledger.Waits(c, b.Via, state.ParcelRef(h.ID)))) {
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
func (c *Change) lackOnlySignature(h *state.HeldCircular, sites tree.Set) bool {
	if h.Own == nil || h.Own.Message.IsZero() || h.Vouched.Empty() {
		return false
	}
	all := kv.List[state.Carriage](c, table.Carriage.OfID(h.Own.Message))
	for _, x := range append(all, state.WideCarriages(c, h.Own.Message, sites.Has)...) {
		if x.State == state.Arrived {
			sites = sites.Minus(tree.SetOf(x.Site))
		}
	}
	return sites.Empty()
}

// sendVouched gives several neighbours the same op, so that one transmission can serve them.
func (c *Change) sendVouched(payload []byte, circular fusion.ID, to []fusion.Site) {
	o := op.Op{ID: compact.PayloadID(c.Self().Number, payload), Type: op.CircularVouched, Payload: payload}
	inner := o.Inside()
	o.HLC, o.At, o.Precedence, o.Lifetime = inner.HLC, inner.At, inner.Precedence, inner.Lifetime
	letter := ledger.Letter{Op: o, About: state.VouchedRef(circular), Circular: circular, Fleeting: true,
		Came: int64(c.cameAfter(state.Millis(o.At)))}
	if n := min(len(to), op.MaxAudience); n > 1 && !ledger.Holds(c, o.ID) {
		c.Ledger().Send(letter, to[:n])
		to = to[n:]
	}
	for _, s := range to {
		c.sendByThinLink(letter, s)
	}
}

// sendByThinLink sends an op that a restored site doesn't get again: it gets the signed parcel instead.
func (c *Change) sendByThinLink(letter ledger.Letter, to fusion.Site) {
	letter.Op.ID, letter.Fleeting = c.thinID(to), true
	c.Ledger().Send(letter, []fusion.Site{to})
}

// thinID returns an ID for our next op to a neighbour. The neighbour can compute it, so a frame leaves it out.
func (c *Change) thinID(to fusion.Site) fusion.ID {
	l := c.Ledger()
	return compact.ThinID(l.Self, l.Incarnation, to, l.NextNumber(to))
}

// Reached implements ledger.Host. The neighbour needn't spend its thin link on a circularAck too.
func (h host) Reached(circular fusion.ID, neighbour fusion.Site) {
	held, there := state.HeldOf(h, circular)
	switch sites := held.Pending().And(tree.SetOf(neighbour)); {
	case !there || sites.Empty(): // the circular awaits no confirmation from this neighbour
	case held.Own != nil:
		h.confirmCircular(held, sites)
	default:
		h.addReached(held, sites)
	}
}
