package order_test

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// nodes are two nodes of a site with one conversation, and a record that may lack a quorum.
type nodes struct {
	site
	givers    map[string]*order.Giver
	stop      map[string]func()
	written   map[fusion.ID]int // messages by ID
	recordErr error
	writeErr  error
	partners  []state.RollEntry
	deadNode  string
	events    []talk.FloorEvent
}

func (n *nodes) record(ctx context.Context, r state.RollCall, first bool) error {
	n.mu.Lock()
	err := n.recordErr
	if _, exists := n.lists[r.ID]; err == nil && first && exists {
		n.mu.Unlock()
		return nil // the same command
	}
	if old := n.lists[r.ID]; err == nil && old.End != 0 {
		err = fusion.E(fusion.Conflict, "roll_call_over", "it has ended")
	}
	n.mu.Unlock()
	if err != nil {
		return err
	}
	return n.site.record(ctx, r, first)
}

func (n *nodes) start(t *testing.T, name string) {
	g := order.New(order.Config{Node: name}, order.Deps{
		Talks: n.exchange, NewID: n.newID, Now: time.Now, Log: slog.New(slog.DiscardHandler), Record: n.record,
		Joined: func(g fusion.Number) []fusion.Number { return []fusion.Number{g} },
		Members: func(fusion.Number) []fusion.Number {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.joined
		},
		Partners: func([]fusion.Number, string, time.Time) []state.RollEntry {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.partners
		},
		AtPage: func(unit fusion.Number) bool { return unit == atPage },
		Write: func(_ context.Context, id fusion.ID, _ switchboard.User, _ []fusion.Number, _ state.RollCall) error {
			n.mu.Lock()
			defer n.mu.Unlock()
			if n.writeErr != nil {
				return n.writeErr
			}
			n.written[id]++
			return nil
		},
		Find: func(id fusion.ID) (state.RollCall, bool, error) { return n.list(id), !n.list(id).ID.IsZero(), nil },
		Orphan: func(node string) bool {
			n.mu.Lock()
			defer n.mu.Unlock()
			return node == n.deadNode
		},
		Past: func() (all []state.RollCall, _ error) {
			n.mu.Lock()
			defer n.mu.Unlock()
			for _, r := range n.lists {
				all = append(all, r)
			}
			return all, nil
		},
	})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = g.Run(ctx) })
	synctest.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.givers[name], n.stop[name] = g, func() { cancel(); running.Wait() }
}

func newNodes(t *testing.T) *nodes {
	n := &nodes{site: site{lists: make(map[fusion.ID]state.RollCall)}, givers: make(map[string]*order.Giver), stop: make(map[string]func()), written: make(map[fusion.ID]int)}
	sw := voice.New(voice.Config{}, voice.Deps{})
	t.Cleanup(sw.Close)
	n.exchange = talk.New(talk.Deps{Switch: sw, Recorder: nopRecorder{}, NewID: n.newID,
		Log: slog.New(slog.DiscardHandler), Exercise: func() string { return "" },
		Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Note: func(e talk.FloorEvent) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.events = append(n.events, e)
			for _, g := range n.givers {
				g.Pressed(e)
			}
		}})
	n.start(t, "a")
	n.start(t, "b")
	return n
}

func (n *nodes) close() {
	for _, stop := range n.stop {
		stop()
	}
	n.exchange.Close()
}

func (l *leg) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.heard
}

var chief = switchboard.User{Name: "chief", Unit: 10001}

// Without a quorum, the record can't tell the other node about the order.
func TestAnOrderAskedForAgainAtAnotherNodeSoundsOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		n.recordErr = errors.New("no quorum")
		phone, _ := n.join(t, group, talk.JoinOptions{}, 10002)
		id := fusion.ID{7}
		for i, node := range []string{"a", "b", "b"} {
			if _, err := n.givers[node].Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
				t.Fatal(err)
			}
			time.Sleep([]time.Duration{time.Second, 5 * time.Second, 5 * time.Second}[i])
		}
		if got := phone.count(); got != 150 {
			t.Errorf("the telephone hears %d packets of 150", got)
		}
		n.mu.Lock()
		n.recordErr = nil
		n.mu.Unlock()
		time.Sleep(5 * time.Second)
		if r := n.list(id); r.Order != "撤离" || r.Unheard || len(n.written) != 1 || r.Message.IsZero() {
			t.Errorf("%+v; %d messages", r, len(n.written))
		}
		err := n.givers["b"].Stop(id)
		synctest.Wait()
		if err != nil || n.list(id).Cause != state.RollStopped {
			t.Errorf("ended at the other node: %+v, %v", n.list(id), err)
		}
	})
}

// Reminders sound every half minute, for each order and group, so there are far more of them than of signals.
func TestRemindersDoNotMakeAnOrderSoundAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		n.recordErr = errors.New("no quorum")
		phone, _ := n.join(t, group, talk.JoinOptions{Via: "phone"}, 10002)
		id := fusion.ID{7}
		if _, err := n.givers["a"].Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		n.mu.Lock()
		n.events = nil
		n.mu.Unlock()
		time.Sleep(30 * time.Second)
		n.mu.Lock()
		reminder := n.events
		n.mu.Unlock()
		if len(reminder) < 2 {
			t.Fatalf("no reminder: %+v", reminder)
		}
		for i := range 1100 {
			for _, e := range reminder {
				e.Burst = fusion.ID{8, byte(i >> 8), byte(i)}
				n.givers["b"].Pressed(e)
			}
			synctest.Wait()
		}
		before := phone.count()
		if _, err := n.givers["b"].Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if got := phone.count() - before; got != 0 {
			t.Errorf("the telephone hears %d packets again", got)
		}
	})
}

// The list includes presses from before another node has noticed the failure.
func TestTheListOfAnOrderGoesOnWhenItsNodeDies(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		_, phoneSeat := n.join(t, group, talk.JoinOptions{}, 10002)
		n.join(t, group, talk.JoinOptions{}, 10003)
		id := fusion.ID{7}
		if _, err := n.givers["a"].Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(4 * time.Second)
		n.stop["a"]()
		phoneSeat.Request(talk.Request{ID: n.newID(), Ordinary: true})
		time.Sleep(2 * time.Second)
		n.mu.Lock()
		n.deadNode = "a"
		n.mu.Unlock()
		time.Sleep(time.Minute)
		r := n.list(id)
		if err := n.givers["b"].Reached(id, chief, state.RollEntry{Unit: 10003}); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		if e := n.list(id).Called[1]; e.State != state.RollAnswered || e.How != state.RollByWord+"chief" {
			t.Errorf("the entry after Reached: %+v", e)
		}
		if err := n.givers["b"].Reached(id, chief, state.RollEntry{Unit: 10009}); fusion.FaultOf(err) != fusion.NotFound {
			t.Errorf("Reached for a unit that isn't on the list: %v, want NotFound", err)
		}
		if r.Node != "b" || r.Answered() != 1 || r.Called[0].State != state.RollAnswered || r.Called[1].State != state.RollSilent || len(n.written) != 1 {
			t.Errorf("%+v", r)
		}
	})
}

// The order is requested again at another node.
func TestASignalThatBrokeOffSoundsAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		phone, _ := n.join(t, group, talk.JoinOptions{}, 10002)
		g := n.givers["b"]
		// The other node dies after its signal began, so no end is heard.
		id := fusion.ID{7}
		g.Pressed(talk.FloorEvent{Talk: fusion.GroupTalk(group), Kind: string(talk.Granted), Name: "撤离信号", Burst: order.SignalOf(id)})
		synctest.Wait()
		if _, err := g.Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if got := phone.count(); got != 150 {
			t.Errorf("the telephone hears %d packets of 150", got)
		}
	})
}

func TestAnOrderThatIsEndedWithoutAQuorumStillGetsItsMessage(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		n.join(t, group, talk.JoinOptions{}, 10002)
		refuseFor10s := func(err error) {
			n.mu.Lock()
			n.recordErr, n.writeErr = err, err
			n.mu.Unlock()
			time.Sleep(10 * time.Second)
		}
		noQuorum := fusion.E(fusion.CutOff, "no_quorum", "no quorum")
		refuseFor10s(noQuorum)
		giver, id := n.givers["a"], fusion.ID{1}
		if _, err := giver.Give(t.Context(), id, switchboard.User{}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		if err := giver.Stop(id); err != nil {
			t.Fatal(err)
		}
		refuseFor10s(noQuorum)
		refuseFor10s(nil)
		if r := n.list(id); r.End == 0 || r.Message.IsZero() {
			t.Errorf("%+v", r)
		}
	})
}

func TestANodeTakesUpItsOwnListWhenItHasCaughtUp(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNodes(t)
		defer n.close()
		r := state.RollCall{ID: n.newID(), Group: 10900, Lines: 1, Node: "a", Start: state.MillisOf(time.Now()), Order: "撤离",
			Called: []state.RollEntry{{Unit: 10002, State: state.RollWaiting}}}
		if err := n.record(t.Context(), r, true); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Minute)
		if got := n.list(r.ID).Called[0].State; got != state.RollSilent {
			t.Errorf("nobody keeps the list: the person is %s", got)
		}
	})
}
