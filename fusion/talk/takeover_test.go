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

// learns tells one node who arbitrates.
func (w *town) learns(name string, a talk.Arbiter) {
	n := w.nodes[name]
	n.in <- func() { n.x.Arbitrate(a) }
}

func TestANewArbiterGrantsNothingUntilASlowNodeHasToldWhatItCarries(t *testing.T) {
	for _, late := range []time.Duration{0, 300 * time.Millisecond, 900 * time.Millisecond} {
		bubble.Test(t, func(t *testing.T) {
			w := newTown(t, "n1", "n2", "n3")
			defer w.end()
			w.arbiter("n1", 1)
			alice, bob := newLeg(10101), newLeg(10102)
			sa := w.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
			sb := w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			first, second := w.nodes["n2"].id(), w.nodes["n3"].id()
			sb.Request(talk.Request{ID: second, Precedence: fusion.Routine})
			settle()
			w.kill("n1") // while bob has the floor
			next := talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}}
			sb.Release()
			sa.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			island := talk.Arbiter{Node: "n2", Term: 1, Island: true, Silent: []string{"n1", "n3"}}
			w.learns("n2", island) // n2 does not hear the others for a moment, and grants by itself
			time.Sleep(300 * time.Millisecond)
			if got := alice.last(); got.Kind != talk.Granted {
				t.Fatalf("alice was told %+v", got)
			}
			w.learns("n3", next)
			sb.Request(talk.Request{ID: w.nodes["n3"].id(), Precedence: fusion.Routine})
			time.Sleep(late)
			synctest.Wait()
			if got := bob.last(); got.Kind == talk.Granted && got.Burst != second {
				t.Fatalf("late by %v: bob was told %+v while alice has the floor", late, got)
			}
			w.learns("n2", next)
			settle()
			if got := bob.kinds(); !slices.Contains(got, talk.Queued) {
				t.Errorf("late by %v: bob was told %v", late, got)
			}
			if slices.Contains(alice.kinds(), talk.Revoked) {
				t.Errorf("late by %v: alice was told %v", late, alice.kinds())
			}
			sa.Release()
			settle()
			if got := bob.last(); got.Kind != talk.Granted {
				t.Errorf("late by %v: bob was told %+v", late, got)
			}
		})
	}
}

// An emergency is granted while a new arbiter waits for what the others carry. When it is over the wait goes on.
func TestAnEmergencyDoesNotLetOthersInBeforeASlowNodeHasTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		alice, bob, carol := newLeg(10101), newLeg(10102), newLeg(10103)
		sa := w.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		sb := w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		sc := w.nodes["n3"].join(t, groupA, carol, talk.JoinOptions{MayEmergency: true})
		settle()
		w.kill("n1")
		w.learns("n2", talk.Arbiter{Node: "n2", Term: 1, Island: true, Silent: []string{"n1", "n3"}}) // it does not hear n3 for a moment
		next := talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}}
		w.learns("n3", next)
		synctest.Wait()
		sb.Request(talk.Request{ID: w.nodes["n3"].id(), Precedence: fusion.Routine})
		sc.Request(talk.Request{ID: w.nodes["n3"].id(), Emergency: true})
		synctest.Wait()
		if got := carol.last(); got.Kind != talk.Granted {
			t.Fatalf("carol was told %+v", got)
		}
		time.Sleep(200 * time.Millisecond)
		sc.Release()
		synctest.Wait()
		if got := bob.kinds(); slices.Contains(got, talk.Granted) {
			t.Fatalf("bob was told %v before n2 had said what it carries", got)
		}
		sa.Request(talk.Request{ID: w.nodes["n2"].id(), Precedence: fusion.Routine})
		synctest.Wait()
		w.learns("n2", next)
		settle()
		if got := alice.kinds(); !slices.Contains(got, talk.Granted) || slices.Contains(got, talk.Revoked) {
			t.Errorf("alice was told %v", got)
		}
		sa.Release()
		settle()
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

func TestANewArbiterGrantsAsSoonAsAllHaveTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		bob := newLeg(10102)
		sb := w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		w.kill("n1")
		for _, name := range []string{"n2", "n3"} {
			w.learns(name, talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}})
		}
		sb.Request(talk.Request{ID: w.nodes["n3"].id(), Precedence: fusion.Routine})
		synctest.Wait() // no time passes
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

// A node that is not heard of any more may be gone, and its talker about to come back elsewhere.
func TestWhoSpokeAtANodeThatIsNotHeardComesBackBeforeWhoeverWaits(t *testing.T) {
	for _, back := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			w := newTown(t, "n1", "n2", "n3")
			defer w.end()
			w.arbiter("n1", 1)
			alice, bob, again := newLeg(10101), newLeg(10102), newLeg(10101)
			sa := w.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{})
			sb := w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
			first := w.nodes["n1"].id()
			sa.Request(talk.Request{ID: first, Precedence: fusion.Routine})
			settle()
			speak(sa, 5)
			w.kill("n1") // which arbitrated, too
			for _, name := range []string{"n2", "n3"} {
				w.learns(name, talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}})
			}
			sb.Request(talk.Request{ID: w.nodes["n3"].id(), Precedence: fusion.Routine})
			settle()
			if got := bob.last(); got.Kind != talk.Queued {
				t.Fatalf("bob was told %+v", got)
			}
			if back {
				sa = w.nodes["n2"].join(t, groupA, again, talk.JoinOptions{})
				sa.Request(talk.Request{ID: w.nodes["n2"].id(), Precedence: fusion.Routine, Resume: first})
				settle()
				if got := again.last(); got.Kind != talk.Granted {
					t.Errorf("alice was told %+v", got)
				}
				speak(sa, 5)
			}
			w.missed("n1")
			settle()
			if got := bob.last(); (got.Kind == talk.Granted) == back {
				t.Errorf("alice back: %v; bob was told %+v", back, got)
			}
			if back {
				sa.Release()
				settle()
				if got := bob.last(); got.Kind != talk.Granted {
					t.Errorf("bob was told %+v", got)
				}
			}
		})
	}
}

// What the arbiter said under its last term is void for a node that knows of the next one already.
func TestAGrantThatWasVoidWhenItCameIsMadeGood(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2")
		defer w.end()
		w.arbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		sa := w.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		w.nodes["n1"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		gate := make(chan struct{})
		w.nodes["n1"].in <- func() { <-gate }
		first := w.nodes["n2"].id()
		sa.Request(talk.Request{ID: first, Precedence: fusion.Routine})
		synctest.Wait()
		w.learns("n2", talk.Arbiter{Node: "n1", Term: 2})
		synctest.Wait()
		close(gate)
		synctest.Wait()
		w.learns("n1", talk.Arbiter{Node: "n1", Term: 2})
		settle()
		if got := alice.last(); got.Kind != talk.Granted || got.Burst != first {
			t.Fatalf("alice was told %+v", got)
		}
		speak(sa, 10)
		settle()
		if got := bob.heard(first); got != 10 {
			t.Errorf("bob heard %d packets of 10", got)
		}
		// and the same for a release
		gate = make(chan struct{})
		w.nodes["n1"].in <- func() { <-gate }
		sa.Release()
		synctest.Wait()
		w.learns("n2", talk.Arbiter{Node: "n1", Term: 3})
		w.learns("n1", talk.Arbiter{Node: "n1", Term: 3})
		close(gate)
		settle()
		if got := bob.last(); got.Kind != talk.Idle {
			t.Errorf("bob was told %+v", got)
		}
	})
}

// A link that was lost for a moment is as new on both sides, though nothing that was said over it before is.
func TestWhoTalksAcrossALinkThatIsLostForAMomentTalksOnOrIsTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2")
		defer w.end()
		w.arbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		sa := w.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		sb := w.nodes["n2"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		sa.Request(talk.Request{ID: w.nodes["n2"].id(), Precedence: fusion.Routine})
		settle()
		sb.Request(talk.Request{ID: w.nodes["n2"].id(), Precedence: fusion.Routine})
		settle()
		for _, n := range w.nodes {
			other := map[string]string{"n1": "n2", "n2": "n1"}[n.name]
			n.in <- func() {
				n.x.Down(other)
				n.x.Up(other)
			}
		}
		settle()
		if slices.Contains(bob.kinds(), talk.Granted) || alice.last().Kind != talk.Granted {
			t.Errorf("alice was told %v, bob %v", alice.kinds(), bob.kinds())
		}
		sa.Release()
		settle()
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

func TestABurstGoesOnWhenItsArbiterStops(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		sa := w.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		sb := w.nodes["n2"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		sa.Request(talk.Request{ID: w.nodes["n2"].id(), Precedence: fusion.Routine})
		settle()
		sb.Request(talk.Request{ID: w.nodes["n2"].id(), Precedence: fusion.Routine})
		settle()
		w.nodes["n1"].x.Close()
		settle()
		w.kill("n1")
		w.missed("n1")
		for _, name := range []string{"n2", "n3"} {
			w.learns(name, talk.Arbiter{Node: "n3", Term: 2})
		}
		settle()
		if slices.Contains(bob.kinds(), talk.Granted) || slices.Contains(alice.kinds(), talk.Revoked) {
			t.Errorf("alice was told %v, bob %v", alice.kinds(), bob.kinds())
		}
		sa.Release()
		settle()
		if got := bob.last(); got.Kind != talk.Granted {
			t.Errorf("bob was told %+v", got)
		}
	})
}

// A talker at another node leaves in the moment between the announcement of an emergency and the order to end his burst.
func TestATalkerWhoLeavesWhileAnotherReplacesHimTalksNoMore(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		n2 := w.nodes["n2"]
		alice := n2.join(t, groupA, newLeg(10101), talk.JoinOptions{})
		n2.join(t, groupA, newLeg(10102), talk.JoinOptions{})
		carol := w.nodes["n1"].join(t, groupA, newLeg(10103), talk.JoinOptions{MayEmergency: true})
		settle()
		alice.Request(talk.Request{ID: n2.id(), Precedence: fusion.Routine})
		settle()
		gate := make(chan struct{})
		n2.in <- func() { <-gate }
		synctest.Wait()
		carol.Request(talk.Request{ID: w.nodes["n1"].id(), Emergency: true})
		(<-n2.in)() // the announcement
		alice.Leave()
		close(gate)
		settle()
		carol.Release()
		settle()
		w.arbiter("n2", 2)
		for name, n := range w.nodes {
			if s, _ := n.x.State(fusion.GroupTalk(groupA)); !s.Burst.IsZero() {
				t.Errorf("%s shows %s talking, who has left", name, s.Talker)
			}
		}
	})
}

// The talker's page has come back without its media. When that is up, the page sits down anew, and the arbiter still
// believes for a moment that the first seat talks.
func TestATalkerWhoMovesToAnotherSeatIsNotToldThatTheFirstOneTalks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		sa := w.nodes["n1"].join(t, groupA, alice, talk.JoinOptions{})
		w.nodes["n3"].join(t, groupA, bob, talk.JoinOptions{})
		first := w.nodes["n1"].id()
		sa.Request(talk.Request{ID: first, Precedence: fusion.Routine})
		settle()
		w.kill("n1") // which arbitrated, too
		n2 := w.nodes["n2"]
		page, media := newLeg(10101), newLeg(10101)
		sa = n2.join(t, groupA, page, talk.JoinOptions{})
		second, third := n2.id(), n2.id()
		sa.Request(talk.Request{ID: second, Precedence: fusion.Routine, Resume: first})
		for _, name := range []string{"n2", "n3"} {
			w.learns(name, talk.Arbiter{Node: "n3", Term: 2, Silent: []string{"n1"}})
		}
		settle()
		sm := n2.join(t, groupA, media, talk.JoinOptions{})
		sm.Request(talk.Request{ID: third, Precedence: fusion.Routine, Resume: second})
		sa.Leave()
		settle()
		if got := media.last(); got.Kind != talk.Granted || got.Burst != third {
			t.Errorf("the page was told %+v", media.kinds())
		}
		speak(sm, 10)
		settle()
		if got := bob.heard(third); got != 10 {
			t.Errorf("bob heard %d packets of 10", got)
		}
		sm.Release()
		settle()
		if got := media.last(); got.Kind != talk.Idle {
			t.Errorf("after its release the page was told %+v", got)
		}
	})
}

// Two parts of a site each had a talker. When they meet again, one of them has to give way, and is told to whom.
func TestATalkerWhoGivesWayIsToldWhoTalks(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2")
		defer w.end()
		w.arbiter("n1", 1)
		alice, bob := newLeg(10101), newLeg(10102)
		sa := w.nodes["n2"].join(t, groupA, alice, talk.JoinOptions{})
		sb := w.nodes["n1"].join(t, groupA, bob, talk.JoinOptions{})
		settle()
		w.learns("n1", talk.Arbiter{Node: "n1", Term: 2, Silent: []string{"n2"}})
		w.learns("n2", talk.Arbiter{Node: "n2", Term: 1, Island: true, Silent: []string{"n1"}})
		time.Sleep(1100 * time.Millisecond)
		sa.Request(talk.Request{ID: w.nodes["n2"].id(), Precedence: fusion.Routine})
		theirs := w.nodes["n1"].id()
		sb.Request(talk.Request{ID: theirs, Precedence: fusion.Flash})
		synctest.Wait()
		w.learns("n2", talk.Arbiter{Node: "n1", Term: 2})
		settle()
		if got := alice.kinds(); !slices.Contains(got, talk.Revoked) {
			t.Fatalf("alice was told %v", got)
		}
		if got := alice.last(); got.Kind != talk.Taken || got.Burst != theirs || got.Talker != 10102 {
			t.Errorf("alice was told %v, at last %+v", alice.kinds(), got)
		}
	})
}

// A page presses the key while its media comes up: the new seat continues a request that is not answered yet.
func TestARequestGoesOnByAnotherSeatBeforeItsAnswerHasCome(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2")
		defer w.end()
		w.arbiter("n1", 1)
		n2 := w.nodes["n2"]
		page, media := newLeg(10101), newLeg(10101)
		sa := n2.join(t, groupA, page, talk.JoinOptions{})
		settle()
		first, second := n2.id(), n2.id()
		sa.Request(talk.Request{ID: first, Precedence: fusion.Routine})
		sm := n2.join(t, groupA, media, talk.JoinOptions{})
		sm.Request(talk.Request{ID: second, Precedence: fusion.Routine, Resume: first})
		sa.Leave()
		settle()
		if got := media.last(); got.Kind != talk.Granted || got.Burst != second {
			t.Errorf("the page was told %v, at last %+v", media.kinds(), got)
		}
	})
}

func TestANodeThatKeepsReturningWithoutAReportLetsOthersTalk(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n1", 1)
		alice, n1 := newLeg(10101), w.nodes["n1"]
		seat := n1.join(t, groupA, alice, talk.JoinOptions{})
		w.kill("n3")
		returns := func() {
			n1.in <- func() { n1.x.Down("n3"); n1.x.Up("n3") }
			time.Sleep(600 * time.Millisecond)
			synctest.Wait()
		}
		returns()
		seat.Request(talk.Request{ID: n1.id(), Precedence: fusion.Routine})
		synctest.Wait()
		if got := alice.last(); got.Kind != talk.Queued {
			t.Fatalf("while n3 may still report, alice was told %+v", got)
		}
		returns()
		if got := alice.last(); got.Kind != talk.Granted {
			t.Fatalf("after the wait, alice was told %+v", got)
		}
		seat.Release()
		returns()
		returns()
		returns()
		seat.Request(talk.Request{ID: n1.id(), Precedence: fusion.Routine})
		synctest.Wait()
		if got := alice.last(); got.Kind != talk.Queued {
			t.Errorf("n3 isn't waited for again after the pause: alice was told %+v", got)
		}
	})
}
