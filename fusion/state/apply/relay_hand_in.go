package apply

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A node without a quorum still exchanges ops with other sites, so it and the rest of its site may each have seen only
// some. This file repairs that when the quorum is back and the node hands in (proposes) the commands that it held.

// unblockHandedIn applies other sites' ops that have waited for an object that a handed-in command has now made. An op
// waits under the type and the key of the object's event, as in AlertRef.
func (c *Change) unblockHandedIn() {
	if !c.IsHandedIn() || c.IsProvisional() {
		return
	}
	for _, e := range slices.Clone(c.events) {
		if slices.Contains([]string{"alert", "burst", "group", "message", "notice"}, e.Type) {
			c.Ledger().Unblock(e.Type + " " + e.Key)
		}
	}
}

// retryRefused applies a handed-in op that this site has refused. Both sides of a parted site get it, and it may be
// about something that only the other side had, such as a call for help.
func (c *Change) retryRefused(o *op.Op) {
	self := c.Self().Number
	if p, err := state.OpPayload[op.Parcel](o); o.Type == op.CircularPassed && err == nil {
		x, err := state.OpenParcel(c, p, self)
		if err != nil || !x.To.Has(self) {
			return
		}
		o = x.OpFor(self)
	}
	if old, _ := kv.Get[state.Outcome](c, table.Done.OfID(o.ID)); old.Type == command.RelayTake && old.Result.Err() != nil {
		c.Delete(table.Done.OfID(o.ID))
		c.deliver(o)
	}
}

// resendMissed repeats ops that a neighbour has acknowledged only from a node without a quorum. That node may be dead,
// and later ops may be waiting for these.
func (c *Change) resendMissed(l *ledger.Ledger, a *op.Ack) {
	const ackSpread = state.Millis(60_000) // between the acknowledgement of a parcel and that of its circular
	if !state.IsUpgraded(c) {
		return
	}
	if since := l.RecallMissed(a); since != 0 {
		c.repeatCirculars(tree.SetOf(a.By), state.Millis(since)-ackSpread, false)
	} else if state.NeedsProbe(c, a) {
		c.probe(a.By)
	}
}
