package talk_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// call opens a call at every living node.
func (w *town) call(t *testing.T, id fusion.ID, floor bool) (talk fusion.Talk) {
	t.Helper()
	for _, n := range w.nodes {
		if !n.dead {
			talk = n.x.OpenCall(id, floor)
		}
	}
	return talk
}

func (n *townNode) sit(t *testing.T, call fusion.Talk, l *leg) talk.Seat {
	t.Helper()
	s, err := n.x.Join(t.Context(), call, l, talk.JoinOptions{MayTalk: true, Name: l.unit.String(), Via: "console"})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// all counts what a leg heard of everybody.
func (l *leg) all() (n int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, k := range l.got {
		n += k
	}
	return n
}

func TestACallUnderAFloorIsOneForTheNodesOfBothSides(t *testing.T) {
	for _, arbiter := range []string{"n1", "n2", "n3"} { // the caller's node, the called one's, and one where nobody sits
		bubble.Test(t, func(t *testing.T) {
			w := newTown(t, "n1", "n2", "n3")
			defer w.end()
			w.arbiter(arbiter, 1)
			call := w.call(t, fusion.ID{7}, true)
			settle()
			alice, bob := newLeg(10101), newLeg(10102)
			sa, sb := w.nodes["n1"].sit(t, call, alice), w.nodes["n2"].sit(t, call, bob)
			settle()
			first, second := w.nodes["n1"].id(), w.nodes["n2"].id()
			sa.Request(talk.Request{ID: first, Ordinary: true})
			settle()
			if got := alice.last(); got.Kind != talk.Granted || got.Hearing != 1 {
				t.Fatalf("%s: alice was told %+v", arbiter, got)
			}
			sb.Request(talk.Request{ID: second, Ordinary: true})
			speak(sa, 20)
			settle()
			if got := bob.last(); got.Kind != talk.Queued || bob.heard(first) != 20 {
				t.Errorf("%s: bob was told %+v and heard %d", arbiter, got, bob.heard(first))
			}
			for _, n := range w.nodes {
				if st, _ := n.x.State(call); len(st.Seats) != 2 || st.Talker != 10101 || n.rec.packets(first) != 20 {
					t.Errorf("%s: %s shows %+v and recorded %d", arbiter, n.name, st, n.rec.packets(first))
				}
			}
			sa.Release()
			settle()
			speak(sb, 10)
			settle()
			if alice.heard(second) != 10 {
				t.Errorf("%s: alice heard %d", arbiter, alice.heard(second))
			}
			sb.Release()
			settle()
			w.hangUp(t, call)
			if alice.last().Kind != talk.Ended || bob.last().Kind != talk.Ended {
				t.Errorf("%s: told %+v, %+v", arbiter, alice.last(), bob.last())
			}
		})
	}
}

// hangUp closes a call at every living node; nothing may be left of it.
func (w *town) hangUp(t *testing.T, call fusion.Talk) {
	t.Helper()
	for _, n := range w.nodes {
		n.x.CloseCall(call, "normal")
	}
	time.Sleep(3 * time.Second)
	for _, n := range w.nodes {
		if rooms, seats := n.x.Left(); !n.dead && rooms+seats != 0 {
			t.Errorf("%s has %d rooms and %d seats left", n.name, rooms, seats)
		}
	}
}

func TestAFullDuplexCallIsHeardBothWaysBetweenNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newTown(t, "n1", "n2", "n3")
		defer w.end()
		w.arbiter("n3", 1)
		call := w.call(t, fusion.ID{7}, false)
		alice, bob := newLeg(10101), newLeg(10102)
		sa := w.nodes["n1"].sit(t, call, alice)
		settle()
		sb := w.nodes["n2"].sit(t, call, bob)
		settle()
		speak(sa, 20)
		speak(sb, 30)
		if alice.all() != 30 || bob.all() != 20 {
			t.Errorf("alice heard %d of 30, bob %d of 20", alice.all(), bob.all())
		}
		for _, name := range []string{"n1", "n2"} {
			if st, _ := w.nodes[name].x.State(call); len(st.Seats) != 2 || st.Hearing != 2 {
				t.Errorf("%s shows %+v", name, st)
			}
		}
		sb.Hold(true)
		speak(sa, 5)
		sb.Hold(false)
		speak(sa, 5)
		if bob.all() != 25 {
			t.Errorf("bob heard %d of 25", bob.all())
		}
		sb.Leave()
		settle()
		if st, _ := w.nodes["n1"].x.State(call); len(st.Seats) != 1 {
			t.Errorf("n1 shows %+v", st)
		}
		w.hangUp(t, call)
	})
}

// Who sits down at another node when the own one has died is in the call again, and the other side hears on.
func TestACallGoesOnWhenTheNodeOfOneSideDies(t *testing.T) {
	for _, floor := range []bool{true, false} {
		for _, arbiter := range []string{"n1", "n2"} {
			bubble.Test(t, func(t *testing.T) {
				w := newTown(t, "n1", "n2", "n3")
				defer w.end()
				w.arbiter(arbiter, 1)
				call := w.call(t, fusion.ID{7}, floor)
				alice, bob := newLeg(10101), newLeg(10102)
				sa, sb := w.nodes["n1"].sit(t, call, alice), w.nodes["n2"].sit(t, call, bob)
				settle()
				ask := func(s talk.Seat, n *townNode, resume fusion.ID) (id fusion.ID) {
					if floor {
						id = n.id()
						s.Request(talk.Request{ID: id, Ordinary: true, Resume: resume})
						settle()
					}
					return id
				}
				spoke := ask(sa, w.nodes["n1"], fusion.ID{})
				speak(sa, 10)
				w.kill("n1")
				again := newLeg(10101)
				sa = w.nodes["n3"].sit(t, call, again)
				ask(sa, w.nodes["n3"], spoke)
				settle()
				speak(sa, 10)
				if arbiter == "n1" {
					w.arbiter("n2", 2)
				}
				w.missed("n1")
				speak(sa, 10)
				settle()
				if bob.all() != 30 {
					t.Errorf("floor %t, arbiter %s: bob heard %d of 30", floor, arbiter, bob.all())
				}
				sa.Release()
				settle()
				ask(sb, w.nodes["n2"], fusion.ID{})
				speak(sb, 10)
				settle()
				if again.all() != 10 {
					t.Errorf("floor %t, arbiter %s: alice heard %d of 10", floor, arbiter, again.all())
				}
				w.hangUp(t, call)
			})
		}
	}
}

// The nodes learn of a call one after the other: who sat down and spoke before the arbiter, or the listener's node, knew of it is not lost.
func TestANodeThatLearnsOfACallLateAsksWhatItMissed(t *testing.T) {
	for _, floor := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			w := newTown(t, "n1", "n2", "n3")
			defer w.end()
			w.arbiter("n3", 1)
			call := w.nodes["n1"].x.OpenCall(fusion.ID{7}, floor)
			alice, bob := newLeg(10101), newLeg(10102)
			sa := w.nodes["n1"].sit(t, call, alice)
			if floor {
				sa.Request(talk.Request{ID: w.nodes["n1"].id(), Ordinary: true})
			}
			settle()
			w.nodes["n3"].x.OpenCall(fusion.ID{7}, floor)
			settle()
			if floor && alice.last().Kind != talk.Granted {
				t.Fatalf("alice was told %+v", alice.last())
			}
			w.nodes["n2"].x.OpenCall(fusion.ID{7}, floor)
			w.nodes["n2"].sit(t, call, bob)
			settle()
			speak(sa, 10)
			settle()
			if bob.all() != 10 {
				t.Errorf("floor %t: bob heard %d of 10", floor, bob.all())
			}
			w.hangUp(t, call)
		})
	}
}
