package state

import (
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/kv"
)

// ClusterVersion is the newest cluster version whose commands this program knows. DESIGN.md lists what each
// version has added. A release that adds a command, or a field of one, raises it by one and names what is new
// in laterCommands or Machine.Since.
//
// The site has a version of its own, in its state. It is raised when every node has announced that it knows
// the new one; until then nobody proposes the new commands, since an old node would have to stop.
const ClusterVersion = 10

// VersionChange raises the site's cluster version.
type VersionChange struct {
	Version uint32 `json:"version"`
}

// Version returns the newest cluster version whose commands the machine knows.
func (m *Machine) Version() uint32 { return m.version }

// Since returns the cluster version that the site must have before a command may be proposed. A batch needs
// the highest version of its commands.
func (m *Machine) Since(cmd command.Command) uint32 {
	since := max(m.handlers[cmd.Type].since, 1)
	switch cmd.Type {
	case command.RollCallSet:
		if r, err := payload[RollCall](cmd); err == nil && r.needsSharing() {
			return DeliverySince
		} else if err == nil && len(r.Groups) > 0 {
			return groupsSince
		}
	case command.UnitSet:
		if u, err := payload[Unit](cmd); err == nil && u.Number.InBook() {
			return inBookSince
		}
	case command.ContactSet:
		if x, err := payload[Contact](cmd); err == nil && x.forWarnings() {
			return noticesSince
		}
	case command.AlertRaise:
		if a, err := payload[Alert](cmd); err == nil && a.needsGathering() {
			return GatherSince
		}
	case command.AlertClear:
		if x, err := payload[AlertChange](cmd); err == nil && x.Result != "" {
			return DutyLogSince
		}
	case command.MessagePost:
		if x, err := payload[Message](cmd); err == nil && x.Outside != nil {
			return OutsideSince
		} else if err == nil && (x.DutyRoom || x.PassedOn) {
			return DutyRoomSince
		} else if err == nil && x.Written != 0 {
			return WrittenSince
		}
	case command.ReportGive:
		if x, err := payload[FieldReport](cmd); err == nil && x.Written != 0 {
			return max(since, WrittenSince)
		}
	case command.NoticeFind:
		if x, err := payload[Findings](cmd); err == nil && x.haveReasons() {
			return ObstaclesSince
		}
	case command.NoticeOutlet:
		if x, err := payload[OutletStep](cmd); err == nil && x.Attempt.Reason != "" {
			return ObstaclesSince
		}
	case command.CallLog:
		if r, err := payload[CallRecord](cmd); err == nil && r.Exercise != "" {
			return PlansSince
		}
	case command.StepProgress:
		if x, err := payload[StepChange](cmd); err == nil && x.Outcome != nil && x.Outcome.namesPeople() {
			return DeliverySince
		}
	case command.Batch:
		b, _ := payload[BatchChange](cmd)
		for _, inner := range b.Commands {
			if inner.Type != command.Batch {
				since = max(since, m.Since(inner))
			}
		}
	}
	return since
}

// Extended makes the machine of a later version, for tests of an upgrade. It knows one more type of command,
// which does the same as AuditAdd.
func Extended(version uint32, t command.Type) *Machine {
	m := New()
	m.version = version
	h := m.handlers[command.AuditAdd]
	h.since = version
	m.handlers[t] = h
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
	if old < tidySince && v.Version >= tidySince {
		c.dropPhones()
	}
	if old < DeliverySince && v.Version >= DeliverySince {
		c.beginDeliveries()
	}
	if old < LineageSince && v.Version >= LineageSince {
		c.beginLineages()
	}
	for later := old + 1; later <= v.Version; later++ {
		c.ledger().Unblock(versionRef(later))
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
