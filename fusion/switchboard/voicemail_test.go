package switchboard_test

import (
	"log/slog"
	"testing"
	"testing/synctest"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// brokenTies lead to every other site, but carry no call.
type brokenTies struct{}

func (brokenTies) Has(s fusion.Site) bool  { return s == 7 }
func (brokenTies) Check(fusion.Site) error { return switchboard.ErrNoWay }
func (brokenTies) Dial(fusion.Number, switchboard.Caller) (switchboard.Line, error) {
	return nil, switchboard.ErrNoWay
}

type recording struct{ packets, sent int }

func (r *recording) Push(*voice.Packet) { r.packets++ }
func (r *recording) Send()              { r.sent++ }

func TestAVoicemailHasItsLineOfTheCallLogFromTheStart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, r := newSite(t), new(recording)
		var begun switchboard.Voicemail
		var logged state.CallRecord
		s.board = switchboard.New(switchboard.Config{}, switchboard.Deps{
			Talks: s.talks, Dialler: s, Directory: s, Fence: s, Log: slog.New(slog.DiscardHandler), NewID: s.newID,
			Ties: brokenTies{}, Record: func(line state.CallRecord) { logged = line },
			Voicemail: func(x switchboard.Voicemail) switchboard.Recording { begun = x; return r },
		})
		defer s.board.Close()
		caller := s.call(switchboard.Caller{Unit: 10201}, "70000")
		if !caller.seated() || caller.tone != switchboard.LeaveMessage {
			t.Fatalf("the caller hears %q, and ends with %q", caller.tone, caller.cause())
		}
		caller.seat.Push(new(voice.Packet))
		s.board.Ended(caller, switchboard.Normal)
		synctest.Wait()
		if *r != (recording{packets: 1, sent: 1}) || begun.Line != logged || logged.To != 70000 {
			t.Errorf("%+v; a crash would log %+v instead of %+v", *r, begun.Line, logged)
		}
	})
}
