package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// Untaken returns those of some letters whose ops are for this site, and aren't in the record.
func (v *View) Untaken(x RelayTaking) (RelayTaking, error) {
	return kv.Ask(v.r, func(r kv.Source) RelayTaking {
		self, _ := kv.Get[Site](r, tSite.Key())
		rest := RelayTaking{From: x.From}
		for _, letter := range x.Letters {
			_, content, _ := op.Read(letter.Data) // a letter that can't be read has no op
			o, isOp := content.(*op.Op)
			if !isOp || letter.Dest != self.Number || !peerOf(r, o.Origin).enrolled() {
				continue
			}
			if !ledger.Taken(r, o.Origin, o.Incarnation).Has(o.SequenceAt(self.Number)) {
				rest.Letters = append(rest.Letters, letter)
			}
		}
		return rest
	})
}

// unblockHandedIn applies other sites' ops that have waited here for what a handed-in command has made. Those sites
// knew of it first. An op waits under the type and the key of the object's event, as in alertRef.
func (c *change) unblockHandedIn() {
	if !c.isHandedIn() || c.isProvisional() {
		return
	}
	for _, e := range slices.Clone(c.events) {
		if slices.Contains([]string{"alert", "burst", "group", "message", "notice"}, e.Type) {
			c.ledger().Unblock(e.Type + " " + e.Key)
		}
	}
}

// retryRefused applies a handed-in op that this site has refused. Both sides of a parted site get it, and it may be
// about something that only the other side had, such as a call for help.
func (c *change) retryRefused(o *op.Op) {
	self := c.self().Number
	if p, err := opPayload[op.Parcel](o); o.Type == op.CircularPassed && err == nil {
		x, err := openParcel(c, p, self)
		if err != nil || !x.To.Has(self) {
			return
		}
		o = x.OpFor(self)
	}
	if old, _ := kv.Get[outcome](c, tDone.OfID(o.ID)); old.Type == command.RelayTake && old.Result.Err() != nil {
		c.Delete(tDone.OfID(o.ID))
		c.deliver(o)
	}
}

// resendMissed gives a neighbour again what only one of its nodes has taken, without a quorum. Later ops may be
// waiting there for those, and that node may be dead.
func (c *change) resendMissed(l *ledger.Ledger, a *op.Ack) {
	const ackSpread = Millis(60_000) // between the acknowledgement of a parcel and that of its circular
	if !isUpgraded(c) {
		return
	}
	if since := l.RecallMissed(a); since != 0 {
		c.repeatCirculars(tree.SetOf(a.By), Millis(since)-ackSpread, false)
	} else if needsProbe(c, a) {
		c.probe(a.By)
	}
}

// needsProbe reports whether only a new op can show if a neighbour has gone back. Behind a thin link the next op does.
func needsProbe(r kv.Source, a *op.Ack) bool {
	self, _ := kv.Get[Site](r, tSite.Key())
	return len(ledger.Missed(r, a)) > 0 && a.Incarnation == self.Incarnation && isUpgraded(r) &&
		routesOf(r).Fast.Has(a.By) && !self.Number.Terminal() && !a.By.Terminal() && !ledger.Waits(r, a.By, siteRef)
}
