package notify_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func TestAReplyToATasksTextStandsAtTheTask(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: warden})
		plan, run, list := s.newID(), s.newID(), s.newID()
		step := state.Step{Level: 4, Kind: state.TaskStep, Title: "巡堤", Text: "巡查堤防", To: []string{"10011"}, Within: 600}
		s.must(s.apply(command.PlanSet, plan,
			state.PlanChange{Content: state.PlanContent{Name: "防台风", Steps: []state.Step{step}}}))
		s.must(s.apply(command.PlanStart, run, state.RunChange{ID: plan, Level: 4}))
		s.do(command.StepProgress, state.StepChange{Run: run, N: 1})
		s.must(s.apply(command.NoticeAdd, list,
			state.Notice{Kind: state.CallList, Title: "【任务】巡堤", Audience: state.Audience{Units: []fusion.Number{warden}}}))
		s.do(command.StepProgress, state.StepChange{Run: run, N: 1,
			Outcome: &state.StepOutcome{Notice: list, Asked: []state.Asked{{Number: warden, Name: "王"}}}})
		node := s.start("a", "sms")
		s.runUntil(10 * time.Second)
		for _, c := range []struct{ text, want string }{
			{"收到", ""},
			{"堤垮了，救命", ""},
			{"东堤巡完，没有渗水", "【短信 未鉴权】东堤巡完，没有渗水"},
			{"雨小了", "【短信 未鉴权】东堤巡完，没有渗水"},
		} {
			_, err := node.Replied(t.Context(), mobile(warden), c.text)
			s.must(err)
			steps, _ := state.Find(s, (*state.View).RunSteps, run)
			if got := steps[0].Result.Asked[0]; got.Text != c.want || (steps[0].State == state.StepDone) != (c.want != "") {
				t.Errorf("after %q the task is %s, with %+v", c.text, steps[0].State, got)
			}
		}
	})
}
