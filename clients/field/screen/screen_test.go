package screen_test

import (
	"context"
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

// device records what the screen asks of it.
type device struct {
	status   field.Status
	messages []field.Entry
	drafts   []field.Draft
	reports  []field.Report
	alerts   []state.Alert
	marks    map[fusion.ID]state.ReceiptState
	fixes    []state.Fix
	refuse   error
}

func (d *device) Status() (field.Status, error)                       { return d.status, nil }
func (d *device) Messages(state.MessageFilter) ([]field.Entry, error) { return d.messages, nil }

func (d *device) Write(_ context.Context, _ string, x field.Draft) (field.Entry, error) {
	d.drafts = append(d.drafts, x)
	return field.Entry{}, d.refuse
}

func (d *device) Report(_ context.Context, _ string, r field.Report) (field.Entry, error) {
	d.reports = append(d.reports, r)
	return field.Entry{}, d.refuse
}

func (d *device) Mark(_ context.Context, _ string, id fusion.ID, to state.ReceiptState) error {
	d.marks[id] = to
	return nil
}

func (d *device) Raise(_ context.Context, _ string, _ fusion.ID, a state.Alert) (state.Alert, error) {
	d.alerts = append(d.alerts, a)
	return a, nil
}

func (d *device) SetFix(_ context.Context, _ string, f state.Fix) error {
	d.fixes = append(d.fixes, f)
	return nil
}

// speech is a key that is pressed or not.
type speech struct {
	pressed    fusion.Number
	asks, over bool
}

func (s *speech) State() field.TalkState {
	return field.TalkState{Pressed: s.pressed, Asks: s.asks, Over: s.over}
}

func (s *speech) Press(g fusion.Number, _ bool) (field.TalkState, error) {
	s.pressed = g
	return s.State(), nil
}

func (s *speech) Release(context.Context) (field.Spoken, error) {
	s.pressed = 0
	return field.Spoken{Seconds: 3, Stored: &field.Entry{}}, nil
}

var noon = time.Date(2026, 5, 12, 6, 28, 0, 0, time.UTC)

type bench struct {
	t *testing.T
	d *device
	s *speech
	m tea.Model
}

func newBench(t *testing.T, language string) *bench {
	d := &device{marks: make(map[fusion.ID]state.ReceiptState)}
	d.status = field.Status{Unit: 10811, Name: "山口", Home: relay.SiteStatus{Site: 1, Waiting: 2},
		Groups: []state.Group{{Number: 10001, Name: "指挥一组"}, {Number: 10002, Name: "抢险"}}}
	b := &bench{t: t, d: d, s: &speech{}}
	b.m = screen.New(t.Context(), d, b.s, language, func() time.Time { return noon }, time.FixedZone("CST", 8*3600))
	b.tell(tea.WindowSizeMsg{Width: 72, Height: 16})
	b.tell(screen.Changed{})
	return b
}

// tell passes a message to the screen, and then the result of the command that it returns.
func (b *bench) tell(msg tea.Msg) {
	m, cmd := b.m.Update(msg)
	b.m = m
	if cmd != nil {
		if out := cmd(); out != nil {
			b.m, _ = b.m.Update(out)
		}
	}
}

func (b *bench) say(text string) {
	b.tell(tea.KeyPressMsg{Text: text})
	b.tell(tea.KeyPressMsg{Code: tea.KeyEnter})
}

func (b *bench) shows(want ...string) {
	b.t.Helper()
	for _, w := range want {
		if !strings.Contains(b.m.(*screen.Model).Text(), w) {
			b.t.Errorf("%q is not on the screen:\n%s", w, b.m.(*screen.Model).Text())
		}
	}
}

func TestAReportIsTypedAsOneLine(t *testing.T) {
	b := newBench(t, "zh")
	b.say("/report")
	b.shows("如：/report 洪水")
	b.say("/report 地震 被困3 学校倒塌")
	if r := b.d.reports; len(r) != 1 || r[0].Kind != "QUAKE" || r[0].Counts["trapped"] != 3 || r[0].Text != "学校倒塌" || r[0].To[0] != 10001 {
		t.Errorf("%+v", r)
	}
}

func TestALineIsSentToTheChosenGroupAtTheChosenPrecedence(t *testing.T) {
	b := newBench(t, "zh")
	b.shows("山口", "链路中断", "待发 2 条", "发往 指挥一组")
	b.say("到达山口")
	b.tell(tea.KeyPressMsg{Code: tea.KeyTab})
	b.say("/p 特急")
	b.shows("抢险", "【特急】")
	b.say("桥断了")
	b.say("/to 801")
	b.say("收到请回复")
	want := []field.Draft{{To: []fusion.Number{10001}, Text: "到达山口", Precedence: fusion.Routine}, {To: []fusion.Number{10002}, Text: "桥断了", Precedence: fusion.Flash},
		{To: []fusion.Number{10801}, Text: "收到请回复", Precedence: fusion.Routine}}
	for i, d := range b.d.drafts {
		if d.To[0] != want[i].To[0] || d.Text != want[i].Text || d.Precedence != want[i].Precedence {
			t.Errorf("%+v, want %+v", d, want[i])
		}
	}
	if len(b.d.drafts) != 3 {
		t.Fatalf("%+v", b.d.drafts)
	}
	b.shows("本机已存")
}

func TestWhatIsRefusedIsSaid(t *testing.T) {
	b := newBench(t, "en")
	b.d.refuse = fusion.E(fusion.Full, "disk_reserve", "no room")
	b.say("hello")
	b.shows("no: the disk is full", "no link", "> hello█")
	b.tell(tea.KeyPressMsg{Code: tea.KeyEsc})
	b.say("/nonsense")
	b.shows("no command /nonsense", "> /nonsense█")
	b.tell(tea.KeyPressMsg{Code: tea.KeyEsc})
	b.say("/p loud")
	b.shows("no: no such precedence", "> /p loud█")
}

func (b *bench) lacks(text string) {
	b.t.Helper()
	if got := b.m.(*screen.Model).Text(); strings.Contains(got, text) {
		b.t.Errorf("%q is on the screen:\n%s", text, got)
	}
}

func TestARefusedLineComesBackWithItsPrecedence(t *testing.T) {
	for _, line := range []string{"桥断了", "/report 洪水 被困3"} {
		b := newBench(t, "zh")
		b.d.refuse = fusion.E(fusion.BadRequest, "bad_text", "too long")
		b.say("/p 特急")
		b.say(line)
		b.shows("不行：文字太长", "【特急】 > "+line+"█")
		b.d.refuse = nil
		b.tell(tea.KeyPressMsg{Code: tea.KeyEnter})
		b.shows("本机已存", "> █")
	}
}

func TestWithoutAGroupALineGoesToTheDutyRoom(t *testing.T) {
	b := newBench(t, "zh")
	b.tell(tea.KeyPressMsg{Code: tea.KeyTab})
	b.d.status.Groups = nil
	b.tell(screen.Changed{})
	b.shows("本机已不在 抢险，现在发往 值班室", "发往 值班室 >")
	b.say("水进屋了，救命")
	if d := b.d.drafts; len(d) != 1 || d[0].To[0] != 10000 {
		t.Errorf("%+v", d)
	}
}

func TestAMessageThatReachedNobodyIsToldApartFromOneThatTheDutyRoomGot(t *testing.T) {
	b := newBench(t, "zh")
	refusal := &state.SendRefusal{Reason: "recipient_unknown"}
	m := state.Message{From: 10811, To: []fusion.Number{10777}, Text: "救命", Precedence: fusion.Routine}
	b.d.messages = []field.Entry{{Message: m, Where: field.Refused, Refusal: refusal}}
	b.tell(screen.Changed{})
	b.shows("上一条消息没有人收到", "F4", "110")
	refusal.Detail = "passed on to the duty room: nobody has the number 10777"
	b.shows("已转值班室 (收件方不存在)")
	b.lacks("没有人收到")
}

func TestAnOrderAsksForItsSignatureAndShowsHowFarThatHasCome(t *testing.T) {
	b := newBench(t, "zh")
	order := state.Message{ID: fusion.ID{1}, From: 10801, To: []fusion.Number{10001}, Text: "全体撤离",
		Precedence: fusion.Flash, Sign: true, At: state.Millis(noon.UnixMilli())}
	b.d.messages = []field.Entry{{Message: order, Where: field.Received, Mine: state.Delivered}}
	b.tell(screen.Changed{})
	b.shows("命令 14:28 全体撤离", "1 条待签收：输入 /sign", "【命令】 · 待签收")
	b.say("/sign")
	b.d.messages[0].Mine, b.d.messages[0].MineWaits = b.d.marks[order.ID], true
	b.shows("1 条已签收", "本机已签收，站点还不知道")
	b.lacks("待签收")
	b.d.messages[0].MineWaits = false
	b.shows("已签收，站点已收")
	b.say("/sign")
	b.shows("没有待处理的消息")
}

func TestAnEmergencyTakesTwoPresses(t *testing.T) {
	b := newBench(t, "zh")
	b.tell(tea.KeyPressMsg{Code: tea.KeyF4})
	if len(b.d.alerts) != 0 {
		t.Fatal("one press raised it")
	}
	b.tell(tea.KeyPressMsg{Text: "被困"})
	b.tell(tea.KeyPressMsg{Code: tea.KeyF4})
	if len(b.d.alerts) != 1 || b.d.alerts[0].Text != "被困" || b.d.alerts[0].Group != 10001 {
		t.Fatalf("%+v", b.d.alerts)
	}
}

func TestWhatCameIsShownAndMarked(t *testing.T) {
	b := newBench(t, "zh")
	at := state.Millis(noon.UnixMilli())
	b.d.messages = []field.Entry{
		{Message: state.Message{ID: fusion.ID{2}, From: 10801, To: []fusion.Number{10001}, Text: "撤离\x1b[2J\u202e到高处", Precedence: fusion.Flash, At: at, Sign: true}, FromName: "值班\x07员", Where: field.Received, Mine: state.Delivered},
		{Message: state.Message{ID: fusion.ID{1}, From: 10811, To: []fusion.Number{10777}, Text: "无此人", Precedence: fusion.Routine, At: at}, Where: field.Refused, Refusal: &state.SendRefusal{Reason: "recipient_unknown"}},
	}
	lat, lon := 31.0, 103.0
	b.d.status.Alerts = []state.Alert{{Unit: 10812, Text: "落水", State: state.AlertRaised, Raised: at, Lat: &lat, Lon: &lon}}
	b.d.status.Home.Links = []relay.LinkStatus{{Bearer: "internet", Ready: true}}
	b.tell(screen.Changed{})
	b.shows("值班员", "【命令】", "撤离[2J到高处", "被拒 (收件方不存在)", "紧急呼叫 14:28", "31.00000 103.00000", "链路 internet", "未确认")
	if strings.Contains(b.m.(*screen.Model).Text(), "\x1b[2J") || strings.Contains(b.m.(*screen.Model).Text(), "\u202e") {
		t.Error("a foreign text reaches the screen as it is")
	}
	b.say("/read")
	b.say("/sign")
	if len(b.d.marks) != 1 || b.d.marks[fusion.ID{2}] != state.Signed {
		t.Fatalf("%v", b.d.marks)
	}
	b.say("/pos 31.2 103.4")
	if len(b.d.fixes) != 1 || b.d.fixes[0].Lat != 31.2 {
		t.Fatalf("%+v", b.d.fixes)
	}
}

func TestTheKeyIsPressedAndReleased(t *testing.T) {
	b := newBench(t, "zh")
	b.tell(tea.KeyPressMsg{Code: tea.KeyF2})
	if b.s.pressed != 10001 {
		t.Fatal(b.s.pressed)
	}
	b.shows("● 讲话 指挥一组")
	b.s.asks = true
	b.tell(screen.Changed{})
	b.shows("○ 等待话权 指挥一组")
	b.s.asks, b.s.over = false, true
	b.tell(screen.Changed{})
	b.shows("■ 已停止录音")
	b.s.over = false
	b.tell(tea.KeyPressMsg{Code: tea.KeyF2})
	b.shows("已存 3 秒话音")
	b.tell(tea.KeyboardEnhancementsMsg{Flags: 2}) // this terminal emulator reports when a key is released
	b.tell(tea.KeyPressMsg{Code: tea.KeyF2})
	b.tell(tea.KeyPressMsg{Code: tea.KeyF2, IsRepeat: true})
	if b.s.pressed != 10001 {
		t.Fatal("a key that is held is not pressed")
	}
	b.tell(tea.KeyReleaseMsg{Code: tea.KeyF2})
	if b.s.pressed != 0 {
		t.Fatal("the key went up, and is pressed still")
	}
}

func TestTheScreenFitsWhateverItsSize(t *testing.T) {
	b := newBench(t, "zh")
	for i := range 50 {
		b.d.messages = append(b.d.messages, field.Entry{Message: state.Message{ID: fusion.ID{byte(i)}, From: 10801, To: []fusion.Number{10001}, Text: strings.Repeat("水位上涨", i), Precedence: fusion.Routine}, Where: field.Received})
	}
	b.tell(screen.Changed{})
	for _, size := range []tea.WindowSizeMsg{{Width: 20, Height: 6}, {Width: 80, Height: 24}, {Width: 200, Height: 60}, {Width: 12, Height: 3}} {
		b.tell(size)
		lines := strings.Split(b.m.(*screen.Model).Text(), "\n")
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
	b := newBench(t, "zh")
	b.d.status.Alerts = []state.Alert{{Unit: b.d.status.Unit, State: state.AlertRaised}}
	b.tell(screen.Changed{})
	b.shows("还没有人接警", "110")
	b.d.status.Home.Links = []relay.LinkStatus{{Bearer: "internet", Ready: true}}
	b.tell(screen.Changed{})
	if strings.Contains(b.m.(*screen.Model).Text(), "还没有人接警") {
		t.Error("the line stays although there is a link")
	}
}

func TestARefusedTerminalSaysThatNobodyIsAlertedAndWhomToCall(t *testing.T) {
	b := newBench(t, "zh")
	b.d.status.Help = field.Help{Refused: true, DutyNumber: "0577-67222222"}
	b.d.status.Home.Links = []relay.LinkStatus{{Bearer: "beidou", Ready: true}}
	b.tell(screen.Changed{})
	b.shows("站点拒绝本终端", "没有人收到", "值班室 0577-67222222，或拨打 110、119")
}

func TestAnExerciseAtTheSiteIsShown(t *testing.T) {
	b := newBench(t, "zh")
	b.lacks("演练")
	b.d.status.Exercise = "防汛"
	b.tell(screen.Changed{})
	b.shows("演练中：发出的都标为演练", "防汛")
}

func TestAnExercisesOrderHidesNoRealOneAndEndsWithIt(t *testing.T) {
	b := newBench(t, "zh")
	actual := state.Message{ID: fusion.ID{1}, From: 10801, To: []fusion.Number{10001}, Text: "全体撤离",
		Precedence: fusion.Flash, Sign: true, At: state.Millis(noon.UnixMilli())}
	played := actual
	played.ID, played.Text, played.Exercise = fusion.ID{2}, "二号令", "防汛"
	b.d.messages = []field.Entry{{Message: played, Where: field.Received}, {Message: actual, Where: field.Received}}
	b.tell(screen.Changed{})
	b.shows("命令 14:28 全体撤离", "2 条待签收")
	b.d.messages[1].Mine = state.Signed
	b.shows("命令〔演练〕 14:28 二号令", "1 条待签收")
	b.d.messages[0].ExerciseOver = true
	b.shows("〔演练〕 · 演练已结束")
	b.lacks("待签收")
}

func TestAnExercisesAlertsAreMarkedAndHideNoRealOne(t *testing.T) {
	b := newBench(t, "zh")
	played := state.Alert{Unit: 10801, State: state.AlertRaised, Raised: state.Millis(noon.UnixMilli()), Exercise: "防汛"}
	actual := played
	actual.Exercise = ""
	b.d.status.Alerts = []state.Alert{played, played, played, actual}
	b.tell(screen.Changed{})
	b.shows("紧急呼叫〔演练〕 14:28", "紧急呼叫 14:28")
}

func TestATeammateDoesNotSignForAReport(t *testing.T) {
	b := newBench(t, "zh")
	b.tell(tea.WindowSizeMsg{Width: 100, Height: 16})
	m := state.Message{From: 10811, To: []fusion.Number{19941}, Text: "【初报】地点100000 事件11A01 失联7",
		Precedence: fusion.Flash}
	e := field.Entry{Message: m, Where: field.AtHome, Names: map[fusion.Number]string{10812: "小王", 19941: "临时抢险"},
		Receipts: []state.Receipt{{Recipient: 10812, State: state.Signed}, {Recipient: 10901, State: state.Delivered}}}
	b.d.messages = []field.Entry{e}
	b.tell(screen.Changed{})
	b.shows("本机 → 临时抢险", "站点已收 · 未见值班室签收 · 小王 已收到 · 10901 已送达", "【初报】洪水 失联7")
	b.lacks("已签收")

	e.Receipts = append(e.Receipts, state.Receipt{Recipient: state.DutyRoom(10811), State: state.Signed})
	b.d.messages = []field.Entry{e}
	b.tell(screen.Changed{})
	b.shows("站点已收 · 值班室已签收 · 小王 已收到")
	b.lacks("未见")

	e.Text, e.Receipts = "到位", e.Receipts[:1]
	b.d.messages = []field.Entry{e}
	b.tell(screen.Changed{})
	b.shows("站点已收 · 小王 已签收")
}
