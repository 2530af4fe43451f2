package sites

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A whole condition is too long for a thin link. The leader's table needs its open calls for help, so these cross alone,
// and the parent enters them into the last condition that it has.

func sendCalls(c *apply.Change) {
	if x, due := state.DueCalls(c); due {
		c.Save(state.ToldCallsKey(), x)
		o := op.Op{ID: c.OpID(state.OpenCallsRef), Type: op.CallsCounted, Precedence: uint8(fusion.Priority)}
		c.Send(ledger.Letter{Op: o, About: state.OpenCallsRef, Stays: true}, x.Calls, []fusion.Site{x.To})
	}
}

func noteCallsInConditions(c *apply.Change, to fusion.Site, calls state.OpenCalls) {
	told, _ := kv.Get[state.ToldCalls](c, state.ToldCallsKey())
	c.Save(state.ToldCallsKey(), state.ToldCalls{To: to, Calls: calls, InConditions: told.Differs(to, calls)})
}

// callsAgain makes the calls due again, for a parent that has lost them.
func callsAgain(c *apply.Change, dest fusion.Site, _ string) {
	if told, _ := kv.Get[state.ToldCalls](c, state.ToldCallsKey()); told.To == dest {
		c.Save(state.ToldCallsKey(), state.ToldCalls{To: dest, Calls: state.OpenCalls{Count: -1}}) // no count equals that
	}
}

func callsClaim(state.OpenCalls, apply.Crossing) op.Claim {
	return op.Claim{Class: op.Sum, Subject: state.OpenCallsRef}
}

func takeCalls(c *apply.Change, x state.OpenCalls, o *op.Op, seq uint64) error {
	if !state.IsUpgraded(c) {
		return state.ErrNeedsUpgrade
	}
	if err := CheckCondition(state.Condition{Calls: &x}); err != nil {
		return err
	}
	if c.FromCopy(o) || !state.TreeOf(c).Within(o.Origin, c.Self().Number) || !takesNewestCalls(c, o, seq) {
		return nil
	}
	s, _ := kv.Get[state.SiteCondition](c, state.ConditionsKey().Site(o.Origin))
	s.Site, s.Path, s.Condition.Calls = o.Origin, s.Path.Or(tree.SetOf(o.Origin)), nil
	state.SetIf(&s.Condition.Calls, &x, x.Count > 0)
	keepConditions(c, s)
	return nil
}

// opPlace is an op's place among those that its site has sent us.
type opPlace struct {
	Incarnation uint64 `cbor:"1,keyasint"`
	Seq         uint64 `cbor:"2,keyasint"`
}

// takesNewestCalls reports whether no later op has brought its sender's calls, and if so, notes this one. The fast and
// the thin link overtake each other.
func takesNewestCalls(c *apply.Change, o *op.Op, seq uint64) bool {
	k := table.Condition.Named("n").Site(o.Origin)
	if last, _ := kv.Get[opPlace](c, k); last.Incarnation == o.Incarnation && last.Seq > seq {
		return false
	}
	c.Save(k, opPlace{o.Incarnation, seq})
	return true
}
