package queue_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// cardUp brings up a card that may send once a minute. It is slower than the radio, and than cards with a
// lower ID.
func cardUp(give func(queue.Input) []queue.Send, id queue.LinkID) {
	p := bearer.Profile{Name: string(rune('a' + id)), Rate: 1240, Delay: time.Duration(id) * 10 * time.Second, Period: time.Minute, Packet: 200,
		Bundles: true, Lowest: fusion.Priority}
	give(queue.LinkUp{Link: id, Neighbour: 2, Profile: p})
	give(queue.Room{Link: id})
}

// sentWithin lets some seconds pass, and returns the links that were given something meanwhile.
func sentWithin(give func(queue.Input) []queue.Send, seconds int) (links []queue.LinkID) {
	for range seconds {
		for _, s := range give(queue.Tick{}) {
			links = append(links, s.Link)
		}
	}
	return links
}

func TestWhatAStalledLinkHoldsGoesByAnotherBearer(t *testing.T) {
	_, give := radio(t)
	cardUp(give, 2)
	give(queue.Offer{Letter: letter(1, fusion.Priority)})
	give(queue.Offer{Letter: letter(2, fusion.Priority)}) // in the radio's queue, behind it
	if got := sentWithin(give, 55); len(got) > 0 {
		t.Errorf("before the radio is overdue, links %v send", got)
	}
	if got := sentWithin(give, 15); !slices.Equal(got, []queue.LinkID{2}) {
		t.Errorf("when it is overdue, links %v send", got)
	}
	give(queue.Left{Link: 2, Transfer: 1})
	give(queue.Withdraw{Key: letter(1, 0).Key})
	if len(give(queue.Room{Link: 2}))+len(sentWithin(give, 120)) != 1 {
		t.Error("the second letter stays with the radio")
	}
}

func TestAStalledLinkIsChosenAgainWhenItMoves(t *testing.T) {
	m, give := radio(t)
	cardUp(give, 2)
	give(queue.Offer{Letter: letter(1, fusion.Priority)})
	sentWithin(give, 70)
	give(queue.Left{Link: 2, Transfer: 1})
	chosen := func(seq uint64) queue.LinkID {
		give(queue.Offer{Letter: letter(seq, fusion.Immediate)})
		d, _ := m.Explain(letter(seq, 0).Key)
		return d.Chosen[0].Link
	}
	if got := chosen(2); got != 2 {
		t.Errorf("while the radio is stalled, link %d is chosen", got)
	}
	give(queue.Left{Link: 1, Transfer: 1})
	if got := chosen(3); got != 1 {
		t.Errorf("after it has moved, link %d is chosen", got)
	}
}

func TestWhatACardSentInVainIsRepeatedByAnother(t *testing.T) {
	_, give := radio(t)
	give(queue.LinkDown{Link: 1})
	cardUp(give, 2)
	cardUp(give, 3)
	if out := give(queue.Offer{Letter: letter(1, fusion.Priority)}); len(out) != 1 || out[0].Link != 2 {
		t.Fatalf("at first: %v", out)
	}
	give(queue.Left{Link: 2, Transfer: 1})
	give(queue.Room{Link: 2})
	if got := sentWithin(give, 20*60); len(got) == 0 || got[0] != 3 {
		t.Errorf("it is repeated by links %v", got)
	}
}
