package api

import (
	"errors"
	"testing"

	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

func TestEveryEventHasARuleOfVisibility(t *testing.T) {
	rules, objects := declared().eventRules, rulebook.Current.EventObjects()
	stranger, record := &visibility{Actor: &dispatch.Actor{}}, rulebook.Current.View(kv.NewMemory())
	for name, object := range objects {
		if _, err := rules.seen(stranger, record, state.Event{Type: name, Data: object}); errors.Is(err, errNoRule) {
			t.Errorf("no subject says who may see the event %q with its %T", name, object)
		}
	}
	for name := range rules {
		if objects[name] == nil {
			t.Errorf("the event %q has a rule, but doesn't exist", name)
		}
	}
	for _, e := range []state.Event{{Type: "unknown", Data: state.Unit{}}, {Type: "unit", Data: state.User{}}} {
		if seen, err := rules.seen(stranger, record, e); seen || !errors.Is(err, errNoRule) {
			t.Errorf("the event %q with a %T: seen %t, %v", e.Type, e.Data, seen, err)
		}
	}
}
