package apply_test

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestEntriesOfANodeThatWasCutOffHideNoOthers(t *testing.T) {
	s := newSite(t)
	log := func(at ...state.Millis) {
		for _, a := range at {
			s.do(command.AuditAdd, state.Audit{At: a, Action: "login", Result: "ok"})
		}
	}
	log(10, 20, 30, 40)
	log(11, 12, 13, 14, 15, 16, 17, 18, 19, 31) // from a node that was cut off until now
	log(50, 60)
	for span, want := range map[[2]state.Millis][]state.Millis{
		{20, 50}: {20, 30, 40, 31}, {30, 40}: {30, 31}, {15, 20}: {15, 16, 17, 18, 19}, {60, 90}: {60}, {70, 90}: nil, {0, 11}: {10},
	} {
		var got []state.Millis
		err := s.view().AuditBetween(span[0], span[1], func(a state.Audit) error { got = append(got, a.At); return nil })
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%v: %v, %v; want %v", span, got, err, want)
		}
	}
}
