package queue_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// storeTransit puts letters from one site to another into the record of this one, which forwards them.
func (s *site) storeTransit(from, to fusion.Site, letters ...op.Content) {
	batch := state.RelayTaking{From: from}
	for i, c := range letters {
		data, err := op.Seal(c, siteKey(from))
		if err != nil {
			s.fed.t.Fatal(err)
		}
		if batch.Letters = append(batch.Letters, state.RelayLetter{Dest: to, Data: data}); len(batch.Letters) == 200 || i == len(letters)-1 {
			s.do(command.RelayTake, batch)
			batch.Letters = nil
		}
	}
}

func messageOp(from, to fusion.Site, seq uint64, p fusion.Precedence) *op.Op {
	return &op.Op{ID: fusion.ID{byte(from), byte(seq >> 8), byte(seq)}, Origin: from, Incarnation: 1, Type: op.MessageSent, Version: 1, Precedence: uint8(p), Audience: []op.Sequence{{Site: to, Seq: seq}}}
}

func TestTheUrgentIsQueuedBehindTenThousandLettersOfAnotherSite(t *testing.T) {
	f := newFederation(t, 4, nil)
	hub := f.sites[2]
	var routine []op.Content
	for seq := range uint64(10_001) {
		routine = append(routine, messageOp(2, 1, seq+1, fusion.Routine))
	}
	hub.storeTransit(2, 1, routine...)
	hub.sync()
	if queues := hub.letters.Machine().Waiting(1); queues[fusion.Routine].Count != 10_000 {
		t.Fatalf("%d are queued", queues[fusion.Routine].Count)
	}
	hub.storeTransit(4, 1, messageOp(4, 1, 1, fusion.Flash), &op.Ack{By: 4, Origin: 1, Incarnation: 1, Numbers: op.Span(1, 9), ByIncarnation: 1})
	f.now = f.now.Add(2 * time.Second)
	hub.sync()
	for _, k := range []queue.Key{{Dest: 1, Kind: op.OpLetter, Author: 4, Incarnation: 1, Seq: 1}, {Dest: 1, Kind: op.AckLetter, Author: 4, Incarnation: 1}} {
		if _, queued := hub.letters.Machine().Explain(k); !queued {
			t.Errorf("%+v is not queued", k)
		}
	}
}

func TestALongBacklogIsReadAgainOnlyAfterAPause(t *testing.T) {
	f := newFederation(t, 3, nil)
	hub := f.sites[2]
	var routine []op.Content
	for seq := range uint64(601) {
		routine = append(routine, messageOp(2, 1, seq+1, fusion.Routine))
	}
	hub.storeTransit(2, 1, routine[:600]...)
	hub.sync()
	hub.storeTransit(2, 1, routine[600])
	for _, want := range []int{600, 601} {
		hub.sync()
		if got := hub.letters.Machine().Waiting(1)[fusion.Routine].Count; got != want {
			t.Errorf("%d are queued, want %d", got, want)
		}
		f.now = f.now.Add(time.Second)
	}
}
