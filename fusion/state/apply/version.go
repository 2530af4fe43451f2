package apply

import (
	"maps"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A site's cluster version says by which rules all its nodes apply the log. See "Cluster versions" in ../DESIGN.md.

// Version returns the newest cluster version whose commands the machine knows.
func (m *Machine) Version() uint32 { return m.version }

// Since returns the cluster version that the site must have before a command may be proposed, or 0 if
// the previous release has it too. A batch needs the highest version of its commands.
func (m *Machine) Since(cmd command.Command) uint32 {
	var since uint32
	if r, known := m.commands[cmd.Type]; known {
		since = r.since(cmd)
	}
	if len(cmd.Jumps) > 0 {
		since = max(since, state.ClusterVersion)
	}
	inner, _ := commandsIn(cmd)
	for _, x := range inner {
		since = max(since, m.Since(x))
	}
	return since
}

// Extended returns the machine of a later version, for tests of an upgrade. It knows one more type of command,
// which does the same as AuditAdd.
func (m *Machine) Extended(version uint32, t command.Type) *Machine {
	later, rule := *m, m.commands[command.AuditAdd]
	rule.since = func(command.Command) uint32 { return version }
	later.version, later.commands = version, maps.Clone(m.commands)
	later.commands[t] = rule
	return &later
}

// raiseVersion notes that every node knows the commands of a version. The site's version never goes down.
func (c *Change) raiseVersion(v state.VersionChange) error {
	c.Target = "version"
	old := state.VersionOf(c)
	// The command may repeat the present version only while the migration still has indexes to add.
	if v.Version < old || (v.Version == old && (old < state.PreviousVersion || state.IsMigrated(c))) {
		return refuse.Conflict("version_lower", "the site is at version %d already", old)
	}
	c.index().Begin()
	c.Save(table.Version.Key(), v)
	c.Rules.On.VersionRaised.run(c, old, v.Version)
	if old <= state.PreviousVersion && v.Version > state.PreviousVersion {
		c.beginConsent()
	}
	for later := old + 1; later <= v.Version; later++ {
		c.Ledger().Unblock(versionRef(later)) // applies other sites' ops that waited for this version
	}
	return nil
}
