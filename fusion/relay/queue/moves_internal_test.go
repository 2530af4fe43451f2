package queue

import (
	"strconv"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
)

var plainWords = op.Claim{Class: op.Words}

func (q *cardQueue) move(name, to string) { q.Handle(q.clock, Moves{{q.key(name), to}}) }

func (q *cardQueue) way(name string) ThinWay {
	w, _ := q.ThinWay(q.key(name))
	return w
}

// begin gives the card its next letter, and returns the input that says that it has left.
func (q *cardQueue) begin() Left {
	return Left{Link: 1, Transfer: q.Handle(q.clock, Room{Link: 1})[0].(Send).Bundle.Transfer}
}

func TestAMovedLetterGoesFirstButNotBeforeACallForHelp(t *testing.T) {
	q := newCardQueue(t, fusion.Priority)
	q.offer("order", fusion.FlashOverride, plainWords)
	q.offer("name", fusion.Routine, op.Claim{Class: op.Later, Defines: "unit"})
	q.offer("chat", fusion.Routine, op.Claim{Class: op.Words, Needs: []string{"unit"}})
	q.move("chat", state.MoveForward)
	q.offer("sos", fusion.Flash, op.Claim{Class: op.Help})
	q.wantSent("sos chat name order")

	q.offer("report", fusion.Immediate, plainWords)
	q.offer("list", fusion.Routine, plainWords)
	q.move("list", state.MoveForward)
	q.offer("caller", fusion.Routine, op.Claim{Class: op.Words, Vital: true})
	q.wantSent("caller list report")
}

func TestALetterIsLeftForTheFastLinkEvenIfItHasBegun(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("list", fusion.Flash, plainWords)
	dropped := q.begin()
	q.move("list", state.MoveLater)
	q.Handle(q.clock, dropped)
	if q.wantSent(""); q.way("list").Held != HeldByDispatcher {
		t.Errorf("%+v", q.way("list"))
	}
	q.offer("sos", fusion.Flash, op.Claim{Class: op.Help})
	q.move("sos", state.MoveLater) // and the list is moved no longer
	q.wantSent("sos list")
}

func TestTheWaitEndsWhenALetterHasLeft(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("text", fusion.Routine, op.Claim{Class: op.Words, Octets: 3 * 70})
	left := q.begin()
	if q.Handle(q.clock.Add(30*time.Second), Tick{}); q.way("text").Wait != 90*time.Second+time.Minute/lossMargin {
		t.Errorf("while it is being sent: %+v", q.way("text"))
	}
	at := q.clock.Add(2 * time.Minute)
	q.Handle(at, left)
	q.Handle(at.Add(time.Minute), Tick{})
	d, _ := q.Expect(q.key("text"))
	if w := q.way("text"); !w.Left.Equal(at) || w.Place != 0 || d.Chosen[0].Expected != -time.Minute {
		t.Errorf("%+v, %+v", w, d)
	}
	q.Handle(at.Add(time.Hour), Tick{})
	if w := q.way("text"); !w.Left.Equal(at) || w.Place != 1 || w.Wait != 0 {
		t.Errorf("when it is repeated: %+v", w)
	}
}

func TestLinksOfOneDeviceShareTheLine(t *testing.T) {
	for device, want := range map[string]int{"": 1, "card": 5} {
		q := newCardQueue(t, fusion.Routine)
		q.link(1).profile.Device = device
		q.Handle(q.clock, LinkUp{Link: 2, Neighbour: 3, Profile: bearer.Profile(q.link(1).profile)})
		for i, p := range []fusion.Precedence{fusion.Flash, fusion.Flash, fusion.Routine, fusion.Routine} {
			q.offer(strconv.Itoa(i), p, op.Claim{Class: op.Words, Octets: 78})
		}
		w, _ := q.Preview(Draft{Letter{Key: Key{Dest: 3}, Precedence: fusion.Routine, Size: 120}, plainWords})
		if w.Place != want || w.Wait.Round(time.Minute) != time.Duration(want-1)*time.Minute {
			t.Errorf("device %q: %+v", device, w)
		}
	}
}

func TestADraftIsRankedLikeALetter(t *testing.T) {
	q := newCardQueue(t, fusion.Priority)
	q.offer("order", fusion.Flash, plainWords)
	draft := func(class op.Class, p fusion.Precedence, size int) Draft {
		return Draft{Letter{Key: Key{Dest: 2}, Precedence: p, Size: size}, op.Claim{Class: class, Sender: 10001}}
	}
	for range helpBurst + 1 { // asking uses up nothing
		for want, d := range map[string]Draft{
			"1": draft(op.Help, fusion.Routine, 120), "2": draft(op.Words, fusion.Flash, 120),
			"0precedence": draft(op.Words, fusion.Routine, 120), "0too_large": draft(op.Words, fusion.Flash, 1<<17),
		} {
			if w, _ := q.Preview(d); strconv.Itoa(w.Place)+w.Held != want {
				t.Errorf("%+v, want %s", w, want)
			}
		}
	}
	q.Handle(q.clock, LinkUp{Link: 2, Neighbour: 2, Profile: bearer.Profile{Name: "internet", Frame: 1000}})
	if w, thin := q.Preview(draft(op.Words, fusion.Flash, 120)); thin || len(q.Stages(10)) > 0 {
		t.Errorf("beside a fast link: %+v", w)
	}
}

func TestAMovedLetterKeepsItsBearer(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.link(1).routingProfile.Delay = time.Minute
	q.Handle(q.clock, LinkUp{Link: 2, Neighbour: 2,
		Profile: bearer.Profile{Name: "shortwave", Rate: 300, Packet: 32, Bundles: true, Lowest: fusion.Priority}})
	q.offer("chat", fusion.Routine, plainWords)
	q.move("chat", state.MoveForward)
	q.wantSent("chat")
}
