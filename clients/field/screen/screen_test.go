package screen_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/mattn/go-runewidth"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/clients/field/screen"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
)

// fakeDevice records what the screen asks of it.
type fakeDevice struct {
	status   field.Status
	messages []field.Entry
	buried   []field.OpenEntry // open, but not among the listed messages
	drafts   []field.Draft
	reports  []field.Report
	alerts   []state.Alert
	marks    map[fusion.ID]state.ReceiptState
	fixes    []state.Fix
	refuse   error
}

func (d *fakeDevice) Status() (field.Status, error)                       { return d.status, nil }
func (d *fakeDevice) Messages(state.MessageFilter) ([]field.Entry, error) { return d.messages, nil }

func (d *fakeDevice) Inbox() ([]field.OpenEntry, error) {
	open := slices.Clone(d.buried)
	for _, e := range slices.Backward(d.messages) {
		if e.Where == field.Received && e.Sign && e.Mine < state.Signed && !e.ExerciseOver {
			open = append(open, field.OpenEntry{Entry: e})
		}
	}
	return open, nil
}

func (d *fakeDevice) Write(_ context.Context, _ string, x field.Draft) (field.Entry, error) {
	d.drafts = append(d.drafts, x)
	return field.Entry{}, d.refuse
}

func (d *fakeDevice) Report(_ context.Context, _ string, r field.Report) (field.Entry, error) {
	d.reports = append(d.reports, r)
	return field.Entry{}, d.refuse
}

func (d *fakeDevice) Mark(_ context.Context, _ string, id fusion.ID, to state.ReceiptState) error {
	d.marks[id] = to
	return nil
}

func (d *fakeDevice) Raise(_ context.Context, _ string, _ fusion.ID, a state.Alert) (state.Alert, error) {
	d.alerts = append(d.alerts, a)
	return a, nil
}

func (d *fakeDevice) SetFix(_ context.Context, _ string, f state.Fix) error {
	d.fixes = append(d.fixes, f)
	return nil
}

// fakeSpeech implements screen.Speech.
type fakeSpeech struct {
	pressed    fusion.Number
	asks, over bool
}

func (s *fakeSpeech) State() field.TalkState {
	return field.TalkState{Pressed: s.pressed, Asks: s.asks, Over: s.over}
}

func (s *fakeSpeech) Press(g fusion.Number, _ bool) (field.TalkState, error) {
	s.pressed = g
	return s.State(), nil
}

func (s *fakeSpeech) Release(context.Context) (field.Spoken, error) {
	s.pressed = 0
	return field.Spoken{Seconds: 3, Stored: &field.Entry{}}, nil
}

var fixedNow = time.Date(2026, 5, 12, 6, 28, 0, 0, time.UTC)

type fixture struct {
	t      *testing.T
	device *fakeDevice
	speech *fakeSpeech
	model  tea.Model
}

func newFixture(t *testing.T, language string) *fixture {
	d := &fakeDevice{marks: make(map[fusion.ID]state.ReceiptState)}
	d.status = field.Status{Unit: 10811, Name: "山口", Home: relay.SiteStatus{Site: 1, Waiting: 2},
		Groups: []state.Group{{Number: 10001, Name: "指挥一组"}, {Number: 10002, Name: "抢险"}}}
	f := &fixture{t: t, device: d, speech: &fakeSpeech{}}
	f.model = screen.New(t.Context(), d, f.speech, language, func() time.Time { return fixedNow }, time.FixedZone("CST", 8*3600))
	f.send(tea.WindowSizeMsg{Width: 72, Height: 16})
	f.send(screen.Changed{})
	return f
}

// send passes a message to the screen, and then the result of the command that it returns.
func (f *fixture) send(msg tea.Msg) {
	m, cmd := f.model.Update(msg)
	f.model = m
	if cmd != nil {
		if out := cmd(); out != nil {
			f.model, _ = f.model.Update(out)
		}
	}
}

func (f *fixture) typeLine(text string) {
	f.send(tea.KeyPressMsg{Text: text})
	f.send(tea.KeyPressMsg{Code: tea.KeyEnter})
}

func (f *fixture) wantShown(want ...string) {
	f.t.Helper()
	for _, w := range want {
		if !strings.Contains(f.model.(*screen.Model).Text(), w) {
			f.t.Errorf("%q is not on the screen:\n%s", w, f.model.(*screen.Model).Text())
		}
	}
}

func TestAReportIsTypedAsOneLine(t *testing.T) {
	f := newFixture(t, "zh")
	f.typeLine("/report")
	f.wantShown("如：/report 洪水")
	f.typeLine("/report 地震 被困3 学校倒塌")
	if r := f.device.reports; len(r) != 1 || r[0].Kind != "QUAKE" || r[0].Counts["trapped"] != 3 ||
		r[0].Text != "学校倒塌" || r[0].To[0] != 10001 {
		t.Errorf("%+v", r)
	}
}

func TestALineIsSentToTheChosenGroupAtTheChosenPrecedence(t *testing.T) {
	f := newFixture(t, "zh")
	f.wantShown("山口", "链路中断", "待发 2 条", "发往 指挥一组")
	f.typeLine("到达山口")
	f.send(tea.KeyPressMsg{Code: tea.KeyTab})
	f.typeLine("/p 特急")
	f.wantShown("抢险", "【特急】")
	f.typeLine("桥断了")
	f.typeLine("/to 801")
	f.typeLine("收到请回复")
	want := []field.Draft{{To: []fusion.Number{10001}, Text: "到达山口", Precedence: fusion.Routine}, {To: []fusion.Number{10002}, Text: "桥断了", Precedence: fusion.Flash},
		{To: []fusion.Number{10801}, Text: "收到请回复", Precedence: fusion.Routine}}
	for i, d := range f.device.drafts {
		if d.To[0] != want[i].To[0] || d.Text != want[i].Text || d.Precedence != want[i].Precedence {
			t.Errorf("%+v, want %+v", d, want[i])
		}
	}
	if len(f.device.drafts) != 3 {
		t.Fatalf("%+v", f.device.drafts)
	}
	f.wantShown("本机已存")
}

func TestWhatIsRefusedIsSaid(t *testing.T) {
	f := newFixture(t, "en")
	f.device.refuse = fusion.E(fusion.Full, "disk_reserve", "no room")
	f.typeLine("hello")
	f.wantShown("no: the disk is full", "no link", "> hello█")
	f.send(tea.KeyPressMsg{Code: tea.KeyEsc})
	f.typeLine("/nonsense")
	f.wantShown("no command /nonsense", "> /nonsense█")
	f.send(tea.KeyPressMsg{Code: tea.KeyEsc})
	f.typeLine("/p loud")
	f.wantShown("no: no such precedence", "> /p loud█")
}

func (f *fixture) wantAbsent(text string) {
	f.t.Helper()
	if got := f.model.(*screen.Model).Text(); strings.Contains(got, text) {
		f.t.Errorf("%q is on the screen:\n%s", text, got)
	}
}

func TestARefusedLineComesBackWithItsPrecedence(t *testing.T) {
	for _, line := range []string{"桥断了", "/report 洪水 被困3"} {
		f := newFixture(t, "zh")
		f.device.refuse = fusion.E(fusion.BadRequest, "bad_text", "too long")
		f.typeLine("/p 特急")
		f.typeLine(line)
		f.wantShown("不行：文字太长", "【特急】 > "+line+"█")
		f.device.refuse = nil
		f.send(tea.KeyPressMsg{Code: tea.KeyEnter})
		f.wantShown("本机已存", "> █")
	}
}

func TestWithoutAGroupALineGoesToTheDutyRoom(t *testing.T) {
	f := newFixture(t, "zh")
	f.send(tea.KeyPressMsg{Code: tea.KeyTab})
	f.device.status.Groups = nil
	f.send(screen.Changed{})
	f.wantShown("本机已不在 抢险，现在发往 值班室", "发往 值班室 >")
	f.typeLine("水进屋了，救命")
	if d := f.device.drafts; len(d) != 1 || d[0].To[0] != 10000 {
		t.Errorf("%+v", d)
	}
}

func TestAMessageThatReachedNobodyIsToldApartFromOneThatTheDutyRoomGot(t *testing.T) {
	f := newFixture(t, "zh")
	refusal := &state.SendRefusal{Reason: "recipient_unknown"}
	m := state.Message{From: 10811, To: []fusion.Number{10777}, Text: "救命", Precedence: fusion.Routine}
	f.device.messages = []field.Entry{{Message: m, Where: field.Refused, Refusal: refusal}}
	f.send(screen.Changed{})
	f.wantShown("上一条消息没有人收到", "F4", "110")
	refusal.Detail = "passed on to the duty room: nobody has the number 10777"
	f.wantShown("已转值班室 (收件方不存在)")
	f.wantAbsent("没有人收到")
}

func TestAnOrderAsksForItsSignatureAndShowsHowFarThatHasCome(t *testing.T) {
	f := newFixture(t, "zh")
	order := state.Message{ID: fusion.ID{1}, From: 10801, To: []fusion.Number{10001}, Text: "全体撤离",
		Precedence: fusion.Flash, Sign: true, At: state.Millis(fixedNow.UnixMilli())}
	f.device.messages = []field.Entry{{Message: order, Where: field.Received, Mine: state.Delivered}}
	f.send(screen.Changed{})
	f.wantShown("命令 14:28 全体撤离", "1 条待签收：输入 /sign", "【命令】 · 待签收")
	f.typeLine("/sign")
	f.device.messages[0].Mine, f.device.messages[0].MineWaits = f.device.marks[order.ID], true
	f.send(screen.Changed{})
	f.wantShown("1 条已签收", "本机已签收，站点还不知道")
	f.wantAbsent("待签收")
	f.device.messages[0].MineWaits = false
	f.wantShown("已签收，站点已收")
	f.typeLine("/sign")
	f.wantShown("没有待处理的消息")
}

func TestAnEmergencyTakesTwoPresses(t *testing.T) {
	f := newFixture(t, "zh")
	f.send(tea.KeyPressMsg{Code: tea.KeyF4})
	if len(f.device.alerts) != 0 {
		t.Fatal("a single press of F4 raised an alert")
	}
	f.send(tea.KeyPressMsg{Text: "被困"})
	f.send(tea.KeyPressMsg{Code: tea.KeyF4})
	if len(f.device.alerts) != 1 || f.device.alerts[0].Text != "被困" || f.device.alerts[0].Group != 10001 {
		t.Fatalf("%+v", f.device.alerts)
	}
}

func TestWhatCameIsShownAndMarked(t *testing.T) {
	f := newFixture(t, "zh")
	at := state.Millis(fixedNow.UnixMilli())
	f.device.messages = []field.Entry{
		{Message: state.Message{ID: fusion.ID{2}, From: 10801, To: []fusion.Number{10001}, Text: "撤离\x1b[2J\u202e到高处", Precedence: fusion.Flash, At: at, Sign: true}, FromName: "值班\x07员", Where: field.Received, Mine: state.Delivered},
		{Message: state.Message{ID: fusion.ID{1}, From: 10811, To: []fusion.Number{10777}, Text: "无此人", Precedence: fusion.Routine, At: at}, Where: field.Refused, Refusal: &state.SendRefusal{Reason: "recipient_unknown"}},
	}
	lat, lon := 31.0, 103.0
	f.device.status.Alerts = []state.Alert{{Unit: 10812, Text: "落水", State: state.AlertRaised, Raised: at, Lat: &lat, Lon: &lon}}
	f.device.status.Home.Links = []relay.LinkStatus{{Bearer: "internet", Ready: true}}
	f.send(screen.Changed{})
	f.wantShown("值班员", "【命令】", "撤离[2J到高处", "被拒 (收件方不存在)", "紧急呼叫 14:28", "31.00000 103.00000", "链路 internet", "未确认")
	if strings.Contains(f.model.(*screen.Model).Text(), "\x1b[2J") || strings.Contains(f.model.(*screen.Model).Text(), "\u202e") {
		t.Error("control characters of a received text reach the screen")
	}
	f.typeLine("/read")
	f.typeLine("/sign")
	if len(f.device.marks) != 1 || f.device.marks[fusion.ID{2}] != state.Signed {
		t.Fatalf("%v", f.device.marks)
	}
	// A typed location reaches the device too.
	f.typeLine("/pos 31.2 103.4")
	if len(f.device.fixes) != 1 || f.device.fixes[0].Lat != 31.2 {
		t.Fatalf("%+v", f.device.fixes)
	}
}

func TestTheKeyIsPressedAndReleased(t *testing.T) {
	f := newFixture(t, "zh")
	f.send(tea.KeyPressMsg{Code: tea.KeyF2})
	if f.speech.pressed != 10001 {
		t.Fatal(f.speech.pressed)
	}
	f.wantShown("● 讲话 指挥一组")
	f.speech.asks = true
	f.send(screen.Changed{})
	f.wantShown("○ 等待话权 指挥一组")
	f.speech.asks, f.speech.over = false, true
	f.send(screen.Changed{})
	f.wantShown("■ 已停止录音")
	f.speech.over = false
	f.send(tea.KeyPressMsg{Code: tea.KeyF2})
	f.wantShown("已存 3 秒话音")
	f.send(tea.KeyboardEnhancementsMsg{Flags: 2}) // this terminal emulator reports when a key is released
	f.send(tea.KeyPressMsg{Code: tea.KeyF2})
	f.send(tea.KeyPressMsg{Code: tea.KeyF2, IsRepeat: true})
	if f.speech.pressed != 10001 {
		t.Fatal("a key repeat of F2 ended the talking")
	}
	f.send(tea.KeyReleaseMsg{Code: tea.KeyF2})
	if f.speech.pressed != 0 {
		t.Fatal("still talking after F2 was released")
	}
}

func TestTheScreenFitsWhateverItsSize(t *testing.T) {
	f := newFixture(t, "zh")
	for i := range 50 {
		f.device.messages = append(f.device.messages, field.Entry{
			Message: state.Message{ID: fusion.ID{byte(i)}, From: 10801, To: []fusion.Number{10001},
				Text: strings.Repeat("水位上涨", i), Precedence: fusion.Routine}, Where: field.Received,
		})
	}
	f.send(screen.Changed{})
	for _, size := range []tea.WindowSizeMsg{{Width: 20, Height: 6}, {Width: 80, Height: 24}, {Width: 200, Height: 60}, {Width: 12, Height: 3}} {
		f.send(size)
		lines := strings.Split(f.model.(*screen.Model).Text(), "\n")
		if len(lines) != max(size.Height, 4) {
			t.Errorf("%v: %d lines", size, len(lines))
		}
		for _, l := range lines {
			for _, attribute := range []string{"\x1b[0m", "\x1b[7m", "\x1b[1m", "\x1b[2m", "\x1b[1;37;41m"} {
				l = strings.ReplaceAll(l, attribute, "")
			}
			if w := runewidth.StringWidth(l); w > size.Width && size.Width >= 20 {
				t.Errorf("%v: a line of %d columns: %q", size, w, l)
			}
		}
	}
}

func TestAnAlertWithoutALinkSaysThatNobodyHasTakenIt(t *testing.T) {
	f := newFixture(t, "zh")
	f.device.status.Alerts = []state.Alert{{Unit: f.device.status.Unit, State: state.AlertRaised}}
	f.send(screen.Changed{})
	f.wantShown("还没有人接警", "110")
	f.device.status.Home.Links = []relay.LinkStatus{{Bearer: "internet", Ready: true}}
	f.send(screen.Changed{})
	if strings.Contains(f.model.(*screen.Model).Text(), "还没有人接警") {
		t.Error("the line stays although there is a link")
	}
}

func TestARefusedTerminalSaysThatNobodyIsAlertedAndWhomToCall(t *testing.T) {
	f := newFixture(t, "zh")
	f.device.status.Help = field.Help{Refused: true, DutyNumber: "0577-67222222"}
	f.device.status.Home.Links = []relay.LinkStatus{{Bearer: "beidou", Ready: true}}
	f.send(screen.Changed{})
	f.wantShown("站点拒绝本终端", "不知是否有人收到", "值班室 0577-67222222，或拨打 110、119")
}

func TestAnExerciseAtTheSiteIsShown(t *testing.T) {
	f := newFixture(t, "zh")
	f.wantAbsent("演练")
	f.device.status.Exercise = "防汛"
	f.send(screen.Changed{})
	f.wantShown("演练中：发出的都标为演练", "防汛")
}

func TestAnExercisesOrderHidesNoRealOneAndEndsWithIt(t *testing.T) {
	f := newFixture(t, "zh")
	actual := state.Message{ID: fusion.ID{1}, From: 10801, To: []fusion.Number{10001}, Text: "全体撤离",
		Precedence: fusion.Flash, Sign: true, At: state.Millis(fixedNow.UnixMilli())}
	exercise := actual
	exercise.ID, exercise.Text, exercise.Exercise = fusion.ID{2}, "二号令", "防汛"
	f.device.messages = []field.Entry{{Message: exercise, Where: field.Received}, {Message: actual, Where: field.Received}}
	f.send(screen.Changed{})
	f.wantShown("命令 14:28 全体撤离", "2 条待签收")
	f.device.messages[1].Mine = state.Signed
	f.send(screen.Changed{})
	f.wantShown("命令〔演练〕 14:28 二号令", "1 条待签收")
	f.device.messages[0].ExerciseOver = true
	f.send(screen.Changed{})
	f.wantShown("〔演练〕 · 演练已结束")
	f.wantAbsent("待签收")
}

func TestAnExercisesAlertsAreMarkedAndHideNoRealOne(t *testing.T) {
	f := newFixture(t, "zh")
	exercise := state.Alert{Unit: 10801, State: state.AlertRaised, Raised: state.Millis(fixedNow.UnixMilli()), Exercise: "防汛"}
	actual := exercise
	actual.Exercise = ""
	f.device.status.Alerts = []state.Alert{exercise, exercise, exercise, actual}
	f.send(screen.Changed{})
	f.wantShown("紧急呼叫〔演练〕 14:28", "紧急呼叫 14:28")
}

func TestATeammateDoesNotSignForAReport(t *testing.T) {
	f := newFixture(t, "zh")
	f.send(tea.WindowSizeMsg{Width: 100, Height: 16})
	m := state.Message{From: 10811, To: []fusion.Number{19941}, Text: "【初报】地点100000 事件11A01 失联7",
		Precedence: fusion.Flash}
	e := field.Entry{Message: m, Where: field.AtHome, Names: map[fusion.Number]string{10812: "小王", 19941: "临时抢险"},
		Receipts: []state.Receipt{{Recipient: 10812, State: state.Signed}, {Recipient: 10901, State: state.Delivered}}}
	f.device.messages = []field.Entry{e}
	f.send(screen.Changed{})
	f.wantShown("本机 → 临时抢险", "站点已收 · 未见值班室签收 · 小王 已收到 · 10901 已送达", "【初报】洪水 失联7")
	f.wantAbsent("已签收")

	// Now the duty room signs.
	e.Receipts = append(e.Receipts, state.Receipt{Recipient: state.DutyRoom(10811), State: state.Signed})
	f.device.messages = []field.Entry{e}
	f.send(screen.Changed{})
	f.wantShown("站点已收 · 值班室已签收 · 小王 已收到")
	f.wantAbsent("未见")

	// For an ordinary message, the teammate's signature counts.
	e.Text, e.Receipts = "到位", e.Receipts[:1]
	f.device.messages = []field.Entry{e}
	f.send(screen.Changed{})
	f.wantShown("站点已收 · 小王 已签收")
}

func TestTheStartOfAMessageThatIsTallerThanTheScreenIsShown(t *testing.T) {
	f := newFixture(t, "zh")
	f.send(tea.WindowSizeMsg{Width: 40, Height: 12})
	long := state.Message{Text: "桥断了" + strings.Repeat("水", 300), Precedence: fusion.Routine}
	f.device.messages = []field.Entry{{Message: long, Where: field.Received}}
	f.send(screen.Changed{})
	f.wantShown("桥断了", "……")
}
