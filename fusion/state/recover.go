package state

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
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

// recoveredMark is set in the random bits of an incarnation that began after a lost quorum. Other sites see
// only the number, and the mark tells them to stop following the nodes that the administrator has given up.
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

// recovers reports whether an incarnation is a recovery that takes another one's place at once.
func recovers(incarnation, other uint64) bool {
	counter, otherCounter := incarnation>>32, other>>32
	return IsRecovery(incarnation) && (counter > otherCounter || (counter == otherCounter && !IsRecovery(other)))
}

// ParseIncarnation reads what IncarnationText writes.
func ParseIncarnation(text string) (uint64, error) {
	counter, random, _ := strings.Cut(text, "-")
	high, err1 := strconv.ParseUint(counter, 10, 32)
	low, err2 := strconv.ParseUint(random, 16, 32)
	if err1 != nil || err2 != nil {
		return 0, bad("bad_incarnation", "%.40q is no incarnation such as 2-9f86d081; guantong site list shows them", text)
	}
	return high<<32 | low, nil
}

// IncarnationText formats an incarnation for people, such as 2-9f86d081.
func IncarnationText(i uint64) string { return fmt.Sprintf("%d-%08x", i>>32, uint32(i)) }

// recoverSite begins a new incarnation. All other nodes are removed and all tokens deleted; the nodes rejoin
// with new tokens.
func (c *change) recoverSite(r Recovery) error {
	c.target = fmt.Sprintf("%s: %s, incarnation %s after %s, index %d", r.Node, r.Kind, IncarnationText(r.Incarnation), IncarnationText(r.Before), r.Index)
	if err := checkName("node's name", r.Node); err != nil {
		return err
	}
	site, there := kv.Get[Site](c, tSite.Key())
	switch {
	case r.Kind != Recovered && r.Kind != Restored:
		return bad("bad_recovery", "no kind of recovery %q", r.Kind)
	case !there:
		return missing("site_unset", "there is no site to recover")
	case r.Before != site.Incarnation || r.Incarnation>>32 != site.Incarnation>>32+1:
		return conflict("other_incarnation", "the site is of incarnation %s: %s does not follow it", IncarnationText(site.Incarnation),
			IncarnationText(r.Incarnation))
	}
	c.dismissNodes(r)
	tokens := kv.List[JoinToken](c, tToken.Key())
	for _, t := range tokens {
		c.Delete(tToken.Named(string(t.Hash)))
	}
	if kv.Has(c, treeKey()) {
		c.noteBackup()
	}
	c.beginReturnDays()
	r.At = c.at()
	c.Save(tRecovery.Seq(r.Incarnation), r)
	site.Incarnation = r.Incarnation
	c.Save(tSite.Key(), site)
	c.emit("site", fmt.Sprint(uint16(site.Number)), site)
	if r.Kind == Restored {
		c.settleRestored(site)
	}
	return nil
}

// settleRestored deals with what was under way at the backup, and has probably been finished since.
func (c *change) settleRestored(site Site) {
	target := c.target
	c.renewDrafts()
	if site.Exercise != "" { // or it would mark the real calls for help that phones now repeat
		c.closeExercise()
		c.markSite(site, "")
	}
	c.target = target
}

// firstLearned returns when the site first had an incoming report. One that a unit wrote between the backup and the
// restore was probably here then, so its deadline doesn't begin anew.
func (c *change) firstLearned(r Report) Millis {
	restore, _ := kv.Get[Recovery](c, tRecovery.Seq(c.self().Incarnation))
	afterBackup := restore.Backup != 0 && restore.Backup < r.Form.Learned
	if r.Unit != 0 && afterBackup && r.Form.Learned < restore.At {
		return r.Form.Learned
	}
	return c.at()
}

// fromBackupNote says: "The sender's server was restored after this was sent; it may be outdated, please
// verify".
const fromBackupNote = "（发出后对方服务器曾故障恢复，此内容可能已过时，请核实）"

// noteIfFromBackup warns of an order that another site gave before its restore. What replaced it may be lost.
func (c *change) noteIfFromBackup(m *Message, o *op.Op) {
	present := c.peerOf(o.Origin).Incarnation
	restoredSince := ledger.Newer(present, o.Incarnation) && !IsRecovery(present) && !c.isProvisionalSender(o.Incarnation)
	isOrder := m.Sign && m.Precedence.Above(fusion.Immediate)
	if restoredSince && isOrder && len(m.Text)+len(fromBackupNote) <= MaxText {
		m.Text += fromBackupNote
	}
}

// dismissNodes removes all nodes except one. If the site comes from a backup, that one has made a new key, so
// the old one is cleared.
func (c *change) dismissNodes(r Recovery) {
	for _, n := range kv.List[Node](c, tNode.Key()) {
		was := n
		if n.ID != r.Node {
			n.Role = NodeRemoved
		} else {
			n.Wish = WishServe
			if r.Kind == Restored {
				n.Key = ""
			}
		}
		if n.Role == was.Role && n.Wish == was.Wish && n.Key == was.Key {
			continue
		}
		c.saveNode(n)
	}
}

// Recovery returns how an incarnation began.
func (v *View) Recovery(incarnation uint64) (Recovery, error) {
	r, there, err := kv.Find[Recovery](v.r, tRecovery.Seq(incarnation))
	if err == nil && !there {
		err = fusion.E(fusion.NotFound, "recovery_unknown", "no recovery began incarnation %s", IncarnationText(incarnation))
	}
	return r, err
}
