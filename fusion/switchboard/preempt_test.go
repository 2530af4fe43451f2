package switchboard_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAnEmergencyCallTakesTheLineOfAnAutomaticOne(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		warn := func() (dialled bool) {
			before := len(s.dialledOut())
			to := switchboard.Target{Digits: "13900000002", Trunk: "pstn"}
			if _, err := s.board.PlaceRobot(switchboard.RobotCall{Name: "robot", To: to}, noopRobot{}); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			return len(s.dialledOut()) > before
		}
		warn()
		warning := s.lastDialled()
		s.call(switchboard.Caller{Unit: phoneB}, "120")
		s.lastDialled().Hang(switchboard.Overloaded)
		if synctest.Wait(); warning.cause() == "" || warn() {
			t.Fatal("the warning keeps its line, or takes it again")
		}
		if r := s.records(); len(r) != 1 {
			t.Errorf("a try without a line is logged: %+v", r)
		}
		if time.Sleep(10 * time.Second); !warn() {
			t.Error("warnings still wait, though the emergency call has its line")
		}
	})
}

func TestADutyTelephoneThatIsForwardedOutsideKeepsItsLine(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		call := switchboard.CallRequest{To: phoneA}
		if _, err := s.board.Place(switchboard.User{Name: "system"}, call); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		desk := s.lastDialled()
		desk.forwardTo = "913800000000"
		desk.Hang(switchboard.Forwarded)
		mobile := s.lastDialled()
		s.call(switchboard.Caller{Unit: phoneB}, "120")
		s.lastDialled().Hang(switchboard.Overloaded)
		if synctest.Wait(); mobile == desk || mobile.cause() != "" {
			t.Errorf("the call has ended as %q", mobile.cause())
		}
	})
}
