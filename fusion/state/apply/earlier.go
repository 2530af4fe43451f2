package apply

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// EarlierRules adapt today's rules to a command from the log of a release before the previous one. After an upgrade,
// such a log may still have commands to apply, which must keep their outcome. Package migrate implements it.
type EarlierRules interface {
	Lacks(LaterRule) bool
	// Renumber translates the revision in the command into today's numbering.
	Renumber(c *Change, seen, current uint64) uint64
}

// LaterRule is a rule that earlier releases lacked, and that would change the outcome of their commands. A rule that
// only adds an event counts too, since revisions are event numbers.
type LaterRule int

const (
	PatchesAreLogged       LaterRule = iota // a patch writes entries into the duty log
	MarkBeginsExercise                      // setting the site's mark begins or ends an exercise
	NameplateHasEvents                      // a change of the nameplate emits an event
	LiftingsKeepTheirWords                  // a warning's lifting says what has ended, and keeps the issuer's text
	AlertKeepsItsUnit                       // a unit with an open alert can't be deleted
	AuditListsChanges                       // an audit entry says what has changed; a site's founding comes before its first version
)

// adoptEarlierRules gives this command the EarlierRules if the record is older than the previous release. VersionRaise
// is exempt, since it is the migration itself: it builds today's indexes, and deletes the notes that those rules store.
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
