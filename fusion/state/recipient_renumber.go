package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Renumbering is the last change of a recipient's telephone numbers. Their tries count from there.
type Renumbering struct {
	Round int `cbor:"1,keyasint"`           // grows with each change
	Texts int `cbor:"2,keyasint,omitempty"` // the tries before it
	Calls int `cbor:"3,keyasint,omitempty"`
}

// renumber makes the open notices try a person again after their telephone numbers have changed. A number
// that was removed may have been a stranger's, so a reply, or a delivery by text or call, no longer counts.
func (c *change) renumber(unit fusion.Number, numberRemoved bool) {
	if !c.clusterReached(ObstaclesSince) {
		return
	}
	ls := openLists{change: c}
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), noLimit) {
		if !kv.Has(c, recipientKey(k.LastID(), c.self().Number, unit)) {
			continue
		}
		l := ls.of(k.LastID())
		// A cancellation or an expiry stays delivered: sending an old all-clear again would only confuse.
		takeBack := numberRemoved && (l.notice.Kind.Warns() || l.notice.Kind == CallList)
		if takeBack {
			// Earlier messages of the warning count too: a reply to one spares the person confirming this
			// one.
			neverStop := func(fusion.ID) bool { return false }
			for _, n := range append(c.predecessors(l.notice, neverStop), l.notice) {
				ls.dropReply(n, unit)
			}
		}
		l.tryAnew(unit, takeBack)
	}
	ls.close()
}

// tryAnew gives a recipient all tries again, unless they are settled.
func (l *recipientList) tryAnew(unit fusion.Number, dropDelivery bool) {
	old, _ := l.get(unit)
	r := old
	if by := r.Delivered.Means; dropDelivery && r.Read.At == 0 && (by == ByText || by == ByCall) {
		r.Sent, r.Delivered = Proof{}, Proof{}
	}
	if len(r.Attempts) == 0 || r.Settled() || !l.change.Roomy() {
		return
	}
	r.Renumbered = Renumbering{Round: old.Renumbered.Round + 1, Texts: r.Texts, Calls: r.Calls}
	r.Attempts = slices.Clone(old.Attempts)
	for i := range r.Attempts {
		r.Attempts[i].OldNumbers = true
	}
	if r.Unreachable != WarnedAgain {
		r.Unreachable = "" // the leading node checks for obstacles again
	}
	l.put(old, r)
}
