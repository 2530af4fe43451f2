package handset

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestACallForHelpIsNeverFiledAsAnExercise(t *testing.T) {
	c := newCounty(t)
	c.deps.Admits = func(_, _ string) bool { return true }
	c.must(command.ExerciseBegin, state.ExerciseBeginning{Name: "汛前演练", Gateways: []string{"sms"}})
	for _, from := range []string{"stranger", "known"} {
		m := c.receive(from, "救命")[0]
		if m.Exercise != "" || !strings.HasSuffix(m.Text, "救命（演练期间收到，可能是真实险情，请核实）") {
			t.Errorf("%s: %+v", from, m)
		}
	}
	if m := c.receive("known", "好的")[0]; m.Exercise != "汛前演练" || !strings.HasSuffix(m.Text, "好的") {
		t.Errorf("a bare acknowledgement: %+v", m)
	}
}
