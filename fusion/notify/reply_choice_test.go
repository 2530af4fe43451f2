package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAReplyFindsItsWarningAmongSeveral(t *testing.T) {
	for text, want := range map[string][2]bool{
		"1": {false, true}, "收到": {}, "已转移8人": {true, true}, "暴雨预警收到": {true, false}, "收到台风红色预警": {false, true},
		"都收到了": {true, true}, "暴雨预警收到，已转移6人": {true, false}, "暴雨很大，已转移6人": {true, true},
		"台风、暴雨预警均已收到": {true, true}, "台风和暴雨没收到": {},
		"暴雨收到，台风也收到": {true, true}, "暴雨收到，台风没收到": {}, "台风暴雨预警都收到": {true, true},
		"暴雨橙色预警收到": {}, "暴雨预警没收到": {}, "还没有收到": {}, "暴雨预警收到了吗": {},
	} {
		withIntake(t, func(s intakeSite) {
			s.giveDuty()
			s.expect(s.qweather(0, "发布大雾黄色", ""), "", 3)
			rain, typhoon := s.expect(s.qweather(1, "发布暴雨红色", ""), "", 3), s.expect(s.qweather(2, "发布台风红色", ""), "", 3)
			s.expect(s.qweather(3, "解除大雾黄色", ""), "", 3)
			s.reply(text)
			got := [2]bool{s.recipient(rain, 10002).Confirmed.At != 0, s.recipient(typhoon, 10002).Confirmed.At != 0}
			if got != want {
				s.t.Errorf("%s confirms %v", text, got)
			}
		})
	}
}

func TestATextKeepsTheDowngradeOfItsHeadline(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(s.qweather(0, "发布台风红色", ""), "", 3)
		s.expect(described("台风减弱。", s.qweather(1, "将台风红色预警信号降级为台风橙色", "q0")), "", 3)
		if !strings.HasSuffix(s.lastText(), "台风橙色预警（由红色降级）：台风减弱。") {
			s.t.Error(s.lastText())
		}
		s.expect(described("台风加强。", s.qweather(2, "发布台风红色", "")), "", 3)
		if !strings.HasSuffix(s.lastText(), "台风红色预警：台风加强。") { // the office hasn't called it a rise
			s.t.Error(s.lastText())
		}
	})
}

func (s intakeSite) giveDuty() {
	head, readErr := state.Look(s, func(v *state.View) (state.Contact, error) { return v.Contact(10002) })
	s.must(readErr)
	head.Duty = "乡长"
	s.do(command.ContactSet, head)
}

// buryUnderNotices adds call lists without recipients, which end at once.
func (s intakeSite) buryUnderNotices(n int) {
	time.Sleep(time.Second) // in the bubble
	for range n {
		id := s.newID()
		s.must(s.apply(command.NoticeAdd, id, state.Notice{Kind: state.CallList, Title: "到岗"}))
		s.do(command.NoticeEnd, state.NoticeEnding{ID: id, Cause: state.NoticeStopped})
	}
}

func (s intakeSite) reply(text string) {
	_, err := s.node.Replied(s.t.Context(), mobile(10002), text)
	s.must(err)
}

func TestEveryRiseToRedMustBeConfirmed(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.giveDuty()
		s.expect(s.qweather(0, "发布暴雨红色", ""), "", 3)
		s.reply("1")
		s.expect(s.qweather(1, "更新暴雨黄色", "q0"), "", 3)
		if red := s.expect(s.qweather(2, "更新暴雨红色", "q1"), "", 3); !s.recipient(red, 10002).MustConfirm {
			s.t.Error("the first confirmation still counts")
		}
	})
}

func TestAFigureForOneHazardLeavesTheOthersTotal(t *testing.T) {
	for text, want := range map[string][2]int{
		"暴雨危险区已转移8人": {8, 200}, "暴雨转移8人": {8, 200}, "台风预警收到，已转移300人": {200, 300}, "地灾点已转移8人": {200, 200},
		"暴雨危险区已转移12人，台风共转移45人": {12, 45}, "台风共转移300人，其中暴雨危险区55人": {200, 300},
		"暴雨危险区已转移21人，全镇共转移220人": {21, 200}, "全镇共转移220人，其中暴雨危险区转移21人": {21, 200},
		"暴雨危险区又转移5人，累计26人": {26, 200}, "暴雨危险区应转移40人，已转移25人": {25, 200},
		"收到台风预警。暴雨危险区已转移14人": {14, 200}, "台风预警收到，山洪危险区已转移55人": {200, 200},
		"上坪村暴雨来了，已转移50人": {50, 200},
		"已转移190人":        {190, 190}, "台风转移120人，暴雨转移30人": {30, 120}, "计划台风转移120人，暴雨转移30人": {200, 200},
	} {
		withIntake(t, func(s intakeSite) {
			rain, typhoon := s.expect(s.qweather(1, "发布暴雨红色", ""), "", 3), s.expect(s.qweather(2, "发布台风红色", ""), "", 3)
			s.reply("已转移200人")
			s.settle()
			s.reply(text)
			got := [2]int{s.recipient(rain, 10002).Answers.Moved.Value, s.recipient(typhoon, 10002).Answers.Moved.Value}
			if got != want {
				s.t.Errorf("%s: %v", text, got)
			}
		})
	}
}

func TestAnAnswerAfterTheLiftingCounts(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		rain := s.expect(s.qweather(0, "发布暴雨红色", ""), "", 3)
		s.expect(s.qweather(1, "解除暴雨红色", "q0"), "", 3)
		s.reply("已转移77人")
		s.reply("已转移80人，有两人联系不上")
		if got := s.recipient(rain, 10002).Answers; got.Moved.Value != 77 || got.Help.Value != 1 {
			s.t.Errorf("%+v", got)
		}
	})
}

func TestAnEndedWarningTakesAnswersBehindManyNewerNotices(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		rain := s.expect(s.qweather(0, "发布暴雨红色", ""), "", 3)
		s.expect(s.qweather(1, "解除暴雨红色", "q0"), "", 3)
		s.buryUnderNotices(60)
		if s.reply("已转移77人"); s.recipient(rain, 10002).Answers.Moved.Value != 77 {
			s.t.Errorf("%+v", s.recipient(rain, 10002).Answers)
		}
	})
}

func TestAFinalFigureGoesToItsLiftedWarning(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		rain, typhoon := s.expect(s.qweather(1, "发布暴雨红色", ""), "", 3), s.expect(s.qweather(2, "发布台风红色", ""), "", 3)
		s.expect(s.qweather(3, "解除台风红色", "q2"), "", 3)
		s.reply("台风共转移60人")
		other, own := s.recipient(rain, 10002), s.recipient(typhoon, 10002)
		if other.Answers.Moved.Value != 0 || other.Confirmed.At != 0 || own.Answers.Moved.Value != 60 {
			s.t.Errorf("%+v\n%+v", other, own)
		}
	})
}

func TestAFigureThatMayContinueEitherCountIsLeftToTheDesk(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		rain := s.expect(s.qweather(1, "发布暴雨红色", ""), "", 3)
		s.expect(s.qweather(2, "发布台风红色", ""), "", 3)
		want := func(text string, moved int, mark string) {
			s.reply(text)
			s.settle()
			got := s.recipient(rain, 10002).Answers.Moved.Value
			told, _ := s.node.Counted(mobile(10002), text)
			if got != moved || !strings.Contains(told, mark) {
				s.t.Errorf("%s: %d, %s", text, got, told)
			}
		}
		want("台风转移35人，暴雨转移9人", 9, "台风 35 人")
		want("已转移15人", 9, "没说灾种")
		s.expect(s.qweather(3, "解除台风红色", "q2"), "", 3)
		want("已转移40人", 9, "没说灾种")
		want("暴雨转移12人", 12, "已计入")
		want("已转移14人", 14, "已计入")
	})
}

func TestConfirmingTheRiseConfirmsTheMilderWarning(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		orange := s.expect(s.qweather(0, "发布暴雨橙色", ""), "", 3)
		s.expect(described("其余乡镇暴雨橙色预警继续有效。", s.qweather(1, "更新暴雨红色", "q0")), "", 3)
		if s.reply("暴雨红色预警收到"); s.recipient(orange, 10002).Confirmed.At == 0 {
			s.t.Error("the orange warning is unconfirmed")
		}
	})
}

func TestTheDeskIsToldWhereAFigureWasCounted(t *testing.T) {
	withIntake(t, func(s intakeSite) {
		s.expect(s.qweather(1, "发布暴雨红色", ""), "", 3)
		s.expect(s.qweather(2, "发布台风红色", ""), "", 3)
		const uncounted = "人数未计入，请核实后登记"
		for _, c := range [][2]string{
			{"已到岗", ""}, {"已转移30人", "已计入：台风 30 人，暴雨 30 人"}, {"又转移2人，累计15人", uncounted}, {"转移30多人", uncounted},
			{"转移人数更正为28人", "已计入：台风 28 人，暴雨 28 人"}, {"报错了，是转移25人", "已计入：台风 25 人，暴雨 25 人"},
			{"已转移一百五", "已计入：台风 150 人，暴雨 150 人"}, {"应转50人，已转42人，未转8人", "已计入：台风 42 人，暴雨 42 人"},
			{"已转移42人，老李不肯走", uncounted}, {"全县共转移900人", uncounted}, {"暴雨转移8人", "已计入：暴雨 8 人"},
		} {
			s.reply(c[0])
			if got, leftOver := s.node.Counted(mobile(10002), c[0]); got != c[1] || leftOver != (got == uncounted) {
				s.t.Errorf("%s: %s", c[0], got)
			}
		}
		if got, leftOver := s.node.Counted("13800000000", "已转移30人"); got != uncounted || !leftOver {
			s.t.Errorf("a stranger's figure is marked %q", got)
		}
	})
}
