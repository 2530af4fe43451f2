package switchboard_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestACallThatATransportRefusesIsMissedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		from := switchboard.Caller{Digits: "13900001231", Trunk: "pstn"}
		s.board.Missed(from, "0902", "codec")
		s.board.Missed(from, "0902", "codec") // by the exchange's second route
		synctest.Wait()
		r := s.records()
		if len(r) != 1 || r[0].Result != "missed" || !r[0].Outside || r[0].FromName != from.Digits || r[0].Position != desk2 {
			t.Fatalf("%+v", r)
		}
		time.Sleep(time.Minute)
		s.board.Missed(from, "0902", "codec")
		synctest.Wait()
		if r := s.records(); len(r) != 2 {
			t.Errorf("after a second call: %+v", r)
		}
	})
}

func TestACallerWhoFindsTheQueueFullIsMissed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		for range 20 { // the default of Config.Queue
			s.call(switchboard.Caller{Digits: "13900000000", Trunk: "pstn"}, "0901")
		}
		l := s.call(switchboard.Caller{Digits: "13900001231", Trunk: "pstn"}, "0901")
		synctest.Wait()
		r := s.records()
		if l.cause() != switchboard.BusyHere || len(r) != 1 || r[0].Result != "missed" || r[0].Position != desk1 {
			t.Errorf("hung up as %q, recorded as %+v", l.cause(), r)
		}
	})
}

func TestACallerWhoFindsTheSwitchboardFullIsMissed(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		for range 500 { // the default of Config.Calls
			s.call(switchboard.Caller{Unit: phoneA}, "0001")
		}
		l := s.call(switchboard.Caller{Digits: "13900001231", Trunk: "pstn"}, "0901")
		synctest.Wait()
		if r := s.records(); l.cause() != switchboard.Overloaded || len(r) != 1 || r[0].Result != "missed" {
			t.Errorf("hung up as %q, recorded as %+v", l.cause(), r)
		}
	})
}

func TestAnExtensionsRefusedCallForHelpIsNoted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		for _, dialled := range []string{"0001", "0901", "120", "120"} {
			s.board.Missed(switchboard.Caller{Unit: phoneA}, dialled, "codec")
			synctest.Wait()
		}
		r := s.records()
		if len(r) != 2 || r[0].Result != "missed" || r[0].Position != desk1 || len(s.abandoned) != 1 {
			t.Errorf("recorded %+v, alerts for %v", r, s.abandoned)
		}
	})
}
