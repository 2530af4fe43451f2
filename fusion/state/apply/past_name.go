package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// notePastName keeps the name that a unit had until a moment. It must follow the unit's own event, whose number is the
// unit's revision.
func (c *Change) notePastName(old, renamed state.Unit, until state.Millis) {
	wasUnnamed := old.Name == "" || old.Name == old.Number.String() // a far member's name may come later
	if !state.IsUpgraded(c) || wasUnnamed || old.PlainName() == renamed.PlainName() {
		return
	}
	if renamed.PlainName() == state.ErasedName { // that is how another site tells of an erasure
		c.DropPastNames(old.Number)
		return
	}
	past, _ := kv.Get[state.PastNames](c, state.PastNamesKey(old.Number))
	past.Unit, past.Names = old.Number, append(past.Names, state.PastName{Name: old.Label(), Until: until})
	past.Names = past.Names[max(0, len(past.Names)-state.MaxPastNames):]
	c.Save(state.PastNamesKey(old.Number), past)
	c.Emit("past_names", old.Number.String(), past)
}

// DropPastNames forgets the names that a unit once had.
func (c *Change) DropPastNames(n fusion.Number) {
	if kv.Has(c, state.PastNamesKey(n)) {
		c.Delete(state.PastNamesKey(n))
		c.EmitDeleted("past_names", n.String())
	}
}
