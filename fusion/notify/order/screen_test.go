package order_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// atPage is the one unit whose page is open.
const atPage fusion.Number = 10077

func TestAPressAtAPageConfirmsOnlyTheOrderOnItsScreen(t *testing.T) {
	for _, secondNode := range []string{"a", "b"} {
		bubble.Test(t, func(t *testing.T) {
			n := newNodes(t)
			defer n.close()
			_, page := n.join(t, group, talk.JoinOptions{}, atPage)
			_, telephone := n.join(t, group, talk.JoinOptions{}, 10002)
			first, second := fusion.ID{1}, fusion.ID{2}
			for i, node := range []string{"a", secondNode} {
				_, err := n.givers[node].Give(t.Context(), fusion.ID{byte(i + 1)}, switchboard.User{Name: "chief"}, []fusion.Number{group}, "撤离")
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(5 * time.Second)
			}
			press := func(s talk.Seat, want ...int) {
				t.Helper()
				s.Request(talk.Request{ID: n.newID(), Ordinary: true})
				time.Sleep(time.Second)
				s.Release()
				time.Sleep(2 * time.Second)
				if got := []int{n.list(first).Answered(), n.list(second).Answered()}; !slices.Equal(got, want) {
					t.Errorf("second order at node %s: %v have confirmed, want %v", secondNode, got, want)
				}
			}
			press(page, 0, 1)
			press(page, 1, 1)
			press(telephone, 2, 2) // it shows no text, and has heard both signals
		})
	}
}

func TestAnEmergencyCallConfirmsNoOrder(t *testing.T) {
	for _, node := range []string{"a", "b"} {
		bubble.Test(t, func(t *testing.T) {
			n := newNodes(t)
			defer n.close()
			_, page := n.join(t, group, talk.JoinOptions{MayEmergency: true}, atPage)
			_, radio := n.join(t, group, talk.JoinOptions{MayEmergency: true, Net: "dmr"}, 10002)
			id := fusion.ID{1}
			if _, err := n.givers[node].Give(t.Context(), id, switchboard.User{Name: "chief"}, []fusion.Number{group}, "撤离"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Second)
			// Nobody has confirmed after the emergency calls, and both have after the ordinary presses.
			for round, emergency := range []bool{true, false} {
				for _, s := range []talk.Seat{page, radio} {
					s.Request(talk.Request{ID: n.newID(), Ordinary: true, Emergency: emergency})
					time.Sleep(time.Second)
					s.Release()
					time.Sleep(2 * time.Second)
				}
				if got := n.list(id).Answered(); got != 2*round {
					t.Errorf("order at node %s, emergency %t: %d have confirmed", node, emergency, got)
				}
			}
		})
	}
}

func TestAPressAtAPageConfirmsNoOrderThatTheRecordLacks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		_, page := n.join(t, group, talk.JoinOptions{}, atPage)
		n.mu.Lock()
		n.recordErr = fusion.E(fusion.CutOff, "no_quorum", "no quorum")
		n.mu.Unlock()
		giver, chief := n.givers["a"], switchboard.User{Name: "chief"}
		if _, err := giver.Give(t.Context(), fusion.ID{1}, chief, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		page.Request(talk.Request{ID: n.newID(), Ordinary: true})
		time.Sleep(time.Second)
		if lists := giver.Unrecorded(); len(lists) != 1 || lists[0].Answered() != 0 {
			t.Errorf("%+v", lists)
		}
	})
}

func TestARadioThatTalkedThroughTheSignalConfirmsNoOrder(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		_, radio := n.join(t, group, talk.JoinOptions{Net: "dmr"}, 10002)
		id := fusion.ID{1}
		if _, err := n.givers["a"].Give(t.Context(), id, switchboard.User{}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		for i, press := range []struct {
			after     time.Duration
			confirmed int
		}{{0, 0}, {time.Second, 0}, {6 * time.Second, 1}} { // the reminder comes in the long pause
			time.Sleep(press.after)
			radio.Request(talk.Request{ID: n.newID(), Ordinary: true, Continued: i == 0})
			time.Sleep(time.Second)
			radio.Release()
			if r := n.list(id); r.Answered() != press.confirmed {
				t.Errorf("after press %d: %+v", i, r)
			}
		}
	})
}

func TestAStunnedRadioConfirmsNoOrderForItsNet(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		id := fusion.ID{1}
		_, radio := n.join(t, group, talk.JoinOptions{Net: "PDT"}, 10002)
		if _, err := n.givers["a"].Give(t.Context(), id, switchboard.User{}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		for confirmed, stunned := range []bool{true, false} {
			time.Sleep(5 * time.Second)
			radio.Request(talk.Request{ID: n.newID(), Ordinary: true, Stranger: stunned})
			time.Sleep(time.Second)
			radio.Release()
			if r := n.list(id); r.Answered() != confirmed {
				t.Errorf("after the press of a radio that is stunned (%t): %+v", stunned, r)
			}
		}
	})
}

func TestOneTalkerConfirmsNoOrderForAPartner(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		id := fusion.ID{1}
		_, neighbour := n.join(t, group, talk.JoinOptions{Net: partner.SiteNet(id)}, 10002)
		if _, err := n.givers["a"].Give(t.Context(), id, switchboard.User{}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		neighbour.Request(talk.Request{ID: n.newID(), Ordinary: true})
		time.Sleep(time.Second)
		if r := n.list(id); len(r.Called) == 0 || r.Answered() != 0 {
			t.Errorf("%+v", r)
		}
	})
}

func TestAnAppsKeyConfirmsOnlyThroughItsGateway(t *testing.T) {
	for _, node := range []string{"a", "b"} {
		bubble.Test(t, func(t *testing.T) {
			n := newNodes(t)
			defer n.close()
			_, app := n.join(t, group, talk.JoinOptions{Via: "mumble"}, 10002)
			id, chief := fusion.ID{1}, switchboard.User{Name: "chief"}
			if _, err := n.givers[node].Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Second)
			app.Request(talk.Request{ID: n.newID(), Ordinary: true})
			time.Sleep(3 * time.Second)
			if n.list(id).Answered() != 0 {
				t.Errorf("order at node %s: the press has confirmed it", node)
			}
		})
	}
}
