package screen

import (
	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// catalog holds the texts of the screen in one language.
type catalog struct {
	link, noLink, waits, live, stored, talking, awaitingFloor, recordingOver, press, release, denied string
	to, alert, exercise, by, unknown, help, failed, sent, speechKept, files, you                     string
	report, nobodyAlerted, refused, telephone                                                        string
	dutyRoom, leftGroup, passedOn, lost, order, unsigned, howToSign                                  string
	signedHere, signedAtHome, marked, nothingToMark, inExercise, exerciseOver                        string
	takenOver, notTakenOver, hasReport, howToRead, later, moreLater, stands                          string
	hosted                                                                                           string
	reasons                                                                                          map[string]string
	where                                                                                            map[field.Where]string
	receipt                                                                                          map[state.ReceiptState]string
	precedence                                                                                       map[fusion.Precedence]string
	alertState                                                                                       map[state.AlertState]string
}

func languages() map[string]*catalog {
	return map[string]*catalog{"zh": inChinese(), "en": inEnglish()}
}

func inChinese() *catalog {
	return &catalog{link: "链路", noLink: "链路中断", waits: "待发 %d 条", live: "话音实时", stored: "话音存储",
		talking: "讲话", awaitingFloor: "等待话权", recordingOver: "已停止录音，请松开后重按", press: "按住讲话",
		release: "松开", denied: "未获话权",
		to: "发往", alert: "紧急呼叫", exercise: "演练", by: "由", unknown: "不认识的命令 %s；Esc 清除，/help 看用法",
		failed: "不行：%s", sent: "本机已存", speechKept: "已存 %.0f 秒话音，有链路时补发", files: "附件", you: "本机",
		where: map[field.Where]string{field.Here: "本机已存", field.AtHome: "站点已收",
			field.Refused: "被拒", field.Expired: "已过期", field.Evicted: "已丢弃", field.Received: ""},
		receipt: map[state.ReceiptState]string{state.Accepted: "已受理", state.Delivered: "已送达",
			state.Read: "已读", state.Signed: "已签收"},
		precedence: map[fusion.Precedence]string{fusion.FlashOverride: "特提", fusion.Flash: "特急",
			fusion.Immediate: "加急", fusion.Priority: "平急", fusion.Routine: ""},
		alertState:    map[state.AlertState]string{state.AlertRaised: "未确认", state.AlertAcknowledged: "已确认", state.AlertCleared: "已解除"},
		reasons:       reasonsInChinese(),
		exerciseOver:  "演练已结束",
		inExercise:    "演练中：发出的都标为演练，真实险情请写明“不是演练” · %s",
		dutyRoom:      "值班室",
		hosted:        "本站连不上，由%s代收",
		leftGroup:     "本机已不在 %s，现在发往 %s",
		passedOn:      "已转值班室",
		lost:          "上一条消息没有人收到。紧急时请按两次 F4。",
		order:         "命令",
		stands:        "%d 道撤离令仍然有效，请勿返回：",
		unsigned:      "待签收",
		howToSign:     "%d 条待签收：输入 /sign 并回车，确认收到",
		howToRead:     "%d 条特急消息未读：看完后输入 /read 并回车",
		later:         "注意，此后 %s 还有：%s",
		moreLater:     "此后的特急消息较多，只列最新的几条",
		signedHere:    "本机已签收，站点还不知道",
		signedAtHome:  "已签收，站点已收",
		takenOver:     "值班室已签收",
		notTakenOver:  "未见值班室签收",
		hasReport:     "已收到",
		marked:        "%d 条%s",
		nothingToMark: "没有待处理的消息",
		nobodyAlerted: "没有链路，还没有人接警。",
		refused:       "站点拒绝本终端（可能已停用）：只发得出求救，且不知是否有人收到。",
		telephone:     "请另用电话或电台呼叫值班室%s，或拨打 110、119",
		report:        "如：/report 洪水 失联7 被困35 道路中断 请派冲锋舟；以后 /report 续报 死亡2，最后 /report 终报",
		help: "回车 发送 · Tab 换组 · F2 讲话/松开 · F4 紧急呼叫（按两次）· /report 报灾 · /to 号码（0：值班室）· " +
			"/p 特提|特急|加急|平急|普通 · /read · /sign · /pos 纬度 经度 · /quit 退出"}
}

func inEnglish() *catalog {
	return &catalog{link: "link", noLink: "no link", waits: "%d waiting", live: "speech live", stored: "speech stored",
		talking: "talking", awaitingFloor: "waiting for the floor",
		recordingOver: "records no more: release and press again", press: "talk", release: "release",
		denied: "floor refused",
		to:     "to", alert: "EMERGENCY", exercise: "EXERCISE", by: "by",
		unknown: "no command %s; Esc clears, /help explains", failed: "no: %s", sent: "kept here",
		speechKept: "%.0f s of speech are kept, and go when there is a link", files: "files", you: "this terminal",
		where: map[field.Where]string{field.Here: "kept here", field.AtHome: "at the site",
			field.Refused: "refused", field.Expired: "expired", field.Evicted: "dropped", field.Received: ""},
		receipt: map[state.ReceiptState]string{state.Accepted: "accepted", state.Delivered: "delivered",
			state.Read: "read", state.Signed: "signed"},
		precedence: map[fusion.Precedence]string{fusion.FlashOverride: "flash override", fusion.Flash: "flash",
			fusion.Immediate: "immediate", fusion.Priority: "priority", fusion.Routine: ""},
		alertState: map[state.AlertState]string{state.AlertRaised: "raised",
			state.AlertAcknowledged: "acknowledged", state.AlertCleared: "cleared"},
		reasons:       reasonsInEnglish(),
		exerciseOver:  "the exercise has ended",
		inExercise:    "EXERCISE: all you send is marked. If it is real, say so · %s",
		dutyRoom:      "duty room",
		hosted:        "%s stands in for the home site",
		leftGroup:     "No longer in %s: now writing to %s",
		passedOn:      "passed to the duty room",
		lost:          "Nobody got your last message. In an emergency press F4 twice.",
		order:         "ORDER",
		stands:        "Orders in force: %d. Don't return:",
		unsigned:      "to be signed for",
		howToSign:     "%d to sign for: type /sign and Enter to confirm",
		howToRead:     "%d unread flash: type /read and Enter when you have read it",
		later:         "Note, later at %s: %s",
		moreLater:     "Many flash messages followed. These are the newest",
		signedHere:    "signed here, the site doesn't know yet",
		signedAtHome:  "signed, and the site knows",
		takenOver:     "the duty room has signed",
		notTakenOver:  "no signature of the duty room yet",
		hasReport:     "has it",
		marked:        "%d %s",
		nothingToMark: "no message waits for that",
		nobodyAlerted: "No link, and nobody has taken the alert.",
		refused:       "The site refuses this terminal (revoked?). Only an SOS goes, unconfirmed.",
		telephone:     "Call the duty room%s, 110 or 119",
		report:        "such as /report FIRE injured=2 road=cut TEXT; later /report follow_up dead=1, and /report final",
		help: "Enter send · Tab next group · F2 talk/release · F4 emergency (twice) · /report · /to " +
			"NUMBER (0: duty room) · /p flash-override|flash|immediate|priority|routine · /read · /sign · /pos LAT LON · /quit"}
}

// parsePrecedence returns the precedence with the given name, in either language.
func parsePrecedence(text string) (p fusion.Precedence, ok bool) {
	if text == "普通" { // "routine": the catalog has no word for it, because the screen shows none
		return fusion.Routine, true
	}
	for level, name := range inChinese().precedence {
		if name == text && text != "" {
			return level, true
		}
	}
	err := p.UnmarshalText([]byte(text))
	return p, text != "" && err == nil
}
