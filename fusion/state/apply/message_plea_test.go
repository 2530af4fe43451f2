package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// withDesks is a site where zhang (10001) dispatches, and li (10002) doesn't.
func withDesks(t *testing.T) *site {
	s := sampleSite(t)
	s.do(command.UserSet, state.UserChange{User: state.User{Name: "li", Unit: 10002}, Secret: &state.UserSecret{Password: passwordHash}})
	return s
}

func (s *site) writes(from fusion.Number, text string, to ...fusion.Number) fusion.ID {
	return s.do(command.MessagePost, state.Message{From: from, To: to, Text: text, Precedence: fusion.Routine, Lifetime: 60})
}

func (s *site) readsAs(user string, recipient fusion.Number, message fusion.ID) {
	s.t.Helper()
	cmd := s.command(command.ReceiptAdd, state.ReceiptChange{Message: message, Recipient: recipient, State: state.Read})
	cmd.By = user
	if err := s.apply(cmd).Err(); err != nil {
		s.t.Fatal(err)
	}
}

func TestPleasAreToldFromAllClears(t *testing.T) {
	s := withDesks(t)
	for text, want := range map[string]bool{
		"快来救我们，困在屋顶": true, "救人啊，房子塌了": true, "请求支援": true, "我受伤了": true, "有人失踪": true, "SOS": true,
		"堤坝决口了": true, "老人出不来": true, "2人被困，1人已救出": true, "孩子被水冲走了": true,
		"有人失联": true, "我腿断了": true, "奶奶叫不醒": true, "救 命": true, "S.O.S": true, "电断了": false, "无人员失联": false,
		"水到脖子了": true, "老人快不行了": true, "有人压在下面": true, "电压在正常范围": false, "水到警戒线": false,
		"没有人受伤": false, "被困群众已全部救出": false, "未发现决口": false, "救援队已到位": false, "已到位": false,
	} {
		if m := must[state.Message](t)(s.view().Message(s.writes(10002, text, 10100))); (m.Plea != nil) != want {
			t.Errorf("%s is a plea: %t", text, !want)
		}
	}
}

func TestOnlyAMessageFromTheFieldToTheDesksIsAPlea(t *testing.T) {
	s := withDesks(t)
	// 10100 is a group, 10200 a position, 10001 the dispatcher; 10002 and 10003 are in the field.
	for _, c := range []struct {
		from, to fusion.Number
		want     bool
	}{{10002, 10100, true}, {10002, 10200, true}, {10002, 10001, true}, {10002, 10003, false}, {10001, 10100, false}} {
		if m := must[state.Message](t)(s.view().Message(s.writes(c.from, "被困", c.to))); (m.Plea != nil) != c.want {
			t.Errorf("from %s to %s: %+v", c.from, c.to, m.Plea)
		}
	}
}

func TestADispatchersOwnPhoneCanSendAPlea(t *testing.T) {
	s := withDesks(t)
	s.do(command.MemberSet, state.Member{Group: 10100, Unit: 10001, Talk: true})
	id := s.do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{10100}, Text: "我们被困在桥上",
		Precedence: fusion.Routine, DutyRoom: true})
	if m := must[state.Message](t)(s.view().Message(id)); m.Plea == nil || m.DutyRoom {
		t.Errorf("%+v", m)
	}
}

func TestAPleaWaitsForADispatcherWhateverFollows(t *testing.T) {
	s := withDesks(t)
	plea := s.writes(10003, "救命，桥下有人", 10100)
	for range 600 {
		s.writes(10002, "已到位", 10101)
	}
	s.now += 24 * 3600_000
	s.readsAs("li", 10002, plea)
	if unread := must[[]state.Message](t)(s.view().UnreadTexts(0, 0)); len(unread) != 1 || unread[0].ID != plea {
		t.Fatalf("%+v", unread)
	}
	s.readsAs("zhang", 10001, plea) // at no position, and no member of the group
	unread := must[[]state.Message](t)(s.view().UnreadTexts(0, 0))
	if m := must[state.Message](t)(s.view().Message(plea)); len(unread) != 0 || m.Plea.ReadBy != "zhang" {
		t.Errorf("%+v; read by %+v", unread, m.Plea)
	}
}

func TestAThreadIsUnopenedUntilADispatcherHasReadItsLastMessage(t *testing.T) {
	s := withDesks(t)
	first, last := s.writes(10002, "水齐腰了", 10100), s.writes(10003, "车动不了", 10100)
	s.writes(10001, "各组报告位置", 10101)
	s.readsAs("li", 10002, last)
	s.readsAs("zhang", 10200, s.writes(10002, "救命", 10100))
	s.readsAs("zhang", 10200, first)
	threads := must[[]state.UnopenedThread](t)(s.view().UnopenedThreads())
	if len(threads) != 1 || threads[0].To != 10100 || threads[0].Count != 2 {
		t.Fatalf("%+v", threads)
	}
	s.readsAs("zhang", 10200, last)
	if threads := must[[]state.UnopenedThread](t)(s.view().UnopenedThreads()); len(threads) != 0 {
		t.Errorf("%+v", threads)
	}
}
