package notify_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestTheWordsOfAHeadlineThatWentOutArePutToTheDispatcher(t *testing.T) {
	for _, minute := range []int{0, 1, 2} {
		withIntake(t, func(s intakeSite) {
			passOn := func(minute int, headline, words string) {
				r := described(words, s.qweather(minute, headline, ""))
				s.must(s.release(s.expect(r, "held fuller", 0)))
				if s.settle(); !strings.HasSuffix(s.lastText(), words) {
					s.t.Errorf("minute %d: %s", minute, s.lastText())
				}
				s.expect(r, "", 0)
			}
			s.expect(s.nmc(331124, 1, "发布暴雨红色"), "", 3)
			passOn(minute, "发布暴雨红色", "请立即转移。")
			s.expect(s.nmc(331124, 8, "解除暴雨红色"), "", 3)
			passOn(7+minute, "解除暴雨红色", "预警解除，转移人员暂勿返回。")
		})
	}
}

func TestATownshipsWarningMakesItsBareHeadlineNeedless(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(withRule("hold", s.nmc(331124, 0, "发布暴雨红色")), "held rule", 0)
		s.expect(s.file("one-code-1.xml"), "", 2)
		if len(s.arrivals(state.ArrivalHeld)) > 0 {
			s.t.Error("the headline still waits to go to the whole county")
		}
	})
	withIntake(t, func(s intakeSite) {
		s.expect(s.file("one-code-1.xml"), "", 2)
		s.expect(s.nmc(331124, 0, "发布暴雨红色"), "closed duplicate", 0)
		s.expect(s.nmc(331124, 8, "解除暴雨红色"), "", 2)
	})
}

func TestAHeldHeadlineGivesWayToItsHeldWords(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(withRule("hold", s.nmc(331124, 0, "发布暴雨红色")), "held rule", 0)
		full := s.expect(withRule("hold", s.file("one-code-1.xml")), "held rule", 0)
		if held := s.arrivals(state.ArrivalHeld); len(held) != 1 || held[0].ID != full {
			s.t.Errorf("%+v", held)
		}
	})
}

func TestALiftingOfItsWarningsMinuteIsHeld(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(s.qweather(1, "发布暴雨红色", ""), "", 3)
		r := s.qweather(1, "解除暴雨红色", "")
		r.Warning.ID.Identifier = "another"
		s.expect(r, "held ambiguous", 0)
	})
}

func TestALiftingByHeadlineDoesNotRepeatTheWarning(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		first := s.file("one-code-1.xml")
		s.expect(first, "", 2)
		r := s.following(first, warning.Update, "请立即转移危险区人员。")
		r.Warning.Parts[0].Texts[0].Headline = "云溪县气象台解除暴雨红色预警"
		if s.expect(r, "", 2); strings.Contains(s.lastText(), "立即") {
			s.t.Error(s.lastText())
		}
	})
}

func TestAHeadlineThatEndedTheCountysWarningForATownshipIsReported(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(s.qweather(0, "发布暴雨橙色", ""), "", 3)
		s.expect(s.nmc(331124, 1, "发布暴雨红色"), "", 3)
		r := described("请转移。", s.qweather(1, "发布暴雨红色", ""))
		r.Warning.Parts[0].Area = warning.Area{{Divisions: []warning.Division{"331124201000"}}}
		s.expect(r, "held differs", 0)
	})
}
