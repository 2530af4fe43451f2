package switchboard_test

import (
	"testing"
	"testing/synctest"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestACallToAMobileEndsWhenItsOwnerIsShutOut(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newSite(t)
		request := switchboard.CallRequest{Digits: "13900000002", Trunk: "pstn", Group: group, Owner: phoneB}
		if _, err := s.board.Place(dispatcher, request); err != nil {
			t.Fatal(err)
		}
		mobile := s.lastDialled()
		if s.board.Answered(mobile, false); !mobile.seated() {
			t.Fatal("the mobile isn't in the group")
		}
		s.board.Revoke(phoneB, 0)
		if synctest.Wait(); mobile.cause() != switchboard.NotAllowed {
			t.Errorf("hung up with %q", mobile.cause())
		}
	})
}
