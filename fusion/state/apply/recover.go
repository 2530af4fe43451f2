package apply

import (
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// recoverSite begins a new incarnation of the site, after a lost quorum (a recovery) or from a backup (a restore). All
// other nodes are removed and all tokens deleted; the nodes rejoin with new tokens.
func (c *Change) recoverSite(r state.Recovery) error {
	c.Target = fmt.Sprintf("%s: %s, incarnation %s after %s, index %d", r.Node, r.Kind,
		state.IncarnationText(r.Incarnation), state.IncarnationText(r.Before), r.Index)
	if err := state.CheckName("node's name", r.Node); err != nil {
		return err
	}
	site, there := kv.Get[state.Site](c, table.Site.Key())
	// The upper 32 bits of an incarnation count up by one.
	switch {
	case r.Kind != state.Recovered && r.Kind != state.Restored:
		return refuse.Bad("bad_recovery", "no kind of recovery %q", r.Kind)
	case !there:
		return refuse.Missing("site_unset", "there is no site to recover")
	case r.Before != site.Incarnation || r.Incarnation>>32 != site.Incarnation>>32+1:
		return refuse.Conflict("other_incarnation", "the site is of incarnation %s: %s does not follow it",
			state.IncarnationText(site.Incarnation),
			state.IncarnationText(r.Incarnation))
	}
	c.dismissNodes(r)
	tokens := kv.List[state.JoinToken](c, table.Token.Key())
	for _, t := range tokens {
		c.Delete(table.Token.Named(string(t.Hash)))
	}
	if kv.Has(c, state.TreeKey()) {
		c.noteBackup()
	}
	c.beginReturnDays()
	r.At = c.At()
	c.Save(table.Recovery.Seq(r.Incarnation), r)
	site.Incarnation = r.Incarnation
	c.Save(table.Site.Key(), site)
	c.Emit("site", fmt.Sprint(uint16(site.Number)), site)
	if r.Kind == state.Restored {
		c.settleRestored(site)
	}
	return nil
}

// settleRestored deals with what was under way at the backup, and has probably been finished since.
func (c *Change) settleRestored(site state.Site) {
	target := c.Target
	c.Rules.On.SiteRestored.run(c)
	if site.Exercise != "" { // or it would mark the real calls for help that phones now repeat
		c.closeExercise()
		c.markSite(site, "")
	}
	c.Target = target
}

// FirstLearned returns when the site first had an incoming report. One that a unit wrote between the backup and the
// restore was probably here then, so its deadline doesn't begin anew.
func (c *Change) FirstLearned(r state.Report) state.Millis {
	restore, _ := kv.Get[state.Recovery](c, table.Recovery.Seq(c.Self().Incarnation))
	afterBackup := restore.Backup != 0 && restore.Backup < r.Form.Learned
	if r.Unit != 0 && afterBackup && r.Form.Learned < restore.At {
		return r.Form.Learned
	}
	return c.At()
}

// fromBackupNote says: "The sender's server was restored after this was sent; it may be outdated, please
// verify".
const fromBackupNote = "（发出后对方服务器曾故障恢复，此内容可能已过时，请核实）"

// noteIfFromBackup warns of an order that another site gave before its restore. What replaced it may be lost.
func (c *Change) noteIfFromBackup(m *state.Message, o *op.Op) {
	present := c.PeerOf(o.Origin).Incarnation
	restoredSince := ledger.Newer(present, o.Incarnation) && !state.IsRecovery(present) &&
		!c.IsProvisionalSender(o.Incarnation)
	isOrder := m.Sign && m.Precedence.Above(fusion.Immediate)
	if restoredSince && isOrder && len(m.Text)+len(fromBackupNote) <= state.MaxText {
		m.Text += fromBackupNote
	}
}

// dismissNodes removes all nodes except one. If the site comes from a backup, that one has made a new key, so
// the old one is cleared.
func (c *Change) dismissNodes(r state.Recovery) {
	for _, n := range kv.List[state.Node](c, table.Node.Key()) {
		was := n
		if n.ID != r.Node {
			n.Role = state.NodeRemoved
		} else {
			n.Wish = state.WishServe
			if r.Kind == state.Restored {
				n.Key = ""
			}
		}
		if n.Role == was.Role && n.Wish == was.Wish && n.Key == was.Key {
			continue
		}
		c.SaveNode(n)
	}
}

// SaveNode stores a node with a new revision.
func (c *Change) SaveNode(n state.Node) {
	n.Revision = c.NextSeq()
	c.Save(table.Node.Named(n.ID), n)
	c.Emit("node", n.ID, n)
}
