package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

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
