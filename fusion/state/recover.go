package state

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Recovery records how an incarnation of the site began: from the data of one node, or from a backup. An
// incarnation has a counter in its upper 32 bits and random bits in its lower ones, so that two separate
// recoveries of the same site can be told apart.
type Recovery struct {
	Incarnation uint64 `json:"incarnation"`
	Before      uint64 `json:"before"` // the previous incarnation
	Kind        string `json:"kind"`   // Recovered or Restored
	Node        string `json:"node"`   // the only node of the new incarnation
	Index       uint64 `json:"index"`  // of the last log entry of the previous incarnation in this state
	Term        uint64 `json:"term"`   // of that entry
	At          Millis `json:"at"`
	Backup      Millis `json:"backup,omitempty"` // when the backup was made, if that is known
}

// The kinds of Recovery: from the data of a remaining node, or from a backup.
const (
	Recovered = "recover"
	Restored  = "restore"
)

// recoveredMark is bits 24 to 31, which are all set in an incarnation that began after a lost quorum. Other sites
// see only the number, and the mark tells them to stop following the nodes that the administrator has given up.
const recoveredMark = 0xFF << 24

// NextIncarnation returns the incarnation of a new or restored site. It never has the mark of a recovery.
func NextIncarnation(before uint64, random uint32) uint64 {
	if random&recoveredMark == recoveredMark {
		random &^= 1 << 31 // clear one bit of the mark
	}
	return (before>>32+1)<<32 | uint64(random)
}

// RecoveredIncarnation returns the incarnation of a site that goes on after a lost quorum.
func RecoveredIncarnation(before uint64, random uint32) uint64 {
	return NextIncarnation(before, random) | recoveredMark
}

// IsRecovery reports whether an incarnation began after a lost quorum.
func IsRecovery(incarnation uint64) bool { return incarnation&recoveredMark == recoveredMark }

// Recovers reports whether an incarnation is a recovery that replaces another one at once: its counter is higher, or
// it is the same and the other one is no recovery.
func Recovers(incarnation, other uint64) bool {
	counter, otherCounter := incarnation>>32, other>>32
	return IsRecovery(incarnation) && (counter > otherCounter || (counter == otherCounter && !IsRecovery(other)))
}

// ParseIncarnation reads what IncarnationText writes.
func ParseIncarnation(text string) (uint64, error) {
	counter, random, _ := strings.Cut(text, "-")
	high, err1 := strconv.ParseUint(counter, 10, 32)
	low, err2 := strconv.ParseUint(random, 16, 32)
	if err1 != nil || err2 != nil {
		return 0, refuse.Bad("bad_incarnation", "%.40q is no incarnation such as 2-9f86d081; guantong site list shows them", text)
	}
	return high<<32 | low, nil
}

// IncarnationText formats an incarnation for people, such as 2-9f86d081.
func IncarnationText(i uint64) string { return fmt.Sprintf("%d-%08x", i>>32, uint32(i)) }

// Recovery returns how an incarnation began.
func (v *View) Recovery(incarnation uint64) (Recovery, error) {
	r, there, err := kv.Find[Recovery](v.r, table.Recovery.Seq(incarnation))
	if err == nil && !there {
		err = fusion.E(fusion.NotFound, "recovery_unknown", "no recovery began incarnation %s", IncarnationText(incarnation))
	}
	return r, err
}

// BackupNumbers are the dialled numbers of a site's own people and lasting groups in its backup.
type BackupNumbers struct {
	People []fusion.Number `cbor:"1,keyasint,omitempty"`
	Groups []fusion.Number `cbor:"2,keyasint,omitempty"`
}

// BackupNumbers returns those of the latest restore, if the site was restored as a member of a tree.
func (v *View) BackupNumbers() (BackupNumbers, bool, error) {
	return kv.Find[BackupNumbers](v.r, BackupNumbersKey())
}

// OneSided returns the restored sites that have forgotten us, since they enrolled us after their backup. They drop
// our direct ops, so we write to them as to any other member of the tree, until they have enrolled us again.
func OneSided(r kv.Source) tree.Set {
	sites, _ := kv.Get[tree.Set](r, OneSidedKey())
	return sites
}

// HasForgotten reports whether a restored site lacks a neighbour that still has it enrolled.
func (v *View) HasForgotten(restored, neighbour fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool {
		enrolled := RollOf(r, restored).Enrolled
		return !enrolled.Empty() && !enrolled.Has(neighbour)
	})
}

func BackupNumbersKey() kv.Key { return table.Tree.Named("B") } // BackupNumbers
func ReturnsKey() kv.Key       { return table.Tree.Named("w") } // ID → PendingReturn
func OneSidedKey() kv.Key      { return table.Tree.Named("E") } // tree.Set

// FirstIncarnation has the counter of a site that was never restored.
const FirstIncarnation = 1 << 32
