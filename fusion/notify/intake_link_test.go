package notify_test

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func (s intakeSite) nmc(office, minute int, words string) notify.Received {
	return s.read(fmt.Appendf(nil, `{"data":{"page":{"list":[{"alertid":"%d41600000_2026122615%02d01",
		"issuetime":"2026/12/26 15:%02[2]d","title":"浙江省云溪县气象台%s预警信号"}]}}}`, office, minute, words), nil)
}

func (s intakeSite) qweather(minute int, words, related string) notify.Received {
	r := s.read(fmt.Appendf(nil, `{"warning":[{"id":"q%d","pubTime":"2026-12-26T15:%02[1]d+08:00",
		"title":"云溪县气象台%s预警","related":%q}]}`, minute, words, related), nil)
	r.Settings.Area = []string{"331124"}
	return r
}

func withRule(rule string, r notify.Received) notify.Received {
	r.Settings.Rule = rule
	return r
}

func TestTwoSourcesWarnUpdateAndLiftOnce(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		first := s.expect(s.nmc(331124, 0, "发布暴雨橙色"), "", 3)
		s.expect(s.qweather(1, "发布暴雨橙色", ""), "closed duplicate", 0)
		second := s.expect(s.nmc(331124, 2, "发布暴雨红色"), "", 3)
		s.expect(s.nmc(331124, 2, "发布暴雨红色"), "", 0)
		s.expect(s.qweather(2, "更新暴雨红色", "q1"), "closed duplicate", 0)
		s.expect(s.nmc(331124, 3, "解除暴雨橙色"), "closed lifts_nothing", 0)
		s.expect(s.qweather(4, "解除暴雨红色", "q2"), "", 3)
		s.expect(s.nmc(331124, 4, "解除暴雨红色"), "closed duplicate", 0)
		if s.notice(first).ReplacedBy != second || s.notice(second).Cause != state.NoticeCancelled {
			s.t.Errorf("%+v\n%+v", s.notice(first), s.notice(second))
		}
		s.expect(s.qweather(5, "发布暴雨红色", ""), "", 3) // issued anew, so soon that it looks like the lifted one
	})
}

func TestCAPLiftsAWarningThatCameFirstAsJSON(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(s.nmc(331124, 0, "发布暴雨红色"), "", 3)
		r := s.file("one-code-1.xml")
		s.expect(r, "held fuller", 0)
		w := &r.Warning
		w.Kind, w.Refers, w.Parts = warning.Cancel, []warning.ID{w.ID}, nil
		w.ID.Identifier, w.ID.Sent = "end", s.now()
		s.expect(r, "", 3)
	})
}

func TestAMilderIssueEndsNothingAndALiftedWarningWakesNobody(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		red := s.expect(s.file("one-code-1.xml"), "", 2)
		s.expect(s.nmc(331124, 0, "发布暴雨红色"), "closed duplicate", 0)
		s.expect(s.nmc(331124, 1, "发布暴雨黄色"), "", 3)
		s.expect(s.nmc(331124, 3, "解除大风橙色"), "closed lifts_nothing", 0)
		s.expect(s.nmc(331124, 2, "发布大风橙色"), "closed replaced", 0)
		s.expect(s.nmc(331124, 4, "解除暴雨"), "held ambiguous", 0)
		if !s.notice(red).Open() {
			s.t.Error("the red warning has ended")
		}
	})
}

func TestASourcesRuleAndAreaDecide(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(withRule("show", s.nmc(331124, 0, "发布大雾黄色")), "shown rule", 0)
		s.expect(withRule("hold", s.nmc(331124, 0, "发布大雾黄色")), "held rule", 0)
		s.expect(s.qweather(0, "发布大雾黄色", ""), "", 3)

		s.must(s.release(s.expect(withRule("hold", s.nmc(331124, 1, "发布台风橙色")), "held rule", 0)))
		s.settle()
		update := s.expect(withRule("hold", s.nmc(331124, 2, "发布台风红色")), "held rule", 0)
		s.expect(withRule("hold", s.nmc(331124, 3, "解除台风红色")), "", 3)
		if held := s.arrivals(state.ArrivalHeld); len(held) > 0 || s.release(update) == nil {
			s.t.Errorf("still to be released: %+v", held)
		}
		r := s.file("one-code-1.xml")
		r.Settings.Area = []string{"331124101"}
		s.expect(r, "folded elsewhere", 0)
	})
}

func described(words string, r notify.Received) notify.Received {
	r.Warning.Parts[0].Texts[0].Description = words
	return r
}

func TestADowngradeByTextOrStatusEndsTheGraverWarning(t *testing.T) {
	for words, kind := range map[string]warning.Kind{
		"将大雾红色预警信号降级为大雾黄色预警信号。": warning.Alert, "大雾红色预警调整为黄色。": warning.Alert,
		"解除大雾红色预警，发布黄色预警。": warning.Alert, "雾已减弱。": warning.Update,
	} {
		withIntake(t, func(s intakeSite) {
			red := s.expect(s.qweather(0, "发布大雾红色", ""), "", 3)
			r := described(words, s.qweather(1, "发布大雾黄色", ""))
			r.Warning.Kind = kind
			if yellow := s.expect(r, "", 3); s.notice(red).ReplacedBy != yellow {
				s.t.Errorf("%s leaves red in force", words)
			}
			s.expect(s.qweather(2, "解除大雾黄色", ""), "", 3)
		})
	}
}

func TestAFeedsLiftingForOneTownshipIsHeld(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(s.nmc(331124, 0, "发布雷电橙色"), "", 3)
		s.expect(s.nmc(331124, 1, "解除东岭镇雷电橙色"), "held partial", 0)
		s.expect(s.qweather(2, "发布冰雹橙色", ""), "", 3)
		s.expect(described("云溪县气象台解除东岭镇冰雹橙色预警信号。", s.qweather(3, "解除冰雹橙色", "")), "held partial", 0)
		s.expect(described("各乡镇雨已停，云溪县气象台解除冰雹橙色预警信号。", s.qweather(4, "解除冰雹橙色", "")), "", 3)
	})
}

func TestAnUpgradeByCAPEndsAFeedsWarning(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		yellow, r := s.expect(s.nmc(331124, 0, "发布台风黄色"), "", 3), s.file("markup-1.xml")
		r.Warning.ID.Sent = s.now()
		if red := s.expect(r, "", 3); s.notice(yellow).ReplacedBy != red {
			s.t.Error("yellow is still in force")
		}
		s.expect(r, "", 0)
	})
}
