package order_test

import (
	"context"
	"errors"
	"log/slog"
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

// busyTalk is a conversation in which nobody gets the floor.
type busyTalk struct{ talk.Seat }

func (busyTalk) Join(context.Context, fusion.Talk, talk.Leg, talk.JoinOptions) (talk.Seat, error) {
	return busyTalk{}, nil
}
func (busyTalk) State(fusion.Talk) (talk.State, bool) {
	return talk.State{Seats: []talk.SeatState{{Unit: 10002}}}, true
}
func (busyTalk) Request(talk.Request) {}
func (busyTalk) Leave()               {}

// If signal and message both fail, the list must say so: the dispatcher then has to give the order by voice.
func TestAnOrderThatNobodyHearsSaysSo(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := &site{lists: make(map[fusion.ID]state.RollCall)}
		g := order.New(order.Config{Node: "a"}, order.Deps{
			Talks: busyTalk{}, NewID: s.newID, Now: time.Now, Log: slog.New(slog.DiscardHandler), Record: s.record, Past: func() ([]state.RollCall, error) { return nil, nil },
			Find: func(fusion.ID) (state.RollCall, bool, error) {
				return state.RollCall{}, false, errors.New("the disk is full")
			},
			Joined:  func(n fusion.Number) []fusion.Number { return []fusion.Number{n} },
			Members: func(fusion.Number) []fusion.Number { return nil },
			Write: func(context.Context, fusion.ID, switchboard.User, []fusion.Number, state.RollCall) error {
				return errors.New("no quorum")
			},
		})
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { _ = g.Run(ctx); close(done) }()
		synctest.Wait()
		if _, err := g.Give(ctx, fusion.ID{7}, switchboard.User{Name: "chief", Unit: 10001}, []fusion.Number{group}, "撤离"); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if r := s.list(fusion.ID{7}); !r.Unheard || !r.Unwritten {
			t.Errorf("%+v", r)
		}
		stop()
		<-done
	})
}
