package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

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

// Check returns the refusal that the record would give for the content.
func (p PlanContent) Check() error {
	if err := cmp.Or(CheckName("plan's name", p.Name), CheckText(p.Note)); err != nil {
		return err
	}
	if len(p.Steps) == 0 || len(p.Steps) > MaxPlanSteps || len(p.Roles) > maxPlanRoles {
		return refuse.Bad("bad_plan", "a plan has 1 to %d steps and at most %d roles", MaxPlanSteps, maxPlanRoles)
	}
	for i, l := range p.Levels {
		if !IsLevel(l.Level) || slices.ContainsFunc(p.Levels[:i], func(o PlanLevel) bool { return o.Level == l.Level }) {
			return refuse.Bad("bad_level", "a plan describes each of the levels 1 to %d at most once", LowestLevel)
		}
		if err := cmp.Or(CheckText(l.Trigger), CheckLabel("signer", l.Signer)); err != nil {
			return err
		}
	}
	for i, r := range p.Roles {
		if slices.ContainsFunc(p.Roles[:i], func(o PlanRole) bool { return o.Name == r.Name }) {
			return refuse.Bad("role_twice", "the plan has two roles named %q", r.Name)
		}
		if err := cmp.Or(CheckName("role's name", r.Name), CheckNames("recipient", r.To)); err != nil {
			return err
		}
	}
	for i, s := range p.Steps {
		if err := s.Check(); err != nil {
			return refuse.Bad(fusion.ReasonOf(err), "step %d (%.40s): %s", i+1, s.Title, fusion.DetailOf(err))
		}
	}
	return nil
}

// IsLevel reports whether l is a response level: 1 (the highest) to LowestLevel.
func IsLevel(l uint8) bool { return l >= 1 && l <= LowestLevel }

// Plans lists the newest version of each plan.
func (v *View) Plans() ([]Plan, error) { return all[Plan](v, table.Plan.Named(table.PlanTag)) }

// Plan returns the newest version of a plan.
func (v *View) Plan(id fusion.ID) (Plan, error) {
	return one[Plan](v, PlanKey(id), "plan_unknown", "plan")
}

// PlanVersions lists the versions of a plan that are kept, the oldest first.
func (v *View) PlanVersions(id fusion.ID) ([]Plan, error) { return all[Plan](v, PlanVersionsKey(id)) }

// PlanVersion returns one version of a plan.
func (v *View) PlanVersion(id fusion.ID, version int) (Plan, error) {
	return one[Plan](v, PlanVersionsKey(id).U64(uint64(version)), "plan_unknown", "version of the plan")
}

func PlanKey(id fusion.ID) kv.Key         { return table.Plan.Named(table.PlanTag).ID(id) }
func PlanVersionsKey(id fusion.ID) kv.Key { return table.Plan.Named("v").ID(id) }
