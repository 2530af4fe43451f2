package record

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// A vouched copy wraps a message or an alert, and repeats its head. Only the inner op is coded.

// wrap makes an op the vouched copy x.
func wrap(o *op.Op, x state.VouchedOp) (err error) {
	o.HLC, o.At, o.Precedence, o.Lifetime, o.Version = x.Op.HLC, x.Op.At, x.Op.Precedence, x.Op.Lifetime, 1
	o.By, o.Exercise, o.Flags = "", "", 0
	o.Payload, err = command.Marshal(x)
	return err
}

// unwrap returns an op's vouched copy, if wrap restores the op from it.
func unwrap(o *op.Op) (x state.VouchedOp, ok bool) {
	again := *o
	if command.Unmarshal(o.Payload, &x) != nil || x.Op.Audience != nil || wrap(&again, x) != nil {
		return state.VouchedOp{}, false
	}
	return x, sameCBOR(o, &again)
}

// numbered returns the stand-ins for the names of an op's sender and group. A site reads those of a vouched copy only if
// it lacks the real ones. group is nil for an op with several recipients.
func numbered(inner op.Op) (sender string, group *state.GroupOp) {
	from, to := (&state.VouchedOp{Op: inner}).Parties()
	if len(to) == 1 {
		group = &state.GroupOp{Number: to[0], Name: to[0].String(), Kind: state.TalkGroup}
	}
	return from.String(), group
}

// dropNames takes the known names out of a vouched copy on its way down. On the way up it has no group, and the sites
// further on may lack the sender.
func dropNames(o *op.Op, known op.Known) {
	x, ok := unwrap(o)
	sender, group := numbered(x.Op)
	if !ok || x.Group == nil || group == nil {
		return
	}
	if known.Sender {
		x.Name, x.Kind = sender, ""
	}
	state.SetIf(&x.Group, group, known.Group)
	_ = wrap(o, x) // unwrap has encoded the same op
}

// vouched codes the rest of a vouched copy. It returns false for one that must go like any other op.
func (c *coder) vouched(o *op.Op) bool {
	x, ok := unwrap(o)
	if !c.flag(ok) {
		return false
	}
	inner := &x.Op
	sender, group := numbered(*inner)
	if c.flag(inner.Origin == o.Origin && inner.Incarnation == o.Incarnation) {
		inner.Origin, inner.Incarnation = o.Origin, o.Incarnation
	} else {
		inner.Origin = fusion.Site(c.number(uint64(inner.Origin)))
		c.incarnation(&inner.Incarnation)
	}
	c.opType(&inner.Type)
	c.head(inner)
	c.payload(inner)
	c.id(&inner.ID)
	hasName := c.optional(&x.Name, x.Name != sender)
	c.optional(&x.Kind, x.Kind != "")
	c.optional(&x.For, !x.For.Empty())
	hasStandIn := c.flag(x.Group != nil && sameCBOR(x.Group, group))
	c.optional(&x.Group, x.Group != nil && !hasStandIn)
	c.later(func() {
		sender, group := numbered(*inner)
		state.SetIf(&x.Name, sender, !hasName)
		state.SetIf(&x.Group, group, hasStandIn)
		c.Bad = wrap(o, x) != nil
	})
	return true
}
