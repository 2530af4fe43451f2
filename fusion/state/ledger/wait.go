package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// maxWaiting limits the ops of one site that wait for objects they refer to.
const maxWaiting = 10_000

// waiting is an op that waits for an object it refers to.
type waiting struct {
	Op op.Op `cbor:"1,keyasint"`
}

// These are the keys of waiting ops by object, of their number by site, and of objects that have arrived but
// whose waiting ops aren't all applied.
func waitKey(ref string) kv.Key      { return tWait.Named("w").Text(ref).Text("\x00") }
func waitCount(s fusion.Site) kv.Key { return tWait.Named("n").Site(s) }
func unblockedKey(ref string) kv.Key { return tWait.Named("u").Text(ref) }

// apply applies an op, and those that waited for what it brings. If it must wait itself and too many wait
// already, room is false.
func (l *Ledger) apply(o *op.Op, seq uint64) (refused, room bool) {
	out := l.Host.Apply(o, seq)
	if out.Waits != "" {
		return false, l.wait(o, out.Waits)
	}
	for _, ref := range out.Brings {
		l.Unblock(ref)
	}
	return out.Refused, true
}

// wait stores an op until the object that it refers to arrives. It returns false if too many ops wait.
func (l *Ledger) wait(o *op.Op, ref string) bool {
	n, _ := kv.Get[int](l, waitCount(o.Origin))
	if n >= maxWaiting {
		return false
	}
	l.Save(waitCount(o.Origin), n+1)
	l.Save(waitKey(ref).ID(o.ID), waiting{Op: *o})
	return true
}

// Unblock applies the ops that waited for an object, as far as there is room. The next command continues.
func (l *Ledger) Unblock(ref string) {
	if ref == "" {
		return
	}
	for {
		found := kv.Keys(l, waitKey(ref), 1)
		if len(found) == 0 {
			l.Delete(unblockedKey(ref))
			return
		}
		if !l.Roomy() {
			l.Set(unblockedKey(ref), kv.Present)
			return
		}
		w, _ := kv.Get[waiting](l, found[0])
		n, _ := kv.Get[int](l, waitCount(w.Op.Origin))
		l.Delete(found[0])
		l.Save(waitCount(w.Op.Origin), n-1)
		l.apply(&w.Op, w.Op.SequenceAt(l.Self))
	}
}

// GoOn continues where Unblock and sendAgain had no room.
func (l *Ledger) GoOn() {
	for _, k := range kv.Keys(l, tWait.Named("u"), 16) {
		l.Unblock(string(k[2:]))
	}
	for _, k := range kv.Keys(l, tWait.Named("a"), 16) {
		l.sendAgain(place{Dest: k[:len(k)-8].LastSite(), Incarnation: k.LastU64()})
	}
}
