package state

import "github.com/guantong-net/guantong/fusion/state/command"

// earlierRules bend today's rules for a command from the log of a release before the previous one.
type earlierRules interface {
	Lacks(laterRule) bool
	// Renumber returns the revision that the command means by the one that it names.
	Renumber(c *change, seen, current uint64) uint64
}

// laterRule is a rule that would change what an earlier release has acknowledged. A further event does so too, since
// a revision is the number of an event.
type laterRule int

// The later rules.
const (
	patchesAreLogged laterRule = iota
	markBeginsExercise
	nameplateHasEvents
	liftingsKeepTheirWords
	alertKeepsItsUnit
)

func (c *change) adoptEarlierRules() {
	if version := clusterVersion(c); version < PreviousVersion && c.cmd.Type != command.VersionRaise {
		rules := *c.rules
		rules.earlier = rules.earlierRulesOf(c, version)
		c.rules = &rules
	}
}

// follows reports whether a rule holds for this command.
func (c *change) follows(r laterRule) bool {
	return c.rules.earlier == nil || !c.rules.earlier.Lacks(r)
}

// meantRevision returns the revision that a caller has seen, in today's numbers.
func (c *change) meantRevision(seen, current uint64) uint64 {
	if c.rules.earlier == nil || seen == 0 {
		return seen
	}
	return c.rules.earlier.Renumber(c, seen, current)
}
