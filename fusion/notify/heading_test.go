package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// issueAtEight issues a warning that is dated like the start of virtual time: 1月1日08时00分.
func (s *site) issueAtEight(d notify.WarningDraft) state.Notice {
	s.t.Helper()
	return s.notice(s.write(func(w notify.Writer) (state.Notice, error) {
		w.Now = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
		return w.Issue(d)
	}))
}

func (s *site) wantWords(via string, unit fusion.Number, want ...string) {
	s.t.Helper()
	var got []string
	for _, x := range s.sent(via, mobile(unit)) {
		got = append(got, x.text)
	}
	if a, b := strings.Join(got, "\n"), strings.Join(want, "\n"); a != b {
		s.t.Errorf("%s got\n%s\nwant\n%s", unit, a, b)
	}
}

func TestEachReaderLearnsWhatHasChangedForThem(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.cfg.Lines = 0
		s.do(command.UnitSet, state.Unit{Number: 10001, Name: "镇长", Kind: state.PersonUnit, Org: "松阳县/古市镇"})
		s.do(command.ContactSet, state.Contact{Unit: 10001, Division: "331124101000", Mobiles: []string{mobile(10001)}})
		s.addPerson(state.Contact{Unit: 10002, Division: "331124102000"})
		s.start("a", "sms")
		id := s.warn(warning.Orange)
		ends := state.MillisOf(s.notice(id).Warning.End())
		for i, change := range []func(notify.Writer) (state.Notice, error){
			func(w notify.Writer) (state.Notice, error) {
				return w.Update(id, notify.WarningDraft{Colour: warning.Red, Divisions: []string{"331124101"},
					Ends: ends})
			},
			func(w notify.Writer) (state.Notice, error) { return w.Extend(id, ends+3600_000) },
			func(w notify.Writer) (state.Notice, error) { return w.Cancel(id, "雨已停") },
		} {
			s.runUntil(time.Duration(i+1) * time.Minute)
			id = s.write(change)
		}
		s.runUntil(4 * time.Minute)
		const move, out = "：山洪、滑坡危险区人员请立即转移，切勿涉水通行。", "：您已不在本条预警范围内，请勿前往预警区域。"
		const first, last = "松阳县1月1日08时00分发布松阳县暴雨橙色预警" + move, "松阳县1月1日08时03分解除古市镇暴雨红色预警：雨已停"
		const second, third = "松阳县1月1日08时01分更新古市镇暴雨红色预警", "松阳县1月1日08时02分更新古市镇暴雨红色预警"
		s.wantWords("sms", 10001, first, second+"（由橙色升级，范围缩小）"+move, third+"（延长至1月1日15时00分）"+move, last)
		s.wantWords("sms", 10002, first, second+out, third+out, last)
	})
}

func TestOnlyPeopleOutsideTheAreaAreToldSo(t *testing.T) {
	n := newCounty(t).issueAtEight(notify.WarningDraft{Hazard: "山洪", Colour: warning.Red,
		Divisions: []string{"331124101"}, Audience: state.Audience{Duties: []string{"镇长"}}})
	for name, r := range map[string]state.Recipient{
		"outside":              {Division: "331124102000"},
		"inside, with no duty": {Division: "331124101000"},
		"somewhere":            {Division: "331124000000"},
		"a deputy":             {Division: "331124102000", StandIn: state.StandIn{Open: true, For: "镇长"}},
	} {
		r.Why = state.GotEarlier
		text := notify.SpokenText(notify.ForReader(n, r), 0)
		if out := name == "outside"; strings.Contains(text, "已不在") != out || strings.Contains(text, "转移") == out {
			t.Errorf("%s: %s", name, text)
		}
	}
}

func TestOneTextHasIssuerTimePlaceAndInstruction(t *testing.T) {
	s := newCounty(t)
	for _, listed := range warning.HazardList() {
		hazard := listed.Code
		n := s.issueAtEight(notify.WarningDraft{Hazard: hazard, Colour: warning.Red,
			Issuer: "浙江省丽水市松阳县人民政府防汛防台抗旱指挥部办公室", Place: "古市镇、象溪镇、大东坝镇、玉岩镇、新兴镇、叶村乡、斋坛乡"})
		n.Exercise = "防汛"
		text := notify.ShortText(n, state.Recipient{MustConfirm: true}, notify.OneSMS)
		for _, want := range []string{"松阳县防指08:00", "古市镇", hazard.Name() + "红色预警", n.Part(0).Text().Instruction} {
			if !strings.Contains(text, want) || len([]rune(text)) > notify.OneSMS {
				t.Errorf("%s is too long, or lacks %s", text, want)
			}
		}
	}
}

func TestAnExpiryNamesIssuerPlaceAndTime(t *testing.T) {
	s := newCounty(t)
	n := s.issueAtEight(notify.WarningDraft{Hazard: "山洪", Colour: warning.Red, Place: "古市镇"})
	s.do(command.NoticeList, state.NoticeListing{Notice: n.ID,
		Recipients: []state.Recipient{{Unit: 10001, Name: "镇长"}}})
	s.do(command.NoticeEnd, state.NoticeEnding{ID: n.ID, Cause: state.NoticeExpired})
	if got := s.notice(n.ID.Derive("expiry")).Title; got != "预警到期：松阳县发布的古市镇山洪红色预警已于1月1日14时00分到期" {
		t.Error(got)
	}
}

func TestAReceivedWarningIsHeadedAndOurChangesNameUs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		s.start("a", "sms")
		w := warning.Warning{ID: warning.ID{Sender: "weather", Identifier: "1", Sent: s.now()}, Kind: warning.Alert,
			Status: warning.Actual, Scope: warning.Public, Parts: []warning.Part{{Hazard: "11B06", Colour: warning.Blue,
				Period: warning.Period{Expires: s.now().Add(time.Hour)},
				Texts: []warning.Text{{Issuer: "市气象台", Places: []string{"全市"}, Headline: "渡口停航",
					Description: "今夜有大风。"}}}}}
		s.do(command.NoticeAdd, state.Notice{Warning: &state.StoredWarning{Warning: w}})
		s.runUntil(time.Minute)
		s.write(func(x notify.Writer) (state.Notice, error) { return x.Cancel(state.NoticeID(w), "") })
		s.runUntil(2 * time.Minute)
		s.wantWords("sms", 10001, "市气象台1月1日08时00分发布全市大风蓝色预警：今夜有大风。", "松阳县1月1日08时01分解除全市大风蓝色预警（渡口停航）")
	})
}

func TestAHazardKeepsItsNameThroughAnUpdateAndInCAP(t *testing.T) {
	s := newCounty(t)
	for written, want := range map[warning.Hazard]string{
		"山洪": "11A51 山洪 Met", "地震": "11C00 地震 Geo", "内涝": "11A02 内涝 Met",
		"危化品泄漏": "12D02 危险化学品泄漏 CBRNE", "其他：野猪出没": "19000 野猪出没 Other",
	} {
		first := s.issueAtEight(notify.WarningDraft{Hazard: written, Colour: warning.Red})
		n := s.notice(s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Update(first.ID, notify.WarningDraft{})
		}))
		file, _, err := capxml.Write(n.Warning.Warning)
		s.must(err)
		for word := range strings.FieldsSeq(want) {
			if !strings.Contains(string(file), ">"+word+"<") {
				t.Errorf("%s is missing in %s", word, file)
			}
		}
		// An older site has no name for the code, and shows the texts.
		name := strings.Fields(want)[1] + "红色预警"
		if sms := n.Part(0).Text().For(warning.SMS); !strings.Contains(n.Title, name) || !strings.Contains(sms, name) {
			t.Errorf("%s, %s", n.Title, sms)
		}
	}
}

func TestNoWordsOfTheWriterVanishWithoutNeedOrTrace(t *testing.T) {
	s, own := newCounty(t), strings.Repeat("水库漫坝", 17)
	n := s.issueAtEight(notify.WarningDraft{Hazard: "山洪", Colour: warning.Red, Short: own})
	if got := notify.ShortText(n, state.Recipient{MustConfirm: true}, notify.OneSMS); got != own {
		t.Error(got)
	}
	lifting := s.notice(s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(n.ID, own) }))
	if got := notify.ShortText(lifting, state.Recipient{}, notify.OneSMS); !strings.Contains(got, "山洪红色预警：另有说明") {
		t.Error(got)
	}
}
