package notify_test

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// happenedAt reports whether outputs[i] exists and was sent at the given time, or up to 5 s later.
func happenedAt(outputs []output, i int, at time.Duration) bool {
	return i < len(outputs) && outputs[i].at >= at && outputs[i].at <= at+5*time.Second
}

func TestATextFollowsOnlyIfThePageStaysSilent(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		for unit := range fusion.Number(3) {
			s.addPerson(state.Contact{Unit: 10001 + unit})
		}
		s.pages = []fusion.Number{10001, 10002}
		s.start("a", "sms")
		id := s.warn(warning.Yellow)
		s.runUntil(time.Second)
		s.addFinding(state.Finding{Notice: id, Unit: 10001, What: state.FoundDelivered, Means: state.ByPage})
		s.runUntil(5 * time.Minute)
		texts := s.sent("sms", "")
		if len(texts) != 2 || texts[0].to != mobile(10003) || !happenedAt(texts, 0, 0) || !happenedAt(texts, 1, s.cfg.PageWait) || len(s.sent("push", "")) != 1 {
			t.Errorf("%+v", s.outputs)
		}
		if calls := s.sent("call", ""); len(calls) != 0 {
			t.Errorf("a yellow warning rings telephones: %+v", calls)
		}
	})
}

func TestEachOfALongListGetsOneTextAlthoughTheModemRefusesHalf(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		const people = state.MaxListed + 20
		s.cfg.Texts = 100
		for i := range fusion.Number(people) {
			s.addPerson(state.Contact{Unit: fusion.FirstInBook + i})
		}
		s.onText = func(gateway string, x notify.Text) error {
			if gateway == "modem" && x.To[len(x.To)-1]%2 == 0 {
				return errors.New("+CMS ERROR: 500")
			}
			time.Sleep(time.Second)
			x.Delivered(true)
			return nil
		}
		s.start("a", "modem", "sms")
		s.start("b", "sms")
		id := s.warn(warning.Blue)
		s.runUntil(20 * time.Second)
		got := make(map[string]int)
		for _, d := range append(s.sent("modem", ""), s.sent("sms", "")...) {
			if got[d.to]++; got[d.to] > 1 {
				t.Fatalf("%s got two texts", d.to)
			}
		}
		if tally := s.tally(id); len(got) != people || tally.Delivered != people || len(s.sent("modem", "")) == 0 {
			t.Errorf("%d got a text: %+v", len(got), tally)
		}
	})
}

func TestANumberAtItsLimitWaitsTheOperatorsPause(t *testing.T) {
	for _, pause := range []time.Duration{30 * time.Second, time.Minute} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			for i := range fusion.Number(12) {
				s.addPerson(state.Contact{Unit: 10001 + i})
			}
			s.onText = func(_ string, x notify.Text) error {
				if x.To != mobile(10012) && time.Since(s.began) < pause {
					return fusion.E(fusion.BadRequest, notify.NumberLimited, "%v", notify.NumberPause(pause))
				}
				return nil
			}
			s.start("a", "sms")
			id := s.warn(warning.Blue)
			s.runUntil(pause - time.Second)
			if sent := s.sent("sms", ""); len(sent) != 1 {
				t.Errorf("within %v: %v, want only the number without a limit", pause, sent)
			}
			s.runUntil(pause + 5*time.Second)
			if r := s.recipient(id, 10001); len(s.sent("sms", "")) != 12 || r.Texts != 2 {
				t.Errorf("after %v: %d texts, and %d tries for one number", pause, len(s.sent("sms", "")), r.Texts)
			}
		})
	}
}

func TestAGatewayThatIsCutOffUsesUpNoTries(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		s.onText = func(string, notify.Text) error {
			if time.Since(s.began) < 5*time.Minute {
				return fusion.E(fusion.CutOff, "no_network", "")
			}
			return nil
		}
		s.start("a")
		s.start("b", "modem") // only the node that doesn't lead has one
		id := s.warn(warning.Blue)
		s.runUntil(6 * time.Minute)
		if r := s.recipient(id, 10001); len(s.sent("modem", "")) != 1 || r.Texts != 1 || r.Sent.Via != "modem" || r.Reached() {
			t.Errorf("%+v", r)
		}
	})
}

func TestChangesFollowEverybodyWhoGotTheWarning(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.cfg.Lines, s.cfg.Announce = 0, []fusion.Number{11001}
		for i, d := range []warning.Division{"331124101000", "331124102000", "331124103000"} {
			s.addPerson(state.Contact{Unit: 10002 + fusion.Number(i), Division: d})
		}
		s.start("a", "sms")
		first := s.warn(warning.Red, "331124101")
		s.runUntil(time.Minute)
		second := s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Update(first, notify.WarningDraft{Colour: warning.Yellow, Divisions: []string{"331124102"}})
		})
		s.runUntil(time.Minute + 5*time.Second) // the platform hasn't answered yet
		s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(second, "雨已停") })
		s.runUntil(3 * time.Minute)
		const lifted = "松阳县1月1日08时01分解除松阳县部分地区暴雨黄色预警：雨已停"
		for unit, want := range map[fusion.Number]int{10002: 3, 10003: 2, 10004: 0} {
			if got := s.sent("sms", mobile(unit)); len(got) != want || want > 0 && got[want-1].text != lifted {
				t.Errorf("unit %s got %+v", unit, got)
			}
		}
		b := s.sent("broadcast", "")
		if len(b) != 3 || b[1].text != "[ebm-alert]" || b[2].to != "cancel" || b[2].text != "[ebm-update]" || len(s.sent("radio", "11001")) != 3 {
			t.Errorf("%+v", s.outputs)
		}
	})
}

func TestAWarningForAnotherCountyIsNeitherSentNorBroadcast(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.cfg.Announce = []fusion.Number{11001}
		s.addPerson(state.Contact{Unit: 10001})
		s.start("a", "sms")
		id := s.warn(warning.Red, "331181")
		s.runUntil(10 * time.Second)
		s.write(func(w notify.Writer) (state.Notice, error) { return w.Cancel(id, "") })
		s.runUntil(time.Minute)
		if !s.notice(id).Elsewhere || len(s.outputs) != 0 {
			t.Errorf("%+v", s.outputs)
		}
	})
}

func TestAWarningFindsThoseWhoEnterItsAreaAndTellsOfItsExpiry(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10001})
		s.do(command.FixSet, state.Fix{Unit: 10001, Lat: 29, Lon: 119})
		s.start("a", "sms")
		id := s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Issue(notify.WarningDraft{Hazard: "11B37", Colour: warning.Yellow, Ends: state.MillisOf(s.now().Add(5 * time.Minute)),
				Circles: []warning.Circle{{Centre: warning.Point{Lat: 28, Lon: 119}, Metres: 5000}}})
		})
		s.runUntil(90 * time.Second)
		s.do(command.FixSet, state.Fix{Unit: 10001, Lat: 28.01, Lon: 119})
		s.runUntil(6 * time.Minute)
		texts := s.sent("sms", "")
		if len(texts) != 2 || !happenedAt(texts, 0, 2*time.Minute) || !happenedAt(texts, 1, 5*time.Minute) || !strings.HasPrefix(texts[1].text, "预警到期") || s.notice(id).Cause != state.NoticeExpired {
			t.Errorf("%+v", texts)
		}
	})
}

func TestAnExerciseIsMarkedInEveryTextAndCall(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.do(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "test", Incarnation: 1, Exercise: "汛前演练"})
		s.addPerson(state.Contact{Unit: 10002, Duty: "镇长"})
		s.start("a", "sms")
		s.write(func(w notify.Writer) (state.Notice, error) {
			return w.Issue(notify.WarningDraft{Hazard: "11B01", Colour: warning.Red, Headline: strings.Repeat("台风", 60), Description: strings.Repeat("很长", 300)})
		})
		s.runUntil(4 * time.Minute)
		text, call := s.sent("sms", "")[0].text, s.sent("call", "")[0].text
		const want = "【演练】松阳县1月1日08时00分发布松阳县台风红色预警：请停止户外活动，危房和沿海低洼地带人员立即转移。 收到请回复1"
		if text != want || !strings.HasPrefix(call, "这是演练") {
			t.Errorf("%q, %q", text, call)
		}
	})
}

func TestAFieldTerminalConfirmsBySigning(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const terminal fusion.Number = 10811
		s := newCounty(t)
		s.cfg.Unit = 10900
		s.do(command.UnitSet, state.Unit{Number: s.cfg.Unit, Name: "预警发布", Kind: state.GatewayUnit})
		s.do(command.UnitSet, state.Unit{Number: terminal, Name: "山顶", Kind: state.TerminalUnit})
		s.do(command.ContactSet, state.Contact{Unit: terminal, Duty: "护林员"})
		s.do(command.PeerSet, state.Peer{Site: terminal.Terminal(), Name: "山顶", CA: []byte{1}, Key: make([]byte, 32), Box: make([]byte, 32)})
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(5 * time.Second)
		got, err := state.Look(s, func(v *state.View) ([]state.Message, error) { return v.Messages(state.MessageFilter{With: terminal}) })
		if err != nil || len(got) != 1 || !got[0].Sign || got[0].Precedence != fusion.Flash || s.recipient(id, terminal).Reached() {
			t.Fatalf("%+v, %v", got, err)
		}
		s.do(command.ReceiptAdd, state.ReceiptChange{Message: got[0].ID, Recipient: terminal, State: state.Signed})
		s.runUntil(10 * time.Second)
		if r := s.recipient(id, terminal); r.Confirmed.Via != "野外终端" {
			t.Errorf("%+v", r)
		}
	})
}

// addTerminal enrols a field terminal for somebody with a duty.
func (s *site) addTerminal(unit fusion.Number, mobiles ...string) {
	s.do(command.UnitSet, state.Unit{Number: unit, Name: "山顶", Kind: state.TerminalUnit})
	s.do(command.ContactSet, state.Contact{Unit: unit, Duty: "护林员", Mobiles: mobiles})
	s.do(command.PeerSet, state.Peer{Site: unit.Terminal(), Name: "山顶", CA: []byte{byte(unit)},
		Key: bytes.Repeat([]byte{byte(unit)}, 32), Box: make([]byte, 32)})
}

func (s *site) messagesOf(unit fusion.Number) []state.Message {
	list, _ := state.Find(s, (*state.View).Messages, state.MessageFilter{With: unit})
	return list
}

func TestAFieldTerminalGetsAWarningByDefaultAndIsNamedUntilItHasIt(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addTerminal(10811)
		s.addTerminal(10812)
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(time.Minute)
		got := s.messagesOf(10811)
		// 19999 is the unit that the Sender creates as the messages' author.
		if len(got) != 1 || len(s.messagesOf(19999)) != 2 || s.recipient(id, 10811).Unreachable != state.TerminalSilent {
			t.Fatalf("%+v, %+v", got, s.recipient(id, 10811))
		}
		s.do(command.ReceiptAdd, state.ReceiptChange{Message: got[0].ID, Recipient: 10811, State: state.Delivered})
		s.runUntil(time.Minute + 5*time.Second)
		if r := s.recipient(id, 10811); !r.Reached() || r.Unreachable != "" || r.Texts != 1 {
			t.Errorf("%+v", r)
		}
	})
}

func TestOnlyABriefWarningGivesUpOnATerminal(t *testing.T) {
	for hours, want := range map[int]int{6: 24 * 3600, 72: 0} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addTerminal(10811)
			s.start("a", "sms")
			s.write(func(w notify.Writer) (state.Notice, error) {
				ends := state.MillisOf(w.Now.Add(time.Duration(hours) * time.Hour))
				return w.Issue(notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Ends: ends})
			})
			s.runUntil(5 * time.Second)
			if got := s.messagesOf(10811); len(got) != 1 || got[0].Lifetime != want {
				t.Errorf("a warning for %d hours: %+v", hours, got)
			}
		})
	}
}

func TestASilentTerminalsUserGetsATextAndMayStillSignAtTheTerminal(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addTerminal(10811, mobile(10811))
		s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(2 * time.Minute)
		got := s.messagesOf(10811)
		if r := s.recipient(id, 10811); len(got) != 1 || r.Texts != 2 || r.Attempts[1].Via != "sms" {
			t.Fatalf("%+v, %+v", got, r)
		}
		s.do(command.ReceiptAdd, state.ReceiptChange{Message: got[0].ID, Recipient: 10811, State: state.Signed})
		s.runUntil(2*time.Minute + 5*time.Second)
		if r := s.recipient(id, 10811); r.Confirmed.Via != "野外终端" {
			t.Errorf("%+v", r)
		}
	})
}

func TestOnlyAClearReplyConfirms(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10002, Duty: "镇长"})
		n := s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(5 * time.Second)
		replied := func(number, text string) bool {
			confirmed, err := n.Replied(t.Context(), number, text)
			s.must(err)
			return confirmed
		}
		for _, text := range []string{"", "1人被困", "没收到", "收到吗", "我在开车，稍后回复", "好像塌方了",
			"确认不了", "收到了吗", "确认一下是哪个村", "收到的是乱码", "收到，我不走", "收到，但我已退休", "好的 有人掉河里了"} {
			if replied(mobile(10002), text) {
				t.Errorf("%q confirms", text)
			}
		}
		if replied("13800000000", "1") || !replied("+86"+mobile(10002), " １ ") || !replied(mobile(10002), "收到，已转移20人") {
			t.Error("a stranger's reply confirmed, or the recipient's didn't")
		}
		s.runUntil(5 * time.Minute)
		if r := s.recipient(id, 10002); r.Confirmed.Via != "sms" || len(s.sent("call", "")) != 0 {
			t.Errorf("%+v", r)
		}
		for _, text := range []string{"收到了", "确认收到", "已收到！", "收到 马上转移", "石门村收到", "收到[抱拳]"} {
			if !replied(mobile(10002), text) {
				t.Errorf("%q doesn't confirm", text)
			}
		}
	})
}

func TestTheEvidenceSaysThatTwoPeopleShareTheMobileThatReplied(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10002, Duty: "镇长"})
		s.addPerson(state.Contact{Unit: 10003, Duty: "村长", Mobiles: []string{mobile(10002)}})
		n := s.start("a", "sms")
		id := s.warn(warning.Red)
		s.runUntil(5 * time.Second)
		_, err := n.Replied(t.Context(), mobile(10002), "1")
		s.must(err)
		s.runUntil(10 * time.Second)
		if got := s.recipient(id, 10003).Confirmed.Note; got != "与人10002共用手机，未必是本人回复：1" {
			t.Errorf("the note: %q", got)
		}
	})
}

func TestAReplyIsAboutTheLatestText(t *testing.T) {
	for _, laterOneEnds := range []bool{false, true} {
		bubble.Test(t, func(t *testing.T) {
			s := newCounty(t)
			s.addPerson(state.Contact{Unit: 10002, Duty: "镇长"})
			n := s.start("a", "sms")
			earlier := s.warn(warning.Red)
			s.runUntil(5 * time.Second)
			later := s.warn(warning.Orange)
			s.runUntil(10 * time.Second)
			if laterOneEnds {
				s.do(command.NoticeEnd, state.NoticeEnding{ID: later, Cause: state.NoticeStopped})
			}
			replyAt := func(at time.Duration) (confirmed [2]bool) {
				s.runUntil(at)
				_, err := n.Replied(t.Context(), mobile(10002), "1")
				s.must(err)
				return [2]bool{s.recipient(earlier, 10002).Confirmed.At != 0, s.recipient(later, 10002).Confirmed.At != 0}
			}
			for _, at := range []time.Duration{11 * time.Second, 13 * time.Second, 80 * time.Second} { // repetitions
				if got := replyAt(at); got != [2]bool{false, !laterOneEnds} {
					t.Errorf("the later one has ended: %t; confirmed after %s: %v", laterOneEnds, at, got)
				}
			}
		})
	}
}

func TestAReplyDoesNotConfirmATextThatWasRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addPerson(state.Contact{Unit: 10002, Duty: "镇长"})
		s.onText = func(string, notify.Text) error {
			if time.Since(s.began) >= 5*time.Second {
				return fusion.E(fusion.NotAllowed, "refused", "")
			}
			return nil
		}
		n := s.start("a", "sms")
		got := s.warn(warning.Orange)
		s.runUntil(6 * time.Second)
		refused := s.warn(warning.Red)
		s.runUntil(9 * time.Second)
		for range 2 {
			_, err := n.Replied(t.Context(), mobile(10002), "1")
			s.must(err)
		}
		if a, b := s.recipient(got, 10002), s.recipient(refused, 10002); a.Confirmed.At == 0 || b.Texts == 0 || b.Reached() {
			t.Errorf("the text that he got: %+v; the refused one: %+v", a, b)
		}
	})
}

func TestAReceivedWarningIsOneAndKeepsItsFile(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.do(command.SiteSet, state.Site{Number: 1, Name: "松阳县", Realm: "test", Incarnation: 1, Exercise: "汛前演练"})
		s.addPerson(state.Contact{Unit: 10001})
		n := s.start("a", "sms")
		var coast warning.Polygon // as detailed as that of a file of 1.7 MB
		for i := range 80_000 {
			coast = append(coast, warning.Point{Lat: 28 + float64(i%2), Lon: 119 + float64(i)/1e5})
		}
		w := warning.Warning{ID: warning.ID{Sender: "气象台", Identifier: "1", Sent: s.now()}, Kind: warning.Alert, Status: warning.Actual,
			Parts:    []warning.Part{{Area: warning.Area{{Polygons: []warning.Polygon{append(coast, coast[0])}}}, Texts: []warning.Text{{Headline: "海啸"}}}},
			Original: warning.Original{Data: []byte("<alert/>"), Signed: true}}
		old := w
		old.ID.Identifier, old.Parts = "0", []warning.Part{{Period: warning.Period{Expires: s.now().Add(-time.Hour)}, Texts: w.Parts[0].Texts}}
		var taken [3]notify.Taken
		for i, w := range []warning.Warning{w, w, old} {
			var err error
			taken[i], err = n.Receive(t.Context(), notify.Received{Warning: w, Source: "feed"})
			s.must(err)
			if i == 0 { // nobody is known to be on that coast, so it is held
				s.must(s.release(taken[i].ID))
			}
		}
		s.runUntil(time.Minute)
		x := s.notice(taken[0].ID)
		if taken[0].Repeated || !taken[1].Repeated || !x.Signed || x.Original.Size != 8 || len(x.Notes) != 1 || x.Exercise != "" {
			t.Errorf("%+v: %+v", taken, x)
		}
		if s.recipient(x.ID, 10001).Why != state.MaybeInArea || len(s.sent("sms", "")) != 1 || s.notice(taken[2].ID).Cause != state.NoticeExpired {
			t.Errorf("%+v", s.outputs)
		}
	})
}

func TestFindingsThatWaitShareACommand(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var commands, items, added atomic.Int64
		b := notify.NewBatcher(func(_ context.Context, x state.Findings) error {
			commands.Add(1)
			items.Add(int64(len(x.Items)))
			time.Sleep(time.Second)
			return nil
		})
		for range 1000 {
			go func() {
				if b.Add(t.Context(), state.Finding{}) == nil {
					added.Add(1)
				}
			}()
		}
		time.Sleep(time.Minute)
		if commands.Load() > 11 || items.Load() != 1000 || added.Load() != 1000 {
			t.Errorf("%d commands with %d findings; %d were answered", commands.Load(), items.Load(), added.Load())
		}
	})
}
