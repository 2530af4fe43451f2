package notify_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAWarningLastsByTheParentsClock(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		var compared atomic.Bool
		s.otherClocks = func() []time.Time {
			if !compared.Load() {
				return nil
			}
			return []time.Time{time.Unix(0, 0), time.Now()} // a dead battery keeps no warning for ever
		}
		s.addPerson(state.Contact{Unit: 10001, Division: "331124101000"})
		s.start("a", "sms")
		s.skew.Store(int64(48 * time.Hour))
		id := s.receive(warning.Alert)
		s.runUntil(5 * time.Second)
		compared.Store(true)
		s.runUntil(59 * time.Minute)
		if cause, texts := s.notice(id).Cause, s.sent("sms", ""); cause != "" || len(texts) != 1 {
			t.Fatalf("cause %q, %+v", cause, texts)
		}
		s.runUntil(61 * time.Minute)
		if cause := s.notice(id).Cause; cause != state.NoticeExpired {
			t.Errorf("cause %q after its end", cause)
		}
	})
}

func TestAWarningOutlastsAWrongYearAndARestart(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const year = 365 * 24 * time.Hour
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001, Division: "331124101000"})
		first := s.start("a", "sms")
		id := s.receive(warning.Alert)
		s.runUntil(10 * time.Minute)
		jumps := clock.Jumps{{From: s.now().UnixMilli(), By: year.Milliseconds()}}
		s.skew.Store(int64(year))
		s.runUntil(20 * time.Minute)
		first.kill()
		s.jumps = func() clock.Jumps { return jumps }
		s.start("a", "sms")
		if s.runUntil(59 * time.Minute); s.notice(id).Cause != "" {
			t.Fatalf("it has ended within its hour: %s", s.notice(id).Cause)
		}
		if s.runUntil(61 * time.Minute); s.notice(id).Cause != state.NoticeExpired {
			t.Errorf("cause %q after its end", s.notice(id).Cause)
		}
	})
}
