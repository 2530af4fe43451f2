package apply

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// EarlierRules bend today's rules for a command from the log of a release before the previous one.
type EarlierRules interface {
	Lacks(LaterRule) bool
	// Renumber returns the revision that the command means by the one that it names.
	Renumber(c *Change, seen, current uint64) uint64
}

// LaterRule is a rule that would change what an earlier release has acknowledged. A further event does so too, since
// a revision is the number of an event.
type LaterRule int

// The later rules.
const (
	PatchesAreLogged LaterRule = iota
	MarkBeginsExercise
	NameplateHasEvents
	LiftingsKeepTheirWords
	AlertKeepsItsUnit
)

func (c *Change) adoptEarlierRules() {
	if version := state.VersionOf(c); version < state.PreviousVersion && c.Cmd.Type != command.VersionRaise {
		rules := *c.Rules
		rules.earlier = c.Rules.On.EarlierRules(c, version)
		c.Rules = &rules
	}
}

// Follows reports whether a rule holds for this command.
func (c *Change) Follows(r LaterRule) bool {
	return c.Rules.earlier == nil || !c.Rules.earlier.Lacks(r)
}

// MeantRevision returns the revision that a caller has seen, in today's numbers.
func (c *Change) MeantRevision(seen, current uint64) uint64 {
	if c.Rules.earlier == nil || seen == 0 {
		return seen
	}
	return c.Rules.earlier.Renumber(c, seen, current)
}
