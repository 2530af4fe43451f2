package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// migrationSubject declares how the data of earlier releases is brought up to date.
func migrationSubject() subject { return subject{earlierRulesOf: replayAt} }

// Migrated reports whether the record has the format of PreviousVersion or a later one.
func (v *View) Migrated() (bool, error) { return kv.Ask(v.r, isMigrated) }

func isMigrated(r kv.Source) bool {
	p, _ := kv.Get[indexProgress](r, indexProgressKey())
	return p.Done
}

// backfill adds what the cluster versions after old, up to reached, keep and earlier ones didn't. If that is too
// much for one command, the same raise is proposed again.
func (c *change) backfill(old, reached uint32) {
	passes := func(version uint32) bool { return old < version && version <= reached }
	if passes(7) {
		c.dropDeletedTelephones()
	}
	if passes(10) {
		c.beginDeliveries()
		c.beginLineages()
	}
	if passes(11) {
		c.splitListless()
	}
	if reached >= 11 && c.forgetRevisions() {
		c.fillOrderIndexes()
	}
}

// splitListless gives each order without a list its own record. They used to share one.
func (c *change) splitListless() {
	shared := tTree.Named("O")
	orders, there := kv.Get[[]listlessOrder](c, shared)
	for _, x := range orders {
		if m, _ := kv.Get[Message](c, tMessage.OfID(OrderMessageID(x.Order.ID))); !x.expired(c.at()) {
			c.noteListless(x.Order, m)
		}
	}
	if there {
		c.Delete(shared)
	}
}

// beginDeliveries catches up on what earlier cluster versions didn't keep.
func (c *change) beginDeliveries() {
	if c.isTerminal() {
		return
	}
	for _, x := range sharings(c) {
		c.introduceLater(x.Group, introduction{Sites: x.Sites})
	}
	c.tellEnrolments()
	for _, r := range unarrivedInChains(c) {
		c.indexUnarrived(r)
	}
}

// unarrivedInChains finds the unarrived reports by searching the active chains, for a site without the index.
func unarrivedInChains(r kv.Source) (out []Report) {
	for _, ch := range activeChains(r) {
		for _, x := range reportsOf(r, ch.Incident) {
			if x.State == ReportSigned {
				out = append(out, x)
			}
		}
	}
	return out
}

// beginLineages notes which earlier incarnations have worked with us, so that they may return.
func (c *change) beginLineages() {
	for _, p := range kv.List[Peer](c, tPeer.Key()) {
		l := lineageOf(c, p.Site)
		for _, heard := range ledger.Authors(c, p.Site) {
			if ledger.Newer(l.Followed, heard) && !recovers(l.Followed, heard) {
				l.note(OtherIncarnation{Incarnation: heard, Standing: Replaced, At: c.at()})
			}
		}
		if len(l.Others) > 0 && !p.Site.Terminal() {
			l.Mark = c.lastOp(p.Site)
			c.saveLineage(p.Site, l)
		}
	}
}

// trimmedBefore returns the start of the oldest roll-call if release 0.3 may have deleted older ones, or else 0.
func trimmedBefore(s kv.Source) Millis {
	const kept = 500
	if keys := kv.Keys(s, tRollCall.Key(), kept); len(keys) == kept {
		return startIn(keys[0])
	}
	return 0
}

// fillOrderIndexes does as much as the command has room for.
func (c *change) fillOrderIndexes() {
	limit := new(maxExpire)
	p, begun := kv.Get[indexProgress](c, indexProgressKey())
	if p.Done {
		return
	}
	if !begun {
		p = indexProgress{NextList: tRollCall.Key(), NextMessage: tMessageSeq.Key(), KeptFrom: trimmedBefore(c)}
	}
	p.NextList = c.stepThrough(tRollCall, p.NextList, limit, func(k kv.Key) {
		r, _ := kv.Get[RollCall](c, k)
		if c.indexRollCall(r); !r.givenHere() && r.Stands(c.at()) {
			c.takeEarlyCallOff(r)
		}
	})
	p.NextMessage = c.stepThrough(tMessageSeq, p.NextMessage, limit, func(k kv.Key) {
		m, _ := kv.Get[Message](c, tMessage.OfID(kv.IDAt(c, k)))
		c.indexHeeded(m)
	})
	p.Done = len(p.NextList) == 0 && len(p.NextMessage) == 0
	c.Save(indexProgressKey(), p)
}

// stepThrough visits a table from a key on. It returns the key to go on with, or nil at the end.
func (c *change) stepThrough(t kv.Table, from kv.Key, limit *int, visit func(kv.Key)) kv.Key {
	if len(from) == 0 {
		return nil
	}
	var keys []kv.Key
	kv.Scan(c, t.Key(), from, ascending, func(k kv.Key, _ []byte) bool {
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
