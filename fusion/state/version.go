package state

import (
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// ClusterVersion is the newest cluster version whose commands this program knows. Once a version is released,
// nothing is added to it. Later commands and fields declare that they are new: see Cluster versions in DESIGN.md.
//
// The site has a version of its own, in its state. It is raised when every node has announced that it knows
// the new one; until then nobody proposes the new commands, since an old node would have to stop.
const ClusterVersion = 12

// VersionChange raises the site's cluster version.
type VersionChange struct {
	Version uint32 `json:"version"`
}

// ClusterVersion returns the version whose commands may be proposed in the site: 1 until it is raised.
func (v *View) ClusterVersion() (uint32, error) { return kv.Ask(v.r, VersionOf) }

func VersionOf(r kv.Source) uint32 {
	v, there := kv.Get[VersionChange](r, table.Version.Key())
	if !there {
		return 1
	}
	return v.Version
}

// Migrated reports whether the record has the format of PreviousVersion or a later one.
func (v *View) Migrated() (bool, error) { return kv.Ask(v.r, IsMigrated) }

func IsMigrated(r kv.Source) bool {
	p, _ := kv.Get[IndexProgress](r, IndexProgressKey())
	return p.Done
}
