package evidence

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A ledger goes to Chinese offices, so it is Chinese in every language of the console.
var (
	kinds = map[state.NoticeKind]string{
		state.WarningIssued: "预警首发", state.WarningUpdated: "预警更新", state.WarningExtended: "预警延期",
		state.WarningCancelled: "预警解除", state.WarningExpired: "预警到期", state.CallList: "叫应",
	}
	causes = map[state.NoticeEnd]string{
		"": "尚未结束，数字截至制表时", state.NoticeReplaced: "已被更新", state.NoticeCancelled: "已解除",
		state.NoticeExpired: "已到期", state.NoticeStopped: "已停止发送", state.NoticeDone: "已结束",
		state.NoticeTest: "测试消息，未发送",
	}
	sources    = map[string]string{"import": "导入的文件", "returned": "下级站点送回"}
	telephones = map[string]string{"mobile": "手机", "extension": "分机"}
	media      = map[state.Medium]string{
		state.ByPage: "页面", state.ByApp: "对讲应用", state.ByText: "短信", state.ByCall: "电话",
		state.ByRadio: "通话组播报", state.ByOutlet: "对外发布", state.BySite: "另一站点",
	}
	outcomes = map[state.AttemptEnd]string{
		"": "进行中", state.AttemptSent: "已发出", state.AttemptFailed: "失败", state.AttemptPostponed: "线路忙或不通",
		state.AttemptInterrupted: "服务器中断，结果不明", state.AttemptConfirmed: "已确认",
		state.AttemptAnswered: "接听但未确认", state.AttemptNoAnswer: "无人接听", state.AttemptBusy: "占线",
		state.AttemptTakenOver: "已转人工", state.AttemptDropped: "不再需要",
	}
	obstacles = map[state.Obstacle]string{
		state.NoAddress: "通讯录里没有号码", state.Offline: "不在线或没有回执，也没有手机号", state.PersonGone: "已停用或已删除",
		state.NoGateway: "没有可用的短信和外线电话", state.NotCalled: "只能电话通知，但按规则不自动呼叫",
		state.LinesBusy: "线路全忙，没有呼叫过", state.CallsPaused: "没有登记人工联系的结果",
		state.TextFailed: "短信发送失败", state.GatewayDown: "短信通道不通", state.CallFailed: "电话没能呼出",
		state.NoAnswer: "电话无人接听或占线", state.Unspoken: "电话接通，但没有播报内容",
		state.CutShort: "电话接通，但没听完就断了", state.GatewaysShut: "演练已结束，不再外发",
		state.WarnedAgain: "另有同类预警仍在生效", state.TerminalSilent: "野外终端没有收到",
		atOtherSite: "属于其他站点，本站没有通知",
	}
	silences = map[string]string{
		"": "等待回音", "link_down": "链路中断", "no_word": "没有回音", "expelled": "已断开关系，没有发给它",
		"other_parent": "已改挂其他上级", "expired_there": "到达时已过期，没有通知任何人",
		"stopped_there": "该站点已停止发送", "cancelled_there": "该站点已解除此预警",
		"replaced_there": "该站点已更新或延期此预警",
	}
	failures = map[string]string{
		"gateway_down": "通道不通", "no_trunk": "没有外线", "no_speech": "无法朗读", "cut_short": "没听完就断了",
		"speech_failed": "没能播放", "not_registered": "分机不在线", "number_refused": "空号或被限呼",
		state.LineTaken: "振铃时让出了线路",
		"call_failed":   "线路没有接通", "undeliverable": "运营商无法送达", "sms_rate": "短信网关忙",
		"sms_later": "短信网关忙", "sms_refused": "短信网关拒收", "sms_expired": "排队太久", "no_credit": "余额不足",
		"out_of_reach":     "电台已关机或不在覆盖范围，稍后重发",
		"sms_number_limit": "该号码短时间内收信过多，稍后重发",
		"text_not_sent":    "设备没能及时发出", "text_uncertain": "不确定是否已发出", "not_in_exercise": "该通道不参加演练",
		"order_followed": "其后下达了撤离令，不再播报解除",
		"no_divisions":   "没有行政区划代码", "nothing_sent": "没有可停止的播出记录", "peer_refused": "对方拒收",
		"peer_denied": "对方不认可口令", "peer_busy": "对方系统忙或出错", "peer_unreachable": "连不上对方系统",
		"peer_web_page": "返回的是网页", "peer_redirected": "被转到其他网址", "signer_failed": "签名设备故障",
		"broadcast_refused": "平台拒收或播发失败", "broadcast_uncertain": "不确定是否播发",
		"sms_cut": "短信被截断，要点不全", "sms_too_short": "短信模板装不下要点", "peer_paused": "对方要求暂停",
		"sms_template": "没有适用的短信模板", "text_too_slow": "迟迟未发出，改用其他通道", "calls_full": "外线全忙",
		"sms_undelivered": "运营商报告未送达", "sms_unreadable": "运营商的答复无法识别", "carrier_closed": "连接已断开",
		"robot_rate": "群机器人每分钟条数已满", "robot_unreadable": "群机器人的答复无法识别",
	}
)

// word returns a code's words, or the code itself if a newer site has sent an unknown one.
func word[K ~string](words map[K]string, code K) string { return cmp.Or(words[code], string(code)) }

func when(is bool, text string) string {
	if is {
		return text
	}
	return ""
}

// join leaves out empty texts.
func join(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(texts), func(s string) bool { return s == "" }), separator)
}

func dateTime(t state.Millis) string {
	if t == 0 {
		return ""
	}
	return time.UnixMilli(int64(t)).In(fusion.Beijing()).Format(time.DateTime)
}
