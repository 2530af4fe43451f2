package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// planSubject declares plans and their runs.
func planSubject() subject {
	return subject{
		commands: commands{
			command.PlanSet:    onCommand[PlanChange]{run: (*change).setPlan, audit: "plan.set"},
			command.PlanDelete: onCommand[IDKey]{run: (*change).deletePlan, audit: "plan.delete"},
			command.PlanStart: onCommand[RunChange]{
				run: (*change).startPlan, audit: "plan.start", reserve: wholeReserve,
				usesNew: RunChange.usesNew, class: Holdable,
			},
			command.RunLevel: onCommand[RunChange]{
				run: (*change).setRunLevel, audit: "plan.level", reserve: wholeReserve,
				usesNew: RunChange.usesNew, class: Holdable,
			},
			command.StepAdd: onCommand[StepChange]{
				run: (*change).addStep, audit: "step.add", usesNew: StepChange.usesNew, class: Holdable,
			},
			command.StepSkip: onCommand[StepChange]{
				run: (*change).skipStep, audit: "step.skip", usesNew: StepChange.usesNew, class: Holdable,
			},
			command.StepProgress: onCommand[StepChange]{
				run: (*change).progressStep, class: FollowUp, reserve: wholeReserve,
				usesNew: StepChange.usesNew,
			},
			command.StepAnswer: onCommand[StepChange]{
				run: (*change).answerStep, audit: "step.answer", usesNew: StepChange.usesNew, class: Holdable,
			},
		},
		events: events{
			"plan":      eventOf[Plan],
			"plan_run":  eventOf[PlanRun],
			"plan_step": eventOf[RunStep],
		},
		retention: retainBy(messageAge, (*change).retainRuns, runsBefore),
	}
}

// Plan (预案) is one version of a response plan. A change makes a new version; a run keeps the one it began with.
type Plan struct {
	ID      fusion.ID   `json:"id"`      // the same in all versions
	Version int         `json:"version"` // from 1
	By      string      `json:"by"`      // the user who saved this version
	At      Millis      `json:"at"`      // when it was saved
	Content PlanContent `json:"content"` // the plan
}

// PlanContent is what people write. It names people and groups by text, so that it can be used at another site
// and survives changes of staff.
type PlanContent struct {
	Name   string      `json:"name"`             // the plan's name
	Note   string      `json:"note,omitempty"`   // free text
	Levels []PlanLevel `json:"levels,omitempty"` // when each response level applies
	Roles  []PlanRole  `json:"roles,omitempty"`  // named lists of recipients
	Steps  []Step      `json:"steps"`            // its actions
}

// PlanLevel tells people when a response level applies, and who decides on it.
type PlanLevel struct {
	Level   uint8  `json:"level"`             // 4 (IV) to 1
	Trigger string `json:"trigger,omitempty"` // when it applies
	Signer  string `json:"signer,omitempty"`  // who decides on it
}

// PlanRole gives a name to a list of recipients, so that a site fills them in at one place.
type PlanRole struct {
	Name string   `json:"name"` // steps use it in their recipients
	To   []string `json:"to"`   // its recipients
}

// PlanChange saves a plan as a new version.
type PlanChange struct {
	ID      fusion.ID   `json:"id,omitzero"`       // zero: a new plan
	Version int         `json:"version,omitempty"` // the one that the author saw
	Content PlanContent `json:"content"`
}

// Limits of plans.
const (
	MaxPlans        = 100
	MaxPlanVersions = 50  // of one plan; the oldest is deleted
	MaxPlanSteps    = 200 // of one plan
	MaxPlanSize     = 128 << 10
	maxPlanRoles    = 100
)

func planKey(id fusion.ID) kv.Key         { return tPlan.Named(planTag).ID(id) }
func planVersionsKey(id fusion.ID) kv.Key { return tPlan.Named("v").ID(id) }

// Check returns the refusal that the record would give for the content.
func (p PlanContent) Check() error {
	if err := cmp.Or(checkName("plan's name", p.Name), checkText(p.Note)); err != nil {
		return err
	}
	if len(p.Steps) == 0 || len(p.Steps) > MaxPlanSteps || len(p.Roles) > maxPlanRoles {
		return bad("bad_plan", "a plan has 1 to %d steps and at most %d roles", MaxPlanSteps, maxPlanRoles)
	}
	for i, l := range p.Levels {
		if !isLevel(l.Level) || slices.ContainsFunc(p.Levels[:i], func(o PlanLevel) bool { return o.Level == l.Level }) {
			return bad("bad_level", "a plan describes each of the levels 1 to %d at most once", lowestLevel)
		}
		if err := cmp.Or(checkText(l.Trigger), checkLabel("signer", l.Signer)); err != nil {
			return err
		}
	}
	for i, r := range p.Roles {
		if slices.ContainsFunc(p.Roles[:i], func(o PlanRole) bool { return o.Name == r.Name }) {
			return bad("role_twice", "the plan has two roles named %q", r.Name)
		}
		if err := cmp.Or(checkName("role's name", r.Name), checkNames("recipient", r.To)); err != nil {
			return err
		}
	}
	for i, s := range p.Steps {
		if err := s.Check(); err != nil {
			return bad(fusion.ReasonOf(err), "step %d (%.40s): %s", i+1, s.Title, fusion.DetailOf(err))
		}
	}
	return nil
}

func isLevel(l uint8) bool { return l >= 1 && l <= lowestLevel }

func (c *change) setPlan(x PlanChange) error {
	p := Plan{ID: x.ID, Version: x.Version + 1, By: c.cmd.By, At: c.at(), Content: x.Content}
	c.madeObject = x.ID.IsZero()
	if c.madeObject {
		p.ID = c.cmd.ID
	}
	c.target = p.ID.String()
	if err := x.Content.Check(); err != nil {
		return err
	}
	if len(c.Encode(x.Content)) > MaxPlanSize {
		return bad("too_large", "a plan has at most %d octets", MaxPlanSize)
	}
	old, there := kv.Get[Plan](c, planKey(p.ID))
	if !there && !c.madeObject {
		return missing("plan_unknown", "no plan %s", p.ID)
	}
	if err := c.checkRevision(there, uint64(old.Version), uint64(x.Version), "plan"); err != nil {
		return err
	}
	if !there && len(kv.Keys(c, tPlan.Named(planTag), MaxPlans)) == MaxPlans {
		return conflict("too_many_plans", "a site has at most %d plans: delete one", MaxPlans)
	}
	c.Save(planKey(p.ID), p)
	c.Save(planVersionsKey(p.ID).U64(uint64(p.Version)), p)
	if p.Version > MaxPlanVersions {
		c.Delete(planVersionsKey(p.ID).U64(uint64(p.Version - MaxPlanVersions)))
	}
	c.emit("plan", p.ID.String(), p)
	return nil
}

// deletePlan deletes a plan with its versions. Its runs go on, since each has its own copy.
func (c *change) deletePlan(k IDKey) error {
	c.target = k.ID.String()
	if !kv.Has(c, planKey(k.ID)) {
		return missing("plan_unknown", "no plan %s", k.ID)
	}
	c.Delete(append(kv.Keys(c, planVersionsKey(k.ID), noLimit), planKey(k.ID))...)
	c.leaveTombstone(k.ID)
	c.emitDeleted("plan", k.ID.String())
	return nil
}

// Plans lists the newest version of each plan.
func (v *View) Plans() ([]Plan, error) { return all[Plan](v, tPlan.Named(planTag)) }

// Plan returns the newest version of a plan.
func (v *View) Plan(id fusion.ID) (Plan, error) {
	return one[Plan](v, planKey(id), "plan_unknown", "plan")
}

// PlanVersions lists the versions of a plan that are kept, the oldest first.
func (v *View) PlanVersions(id fusion.ID) ([]Plan, error) { return all[Plan](v, planVersionsKey(id)) }

// PlanVersion returns one version of a plan.
func (v *View) PlanVersion(id fusion.ID, version int) (Plan, error) {
	return one[Plan](v, planVersionsKey(id).U64(uint64(version)), "plan_unknown", "version of the plan")
}
