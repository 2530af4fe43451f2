package order

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

func TestOnlyALaterConfirmationFollowsAVoidedOne(t *testing.T) {
	o := newOrder(state.RollCall{Called: []state.RollEntry{{Unit: 20101, State: state.RollAnswered, At: 1000}}})
	voided := state.RollEntry{Unit: 20101, State: state.RollSilent, At: 2000, How: state.RollVoided}
	if o.absorb(state.RollCall{Called: []state.RollEntry{voided}}) {
		t.Error("the voided confirmation would be stored again")
	}
	anybody := func(state.RollEntry) bool { return true }
	o.confirm(time.UnixMilli(1000), anybody, state.RollBySignature)
	if r := o.snapshot(); r.Answered() != 0 || len(o.changed) != 0 {
		t.Errorf("the old signature counts or causes a write: %+v", r.Called)
	}
	o.confirm(time.UnixMilli(3000), anybody, state.RollBySignature)
	if r := o.snapshot(); r.Answered() != 1 {
		t.Errorf("the new signature doesn't count: %+v", r.Called)
	}
}
