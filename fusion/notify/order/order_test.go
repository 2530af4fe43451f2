package order_test

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const group, patched fusion.Number = 10100, 10101

// leg counts the packets that it hears.
type leg struct {
	unit  fusion.Number
	mu    sync.Mutex
	heard int
	first time.Time
}

func (l *leg) Unit() fusion.Number          { return l.unit }
func (l *leg) Format() codec.Params         { return codec.Params{ID: codec.Opus} }
func (l *leg) SingleStream() bool           { return false }
func (l *leg) Outlet() voice.Outlet         { return l }
func (l *leg) Indicate(talk.Indication)     {}
func (l *leg) Begin(voice.Info) (int, bool) { return 1, true }
func (l *leg) End(voice.Info, int)          {}
func (l *leg) Deliver(*voice.Packet, []voice.Target) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.heard++; l.heard == 1 {
		l.first = time.Now()
	}
}

type nopRecorder struct{}

func (nopRecorder) Begin(talk.BurstInfo) talk.Recording { return nopRecorder{} }
func (nopRecorder) Packet(*voice.Packet)                {}
func (nopRecorder) End(string, time.Time)               {}

// site is a node with its conversations, and the latest state of each list.
type site struct {
	exchange *talk.Exchange
	giver    *order.Giver
	mu       sync.Mutex
	ids      byte
	lists    map[fusion.ID]state.RollCall
	exercise string
	joined   []fusion.Number // further members of the group
	radios   []state.RollEntry

	storeTakes time.Duration
	announcer  announcer
}

func (s *site) newID() fusion.ID {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ids++
	return fusion.ID{9, s.ids}
}

func (s *site) list(id fusion.ID) state.RollCall {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.lists[id]
}

func (s *site) record(ctx context.Context, r state.RollCall, first bool) error {
	if s.storeTakes > 0 && !jobs.Pause(ctx, s.storeTakes) {
		return ctx.Err()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !first {
		r.Exercise = s.lists[r.ID].Exercise
	} else if r.Site == 0 {
		r.Exercise = s.exercise
	}
	s.lists[r.ID] = r
	return nil
}

// run runs a giver until stop is called.
func (s *site) run(t *testing.T) (stop func()) {
	s.giver = order.New(order.Config{Node: "a"}, order.Deps{
		Talks: s.exchange, NewID: s.newID, Now: time.Now, Log: slog.New(slog.DiscardHandler), Record: s.record,
		Joined: func(fusion.Number) []fusion.Number { return []fusion.Number{group, patched} },
		Members: func(n fusion.Number) []fusion.Number {
			s.mu.Lock()
			defer s.mu.Unlock()
			members := append([]fusion.Number{10001, 10002, 10004}, s.joined...)
			return map[fusion.Number][]fusion.Number{group: members, patched: {10004, 10005}}[n]
		},
		Radios:       func([]fusion.Number) []state.RollEntry { return s.radios },
		UnitOf:       func(user string) fusion.Number { return map[string]fusion.Number{"chief": 10001}[user] },
		Orphan:       func(node string) bool { return node == "" },
		Exercise:     s.presentExercise,
		Announcer:    &s.announcer,
		CallOffWords: func(r state.RollCall, _ fusion.Number) string { return notify.CallOffText(r) },
		Write:        func(context.Context, fusion.ID, switchboard.User, []fusion.Number, state.RollCall) error { return nil },
		Find:         func(id fusion.ID) (state.RollCall, bool, error) { return s.list(id), !s.list(id).ID.IsZero(), nil },
		Past: func() (all []state.RollCall, _ error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			for _, r := range s.lists {
				all = append(all, r)
			}
			return all, nil
		},
	})
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = s.giver.Run(ctx) })
	synctest.Wait()
	return func() { cancel(); running.Wait() }
}

func (s *site) join(t *testing.T, in fusion.Number, opt talk.JoinOptions, unit fusion.Number) (*leg, talk.Seat) {
	l := &leg{unit: unit}
	opt.MayTalk = true
	seat, err := s.exchange.Join(t.Context(), fusion.GroupTalk(in), l, opt)
	if err != nil {
		t.Fatal(err)
	}
	return l, seat
}

func TestAnOrderIsHeardAtOnceAndWhoDoesNotConfirmIsListed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := &site{lists: make(map[fusion.ID]state.RollCall)}
		sw := voice.New(voice.Config{}, voice.Deps{})
		defer sw.Close()
		s.exchange = talk.New(talk.Deps{Switch: sw, Recorder: nopRecorder{}, NewID: s.newID,
			Log: slog.New(slog.DiscardHandler), Exercise: func() string { return "" },
			Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
			Note:   func(e talk.FloorEvent) { s.giver.Pressed(e) }})
		defer s.exchange.Close()
		stop := s.run(t)
		_, chief := s.join(t, group, talk.JoinOptions{Name: "指挥长"}, 10001)
		phone, phoneSeat := s.join(t, group, talk.JoinOptions{Name: "电话"}, 10002)
		radio, radioSeat := s.join(t, patched, talk.JoinOptions{Name: "一队电台", Net: "dmr/1"}, 0)
		silent, _ := s.join(t, patched, talk.JoinOptions{Name: "二队电台", Net: "dmr/2"}, 0)
		reader, _ := s.join(t, group, talk.JoinOptions{Name: "值班员"}, 10003)
		if err := s.exchange.Patch(fusion.ID{1}, []fusion.Number{group, patched}); err != nil {
			t.Fatal(err)
		}
		chief.Request(talk.Request{ID: s.newID(), Ordinary: true}) // he is talking when he gives the order
		time.Sleep(time.Second)
		began, id := time.Now(), fusion.ID{7}
		if _, err := s.giver.Give(t.Context(), id, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		for _, l := range []*leg{phone, radio, silent, reader} {
			if l.mu.Lock(); l.heard < 140 || l.first.Sub(began) > 100*time.Millisecond {
				t.Errorf("%v hears %d packets of 150, the first after %v", l.unit, l.heard, l.first.Sub(began))
			}
			l.mu.Unlock()
		}
		if st, _ := s.exchange.State(fusion.GroupTalk(group)); len(st.Alarms) > 0 || !st.Burst.IsZero() {
			t.Errorf("the signal has left an emergency or a burst behind: %+v", st)
		}
		// The telephone and one radio net confirm by a press. Reading the message isn't enough.
		phoneSeat.Request(talk.Request{ID: s.newID(), Ordinary: true})
		radioSeat.Request(talk.Request{ID: s.newID(), Ordinary: true}) // while the telephone has the floor
		s.giver.Signed(state.Receipt{Message: s.list(id).Message, Recipient: 10003, State: state.Read})
		time.Sleep(time.Second)
		_, late := s.join(t, group, talk.JoinOptions{Name: "来迟的"}, 10004)
		late.Request(talk.Request{ID: s.newID(), Ordinary: true}) // he hasn't heard the order
		time.Sleep(time.Second)
		if n := s.list(id).Answered(); n != 2 {
			t.Errorf("%d have confirmed: %+v", n, s.list(id).Called)
		}
		stop()
		stop = s.run(t) // the node restarts
		for _, unit := range []fusion.Number{10003, 10005} {
			s.giver.Signed(state.Receipt{Message: s.list(id).Message, Recipient: unit, State: state.Signed})
		}
		time.Sleep(time.Minute)
		var missing []string
		r := s.list(id)
		for _, e := range r.Called {
			if e.State == state.RollSilent {
				missing = append(missing, cmp.Or(e.Name, e.Unit.String()))
			}
		}
		if !slices.Equal(missing, []string{"二队电台", fusion.Number(10004).String()}) || r.Answered() != 4 || r.End != 0 {
			t.Errorf("after a minute: %+v", r)
		}
		if err := s.giver.Stop(id); err != nil {
			t.Error(err)
		}
		synctest.Wait()
		if r := s.list(id); r.Cause != state.RollStopped {
			t.Errorf("ended: %+v", r)
		}
		// Giving the same order again after its end must not sound.
		phone.mu.Lock()
		heard := phone.heard
		phone.mu.Unlock()
		again, err := s.giver.Give(t.Context(), id, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离")
		if err != nil || again.Cause != state.RollStopped {
			t.Errorf("asked for again: %+v, %v", again, err)
		}
		time.Sleep(5 * time.Second)
		if phone.mu.Lock(); phone.heard != heard {
			t.Error("the repeated order sounded again")
		}
		phone.mu.Unlock()
		stop()
	})
}
