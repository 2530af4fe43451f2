package queue_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// cardUp brings up the link of a Beidou card that may send once a minute. It is slower than the radio (link
// 1), and than cards with a lower ID.
func cardUp(feed func(queue.Input) []queue.Send, id queue.LinkID) {
	p := bearer.Profile{Name: string(rune('a' + id)), Rate: 1240, Delay: time.Duration(id) * 10 * time.Second, Period: time.Minute, Packet: 200,
		Bundles: true, Lowest: fusion.Priority}
	feed(queue.LinkUp{Link: id, Neighbour: 2, Profile: p})
	feed(queue.Room{Link: id})
}

// sentWithin lets some seconds pass, and returns the links that were given something meanwhile.
func sentWithin(feed func(queue.Input) []queue.Send, seconds int) (links []queue.LinkID) {
	for range seconds {
		for _, s := range feed(queue.Tick{}) {
			links = append(links, s.Link)
		}
	}
	return links
}

func TestWhatAStalledLinkHoldsGoesByAnotherBearer(t *testing.T) {
	_, feed := newRadioMachine(t)
	cardUp(feed, 2)
	feed(queue.Offer{Letter: letter(1, fusion.Priority)})
	feed(queue.Offer{Letter: letter(2, fusion.Priority)}) // in the radio's queue, behind the first
	if got := sentWithin(feed, 55); len(got) > 0 {
		t.Errorf("before the radio is overdue, links %v send", got)
	}
	if got := sentWithin(feed, 15); !slices.Equal(got, []queue.LinkID{2}) {
		t.Errorf("when it is overdue, links %v send", got)
	}
	feed(queue.Left{Link: 2, Transfer: 1})
	feed(queue.Withdraw{Key: letter(1, 0).Key})
	if len(feed(queue.Room{Link: 2}))+len(sentWithin(feed, 120)) != 1 {
		t.Error("the second letter stays with the radio")
	}
}

func TestAStalledLinkIsChosenAgainWhenItMoves(t *testing.T) {
	m, feed := newRadioMachine(t)
	cardUp(feed, 2)
	feed(queue.Offer{Letter: letter(1, fusion.Priority)})
	sentWithin(feed, 70)
	feed(queue.Left{Link: 2, Transfer: 1})
	chosen := func(seq uint64) queue.LinkID {
		feed(queue.Offer{Letter: letter(seq, fusion.Immediate)})
		d, _ := m.Explain(letter(seq, 0).Key)
		return d.Chosen[0].Link
	}
	if got := chosen(2); got != 2 {
		t.Errorf("while the radio is stalled, link %d is chosen", got)
	}
	feed(queue.Left{Link: 1, Transfer: 1})
	if got := chosen(3); got != 1 {
		t.Errorf("after the radio has made progress, link %d is chosen", got)
	}
}

func TestWhatACardSentInVainIsRepeatedByAnother(t *testing.T) {
	_, feed := newRadioMachine(t)
	feed(queue.LinkDown{Link: 1})
	cardUp(feed, 2)
	cardUp(feed, 3)
	if out := feed(queue.Offer{Letter: letter(1, fusion.Priority)}); len(out) != 1 || out[0].Link != 2 {
		t.Fatalf("the first try is %v, want one frame on link 2", out)
	}
	feed(queue.Left{Link: 2, Transfer: 1})
	feed(queue.Room{Link: 2})
	if got := sentWithin(feed, 20*60); len(got) == 0 || got[0] != 3 {
		t.Errorf("the letter is repeated by links %v, want 3 first", got)
	}
}
