package wire

// Dependant is something that relies on a user, unit, group or position, and would feel its deletion.
type Dependant struct {
	Kind DependantKind `json:"kind"` // how it relies on the object
	Name string        `json:"name"` // of the roster, person, plan, position or API key
}

// DependantKind says how something relies on an object.
type DependantKind string

// The kinds of dependants.
const (
	DependantRoster   DependantKind = "roster"   // the person has a present or future shift in this duty roster
	DependantDeputy   DependantKind = "deputy"   // they are this person's deputy, or stand in during an absence
	DependantSuperior DependantKind = "superior" // they are this person's superior
	DependantPlan     DependantKind = "plan"     // steps of this plan name the object
	DependantRun      DependantKind = "run"      // steps of this running plan name it
	DependantSteps    DependantKind = "steps"    // steps of this running plan wait to be done in the user's name
	DependantSeat     DependantKind = "seat"     // the user sits at this position
	DependantCalls    DependantKind = "calls"    // this position's calls go to the telephone or the position
	DependantKey      DependantKind = "key"      // this API key acts as the user
)
