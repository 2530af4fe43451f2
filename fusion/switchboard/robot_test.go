package switchboard_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

type noopRobot struct{}

func (noopRobot) Changed(switchboard.Call) {}
func (noopRobot) NotDialled(error)         {}
func (noopRobot) Keyed(byte)               {}
func (noopRobot) Held(bool)                {}
func (noopRobot) Relieved()                {}

// Another node would ring the person again without a robot to speak, and a colleague would confirm in their
// name.
func TestARobotsCallIsNeitherAdoptedNorPickedUpByTelephone(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s, other := newSite(t), newSite(t)
		if _, err := s.board.PlaceRobot(switchboard.RobotCall{Name: "robot", To: switchboard.Target{Unit: phoneB}}, noopRobot{}); err != nil {
			t.Fatal(err)
		}
		other.board.Adopt(s.onlyCall(t))
		if other.lastDialled() != nil || len(other.board.Calls()) > 0 {
			t.Errorf("another node has %+v", other.board.Calls())
		}
		if colleague := s.call(switchboard.Caller{Unit: phoneA}, "*8"); colleague.cause() != switchboard.NotFound {
			t.Errorf("the colleague's line: %q", colleague.cause())
		}
	})
}
