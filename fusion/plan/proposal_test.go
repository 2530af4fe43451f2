package plan_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/plan/planfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestAWarningProposesTheLevelWhoseTriggerNamesIt(t *testing.T) {
	typhoon, err := planfile.Read([]byte(planfile.Typhoon))
	if err != nil {
		t.Fatal(err)
	}
	flood := state.PlanContent{Name: "防汛", Levels: []state.PlanLevel{
		{Level: 4, Trigger: "发布暴雨、暴雪蓝色或黄色预警；解除高温红色预警"},
		{Level: 2, Trigger: "发布寒潮黄色或暴雨红色预警"},
	}}
	for _, c := range []struct {
		hazard string
		colour warning.Colour
		want   string
	}{
		{"台风", warning.Red, "防台风应急预案Ⅱ级"}, {"台风", warning.Orange, "防台风应急预案Ⅳ级"}, {"台风", warning.Yellow, ""},
		{"暴雨", warning.Blue, "防汛Ⅳ级"}, {"暴雨", warning.Orange, "防汛Ⅳ级"}, {"暴雨", warning.Red, "防汛Ⅱ级"},
		{"暴雪", warning.Red, "防汛Ⅳ级"}, {"高温", warning.Red, ""}, {"暴雨", warning.NoColour, ""},
	} {
		n := state.Notice{Kind: state.WarningIssued, Warning: &state.StoredWarning{}}
		n.Warning.Parts = []warning.Part{{Hazard: warning.HazardNamed(c.hazard), Colour: c.colour}}
		got := ""
		for _, p := range plan.Propose([]state.Plan{{Content: typhoon}, {Content: flood}}, n) {
			got += p.Name + plan.LevelName(p.Level)
		}
		if got != c.want {
			t.Errorf("%s %v: %q, want %q", c.hazard, c.colour, got, c.want)
		}
	}
}
