package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Every op costs each site on its way a letter, a signature and an acknowledgement. So a group of many sites gathers
// its new members and its receipts for a moment.
const (
	manySites = 8
	batchTime = Millis(100)
	maxBatch  = 64
)

// batch holds what other sites haven't been told of yet.
type batch[T any] struct {
	Due   Millis `cbor:"1,keyasint"`
	Items []T    `cbor:"2,keyasint"`
}

// dueAt returns when the batch is sent.
func (b batch[T]) dueAt(now Millis) Millis {
	if b.Due > now+batchTime { // the clock was set back
		return now
	}
	return max(b.Due, now)
}

// gather adds an item to a batch, and sends the batch if it is full.
func gather[T any](c *change, k kv.Key, item T, send func(kv.Key, []T)) {
	b, begun := kv.Get[batch[T]](c, k)
	if !begun {
		b.Due = c.at() + batchTime
	}
	if b.Items = append(b.Items, item); len(b.Items) < maxBatch {
		c.Save(k, b)
		return
	}
	c.Delete(k)
	send(k, b.Items)
}

func sendDue[T any](c *change, prefix kv.Key, send func(kv.Key, []T)) {
	for _, k := range kv.Keys(c, prefix, noLimit) {
		if b, _ := kv.Get[batch[T]](c, k); b.dueAt(c.at()) == c.at() && c.Roomy() {
			c.Delete(k)
			send(k, b.Items)
		}
	}
}

func (c *change) sendDueBatches() {
	sendDue(c, memberBatchesKey(), c.sendMemberBatch)
	sendDue(c, receiptBatchesKey(), c.sendReceiptBatch)
}

func dueTimes[T any](r kv.Source, prefix kv.Key, now Millis) (times []Millis) {
	for _, b := range kv.List[batch[T]](r, prefix) {
		times = append(times, b.dueAt(now))
	}
	return times
}

// BatchesDue returns from when a RelayTaking without letters sends a batch, or 0 if there is none.
func (v *View) BatchesDue(now Millis) (Millis, error) {
	return kv.Ask(v.r, func(r kv.Source) Millis {
		times := append(dueTimes[addOp](r, memberBatchesKey(), now), dueTimes[fusion.Number](r, receiptBatchesKey(), now)...)
		if len(times) == 0 {
			return 0
		}
		return slices.Min(times)
	})
}
