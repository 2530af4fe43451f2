package ledger

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// An op may arrive before an object that it refers to, such as a message before its group. It is then stored under
// that object's name (ref), and applied when the object arrives.

// apply applies an op, and then those that waited for the objects it creates. stored is false if the op must
// wait itself and too many wait already.
func (l *Ledger) apply(o *op.Op, seq uint64, note string) (refused, stored bool) {
	out := l.Host.Apply(o, seq, note)
	if out.Waits != "" {
		return false, l.wait(o, out.Waits, out.Note)
	}
	for _, ref := range out.Brings {
		l.Unblock(ref)
	}
	return out.Refused, true
}

// noNote is the note of an op that hasn't waited yet: see Outcome.Note.
const noNote = ""

// Deliver applies the op of a circular, which travels through the tree outside the streams and so may come twice. It
// reports whether the op is in the record now.
func (l *Ledger) Deliver(o *op.Op) bool {
	_, stored := l.apply(o, o.SequenceAt(l.Self), noNote)
	return stored
}

// UnblockLater makes GoOn apply the ops that wait for some objects: those whose names begin with a prefix, and that
// have arrived.
func (l *Ledger) UnblockLater(prefix string, arrived func(rest string) bool) {
	start, last := len(tWait.Named(waitingPrefix)), ""
	for _, k := range kv.Keys(l, tWait.Named(waitingPrefix).Text(prefix), 0) {
		if ref, _, _ := strings.Cut(string(k[start:]), "\x00"); ref != last && arrived(ref[len(prefix):]) {
			l.Set(unblockedKey(ref), kv.Present)
			last = ref
		}
	}
}

// wait stores an op until the object that it refers to arrives. It returns false if too many ops wait.
func (l *Ledger) wait(o *op.Op, ref, note string) bool {
	if w, there := kv.Get[waitingOp](l, waitKey(ref).ID(o.ID)); there && o.SequenceAt(l.Self)&op.CircularBit != 0 {
		return w.Op.Origin == o.Origin // a circular may come twice, but waits only once
	}
	n, _ := kv.Get[int](l, waitCountKey(o.Origin))
	if n >= maxWaiting {
		return false
	}
	l.Save(waitCountKey(o.Origin), n+1)
	l.Save(waitKey(ref).ID(o.ID), waitingOp{Op: *o, Note: note})
	return true
}

// Unblock applies the ops that waited for an object, within the command's write limits. GoOn does the rest.
func (l *Ledger) Unblock(ref string) {
	if ref == "" {
		return
	}
	for {
		found := kv.Keys(l, waitKey(ref), 1)
		if len(found) == 0 {
			if kv.Has(l, unblockedKey(ref)) { // a write to the table slows each later scan
				l.Delete(unblockedKey(ref))
			}
			return
		}
		if !l.Roomy() { // the command nears its write limits
			l.Set(unblockedKey(ref), kv.Present)
			return
		}
		w, _ := kv.Get[waitingOp](l, found[0])
		n, _ := kv.Get[int](l, waitCountKey(w.Op.Origin))
		l.Delete(found[0])
		l.Save(waitCountKey(w.Op.Origin), n-1)
		l.apply(&w.Op, w.Op.SequenceAt(l.Self), w.Note)
		// It may wait again: the object has gone meanwhile, or came in an outdated op.
		if kv.Has(l, found[0]) {
			l.Delete(unblockedKey(ref))
			return
		}
	}
}

// GoOn continues where Unblock and sendAgain reached the write limits of an earlier command.
func (l *Ledger) GoOn() {
	const batch = 16
	for _, k := range kv.Keys(l, tWait.Named(unblockedPrefix), batch) {
		l.Unblock(string(k[tableSize+len(unblockedPrefix):]))
	}
	for _, k := range kv.Keys(l, tWait.Named(resendPrefix), batch) {
		l.sendAgain(slot{Dest: k[:len(k)-u64Size].LastSite(), Incarnation: k.LastU64()})
	}
}

// maxWaiting limits the ops of one site that wait for objects they refer to.
const maxWaiting = 10_000

// waitingOp is an op that waits for an object it refers to.
type waitingOp struct {
	Op   op.Op  `cbor:"1,keyasint"`
	Note string `cbor:"2,keyasint,omitempty"` // see Outcome
}

// These are the keys of waiting ops by object, of their number by site, and of objects that have arrived but
// whose waiting ops aren't all applied.
func waitKey(ref string) kv.Key         { return tWait.Named(waitingPrefix).Text(ref).Text("\x00") }
func waitCountKey(s fusion.Site) kv.Key { return tWait.Named(waitCountPrefix).Site(s) }
func unblockedKey(ref string) kv.Key    { return tWait.Named(unblockedPrefix).Text(ref) }
