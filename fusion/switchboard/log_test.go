package switchboard

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestAMissedCallIsReturnedByCallingWhoMadeIt(t *testing.T) {
	for _, c := range []struct {
		name         string
		back, missed state.CallRecord
		want         bool
	}{
		{"an extension", state.CallRecord{To: 10801}, state.CallRecord{From: 10801}, true},
		{"another extension", state.CallRecord{To: 10802}, state.CallRecord{From: 10801}, false},
		{"a roll-call", Call{To: 10801, Group: 10100}.record(time.Now()), state.CallRecord{From: 10801}, false},
		{"lost on hold", Call{To: 10801, Status: StatusHeld}.record(time.Now()), state.CallRecord{From: 10801}, false},
		{"an exercise's call", state.CallRecord{To: 10801, Exercise: "防汛"}, state.CallRecord{From: 10801}, false},
		{"an outside number", state.CallRecord{ToDigits: "913800000000"}, state.CallRecord{Outside: true, FromName: "李四 <13800000000>"}, true},
		{"an outside number without a name", state.CallRecord{ToDigits: "13800000000"}, state.CallRecord{Outside: true, FromName: "13800000000"}, true},
		{"a radio", state.CallRecord{ToDigits: "PDT:7012345"}, state.CallRecord{Outside: true, FromName: "李四 <PDT:07012345>"}, true},
		{"a radio with a telephone's digits", state.CallRecord{ToDigits: "PDT:7012345"}, state.CallRecord{Outside: true, FromName: "7012345"}, false},
		{"a caller who showed no number", state.CallRecord{ToDigits: "13800000000"}, state.CallRecord{Outside: true}, false},
	} {
		if got := callsBack(c.back, c.missed); got != c.want {
			t.Errorf("%s: %t", c.name, got)
		}
	}
}

func TestOnlyAPersonsCallReturnsAMissedOne(t *testing.T) {
	for want, callers := range map[bool][]state.CallRecord{
		true:  {{From: 10100, By: "li"}, {From: 10802}},
		false: {{FromName: "预警叫应"}, {From: 10811, By: "system"}, {Outside: true, FromName: "13800000000"}},
	} {
		for _, r := range callers {
			if byPerson(r) != want {
				t.Errorf("%+v: want %t", r, want)
			}
		}
	}
}
