package order_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAnOrderIsStoredWhileTheNodeWaitsForALeader(t *testing.T) {
	for _, stops := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			s := &site{lists: make(map[fusion.ID]state.RollCall), storeTakes: 2 * time.Second}
			sw := voice.New(voice.Config{}, voice.Deps{})
			defer sw.Close()
			s.exchange = talk.New(talk.Deps{Switch: sw, Recorder: nopRecorder{}, NewID: s.newID,
				Log: slog.New(slog.DiscardHandler), Exercise: func() string { return "" },
				Groups: func(fusion.Number) (talk.GroupConfig, bool) {
					return talk.GroupConfig{Prec: fusion.Routine}, true
				},
				Note: func(talk.FloorEvent) {}})
			defer s.exchange.Close()
			stop, id := s.run(t), fusion.ID{7}
			defer stop()
			chief := switchboard.User{Name: "chief", Unit: 10001}
			if _, err := s.giver.Give(t.Context(), id, chief, []fusion.Number{group}, "撤离"); err != nil {
				t.Fatal(err)
			}
			if stops {
				time.AfterFunc(time.Second, stop)
			}
			if !s.giver.Recorded(t.Context(), id) || s.list(id).Order != "撤离" {
				t.Errorf("the node stops: %t; the order is answered, and the disk has %+v", stops, s.list(id))
			}
		})
	}
}
