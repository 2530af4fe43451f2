package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestARollCallIsNotedUntilItEnds(t *testing.T) {
	s := sampleSite(t)
	r := state.RollCall{ID: fusion.ID{42}, Group: 10100, Lines: 3, By: "zhang", Start: state.Millis(startTime), Called: []state.RollEntry{{Unit: 10001, State: state.RollWaiting}, {Unit: 10002, State: state.RollWaiting}}}
	s.refused("bad_id", command.RollCallSet, r)
	if res := s.doAs(r.ID, command.RollCallSet, r); res.Err() != nil {
		t.Fatal(res.Err())
	}
	r.Called[0].State = state.RollAnswered
	s.do(command.RollCallSet, r)
	r.End, r.Cause = state.Millis(startTime)+1, state.RollDone
	s.do(command.RollCallSet, r)
	s.refused("roll_call_over", command.RollCallSet, r)
	if found, there, err := s.view().RollCall(r.ID); err != nil || !there || found.ID != r.ID {
		t.Errorf("%+v, %v", found, err)
	}
	if _, there, err := s.view().RollCall(fusion.ID{43}); err != nil || there {
		t.Errorf("an unknown roll-call was found, or the query failed: %v", err)
	}
	list := must[[]state.RollCall](t)(s.view().RollCalls(0))
	if len(list) != 1 || list[0].Answered() != 1 || list[0].Cause != state.RollDone {
		t.Errorf("%+v", list)
	}
	r.Called = nil
	s.refused("bad_roll_call", command.RollCallSet, r)
}
