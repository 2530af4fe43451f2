package talk_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// openCall opens a call at every living node.
func (site *testSite) openCall(t *testing.T, id fusion.ID, halfDuplex bool) (talk fusion.Talk) {
	t.Helper()
	for _, n := range site.nodes {
		if !n.dead {
			talk = n.exchange.OpenCall(id, halfDuplex)
		}
	}
	return talk
}

func (n *testNode) joinTalk(t *testing.T, call fusion.Talk, l *leg) talk.Seat {
	t.Helper()
	s, err := n.exchange.Join(t.Context(), call, l, talk.JoinOptions{MayTalk: true, Name: l.unit.String(), Via: "console"})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// totalHeard counts the packets that a leg has heard, in all bursts.
func (l *leg) totalHeard() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, k := range l.packetsByBurst {
		n += k
	}
	return n
}

func TestACallUnderAFloorIsOneForTheNodesOfBothSides(t *testing.T) {
	for _, arbiter := range []string{"n1", "n2", "n3"} { // the caller's node, the callee's, and a third
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2", "n3")
			defer site.close()
			site.setArbiter(arbiter, 1)
			call := site.openCall(t, fusion.ID{7}, true)
			settle()
			alice, bob := newLeg(10101), newLeg(10102)
			aliceSeat, bobSeat := site.nodes["n1"].joinTalk(t, call, alice), site.nodes["n2"].joinTalk(t, call, bob)
			settle()
			first, second := site.nodes["n1"].newID(), site.nodes["n2"].newID()
			aliceSeat.Request(talk.Request{ID: first, Ordinary: true})
			settle()
			if got := alice.last(); got.Kind != talk.Granted || got.Hearing != 1 {
				t.Fatalf("%s: alice was told %+v", arbiter, got)
			}
			bobSeat.Request(talk.Request{ID: second, Ordinary: true})
			speak(aliceSeat, 20)
			settle()
			if got := bob.last(); got.Kind != talk.Queued || bob.heard(first) != 20 {
				t.Errorf("%s: bob was told %+v and heard %d", arbiter, got, bob.heard(first))
			}
			for _, n := range site.nodes {
				if st, _ := n.exchange.State(call); len(st.Seats) != 2 || st.Talker != 10101 || n.rec.packets(first) != 20 {
					t.Errorf("%s: %s shows %+v and recorded %d", arbiter, n.name, st, n.rec.packets(first))
				}
			}
			aliceSeat.Release()
			settle()
			speak(bobSeat, 10)
			settle()
			if alice.heard(second) != 10 {
				t.Errorf("%s: alice heard %d", arbiter, alice.heard(second))
			}
			bobSeat.Release()
			settle()
			site.hangUp(t, call)
			if alice.last().Kind != talk.Ended || bob.last().Kind != talk.Ended {
				t.Errorf("%s: told %+v, %+v", arbiter, alice.last(), bob.last())
			}
		})
	}
}

// hangUp closes a call at every node, and checks that the living ones keep nothing of it.
func (site *testSite) hangUp(t *testing.T, call fusion.Talk) {
	t.Helper()
	for _, n := range site.nodes {
		n.exchange.CloseCall(call, "normal")
	}
	time.Sleep(3 * time.Second)
	for _, n := range site.nodes {
		if rooms, claims := n.exchange.Left(); !n.dead && rooms+claims != 0 {
			t.Errorf("%s has %d rooms and %d press claims left", n.name, rooms, claims)
		}
	}
}

func TestAFullDuplexCallIsHeardBothWaysBetweenNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n3", 1)
		call := site.openCall(t, fusion.ID{7}, false)
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat := site.nodes["n1"].joinTalk(t, call, alice)
		settle()
		bobSeat := site.nodes["n2"].joinTalk(t, call, bob)
		settle()
		speak(aliceSeat, 20)
		speak(bobSeat, 30)
		if alice.totalHeard() != 30 || bob.totalHeard() != 20 {
			t.Errorf("alice heard %d of 30, bob %d of 20", alice.totalHeard(), bob.totalHeard())
		}
		for _, name := range []string{"n1", "n2"} {
			if st, _ := site.nodes[name].exchange.State(call); len(st.Seats) != 2 || st.Hearing != 2 {
				t.Errorf("%s shows %+v", name, st)
			}
		}
		bobSeat.Hold(true)
		speak(aliceSeat, 5)
		bobSeat.Hold(false)
		speak(aliceSeat, 5)
		if bob.totalHeard() != 25 {
			t.Errorf("bob heard %d of 25", bob.totalHeard())
		}
		bobSeat.Leave()
		settle()
		if st, _ := site.nodes["n1"].exchange.State(call); len(st.Seats) != 1 {
			t.Errorf("n1 shows %+v", st)
		}
		site.hangUp(t, call)
	})
}

// A party whose node has died rejoins the call at another node, and the other party keeps hearing it.
func TestACallGoesOnWhenTheNodeOfOneSideDies(t *testing.T) {
	for _, halfDuplex := range []bool{true, false} {
		for _, arbiter := range []string{"n1", "n2"} {
			bubble.Test(t, func(t *testing.T) {
				site := newTestSite(t, "n1", "n2", "n3")
				defer site.close()
				site.setArbiter(arbiter, 1)
				call := site.openCall(t, fusion.ID{7}, halfDuplex)
				alice, bob := newLeg(10101), newLeg(10102)
				aliceSeat, bobSeat := site.nodes["n1"].joinTalk(t, call, alice), site.nodes["n2"].joinTalk(t, call, bob)
				settle()
				requestFloor := func(s talk.Seat, n *testNode, resume fusion.ID) (id fusion.ID) {
					if halfDuplex {
						id = n.newID()
						s.Request(talk.Request{ID: id, Ordinary: true, Resume: resume})
						settle()
					}
					return id
				}
				lostBurst := requestFloor(aliceSeat, site.nodes["n1"], fusion.ID{})
				speak(aliceSeat, 10)
				site.kill("n1")
				aliceAgain := newLeg(10101)
				aliceSeat = site.nodes["n3"].joinTalk(t, call, aliceAgain)
				requestFloor(aliceSeat, site.nodes["n3"], lostBurst)
				settle()
				speak(aliceSeat, 10)
				if arbiter == "n1" {
					site.setArbiter("n2", 2)
				}
				site.reportDown("n1")
				speak(aliceSeat, 10)
				settle()
				if bob.totalHeard() != 30 {
					t.Errorf("floor %t, arbiter %s: bob heard %d of 30", halfDuplex, arbiter, bob.totalHeard())
				}
				aliceSeat.Release()
				settle()
				requestFloor(bobSeat, site.nodes["n2"], fusion.ID{})
				speak(bobSeat, 10)
				settle()
				if aliceAgain.totalHeard() != 10 {
					t.Errorf("floor %t, arbiter %s: alice heard %d of 10", halfDuplex, arbiter, aliceAgain.totalHeard())
				}
				site.hangUp(t, call)
			})
		}
	}
}

// The nodes learn of a call one after the other. Alice joins and requests the floor before the arbiter and
// the listener's node know of the call, and is still heard.
func TestANodeThatLearnsOfACallLateAsksWhatItMissed(t *testing.T) {
	for _, halfDuplex := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2", "n3")
			defer site.close()
			site.setArbiter("n3", 1)
			call := site.nodes["n1"].exchange.OpenCall(fusion.ID{7}, halfDuplex)
			alice, bob := newLeg(10101), newLeg(10102)
			aliceSeat := site.nodes["n1"].joinTalk(t, call, alice)
			if halfDuplex {
				aliceSeat.Request(talk.Request{ID: site.nodes["n1"].newID(), Ordinary: true})
			}
			settle()
			site.nodes["n3"].exchange.OpenCall(fusion.ID{7}, halfDuplex)
			settle()
			if halfDuplex && alice.last().Kind != talk.Granted {
				t.Fatalf("alice was told %+v", alice.last())
			}
			site.nodes["n2"].exchange.OpenCall(fusion.ID{7}, halfDuplex)
			site.nodes["n2"].joinTalk(t, call, bob)
			settle()
			speak(aliceSeat, 10)
			settle()
			if bob.totalHeard() != 10 {
				t.Errorf("floor %t: bob heard %d of 10", halfDuplex, bob.totalHeard())
			}
			site.hangUp(t, call)
		})
	}
}
