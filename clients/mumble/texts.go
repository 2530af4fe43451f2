package mumble

import (
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/talk"
)

// The gateway's own texts.
const (
	nameDutyRoom  = "值班室"
	nameAnnouncer = "系统播报"
	nameEnded     = "链接已停用，只能发文字求救"
	nameSelf      = "我"

	textTalksIn        = "现在按键对“%s”讲话。"
	textNewGroup       = "你已加入“%s”。要在那里讲话或参加会商，请先进入该频道。"
	textNoGroup        = "你现在不在任何通话组，仍可给值班室发文字。"
	textWelcome        = "\n请把发言方式设为“按键说话”。通话和文字均有记录。遇险请发送 SOS。"
	textTLSOnly        = "\n请在设置中打开“强制 TCP”，否则别人可能听不到你。"
	textRevoked        = "链接无效或已停用，请重新领取。"
	textReplaced       = "此链接已在另一处登录。每台设备请用各自的链接。"
	textNoReconnection = "\n苹果版断线后不会自动重连。请把本服务器加入收藏，并常看是否还连着。"
	textNeedsOpus      = "请在设置中启用 Opus，或升级应用。"
	textDenied         = "不能这样操作。通话组和成员由值班室管理。"
	textTooManyGroups  = "最多同时收听 %d 个通话组，现在听不到“%s”等 %d 个。进入其频道即可收听。"
	textNotJoined      = "暂时听不到“%s”，稍后自动重试。"

	textLastChannelGone = "原来的通话组已结束，或你已不在其中。"
	textRescueElsewhere = "救援仍在进行。要对“%s”讲话，请先进入该频道。"
	textRescueOver      = "“%s”的求救已解除。"
	textGroupEnded      = "通话组“%s”已结束。"
	textGroupLeft       = "你已不在“%s”，听不到该组。"
	textUndisclosed     = "现在听不到“%s”：已不再共享给你方，或服务器有故障。有事请打电话。"
	textMerged          = "你的人员记录已合并到“%s”（%s）。如果应用没有自动重连，请重新连接。"
	textRenumbered      = "你的账号已改属“%s”（%s）。如果应用没有自动重连，请重新连接。"
	textEnded           = "此链接已停用：链接被撤销或重领，手机登记已结束，或账号已停用、改了密码。" +
		"本应用不能再通话，请重新领取链接。遇险请打电话，或重新连接后发送 SOS。"
	textOnlyHelp   = "此链接已停用：不能通话，收不到命令和消息，请重新领取。遇险请发送 SOS，并写明姓名、位置和电话。"
	textEndedHeard = "服务器已收到你的求救。这里收不到值班室的回复，请同时打电话。"

	textBusy          = "有人正在讲话，你的话没有发出。请松开按键，稍后再讲。"
	textNoAnswer      = "没有取得话权，你的话没有发出。请松开按键再试。"
	textLastPressLost = "上一次按键没有取得话权，那段话没有发出。"
	textTooOften      = "按键太频繁，你的话没有发出。请稍后再讲。"
	textNoTarget      = "你的话没有发出。请先进入要讲话的通话组。"
	textListenOnly    = "你在此组只能收听，你的话没有发出。"
	textMuted         = "你在会商中被静音，你的话没有发出。"
	textPowerLow      = "服务器电量不足，你的话没有发出。遇险请发送 SOS。"
	textCutOff        = "你的讲话被中断，后面的话没有发出。请松开按键。"
	textTooLong       = "讲话超时，后面的话没有发出。请松开按键，并检查话筒是否常开。"
	textExpiring      = "讲话时间还剩 %d 秒。"
	textNobodyHears   = "组内现在没有人在听。"

	textOnlyText       = "这里只能发文字。照片请用手机页面发送。"
	textPictureRefused = "图片没有发出，只收下了文字。照片请用手机页面发送。"
	textCutShort       = "消息太长，只发出前 1000 字。"
	textTooLarge       = "消息超过 4 MB，没有发出。请去掉图片重发。"
)

func refusalText(i talk.Indication) string {
	switch {
	case i.Cause == "muted":
		return textMuted
	case i.Cause == talk.PowerLow:
		return textPowerLow
	case i.Cause == floor.ReceiveOnly.String():
		return textListenOnly
	case i.Cause == floor.AnotherHasPermission.String(), i.Cause == floor.QueueFull.String():
		return textBusy
	case i.Cause == floor.BurstTooLong.String():
		return textTooLong
	case i.Kind == talk.Revoked:
		return textCutOff
	}
	return textNoAnswer
}

// marked puts "exercise" in front of a text that belongs to one.
func marked(text, exercise string) string {
	if exercise == "" {
		return text
	}
	return notify.MarkedText(text)
}
