package notify_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAMergedPersonCountsOnceAndStillMustConfirm(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001, Duty: "镇长"})
		s.addPerson(state.Contact{Unit: 10002})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(time.Minute)
		s.do(command.PeopleMerge, state.PeopleMerge{From: 10001, Into: 10002})
		s.runUntil(40 * time.Minute)
		if got := s.tally(id); got.Listed != 1 || got.Overdue != 1 || len(s.sent("call", mobile(10002))) == 0 {
			t.Errorf("after the merge: %+v", got)
		}
		s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundConfirmed, Means: state.ByText})
		if got := s.tally(id); got.Confirmed != 1 || got.Overdue != 0 {
			t.Errorf("after the reply: %+v", got)
		}
		s.setMobiles(10002, "13700000001")
		s.runUntil(45 * time.Minute)
		if got := s.tally(id); got.Confirmed != 0 || got.Listed != 1 {
			t.Errorf("the reply came from a wrong number: %+v", got)
		}
	})
}

func TestAMergedDeputyStillStandsIn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10002})
		s.addPerson(state.Contact{Unit: 10003})
		s.addPerson(state.Contact{Unit: 10001, Duty: "镇长", Deputy: 10002})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(30 * time.Minute)
		s.do(command.PeopleMerge, state.PeopleMerge{From: 10002, Into: 10003})
		s.runUntil(31 * time.Minute)
		s.addFinding(state.Finding{Notice: id, Unit: 10003, What: state.FoundConfirmed, Means: state.ByOperator})
		s.runUntil(32 * time.Minute)
		if r := s.recipient(id, 10001); r.Covered == 0 {
			t.Errorf("%+v", r)
		}
	})
}
