package order_test

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAPressConfirmsAnotherSitesOrderOnlyIfItsSignalWasHeardHere(t *testing.T) {
	for _, heard := range []bool{true, false} {
		bubble.Test(t, func(t *testing.T) {
			s := &site{lists: make(map[fusion.ID]state.RollCall)}
			sw := voice.New(voice.Config{}, voice.Deps{})
			defer sw.Close()
			s.exchange = talk.New(talk.Deps{Switch: sw, Recorder: nopRecorder{}, NewID: s.newID, Log: slog.New(slog.DiscardHandler),
				Exercise: func() string { return "" },
				Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
				Note:     func(e talk.FloorEvent) { s.giver.Pressed(e) }})
			defer s.exchange.Close()
			defer s.run(t)()
			_, phoneSeat := s.join(t, group, talk.JoinOptions{Name: "电话"}, 10002)
			s.join(t, group, talk.JoinOptions{Name: "一队电台", Net: "dmr/1"}, 0)
			id, start := fusion.ID{7}, state.Millis(time.Now().UnixMilli())
			if heard {
				link, err := s.exchange.JoinSite(t.Context(), group, 2, "县", &siteLeg{})
				if err != nil {
					t.Fatal(err)
				}
				link.Meet(talk.Speaker{Burst: id.Derive("signal"), Name: "撤离信号", Precedence: fusion.FlashOverride})
				time.Sleep(time.Second)
				link.LeaveFor(0)
			}
			phoneSeat.Request(talk.Request{ID: s.newID(), Ordinary: true})
			phoneSeat.Release()
			var members []state.RollEntry
			for _, unit := range []fusion.Number{10002, 10001, 10004, 10005} {
				members = append(members, state.RollEntry{Unit: unit, State: state.RollWaiting, Absent: true})
			}
			_ = s.record(t.Context(), state.RollCall{ID: id, Site: 2, Group: group, Start: start, Order: "撤离",
				Message: state.OrderMessageID(id), Called: members}, true)
			time.Sleep(5 * time.Second)
			synctest.Wait()
			r := s.list(id)
			// If the signal was heard, the telephone is present and has confirmed, and the radio net is added.
			netAdded := len(r.Called) == len(members)+1
			if r.Node != "a" || (r.Answered() == 1) != heard || r.Called[0].Absent == heard || netAdded != heard {
				t.Errorf("heard %v: %+v", heard, r)
			}
		})
	}
}

// siteLeg is the link to the site that gives the order.
type siteLeg struct{ leg }

func (*siteLeg) OnAir(voice.Info, string) {}
