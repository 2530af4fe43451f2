package migrate

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/reports"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// backfill runs when the cluster version is raised from old to reached. It adds the indexes and records that each
// version between them has introduced. If that is too much for one command, the same raise is proposed again.
func backfill(c *apply.Change, old, reached uint32) {
	passes := func(version uint32) bool { return old < version && version <= reached }
	if passes(7) {
		c.DropDeletedTelephones()
	}
	if passes(10) {
		beginDeliveries(c)
		beginLineages(c)
	}
	if passes(11) {
		splitListless(c)
	}
	if reached >= 11 && forgetRevisions(c) {
		fillOrderIndexes(c)
	}
}

// splitListless gives each apply.ListlessOrder its own record. Before cluster version 11 they share one.
func splitListless(c *apply.Change) {
	shared := table.Tree.Named("O")
	orders, there := kv.Get[[]apply.ListlessOrder](c, shared)
	for _, x := range orders {
		if m, _ := kv.Get[state.Message](c, table.Message.OfID(state.OrderMessageID(x.Order.ID))); !x.Expired(c.At()) {
			c.NoteListless(x.Order, m)
		}
	}
	if there {
		c.Delete(shared)
	}
}

// beginDeliveries sends the sites of shared groups our members and enrolments, and indexes the unarrived reports.
func beginDeliveries(c *apply.Change) {
	if c.IsTerminal() {
		return
	}
	for _, x := range state.Sharings(c) {
		c.IntroduceLater(x.Group, apply.Introduction{Sites: x.Sites})
	}
	c.TellEnrolments()
	for _, r := range unarrivedInChains(c) {
		reports.IndexUnarrived(c, r)
	}
}

// unarrivedInChains finds the unarrived reports by searching the active chains, for a site without the index.
func unarrivedInChains(r kv.Source) (out []state.Report) {
	for _, ch := range state.ActiveChains(r) {
		for _, x := range state.ReportsOf(r, ch.Incident) {
			if x.State == state.ReportSigned {
				out = append(out, x)
			}
		}
	}
	return out
}

// beginLineages notes which earlier incarnations of each other site have written to us, so that they may return.
func beginLineages(c *apply.Change) {
	for _, p := range kv.List[state.Peer](c, table.Peer.Key()) {
		l := state.LineageOf(c, p.Site)
		for _, heard := range ledger.Authors(c, p.Site) {
			if ledger.Newer(l.Followed, heard) && !state.Recovers(l.Followed, heard) {
				l.Note(state.OtherIncarnation{Incarnation: heard, Standing: state.Replaced, At: c.At()})
			}
		}
		if len(l.Others) > 0 && !p.Site.Terminal() {
			l.Mark = c.LastOp(p.Site)
			c.SaveLineage(p.Site, l)
		}
	}
}

// trimmedBefore returns the start of the oldest roll-call if release 0.3 may have deleted older ones, or else 0.
func trimmedBefore(s kv.Source) state.Millis {
	const kept = 500 // release 0.3 kept no more roll-calls than this
	if keys := kv.Keys(s, table.RollCall.Key(), kept); len(keys) == kept {
		return state.StartIn(keys[0])
	}
	return 0
}

// fillOrderIndexes indexes the old messages and roll-calls; an order to evacuate is stored as a RollCall. It stops near
// the command's write limit, and notes where to go on.
func fillOrderIndexes(c *apply.Change) {
	limit := new(apply.MaxExpire)
	p, begun := kv.Get[state.IndexProgress](c, state.IndexProgressKey())
	if p.Done {
		return
	}
	if !begun {
		p = state.IndexProgress{NextList: table.RollCall.Key(), NextMessage: table.MessageSeq.Key(),
			KeptFrom: trimmedBefore(c)}
	}
	p.NextList = stepThrough(c, table.RollCall, p.NextList, limit, func(k kv.Key) {
		r, _ := kv.Get[state.RollCall](c, k)
		c.IndexRollCall(r)
		if !r.GivenHere() && r.Stands(c.At()) { // another site's order, whose call-off may have come before it
			c.TakeEarlyCallOff(r)
		}
	})
	p.NextMessage = stepThrough(c, table.MessageSeq, p.NextMessage, limit, func(k kv.Key) {
		m, _ := kv.Get[state.Message](c, table.Message.OfID(kv.IDAt(c, k)))
		c.IndexHeeded(m)
	})
	p.Done = len(p.NextList) == 0 && len(p.NextMessage) == 0
	c.Save(state.IndexProgressKey(), p)
}

// stepThrough visits a table from a key on. It returns the key to go on with, or nil at the end.
func stepThrough(c *apply.Change, t kv.Table, from kv.Key, limit *int, visit func(kv.Key)) kv.Key {
	if len(from) == 0 {
		return nil
	}
	var keys []kv.Key
	kv.Scan(c, t.Key(), from, kv.Ascending, func(k kv.Key, _ []byte) bool {
		keys = append(keys, slices.Clone(k))
		return len(keys) <= *limit
	})
	for _, k := range keys {
		if *limit <= 0 || !c.Roomy() {
			return k
		}
		visit(k)
		*limit--
	}
	return nil
}
