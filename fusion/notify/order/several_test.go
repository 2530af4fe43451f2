package order_test

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const unknownGroup fusion.Number = 10199

// recordingTalks records the conversations in which the signal sounds.
type recordingTalks struct {
	busyTalk
	mu     sync.Mutex
	joined []fusion.Number
}

func (j *recordingTalks) Join(_ context.Context, t fusion.Talk, _ talk.Leg, _ talk.JoinOptions) (talk.Seat, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if t.Group == unknownGroup {
		return nil, fusion.E(fusion.NotFound, "group_unknown", "")
	}
	j.joined = append(j.joined, t.Group)
	return busyTalk{}, nil
}

func TestAnOrderToSeveralGroupsHasOneList(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, talks := &site{lists: make(map[fusion.ID]state.RollCall)}, &recordingTalks{}
		var written []fusion.Number
		const third fusion.Number = 10102
		g := order.New(order.Config{Node: "a"}, order.Deps{
			Talks: talks, NewID: s.newID, Now: time.Now, Log: slog.New(slog.DiscardHandler), Record: s.record,
			Past: func() ([]state.RollCall, error) { return nil, nil },
			Find: func(id fusion.ID) (state.RollCall, bool, error) { return s.list(id), !s.list(id).ID.IsZero(), nil },
			Joined: func(n fusion.Number) []fusion.Number {
				if n == third {
					return []fusion.Number{n}
				}
				return []fusion.Number{group, patched}
			},
			Members: func(n fusion.Number) []fusion.Number {
				return map[fusion.Number][]fusion.Number{group: {10002, 10003}, patched: {10003}, third: {10003, 10004}}[n]
			},
			Write: func(_ context.Context, _ fusion.ID, _ switchboard.User, groups []fusion.Number, _ state.RollCall) error {
				written = groups
				return nil
			},
		})
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = g.Run(ctx) })
		synctest.Wait()
		chief := switchboard.User{Name: "chief", Unit: 10001}
		if _, err := g.Give(ctx, fusion.ID{6}, chief, []fusion.Number{group, unknownGroup},
			"撤离"); fusion.FaultOf(err) != fusion.NotFound {
			t.Errorf("an unknown group among them: %v", err)
		}
		talks.joined = nil
		to := []fusion.Number{group, patched, third}
		if _, err := g.Give(ctx, fusion.ID{7}, chief, to, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		for _, u := range []fusion.Number{10002, 10003, 10004} {
			g.Signed(state.Receipt{Message: s.list(fusion.ID{7}).Message, Recipient: u, State: state.Signed})
		}
		synctest.Wait()
		r := s.list(fusion.ID{7})
		if !slices.Equal(talks.joined, []fusion.Number{group, third}) || !slices.Equal(written, to) || !slices.Equal(r.To(), to) {
			t.Errorf("signal in %v, message to %v, list for %v", talks.joined, written, r.To())
		}
		if len(r.Called) != 3 || r.Answered() != 3 {
			t.Errorf("%+v", r.Called)
		}
		stop()
		running.Wait()
	})
}
