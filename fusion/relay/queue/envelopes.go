package queue

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

// reopenAfter is when an envelope is tried again. Its author may have become known meanwhile.
const reopenAfter = time.Minute

// openEnvelopes decrypts the record's envelopes (encrypted letters that came on a USB stick), and queues their letters
// like those from a link. The command that takes a letter also deletes its envelope.
func (q *Letters) openEnvelopes() error {
	if q.cfg.OpenEnvelope == nil {
		return nil
	}
	ids, err := state.Look(q.cfg.Record, (*state.View).Envelopes)
	opened := make(map[fusion.ID]time.Time, len(ids))
	for _, id := range ids {
		if opened[id] = q.opened[id]; q.now.Sub(opened[id]) >= reopenAfter && err == nil {
			opened[id], err = q.now, q.openEnvelope(id)
		}
	}
	for _, b := range q.batches { // an envelope isn't opened again while its letter waits for the record
		for _, x := range b.letters {
			if !x.letter.Envelope.IsZero() {
				opened[x.letter.Envelope] = q.now
			}
		}
	}
	q.opened = opened
	return err
}

func (q *Letters) openEnvelope(id fusion.ID) error {
	kept, there, err := state.Get(q.cfg.Record, (*state.View).Envelope, id)
	if !there {
		return err
	}
	data, err := q.cfg.OpenEnvelope(kept.Envelope.Key, kept.Envelope.Sealed)
	x, reason := arrival{arrivedAt: q.now}, "envelope_unreadable"
	if err == nil {
		reason, _ = q.open(noNeighbour, data, &x)
	}
	if reason != "" {
		q.rejected[reason]++
		return nil
	}
	x.letter.Envelope = id
	if author := op.Author(x.content); x.letter.Dest == q.cfg.Self && !q.gotByFile(kept.From, author) {
		q.feed(cameRound{author, kept.From}) // the answer returns the same way, for the next stick
	}
	q.reportArrival(x, ByFile)
	q.batchOf(kept.From).add(x)
	return nil
}
