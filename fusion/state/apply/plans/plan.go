package plans

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A plan (预案) lists the steps to take at each response level. This file stores plans, with their recent versions.

func setPlan(c *apply.Change, x state.PlanChange) error {
	p := state.Plan{ID: x.ID, Version: x.Version + 1, By: c.Cmd.By, At: c.At(), Content: x.Content}
	c.MadeObject = x.ID.IsZero()
	if c.MadeObject {
		p.ID = c.Cmd.ID
	}
	c.Target = p.ID.String()
	if err := x.Content.Check(); err != nil {
		return err
	}
	if len(c.Encode(x.Content)) > state.MaxPlanSize {
		return refuse.Bad("too_large", "a plan has at most %d octets", state.MaxPlanSize)
	}
	old, there := kv.Get[state.Plan](c, state.PlanKey(p.ID))
	if !there && !c.MadeObject {
		return refuse.Missing("plan_unknown", "no plan %s", p.ID)
	}
	if err := c.CheckRevision(there, uint64(old.Version), uint64(x.Version), "plan"); err != nil {
		return err
	}
	if !there && len(kv.Keys(c, table.Plan.Named(table.PlanTag), state.MaxPlans)) == state.MaxPlans {
		return refuse.Conflict("too_many_plans", "a site has at most %d plans: delete one", state.MaxPlans)
	}
	c.Save(state.PlanKey(p.ID), p)
	c.Save(state.PlanVersionsKey(p.ID).U64(uint64(p.Version)), p)
	if p.Version > state.MaxPlanVersions {
		c.Delete(state.PlanVersionsKey(p.ID).U64(uint64(p.Version - state.MaxPlanVersions)))
	}
	c.Emit("plan", p.ID.String(), p)
	return nil
}

// deletePlan deletes a plan with its versions. Its runs go on, since each has its own copy.
func deletePlan(c *apply.Change, k state.IDKey) error {
	c.Target = k.ID.String()
	if !kv.Has(c, state.PlanKey(k.ID)) {
		return refuse.Missing("plan_unknown", "no plan %s", k.ID)
	}
	c.Delete(append(kv.Keys(c, state.PlanVersionsKey(k.ID), kv.NoLimit), state.PlanKey(k.ID))...)
	c.LeaveTombstone(k.ID)
	c.EmitDeleted("plan", k.ID.String())
	return nil
}
