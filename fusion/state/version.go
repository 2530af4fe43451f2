package state

import (
	"maps"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ClusterVersion is the newest cluster version whose commands this program knows. A release closes its
// version. Commands and fields that came after the last release say so in their declaration: see onCommand.
//
// The site has a version of its own, in its state. It is raised when every node has announced that it knows
// the new one; until then nobody proposes the new commands, since an old node would have to stop.
const ClusterVersion = 12

// VersionChange raises the site's cluster version.
type VersionChange struct {
	Version uint32 `json:"version"`
}

// Version returns the newest cluster version whose commands the machine knows.
func (m *Machine) Version() uint32 { return m.version }

// Since returns the cluster version that the site must have before a command may be proposed, or 0 if
// the previous release has it too. A batch needs the highest version of its commands.
func (m *Machine) Since(cmd command.Command) uint32 {
	var since uint32
	if r, known := m.rules.commands[cmd.Type]; known {
		since = r.since(cmd)
	}
	if len(cmd.Jumps) > 0 {
		since = max(since, ClusterVersion)
	}
	inner, _ := commandsIn(cmd)
	for _, x := range inner {
		since = max(since, m.Since(x))
	}
	return since
}

// Extended makes the machine of a later version, for tests of an upgrade. It knows one more type of command,
// which does the same as AuditAdd.
func Extended(version uint32, t command.Type) *Machine {
	m := New()
	m.version = version
	rules := *m.rules
	later := m.rules.commands[command.AuditAdd]
	later.since = func(command.Command) uint32 { return version }
	rules.commands = maps.Clone(rules.commands)
	rules.commands[t] = later
	m.rules = &rules
	return m
}

// raiseVersion notes that every node knows the commands of a version. The site's version never goes down.
func (c *change) raiseVersion(v VersionChange) error {
	c.target = "version"
	old := clusterVersion(c)
	if v.Version < old || (v.Version == old && (old < PreviousVersion || isMigrated(c))) {
		return conflict("version_lower", "the site is at version %d already", old)
	}
	c.index().Begin()
	c.Save(tVersion.Key(), v)
	c.backfill(old, v.Version)
	if old <= PreviousVersion && v.Version > PreviousVersion {
		c.beginConsent()
	}
	for later := old + 1; later <= v.Version; later++ {
		c.ledger().Unblock(versionRef(later)) // applies other sites' ops that waited for this version
	}
	return nil
}

func clusterVersion(r kv.Source) uint32 {
	v, there := kv.Get[VersionChange](r, tVersion.Key())
	if !there {
		return 1
	}
	return v.Version
}

// ClusterVersion returns the version whose commands may be proposed in the site: 1 until it is raised.
func (v *View) ClusterVersion() (uint32, error) { return kv.Ask(v.r, clusterVersion) }
