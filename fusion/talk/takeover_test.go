package talk_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// setArbiterAt tells one node who arbitrates.
func (site *testSite) setArbiterAt(name string, a talk.Arbiter) {
	n := site.nodes[name]
	n.inbox <- func() { n.exchange.Arbitrate(a) }
}

func TestANewArbiterGrantsNothingUntilASlowNodeHasToldWhatItCarries(t *testing.T) {
	for _, late := range []time.Duration{0, 300 * time.Millisecond, 900 * time.Millisecond} {
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2", "n3")
			defer site.close()
			site.setArbiter("n1", 1)
			alice, bob := newLeg(10101), newLeg(10102)
			aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
			bobSeat := site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			first, second := site.nodes["n2"].newID(), site.nodes["n3"].newID()
			bobSeat.Request(talk.Request{ID: second, Precedence: fusion.Routine})
			settle()
			site.kill("n1") // while bob has the floor
			next := talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}}
			bobSeat.Release()
			aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			island := talk.Arbiter{Node: "n2", Term: 1, Island: true, Silent: []string{"n1", "n3"}}
			site.setArbiterAt("n2", island) // n2 does not hear the others for a moment, and grants by itself
			time.Sleep(300 * time.Millisecond)
			if got := alice.last(); got.Kind != talk.Granted {
				t.Fatalf("alice was told %+v", got)
			}
			site.setArbiterAt("n3", next)
			bobSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Precedence: fusion.Routine})
			time.Sleep(late)
			synctest.Wait()
			if got := bob.last(); got.Kind == talk.Granted && got.Burst != second {
				t.Fatalf("late by %v: bob was told %+v while alice has the floor", late, got)
			}
			site.setArbiterAt("n2", next)
			settle()
			if got := bob.kinds(); !slices.Contains(got, talk.Queued) {
				t.Errorf("late by %v: bob was told %v", late, got)
			}
			if slices.Contains(alice.kinds(), talk.Revoked) {
				t.Errorf("late by %v: alice was told %v", late, alice.kinds())
			}
			aliceSeat.Release()
			settle()
			if got := bob.last(); got.Kind != talk.Granted {
				t.Errorf("late by %v: bob was told %+v", late, got)
			}
		})
	}
}

// An emergency is granted while a new arbiter waits for the other nodes' inventories. The wait continues
// after it.
func TestAnEmergencyDoesNotLetOthersInBeforeASlowNodeHasTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob, carol := newLeg(10101), newLeg(10102), newLeg(10103)
		aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		bobSeat := site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		carolSeat := site.nodes["n3"].join(t, groupA, carol, talk.JoinOptions{MayEmergency: true})
		settle()
		site.kill("n1")
		// For a moment n2 doesn't hear n3.
		site.setArbiterAt("n2", talk.Arbiter{Node: "n2", Term: 1, Island: true, Silent: []string{"n1", "n3"}})
		next := talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}}
		site.setArbiterAt("n3", next)
		synctest.Wait()
		bobSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Precedence: fusion.Routine})
		carolSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Emergency: true})
		synctest.Wait()
		if got := carol.last(); got.Kind != talk.Granted {
			t.Fatalf("carol was told %+v", got)
		}
		time.Sleep(200 * time.Millisecond)
		carolSeat.Release()
		synctest.Wait()
		if got := bob.kinds(); slices.Contains(got, talk.Granted) {
			t.Fatalf("bob was told %v before n2 had sent its inventory", got)
		}
		aliceSeat.Request(talk.Request{ID: site.nodes["n2"].newID(), Precedence: fusion.Routine})
		synctest.Wait()
		site.setArbiterAt("n2", next)
		settle()
		if got := alice.kinds(); !slices.Contains(got, talk.Granted) || slices.Contains(got, talk.Revoked) {
			t.Errorf("alice was told %v", got)
		}
		aliceSeat.Release()
		settle()
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

func TestANewArbiterGrantsAsSoonAsAllHaveTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		bob := newLeg(10102)
		bobSeat := site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		site.kill("n1")
		for _, name := range []string{"n2", "n3"} {
			site.setArbiterAt(name, talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}})
		}
		bobSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Precedence: fusion.Routine})
		synctest.Wait() // no time passes
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

// A silent node may be dead, and its talker about to resume at another node.
func TestWhoSpokeAtANodeThatIsNotHeardComesBackBeforeWhoeverWaits(t *testing.T) {
	for _, aliceReturns := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			site := newTestSite(t, "n1", "n2", "n3")
			defer site.close()
			site.setArbiter("n1", 1)
			alice, bob, aliceAgain := newLeg(10101), newLeg(10102), newLeg(10101)
			aliceSeat := site.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{})
			bobSeat := site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			first := site.nodes["n1"].newID()
			aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			settle()
			speak(aliceSeat, 5)
			site.kill("n1") // alice's node and the arbiter
			for _, name := range []string{"n2", "n3"} {
				site.setArbiterAt(name, talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}})
			}
			bobSeat.Request(talk.Request{ID: site.nodes["n3"].newID(), Precedence: fusion.Routine})
			settle()
			if got := bob.last(); got.Kind != talk.Queued {
				t.Fatalf("bob was told %+v", got)
			}
			if aliceReturns {
				aliceSeat = site.nodes["n2"].join(t, groupA, aliceAgain, talk.JoinOptions{})
				aliceSeat.Request(talk.Request{ID: site.nodes["n2"].newID(), Precedence: fusion.Routine, Resume: first})
				settle()
				if got := aliceAgain.last(); got.Kind != talk.Granted {
					t.Errorf("alice was told %+v", got)
				}
				speak(aliceSeat, 5)
			}
			site.reportDown("n1")
			settle()
			if got := bob.last(); (got.Kind == talk.Granted) == aliceReturns {
				t.Errorf("alice back: %v; bob was told %+v", aliceReturns, got)
			}
			if aliceReturns {
				aliceSeat.Release()
				settle()
				if got := bob.last(); got.Kind != talk.Granted {
					t.Errorf("bob was told %+v", got)
				}
			}
		})
	}
}

// A node that already knows of the next term ignores a grant from the previous one. Its inventory repairs
// that.
func TestAGrantThatWasVoidWhenItCameIsMadeGood(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		site.nodes["n1"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		gate := make(chan struct{})
		site.nodes["n1"].inbox <- func() { <-gate }
		first := site.nodes["n2"].newID()
		aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
		synctest.Wait()
		site.setArbiterAt("n2", talk.Arbiter{Node: "n1", Term: 2})
		synctest.Wait()
		close(gate)
		synctest.Wait()
		site.setArbiterAt("n1", talk.Arbiter{Node: "n1", Term: 2})
		settle()
		if got := alice.last(); got.Kind != talk.Granted || got.Burst != first {
			t.Fatalf("alice was told %+v", got)
		}
		speak(aliceSeat, 10)
		settle()
		if got := bob.heard(first); got != 10 {
			t.Errorf("bob heard %d packets of 10", got)
		}
		// A release that crosses a change of term isn't lost either.
		gate = make(chan struct{})
		site.nodes["n1"].inbox <- func() { <-gate }
		aliceSeat.Release()
		synctest.Wait()
		site.setArbiterAt("n2", talk.Arbiter{Node: "n1", Term: 3})
		site.setArbiterAt("n1", talk.Arbiter{Node: "n1", Term: 3})
		close(gate)
		settle()
		if got := bob.last(); got.Kind != talk.Idle {
			t.Errorf("bob was told %+v", got)
		}
	})
}

// After a short loss of their link both nodes start afresh, but the earlier grant and request still hold.
func TestWhoTalksAcrossALinkThatIsLostForAMomentTalksOnOrIsTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		bobSeat := site.nodes["n2"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		aliceSeat.Request(talk.Request{ID: site.nodes["n2"].newID(), Precedence: fusion.Routine})
		settle()
		bobSeat.Request(talk.Request{ID: site.nodes["n2"].newID(), Precedence: fusion.Routine})
		settle()
		for _, n := range site.nodes {
			other := map[string]string{"n1": "n2", "n2": "n1"}[n.name]
			n.inbox <- func() {
				n.exchange.Down(other)
				n.exchange.Up(other)
			}
		}
		settle()
		if slices.Contains(bob.kinds(), talk.Granted) || alice.last().Kind != talk.Granted {
			t.Errorf("alice was told %v, bob %v", alice.kinds(), bob.kinds())
		}
		aliceSeat.Release()
		settle()
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

func TestABurstGoesOnWhenItsArbiterStops(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		bobSeat := site.nodes["n2"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		aliceSeat.Request(talk.Request{ID: site.nodes["n2"].newID(), Precedence: fusion.Routine})
		settle()
		bobSeat.Request(talk.Request{ID: site.nodes["n2"].newID(), Precedence: fusion.Routine})
		settle()
		site.nodes["n1"].exchange.Close()
		settle()
		site.kill("n1")
		site.reportDown("n1")
		for _, name := range []string{"n2", "n3"} {
			site.setArbiterAt(name, talk.Arbiter{Node: "n3", Term: 2})
		}
		settle()
		if slices.Contains(bob.kinds(), talk.Granted) || slices.Contains(alice.kinds(), talk.Revoked) {
			t.Errorf("alice was told %v, bob %v", alice.kinds(), bob.kinds())
		}
		aliceSeat.Release()
		settle()
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

// A talker at another node leaves after an emergency burst is announced, but before the arbiter's message
// that ends the talker's own burst.
func TestATalkerWhoLeavesWhileAnotherReplacesHimTalksNoMore(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		n2 := site.nodes["n2"]
		alice := n2.join(t, groupA, newLeg(10101), talk.JoinOptions{})
		n2.join(t, groupA, newLeg(10102), talk.JoinOptions{})
		carol := site.nodes["n1"].join(t, groupA, newLeg(10103), talk.JoinOptions{MayEmergency: true})
		settle()
		alice.Request(talk.Request{ID: n2.newID(), Precedence: fusion.Routine})
		settle()
		gate := make(chan struct{})
		n2.inbox <- func() { <-gate }
		synctest.Wait()
		carol.Request(talk.Request{ID: site.nodes["n1"].newID(), Emergency: true})
		(<-n2.inbox)() // deliver only the announcement
		alice.Leave()
		close(gate)
		settle()
		carol.Release()
		settle()
		site.setArbiter("n2", 2)
		for name, n := range site.nodes {
			if s, _ := n.exchange.State(fusion.GroupTalk(groupA)); !s.Burst.IsZero() {
				t.Errorf("%s shows %s talking, who has left", name, s.Talker)
			}
		}
	})
}

// The talker's browser page has reconnected without media. When that is up, the page takes a second seat, and
// for a moment the arbiter still believes that the first seat talks.
func TestATalkerWhoMovesToAnotherSeatIsNotToldThatTheFirstOneTalks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat := site.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{})
		site.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		first := site.nodes["n1"].newID()
		aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
		settle()
		site.kill("n1") // alice's node and the arbiter
		n2 := site.nodes["n2"]
		page, media := newLeg(10101), newLeg(10101)
		aliceSeat = n2.join(t, groupA, page, talk.JoinOptions{})
		second, third := n2.newID(), n2.newID()
		aliceSeat.Request(talk.Request{ID: second, Precedence: fusion.Routine, Resume: first})
		for _, name := range []string{"n2", "n3"} {
			site.setArbiterAt(name, talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}})
		}
		settle()
		mediaSeat := n2.join(t, groupA, media, talk.JoinOptions{})
		mediaSeat.Request(talk.Request{ID: third, Precedence: fusion.Routine, Resume: second})
		aliceSeat.Leave()
		settle()
		if got := media.last(); got.Kind != talk.Granted || got.Burst != third {
			t.Errorf("the page was told %+v", media.kinds())
		}
		speak(mediaSeat, 10)
		settle()
		if got := bob.heard(third); got != 10 {
			t.Errorf("bob heard %d packets of 10", got)
		}
		mediaSeat.Release()
		settle()
		if got := media.last(); got.Kind != talk.Idle {
			t.Errorf("after its release the page was told %+v", got)
		}
	})
}

// Two parts of a site each had a talker. When they meet again, one of them has to give way, and is told to whom.
func TestATalkerWhoGivesWayIsToldWhoTalks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		aliceSeat := site.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		bobSeat := site.nodes["n1"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		site.setArbiterAt("n1", talk.Arbiter{Node: "n1", Term: 2, Silent: []string{"n2"}})
		site.setArbiterAt("n2", talk.Arbiter{Node: "n2", Term: 1, Island: true, Silent: []string{"n1"}})
		time.Sleep(1100 * time.Millisecond)
		aliceSeat.Request(talk.Request{ID: site.nodes["n2"].newID(), Precedence: fusion.Routine})
		bobsBurst := site.nodes["n1"].newID()
		bobSeat.Request(talk.Request{ID: bobsBurst, Precedence: fusion.Flash})
		synctest.Wait()
		site.setArbiterAt("n2", talk.Arbiter{Node: "n1", Term: 2})
		settle()
		if got := alice.kinds(); !slices.Contains(got, talk.Revoked) {
			t.Fatalf("alice was told %v", got)
		}
		if got := alice.last(); got.Kind != talk.Taken || got.Burst != bobsBurst || got.Talker != 10102 {
			t.Errorf("alice was told %v, at last %+v", alice.kinds(), got)
		}
	})
}

// A page presses the key while its media comes up: the new seat continues a request that is not answered yet.
func TestARequestGoesOnByAnotherSeatBeforeItsAnswerHasCome(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2")
		defer site.close()
		site.setArbiter("n1", 1)
		n2 := site.nodes["n2"]
		page, media := newLeg(10101), newLeg(10101)
		aliceSeat := n2.join(t, groupA, page, talk.JoinOptions{})
		settle()
		first, second := n2.newID(), n2.newID()
		aliceSeat.Request(talk.Request{ID: first, Precedence: fusion.Routine})
		mediaSeat := n2.join(t, groupA, media, talk.JoinOptions{})
		mediaSeat.Request(talk.Request{ID: second, Precedence: fusion.Routine, Resume: first})
		aliceSeat.Leave()
		settle()
		if got := media.last(); got.Kind != talk.Granted || got.Burst != second {
			t.Errorf("the page was told %v, at last %+v", media.kinds(), got)
		}
	})
}

func TestANodeThatKeepsReturningWithoutAReportLetsOthersTalk(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		site := newTestSite(t, "n1", "n2", "n3")
		defer site.close()
		site.setArbiter("n1", 1)
		alice, n1 := newLeg(10101), site.nodes["n1"]
		seat := n1.join(t, groupA, alice, talk.JoinOptions{})
		site.kill("n3")
		reconnectN3 := func() {
			n1.inbox <- func() { n1.exchange.Down("n3"); n1.exchange.Up("n3") }
			time.Sleep(600 * time.Millisecond)
			synctest.Wait()
		}
		reconnectN3()
		seat.Request(talk.Request{ID: n1.newID(), Precedence: fusion.Routine})
		synctest.Wait()
		if got := alice.last(); got.Kind != talk.Queued {
			t.Fatalf("while n3 may still report, alice was told %+v", got)
		}
		reconnectN3()
		if got := alice.last(); got.Kind != talk.Granted {
			t.Fatalf("after the wait, alice was told %+v", got)
		}
		seat.Release()
		reconnectN3()
		reconnectN3()
		reconnectN3()
		seat.Request(talk.Request{ID: n1.newID(), Precedence: fusion.Routine})
		synctest.Wait()
		if got := alice.last(); got.Kind != talk.Queued {
			t.Errorf("n3 isn't waited for again after the pause: alice was told %+v", got)
		}
	})
}
