package switchboard_test

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// step is one event at the switchboard. Its numbers are taken modulo the number of choices.
type step struct {
	Do      string
	A, B, C int
}

func steps() *rapid.Generator[step] {
	return rapid.Custom(func(t *rapid.T) step {
		return step{
			Do: rapid.SampledFrom([]string{"outside", "outside", "extension", "place", "answer", "answer", "pickup", "hang", "hold", "resume", "admit", "dismiss",
				"handon", "handon", "taken", "taken", "early", "gone", "gone", "refused", "held", "refer", "join", "takeover", "wait", "wait", "away", "back", "group", "revoke", "settle"}).Draw(t, "do"),
			A: rapid.IntRange(0, 9).Draw(t, "a"), B: rapid.IntRange(0, 9).Draw(t, "b"), C: rapid.IntRange(0, 9).Draw(t, "c"),
		}
	})
}

// simulation is a switchboard with every line that it ever had.
type simulation struct {
	*site
	t          *testing.T
	lines      []*line
	lastStatus map[fusion.ID]switchboard.Status // as the watchers were told
	ended      map[fusion.ID]int
	failure    error
}

func TestWhateverHappensNoCallLineSeatOrPlaceIsLeft(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		list := rapid.SliceOfN(steps(), 5, 80).Draw(rt, "steps")
		var failure error
		bubble.Test(t, func(t *testing.T) { failure = simulate(t, list) })
		if failure != nil {
			rt.Fatal(failure)
		}
	})
}

func simulate(t *testing.T, list []step) error {
	sim := &simulation{site: newSite(t), t: t, lastStatus: make(map[fusion.ID]switchboard.Status), ended: make(map[fusion.ID]int)}
	sim.phones = []fusion.Number{phoneB}
	defer sim.board.Subscribe(func(c switchboard.Call) {
		sim.mu.Lock()
		defer sim.mu.Unlock()
		sim.lastStatus[c.ID] = c.Status
		if c.Status == switchboard.StatusEnded {
			sim.ended[c.ID]++
		}
	})()
	for i, s := range list {
		sim.do(s)
		if s.C > 3 { // otherwise the next event happens at the same moment
			sim.checkInvariants()
		}
		if sim.failure != nil {
			return fmt.Errorf("step %d, %+v: %w", i, s, sim.failure)
		}
	}
	return sim.close()
}

func (sim *simulation) do(s step) {
	switch s.Do {
	case "outside":
		sim.incomingCall(switchboard.Caller{Digits: "13800000000", Name: "李", Trunk: "pstn"}, "110")
	case "extension":
		digits := []string{"0001", "0002", "0802", "0803", "0901", "0101", "913800000000", "77", "120", "119"}[s.A]
		sim.incomingCall(switchboard.Caller{Unit: phoneA}, digits)
	case "place":
		p := []switchboard.CallRequest{{To: phoneB}, {To: clerk, Floor: true}, {Digits: "120", Trunk: "pstn"}, {Digits: "120", Trunk: "pstn", Group: group}, {To: desk1}}[s.A%5]
		_, _ = sim.board.Place(sim.user(s.B), p)
	case "wait":
		time.Sleep(time.Duration(s.A*s.B) * time.Second)
	case "away", "back":
		sim.dispatcherOffline.Store(s.Do == "away")
	case "group":
		sim.board.CloseGroup(group)
	case "revoke":
		sim.board.Revoke(phoneA, []fusion.Number{0, group}[s.A%2])
	case "settle":
		synctest.Wait()
	default:
		sim.onCall(s)
		sim.onLine(s)
	}
}

func (sim *simulation) user(n int) switchboard.User {
	return []switchboard.User{dispatcher, {Name: "li", Unit: clerk, Position: desk2}}[n%2]
}

func (sim *simulation) incomingCall(from switchboard.Caller, digits string) {
	n := &line{id: sim.newID(), caller: from, board: sim.board, failAnswer: len(sim.lines)%7 == 3} // every seventh caller
	sim.lines = append(sim.lines, n)
	sim.board.Incoming(n, digits)
}

func (sim *simulation) onCall(s step) {
	calls := sim.board.Calls()
	if len(calls) == 0 {
		return
	}
	id := calls[s.A%len(calls)].ID
	switch s.Do {
	case "answer":
		_, _ = sim.board.Answer(id, sim.user(s.B))
	case "pickup":
		_, _ = sim.board.PickUp(id, sim.user(s.B))
	case "hang":
		_ = sim.board.Hang(id, sim.user(s.B))
	case "hold":
		_ = sim.board.Hold(id)
	case "resume":
		_ = sim.board.Resume(id)
	case "admit":
		_ = sim.board.Admit(id, sim.user(s.B), group)
	case "dismiss":
		if s.C%2 == 0 || sim.board.Return(id, dispatcher) != nil {
			_ = sim.board.Dismiss(id)
		}
	case "handon":
		_ = sim.board.HandOn(id, sim.user(s.B), []switchboard.TransferTo{{Number: phoneB}, {Number: desk2}, {Number: clerk}, {Digits: "119", Trunk: "pstn"}}[s.C%4])
	}
}

func (sim *simulation) onLine(s step) {
	sim.mu.Lock()
	all := append(append([]*line(nil), sim.lines...), sim.dialed...)
	sim.mu.Unlock()
	if len(all) == 0 {
		return
	}
	n := all[len(all)-1-s.A%len(all)]
	switch s.Do {
	case "taken":
		sim.board.Answered(n, false)
	case "early":
		sim.board.Answered(n, true)
	case "gone":
		n.Hang(switchboard.Normal)
	case "refused":
		n.forwardTo = []string{"0801", "0802", "0803", "0901", "0001", "912345", ""}[s.C%7]
		n.Hang([]switchboard.Cause{switchboard.BusyHere, switchboard.Refused, switchboard.NoAnswer, switchboard.Forwarded}[s.B%4])
	case "held":
		sim.board.Held(n, s.B%2 == 0)
	case "refer":
		sim.board.Transfer(n, []string{"0802", "0901", "0001", "0803"}[s.B%4])
	case "join":
		sim.board.Join(n, all[s.B%len(all)])
	case "takeover":
		replacement := &line{id: sim.newID(), caller: n.caller, board: sim.board, failAnswer: s.C == 0}
		sim.lines = append(sim.lines, replacement)
		sim.board.TakeOver(replacement, n)
	}
}

// checkInvariants checks the invariants once everything has settled.
func (sim *simulation) checkInvariants() {
	synctest.Wait()
	calls := sim.board.Calls()
	live := make(map[fusion.ID]bool)
	for _, c := range calls {
		live[c.ID] = true
		if c.Status == switchboard.StatusEnded {
			sim.failure = errors.New("an ended call is live")
		}
	}
	sim.mu.Lock()
	defer sim.mu.Unlock()
	for _, c := range calls {
		// Watchers haven't heard of a new call yet while its line is being answered.
		if sim.lastStatus[c.ID] != c.Status && !(sim.lastStatus[c.ID] == "" && c.Status == switchboard.StatusRinging) {
			sim.failure = fmt.Errorf("the watchers were told %q of a call that is %q", sim.lastStatus[c.ID], c.Status)
		}
	}
	for id, status := range sim.lastStatus {
		if status != switchboard.StatusEnded && !live[id] {
			sim.failure = fmt.Errorf("a call is gone and was shown last as %q", status)
		}
	}
	for id, n := range sim.ended {
		if n != 1 {
			sim.failure = fmt.Errorf("call %s ended %d times", id, n)
		}
	}
	sim.checkLeakedLines(len(calls))
}

// checkLeakedLines looks for lines that nobody serves and nobody has hung up.
func (sim *simulation) checkLeakedLines(calls int) {
	n := 0
	for _, x := range append(append([]*line(nil), sim.lines...), sim.dialed...) {
		x.mu.Lock()
		if x.hangUpCause == "" && !x.failAnswer {
			n++
		}
		x.mu.Unlock()
	}
	if calls == 0 && n > 0 {
		sim.failure = fmt.Errorf("%d lines are left without a call", n)
	}
}

// close ends everything and looks for leftovers.
func (sim *simulation) close() error {
	sim.board.Close()
	sim.checkInvariants()
	if sim.failure != nil {
		return fmt.Errorf("after the end: %w", sim.failure)
	}
	sim.talks.mu.Lock()
	defer sim.talks.mu.Unlock()
	for k, n := range sim.talks.seats {
		if n != 0 {
			return fmt.Errorf("%d seats left in %s", n, k)
		}
		if k.Group == 0 && !sim.talks.closed[k] {
			return fmt.Errorf("conversation %s stays open", k)
		}
	}
	sim.mu.Lock()
	defer sim.mu.Unlock()
	seen := make(map[fusion.ID]bool)
	for _, r := range sim.log {
		if seen[r.ID] || r.Result == "" || r.Result == "answered" && r.Answered == state.Millis(0) {
			return fmt.Errorf("record %+v", r)
		}
		seen[r.ID] = true
	}
	if len(sim.log) != len(sim.ended) {
		return fmt.Errorf("%d calls ended, %d recorded", len(sim.ended), len(sim.log))
	}
	if n := sim.board.Outgoing(); n != 0 {
		return fmt.Errorf("%d outgoing calls are still counted", n)
	}
	return nil
}
