package planfile_test

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/plan/planfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestAPlanSurvivesItsFile(t *testing.T) {
	p, err := planfile.Read([]byte(planfile.Typhoon))
	if err != nil {
		t.Fatal(err)
	}
	p.Roles[0].To = []string{"0801", "张三，李四", "true", "a: b"}
	p.Steps[1].Text = "第一行：# 不是注释\n  第二行"
	file, err := planfile.Write(p)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := planfile.Read(file); err != nil || !reflect.DeepEqual(again, p) {
		t.Errorf("%v\n%s\n%+v", err, file, again)
	}
}

func TestAPlanIsReadAsPeopleTypeAndSaveIt(t *testing.T) {
	text := "name: 防汛\r\nsteps:\r\n  - level: Ⅳ级\r\n    do: Task\r\n    title: 巡堤\r\n    to: ０８０１、值班席，张　三\r\n    text: 报告水位\r\n    within: ３０m\r\n" +
		"  - {level: 二级, do: warning, title: 提示, text: 转移, hazard: 暴雨, colour: 红}\r\n"
	gb, _ := simplifiedchinese.GB18030.NewEncoder().String(text)
	for _, file := range []string{text, "\uFEFF" + text, gb} {
		p, err := planfile.Read([]byte(file))
		if err != nil {
			t.Fatal(err)
		}
		if s := p.Steps[0]; s.Level != 4 || s.Kind != state.TaskStep || len(s.To) != 3 || s.Within != 1800 || p.Steps[1].Level != 2 {
			t.Errorf("%+v", p.Steps)
		}
	}
}

func TestABadPlanIsRefusedWithTheCause(t *testing.T) {
	const head = "name: 防汛\nsteps:\n  - "
	for file, want := range map[string]string{
		"":                   "name",
		"PK\x03\x04\x14":     "office document",
		"name: 防汛\nstep: []": `line 2: there is no key "step"`,
		head + "{do: message, title: 甲, to: a, text: b}":                                                      "has no level",
		head + "{level: V, do: message, title: 甲, to: a, text: b}":                                            "line 3",
		head + "{level: I, do: dance, title: 甲}":                                                              "step 1 (甲): no kind of step",
		head + "{level: I, do: task, title: 甲, to: a, text: b}":                                               "has a deadline",
		head + "{level: I, do: task, title: 甲, to: a, text: b, within: 30}":                                   "no duration",
		head + "{level: end, do: group, title: 甲, to: a}":                                                     "can't run at its end",
		head + "{level: I, do: warning, title: 甲, text: b, hazard: 台风, colour: green}":                        "no colour",
		head + "{level: I, do: reports, title: 甲, at: ['25:00']}":                                             "no time of day",
		head + "{level: I, do: message, title: 甲, to: a, text: b}\n#" + strings.Repeat("x", planfile.MaxFile): "more than",
	} {
		if _, err := planfile.Read([]byte(file)); fusion.FaultOf(err) != fusion.BadRequest || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80q: %v, want %q", file, err, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(planfile.Typhoon))
	f.Fuzz(func(t *testing.T, file []byte) {
		if p, err := planfile.Read(file); err == nil {
			if _, err := planfile.Write(p); err != nil {
				t.Error(err)
			}
		}
	})
}

// scenario reads a file at a site that has the names of a trial site.
func scenario(t *testing.T, file string, seed uint64) ([]state.Inject, error) {
	r, err := memstate.New()
	for _, err := range []error{err,
		r.Do(command.UnitSet, state.Unit{Number: 10801, Name: "值班电话", Kind: state.PhoneUnit}, state.Unit{Number: 10802, Name: "会商室电话", Kind: state.PhoneUnit}),
		r.Do(command.GroupSet, state.Group{Number: 10002, Name: "抢险二组", Kind: state.TalkGroup}),
		r.Do(command.PositionSet, state.Position{Number: 10901, Name: "值班席"})} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return state.Look(r, func(v *state.View) ([]state.Inject, error) {
		names, err := plan.NamesOf(v, nil)
		if err != nil {
			return nil, err
		}
		return planfile.ReadScenario([]byte(file), names, time.Hour, rand.New(rand.NewPCG(seed, 0)))
	})
}

func TestTheTimesOfAScenarioAreDrawnWithinTheirLimits(t *testing.T) {
	times := make(map[int]bool)
	for seed := range uint64(20) {
		list, err := scenario(t, planfile.ExampleScenario, seed)
		if err != nil || len(list) != 3 {
			t.Fatal(list, err)
		}
		if first := list[0]; first.After < 120 || first.After > 600 || first.From != 10801 || first.To[0] != 10901 {
			t.Errorf("%+v", first)
		}
		times[list[0].After] = true
	}
	if len(times) < 10 {
		t.Errorf("only %d different times", len(times))
	}
}

func TestAScenarioWithAnEventThatCouldNotComeIsRefused(t *testing.T) {
	for event, want := range map[string]string{
		"from: 无此人, to: 值班席":                            "isn't one person",
		"from: 0801, to: 无此组":                           "nobody here is called",
		"from: 0801, to: 值班席, latest: 2h":               "lasts only",
		"from: 0801, to: 值班席, earliest: 9m, latest: 1m": "before earliest",
	} {
		if _, err := scenario(t, "events: [{do: message, title: 甲, text: 乙, "+event+"}]", 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", event, err)
		}
	}
}
