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

// renumber makes the open notices try a person anew, whose telephone numbers have changed. If a number was
// taken away, it may have been a stranger's, so a reply, or a delivery by text or call, no longer counts.
func (c *change) renumber(unit fusion.Number, tookNumber bool) {
	if !c.obstaclesEnabled() {
		return
	}
	for _, k := range kv.Keys(c, tNotice.Named(openNoticeTag), 0) {
		old, _ := kv.Get[Recipient](c, recipientKey(k.LastID(), c.self().Number, unit))
		if len(old.Attempts) == 0 {
			continue
		}
		n, _ := kv.Get[Notice](c, noticeKey(k.LastID()))
		takeBack := tookNumber && (n.Kind.Warns() || n.Kind == CallList) // an old all-clear would only confuse
		r := old
		if takeBack && r.Confirmed.Means == ByText && r.Read.Means == ByText {
			r.Read, r.Confirmed = Proof{}, Proof{}
		}
		if by := r.Delivered.Means; takeBack && r.Read.At == 0 && (by == ByText || by == ByCall) {
			r.Sent, r.Delivered = Proof{}, Proof{}
		}
		if r.Settled() || !c.Roomy() {
			continue
		}
		r.Renumbered = Renumbering{Round: old.Renumbered.Round + 1, Texts: r.Texts, Calls: r.Calls}
		r.Attempts = slices.Clone(old.Attempts)
		for i := range r.Attempts {
			r.Attempts[i].OldNumbers = true
		}
		if r.Unreachable != WarnedAgain {
			r.Unreachable = "" // the leader looks again
		}
		l := c.openList(n)
		l.put(old, r)
		l.close()
	}
}
