package notify_test

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestADowngradeAfterItsBareHeadlineLeavesOneWarningToLift(t *testing.T) {
	for _, c := range []struct {
		minute         int // of the full message; the bare one is of minute 2
		related, words string
	}{{2, "", "将台风橙色预警信号降级为黄色，暂勿返回。"}, {2, "q0", "暂勿返回。"}, {1, "q0", "暂勿返回。"}} {
		withIntake(t, func(s intakeSite) {
			s.expect(s.qweather(0, "发布台风橙色", ""), "", 3)
			s.expect(s.nmc(331124, 2, "发布台风黄色"), "", 3)
			r := described(c.words, s.qweather(c.minute, "发布台风黄色", c.related))
			if c.related != "" {
				r.Warning.Kind = warning.Update
			}
			if s.expect(r, "", 3); !strings.HasSuffix(s.lastText(), "暂勿返回。") {
				s.t.Error(s.lastText())
			}
			s.expect(s.qweather(3, "解除台风黄色", r.Warning.ID.Identifier), "", 3)
		})
	}
}

func TestAChangeForOneTownshipLeavesTheCountysWarning(t *testing.T) {
	for colour, words := range map[string]string{
		"黄色": "将东岭镇雷电橙色预警信号降级为黄色。", "红色": "西溪乡有强雷电，其余乡镇雷电橙色预警信号继续生效。",
	} {
		for _, related := range []string{"", "q0"} {
			withIntake(t, func(s intakeSite) {
				orange := s.expect(s.qweather(0, "发布雷电橙色", ""), "", 3)
				change := described(words, s.qweather(1, "更新雷电"+colour, related))
				if colour == "黄色" {
					s.expect(change, "held partial", 0)
				} else { // a rise can't wait
					s.expect(change, "", 3)
					s.expect(s.qweather(2, "解除雷电红色", ""), "", 3)
				}
				if !s.notice(orange).Open() {
					s.t.Errorf("%s has ended the orange warning", words)
				}
			})
		}
	}
}

func TestCAPWithoutReferencesChangesItsOwnWarningByWords(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		first := s.file("one-code-1.xml")
		red := s.expect(first, "", 2)
		r := s.following(first, warning.Alert, "将东岭镇、西溪乡暴雨红色预警信号降级为黄色。")
		r.Warning.Refers, r.Warning.Parts[0].Colour = nil, warning.Yellow
		r.Warning.Parts[0].Texts[0].Headline = "云溪县气象台发布暴雨黄色预警"
		if yellow := s.expect(r, "", 2); s.notice(red).ReplacedBy != yellow {
			s.t.Error("red is still in force")
		}
	})
}

func TestABareCopyOfAPartialLiftingLiftsNothing(t *testing.T) {
	for _, dismissed := range []bool{false, true} {
		withIntake(t, func(s intakeSite) {
			orange := s.expect(s.qweather(0, "发布冰雹橙色", ""), "", 3)
			held := s.expect(described("其余乡镇继续有效。", s.qweather(1, "解除冰雹橙色", "q0")), "held partial", 0)
			if dismissed {
				s.do(command.ArrivalClose, state.ArrivalClosing{ID: held, Why: state.ArrivalDismissed})
			}
			s.expect(s.nmc(331124, 1, "解除冰雹橙色"), "closed duplicate", 0)
			if !s.notice(orange).Open() || dismissed != (len(s.arrivals(state.ArrivalHeld)) == 0) {
				s.t.Errorf("dismissed %t: the warning or the hold has ended", dismissed)
			}
			s.expect(s.nmc(331124, 9, "解除冰雹橙色"), "", 3)
		})
	}
}

func TestAPartialLiftingThatWasCarriedOutIsNotCalledDismissed(t *testing.T) {
	for _, want := range []state.ArrivalReason{state.ArrivalNarrowed, state.ArrivalDismissed} {
		withIntake(t, func(s intakeSite) {
			orange := s.expect(s.qweather(0, "发布冰雹橙色", ""), "", 3)
			held := s.expect(described("其余乡镇继续有效。", s.qweather(1, "解除冰雹橙色", "q0")), "held partial", 0)
			if want == state.ArrivalNarrowed {
				s.write(func(w notify.Writer) (state.Notice, error) {
					return w.Update(orange, notify.WarningDraft{Divisions: []string{"331124101"}})
				})
				s.settle() // its texts go out
			}
			s.do(command.ArrivalClose, state.ArrivalClosing{ID: held, Why: state.ArrivalDismissed})
			if closed := s.arrivals(state.ArrivalClosed); len(closed) != 1 || closed[0].Why != want {
				s.t.Errorf("%+v, want %s", closed, want)
			}
			s.expect(s.nmc(331124, 1, "解除冰雹橙色"), "closed duplicate", 0)
		})
	}
}

func TestALaterCopyThatKeepsAWarningIsPutToTheDispatcher(t *testing.T) {
	for _, c := range [][3]string{
		{"解除暴雨橙色", "同时发布暴雨黄色预警信号。", "held differs"}, {"解除暴雨橙色", "雨已停。", "closed duplicate"},
		{"发布暴雨红色", "西溪乡雨量大，其余乡镇暴雨橙色预警信号继续生效。", "held differs"},
	} {
		withIntake(t, func(s intakeSite) {
			s.expect(s.qweather(0, "发布暴雨橙色", ""), "", 3)
			s.expect(s.nmc(331124, 1, c[0]), "", 3)
			s.expect(described(c[1], s.qweather(1, c[0], "")), c[2], 0)
		})
	}
}

func TestAHeldHeadlineGivesWayToTheFullMessage(t *testing.T) {
	bare := func(s intakeSite, minute int, words string) fusion.ID {
		return s.expect(withRule("hold", s.nmc(331124, minute, words)), "held rule", 0)
	}
	withIntake(t, func(s intakeSite) {
		bare(s, 0, "发布台风黄色")
		if n := s.notice(s.expect(s.qweather(1, "发布台风黄色", ""), "", 3)); n.Kind != state.WarningIssued {
			s.t.Errorf("the first message is an %s", n.Kind)
		}
		s.do(command.ArrivalClose, state.ArrivalClosing{ID: bare(s, 2, "解除台风黄色"), Why: state.ArrivalDismissed})
		s.expect(s.qweather(2, "解除台风黄色", "q1"), "", 3)
	})
	withIntake(t, func(s intakeSite) {
		s.expect(s.qweather(0, "发布暴雨橙色", ""), "", 3)
		headline := bare(s, 1, "解除暴雨橙色")
		s.expect(described("其余乡镇继续有效。", s.qweather(1, "解除暴雨橙色", "q0")), "held partial", 0)
		if s.release(headline) == nil {
			s.t.Error("the bare headline can still be passed on")
		}
	})
	withIntake(t, func(s intakeSite) {
		orange := s.expect(s.qweather(0, "发布暴雨橙色", ""), "", 3)
		bare(s, 1, "发布暴雨红色")
		r := described("其余乡镇暴雨橙色预警信号继续生效。", s.qweather(1, "发布暴雨红色", ""))
		r.Warning.Parts[0].Area = warning.Area{{Divisions: []warning.Division{"331124201000"}}}
		red := s.expect(r, "", 1)
		s.must(s.release(bare(s, 2, "解除暴雨红色")))
		if s.notice(red).Open() || !s.notice(orange).Open() {
			s.t.Error("the lifting should end only the township's red warning")
		}
	})
}

func TestAnUpdateWithATownshipsCodeMayLeaveTheCountysWarning(t *testing.T) {
	for _, c := range []struct {
		colour, words string
		told          int
	}{
		{"红色", "其余乡镇暴雨橙色预警继续有效。", 1}, {"红色", "雨大。", 1}, {"黄色", "山区仍为橙色。", 1}, {"橙色", "范围缩小。", 3},
	} {
		withIntake(t, func(s intakeSite) {
			first := s.qweather(0, "发布暴雨橙色", "")
			first.Warning.Parts[0].Area = warning.Area{{Divisions: []warning.Division{"331124000000"}}}
			orange := s.expect(first, "", 3)
			r := described(c.words, s.qweather(1, "更新暴雨"+c.colour, "q0"))
			r.Warning.Parts[0].Area = warning.Area{{Divisions: []warning.Division{"331124201000"}}}
			if s.expect(r, "", c.told); s.notice(orange).Open() != (c.told == 1) {
				s.t.Errorf("%+v", c)
			}
		})
	}
}
