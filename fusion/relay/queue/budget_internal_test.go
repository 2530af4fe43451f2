package queue

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// cardQueue is a Machine with a Beidou link. Its letters have names.
type cardQueue struct {
	*Machine
	t      *testing.T
	clock  time.Time
	names  []string
	claims []op.Claim
}

func newCardQueue(t *testing.T, lowest fusion.Precedence) *cardQueue {
	q := &cardQueue{t: t, clock: time.UnixMilli(1_800_000_000_000)}
	q.Machine = New(Config{Self: 1, Load: func(k Key) ([]byte, error) { return []byte(q.names[k.Seq]), nil },
		Claim: func(k Key) (op.Claim, error) { return q.claims[k.Seq], nil }})
	q.Handle(q.clock, LinkUp{Link: 1, Neighbour: 2, Profile: bearer.Profile{Name: "beidou", Rate: 1000, Packet: 78,
		Period: time.Minute, Bundles: true, Lowest: lowest}})
	return q
}

func (q *cardQueue) key(name string) Key {
	return Key{Dest: 2, Kind: op.OpLetter, Author: 1, Seq: uint64(slices.Index(q.names, name))}
}

func (q *cardQueue) offer(name string, p fusion.Precedence, c op.Claim) {
	c.For = cmp.Or(c.For, tree.SetOf(2))
	q.names, q.claims = append(q.names, name), append(q.claims, c)
	q.Handle(q.clock, Offer{Letter{Key: q.key(name), Precedence: p, Size: 120}})
}

// wantSent lets the link send all that it will now, and has that acknowledged.
func (q *cardQueue) wantSent(want string) {
	q.t.Helper()
	var sent []string
	for out := q.Handle(q.clock, Room{Link: 1}); len(out) > 0; out = q.Handle(q.clock, Room{Link: 1}) {
		b := out[0].(Send).Bundle
		sent = append(sent, string(b.Data))
		q.Handle(q.clock, Left{Link: 1, Transfer: b.Transfer})
		q.Handle(q.clock, Withdraw{q.key(string(b.Data))})
	}
	q.Handle(q.clock, Room{Link: 1, Full: levels})
	if got := strings.Join(sent, " "); got != want {
		q.t.Errorf("sent %q, want %q", got, want)
	}
}

func (q *cardQueue) wantHeld(name, reason string) {
	q.t.Helper()
	if d, _ := q.Explain(q.key(name)); !strings.Contains(d.String(), reason) {
		q.t.Errorf("%s: %v", name, d)
	}
}

func TestAThinLinkServesTheClassesInOrder(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("members", fusion.FlashOverride, op.Claim{Class: op.Later})
	q.offer("position", fusion.Flash, op.Claim{Class: op.State})
	q.offer("tally", fusion.Immediate, op.Claim{Class: op.Sum})
	q.offer("chat", fusion.Routine, op.Claim{Class: op.Words})
	q.offer("order", fusion.FlashOverride, op.Claim{Class: op.Words})
	q.offer("plea", fusion.Routine, op.Claim{Class: op.Help})
	if d, _ := q.Expect(q.key("chat")); d.Chosen[0].Place != 3 || d.Chosen[0].Expected.Round(time.Minute) != 2*time.Minute {
		t.Errorf("%+v", d)
	}
	q.wantSent("plea order chat tally position")
	q.wantHeld("members", "waits for a fast link")
	if waiting := q.Waiting(2); waiting != [levels]Queue{fusion.Routine: {1, 120}} {
		t.Errorf("something urgent seems to wait: %v", waiting)
	}
}

func TestAPleaAndItsSendersNameIgnoreLowest(t *testing.T) {
	q := newCardQueue(t, fusion.FlashOverride)
	q.offer("name", fusion.Routine, op.Claim{Class: op.Later, Defines: "unit"})
	q.offer("chat", fusion.Routine, op.Claim{Class: op.Words, Needs: []string{"unit"}})
	q.wantSent("")
	q.offer("plea", fusion.Routine, op.Claim{Class: op.Help, Needs: []string{"unit"}})
	q.wantSent("plea name")
	q.wantHeld("chat", `"lowest"`)
}

func TestANewCallForHelpGoesBeforeNewsOfAnOlderOne(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("a", fusion.Flash, op.Claim{Class: op.Help, Subject: "a"})
	q.wantSent("a")
	q.offer("a-again", fusion.Flash, op.Claim{Class: op.Help, Subject: "a"})
	q.offer("b", fusion.Flash, op.Claim{Class: op.Help, Subject: "b"})
	q.Handle(q.clock, GiveUp{q.key("b")})
	q.offer("b-replaced", fusion.Flash, op.Claim{Class: op.Help, Subject: "b"})
	q.wantSent("b-replaced a-again")
}

func TestOneSenderCannotFillAThinLink(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	for _, name := range []string{"1", "2", "3", "4", "5", "6"} {
		q.offer(name, fusion.Routine, op.Claim{Class: op.Help, Chat: true, Subject: name, Sender: 10001})
	}
	q.offer("plea", fusion.Routine, op.Claim{Class: op.Help, Sender: 10002})
	q.offer("chat", fusion.Routine, op.Claim{Class: op.Words, Sender: 10003})
	q.wantSent("plea 1 2 3 4 chat 5 6")
}

func TestACallersFurtherTextsStayUrgentAndHoldUpNoOrder(t *testing.T) {
	for _, c := range []op.Claim{{Class: op.Help, Sender: 10001}, {Class: op.Words, Vital: true, Sender: 10001}} {
		q := newCardQueue(t, fusion.Routine)
		q.offer("report", fusion.Immediate, op.Claim{Class: op.Words, Sender: 10003})
		for _, c.Subject = range []string{"1", "2", "3", "4", "5"} {
			q.offer(c.Subject, fusion.Routine, c)
		}
		q.offer("order", fusion.Flash, op.Claim{Class: op.Words, Leads: true, Sender: 10004})
		if c.Vital {
			q.wantSent("order 1 2 3 4 5 report")
		} else {
			q.wantSent("1 2 3 order 4 5 report")
		}
	}
}

func TestAnOrderPassesTheWarningsOfItsPrecedence(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("warning", fusion.Flash, op.Claim{Class: op.Words})
	q.offer("order", fusion.Flash, op.Claim{Class: op.Words, Leads: true, Sender: 10001})
	q.offer("call-off", fusion.Flash, op.Claim{Class: op.Words, Leads: true, Sender: 10001})
	q.offer("sos", fusion.Flash, op.Claim{Class: op.Help})
	q.wantSent("sos order call-off warning")
}

func TestASumPausesAndBlocksNothing(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("10", fusion.Priority, op.Claim{Class: op.Sum, Subject: "tally"})
	q.wantSent("10")
	q.offer("20", fusion.Priority, op.Claim{Class: op.Sum, Subject: "tally"})
	q.offer("position", fusion.Routine, op.Claim{Class: op.State})
	q.wantSent("position")
	q.clock = q.clock.Add(10 * time.Minute)
	q.wantSent("20")
}

func TestANeededDefinitionCrossesWheneverItComes(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("before-the-restart", fusion.Immediate, op.Claim{Class: op.Later, Defines: "other", Written: 1})
	q.offer("text", fusion.Flash, op.Claim{Class: op.Words, Needs: []string{"group"}})
	q.offer("group", fusion.Immediate, op.Claim{Class: op.Later, Defines: "group"})
	q.Handle(q.clock, Withdraw{q.key("text")})
	q.Handle(q.clock, GiveUp{q.key("group")})
	q.offer("renamed", fusion.Immediate, op.Claim{Class: op.Later, Defines: "group"})
	q.wantSent("renamed before-the-restart")
	q.offer("unneeded", fusion.Immediate, op.Claim{Class: op.Later, Defines: "group"})
	q.offer("withdrawn", fusion.Flash, op.Claim{Class: op.Words, Needs: []string{"group"}})
	q.Handle(q.clock, GiveUp{q.key("withdrawn")})
	q.wantSent("")
}

func TestALetterPullsTheNewestDefinitionForItsOwnSites(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("outdated", fusion.Flash, op.Claim{Class: op.Later, Defines: "unit"})
	q.offer("for-the-county", fusion.Flash, op.Claim{Class: op.Later, Defines: "unit"})
	q.offer("for-the-city", fusion.Flash, op.Claim{Class: op.Later, Defines: "unit", For: tree.SetOf(3)})
	q.offer("sos", fusion.Flash, op.Claim{Class: op.Help, Needs: []string{"unit"}})
	q.wantSent("sos for-the-county")
}

func TestAPleaRepeatsItsSendersUnacknowledgedName(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.offer("name", fusion.Routine, op.Claim{Class: op.State, Defines: "unit"})
	lost := q.Handle(q.clock, Room{Link: 1})[0].(Send)
	q.Handle(q.clock, Left{Link: 1, Transfer: lost.Bundle.Transfer})
	q.offer("plea", fusion.Routine, op.Claim{Class: op.Help, Needs: []string{"unit"}})
	q.wantSent("plea name")
}

func TestAStationThatStopsAnsweringIsNotReachable(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	modem := q.link(1)
	modem.profile.Period, modem.heardAt = 0, q.clock
	q.offer("flash", fusion.Flash, op.Claim{Class: op.Words})
	q.Handle(q.clock, Room{Link: 1})
	before := q.Links()[0].Ready
	if q.Handle(q.clock.Add(2*time.Minute), Tick{}); !before || q.Links()[0].Ready || !q.Links()[0].Unanswered {
		t.Errorf("ready before: %v, after two silent minutes: %v", before, q.Links()[0].Ready)
	}
}

func TestAParcelGoesOnceItsWayIsNoLongerAGuess(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	q.Handle(q.clock, Routes{Tree: tree.Routes{Guessed: tree.SetOf(3)}})
	q.offer("text", fusion.Routine, op.Claim{Class: op.Later, Routed: true, For: tree.SetOf(3), Sender: 10001})
	q.wantSent("")
	q.claims[0].Class = op.Words
	q.Handle(q.clock, Routes{})
	q.wantSent("text")
}

func TestUnpluggingACardIsNoSignOfTheNeighbour(t *testing.T) {
	q := newCardQueue(t, fusion.Routine)
	if q.Handle(q.clock, LinkDown{Link: 1}); !q.lastHeard[2].IsZero() {
		t.Errorf("it counts as heard at %v", q.lastHeard[2])
	}
}

func TestACountIsSoonSentAgainAndThenLessOften(t *testing.T) {
	b, now, count := newBudget(), time.UnixMilli(0), topic{2, "order"}
	for i, want := range []time.Duration{2, 4, 8, 8} {
		b.forget(now)
		b.sumLeft(count, now, 8*time.Minute)
		if got := b.sums[count].next.Sub(now); got != want*time.Minute {
			t.Errorf("pause %d is %v", i, got)
		}
		now = b.sums[count].next.Add(time.Minute)
	}
}
