package apply_test

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// hashDefinitions covers the definitions only (site, groups, members, units, users, extensions, positions),
// without their revisions. It doesn't depend on the order of unrelated changes.
func hashDefinitions(r kv.Reader) ([]byte, error) {
	plain := kv.NewOverlay(r)
	rewrite(plain, table.Group, func(g *state.Group) { g.Revision = 0 })
	rewrite(plain, table.Unit, func(u *state.Unit) { u.Revision = 0 })
	rewrite(plain, table.User, func(u *state.User) { u.Revision = 0 })
	rewrite(plain, table.Extension, func(e *state.Extension) { e.Revision = 0 })
	rewrite(plain, table.Position, func(p *state.Position) { p.Revision = 0 })
	h := sha256.New()
	for _, t := range []kv.Table{table.Site, table.Member, table.Membership, table.MemberCount, table.UserSecret,
		table.UserOfUnit, table.ExtensionName, table.ExtensionSecret, table.Group, table.Unit, table.User, table.Extension,
		table.Position} {
		kv.Scan(plain, t.Key(), nil, kv.Ascending, func(k kv.Key, value []byte) bool {
			fmt.Fprintf(h, "%q%q", k, value)
			return true
		})
	}
	return h.Sum(nil), plain.Failed()
}

// rewrite changes each record of a table with f.
func rewrite[T any](o *kv.Overlay, t kv.Table, f func(*T)) {
	for _, k := range kv.Keys(o, t.Key(), 0) {
		rec, _ := kv.Get[T](o, k)
		f(&rec)
		o.Save(k, rec)
	}
}

// addPastOrders stores copies of an order that was called off, without the cost of their commands.
func addPastOrders(tx kv.Tx, r state.RollCall, count int) error {
	o := kv.NewOverlay(tx)
	for range count {
		r.ID, r.Start = r.ID.Derive("next"), r.Start+1
		r.End, r.CalledOff = r.Start+1, r.Start+1
		key := table.RollCall.At(int64(r.Start), r.ID)
		o.Save(key, r)
		o.Set(state.RollPlaceKey(r.ID), key)
		o.Set(table.RollIndex.Named("m").ID(state.OrderMessageID(r.ID)), slices.Clone(r.ID[:]))
	}
	return o.Flush(tx)
}

// noteRelease stores that another site is at a cluster version, which may be one that this program can't run.
func noteRelease(tx kv.Tx, s fusion.Site, incarnation uint64, version uint32) error {
	o := kv.NewOverlay(tx)
	o.Save(state.ReleaseKey(s, incarnation), state.Release{Version: version, Incarnation: incarnation})
	return o.Flush(tx)
}

// asEarlierRelease deletes the indexes, notes and fields that the earliest releases didn't write.
func asEarlierRelease(tx kv.Tx) error {
	o := kv.NewOverlay(tx)
	for _, prefix := range []kv.Key{table.RollIndex.Key(), table.StandingOrder.Key(), table.OrderDue.Key(), table.Heeded.Key(),
		table.Lineage.Key(), table.Release.Named("r")} {
		o.Delete(kv.Keys(o, prefix, kv.NoLimit)...)
	}
	rewrite(o, table.RollCall, func(r *state.RollCall) { r.UntilCalledOff = false })
	return o.Flush(tx)
}

// notesOfRevisions counts what the replay of an old log has noted.
func notesOfRevisions(r kv.Reader) int {
	return len(kv.Keys(kv.NewOverlay(r), table.Release.Named("r"), kv.NoLimit))
}

// dropExtension deletes a telephone and leaves it in its positions, as release 0.1 did.
func dropExtension(tx kv.Tx, n fusion.Number) error { return tx.Delete(table.Extension.Of(n)) }

// crowd sets the number of letters that a site forwards.
func crowd(m *kv.Memory, letters int) error {
	o := kv.NewOverlay(m)
	counters, _ := kv.Get[state.Counters](o, table.Counters.Key())
	counters.Transit = letters
	o.Save(table.Counters.Key(), counters)
	return o.Flush(m)
}
