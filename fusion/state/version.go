package state

import (
	"maps"

	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// ClusterVersion is the newest cluster version whose commands this program knows. DESIGN.md lists what each
// version has added. A release closes its version. The first new command, op or field after it raises the
// version by one, and each names that version in its declaration: see onCommand.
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

// Since returns the cluster version that the site must have before a command may be proposed. A batch needs
// the highest version of its commands.
func (m *Machine) Since(cmd command.Command) uint32 {
	r, known := m.rules.commands[cmd.Type]
	since := max(needs(VerdictSince, len(cmd.Verdicts) > 0), needs(DurationsSince, len(cmd.Jumps) > 0), 1)
	if !known {
		return since
	}
	since = max(since, r.since, r.version(cmd))
	inner, _ := commandsIn(cmd)
	for _, x := range inner {
		since = max(since, m.Since(x))
	}
	return since
}

// needs returns the version that added a field if a payload uses that field, and else 0.
func needs(version uint32, used bool) uint32 {
	if used {
		return version
	}
	return 0
}

// Extended makes the machine of a later version, for tests of an upgrade. It knows one more type of command,
// which does the same as AuditAdd.
func Extended(version uint32, t command.Type) *Machine {
	m := New()
	m.version = version
	rules := *m.rules
	later := m.rules.commands[command.AuditAdd]
	later.since = version
	rules.commands = maps.Clone(rules.commands)
	rules.commands[t] = later
	m.rules = &rules
	return m
}

// raiseVersion notes that every node knows the commands of a version. The site's version never goes down.
func (c *change) raiseVersion(v VersionChange) error {
	c.target = "version"
	old := clusterVersion(c)
	if v.Version <= old {
		return conflict("version_lower", "the site is at version %d already", old)
	}
	c.index().Begin()
	c.Save(tVersion.Key(), v)
	if old < cleanupSince && v.Version >= cleanupSince {
		c.dropDeletedTelephones()
	}
	if old < DeliverySince && v.Version >= DeliverySince {
		c.beginDeliveries()
	}
	if old < LineageSince && v.Version >= LineageSince {
		c.beginLineages()
	}
	if old < ConsentSince && v.Version >= ConsentSince {
		c.beginConsent()
	}
	limit := maxExpire
	c.fillOrderIndexes(&limit) // Expire does the rest
	for later := old + 1; later <= v.Version; later++ {
		c.ledger().Unblock(versionRef(later)) // applies other sites' ops that waited for this version
	}
	return nil
}

// clusterReached reports whether the site's cluster version is at least the given one.
func (c *change) clusterReached(version uint32) bool { return clusterVersion(c) >= version }

func clusterVersion(r kv.Source) uint32 {
	v, there := kv.Get[VersionChange](r, tVersion.Key())
	if !there {
		return 1
	}
	return v.Version
}

// ClusterVersion returns the version whose commands may be proposed in the site: 1 until it is raised.
func (v *View) ClusterVersion() (uint32, error) { return kv.Ask(v.r, clusterVersion) }
