package state

import (
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// HashDefinitions covers the definitions only (site, groups, members, units, users, extensions, positions),
// without their revisions. It doesn't depend on the order of unrelated changes.
func HashDefinitions(r kv.Reader) ([]byte, error) {
	h := sha256.New()
	for _, t := range []kv.Table{tSite, tMember, tMembership, tMemberCount, tUserSecret, tUserOfUnit, tExtensionName, tExtensionSecret} {
		if err := hashInto(h, r, t.Key()); err != nil {
			return nil, err
		}
	}
	plain := kv.NewOverlay(r)
	rewrite(plain, tGroup, func(g *Group) { g.Revision = 0 })
	rewrite(plain, tUnit, func(u *Unit) { u.Revision = 0 })
	rewrite(plain, tUser, func(u *User) { u.Revision = 0 })
	rewrite(plain, tExtension, func(e *Extension) { e.Revision = 0 })
	rewrite(plain, tPosition, func(p *Position) { p.Revision = 0 })
	for _, t := range []kv.Table{tGroup, tUnit, tUser, tExtension, tPosition} {
		if err := hashInto(h, plain, t.Key()); err != nil {
			return nil, err
		}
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

// AddPastOrders stores copies of an order that was called off, without the cost of their commands.
func AddPastOrders(tx kv.Tx, r RollCall, count int) error {
	o := kv.NewOverlay(tx)
	for range count {
		r.ID, r.Start = r.ID.Derive("next"), r.Start+1
		r.End, r.CalledOff = r.Start+1, r.Start+1
		o.Save(r.under(tRollCall.Key()), r)
		o.Set(rollPlaceKey(r.ID), r.under(tRollCall.Key()))
		o.Set(orderLinkKey(OrderMessageID(r.ID)), slices.Clone(r.ID[:]))
	}
	return o.Flush(tx)
}

// NoteRelease stores that another site is at a cluster version, which may be one that this program can't run.
func NoteRelease(tx kv.Tx, s fusion.Site, incarnation uint64, version uint32) error {
	o := kv.NewOverlay(tx)
	o.Save(releaseKey(s, incarnation), Release{Version: version, Incarnation: incarnation})
	return o.Flush(tx)
}

// AsEarlierRelease deletes the indexes, notes and fields that the earliest releases didn't write.
func AsEarlierRelease(tx kv.Tx) error {
	o := kv.NewOverlay(tx)
	for _, prefix := range []kv.Key{tRollIndex.Key(), tStandingOrder.Key(), tOrderDue.Key(), tHeeded.Key(),
		tLineage.Key(), revisionsKey()} {
		o.Delete(kv.Keys(o, prefix, noLimit)...)
	}
	rewrite(o, tRollCall, func(r *RollCall) { r.UntilCalledOff = false })
	return o.Flush(tx)
}

// NotesOfRevisions counts what the replay of an old log has noted.
func NotesOfRevisions(r kv.Reader) int {
	return len(kv.Keys(kv.NewOverlay(r), revisionsKey(), noLimit))
}

// DropExtension deletes a telephone and leaves it in its positions, as release 0.1 did.
func DropExtension(tx kv.Tx, n fusion.Number) error { return tx.Delete(tExtension.Of(n)) }
