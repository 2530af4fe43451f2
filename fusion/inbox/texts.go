package inbox

// The texts of items.
const (
	nameDutyRoom = "值班室"

	textLeftOut  = "至少还有 %d 条更早的消息，请在手机页面查看。" // earlier messages are on the phone's page
	textPleaSeen = "值班员已看到你的消息："
	textAllClear = "预警解除："

	textRollCall     = "值班室正在点名。请马上用文字回复“到”。"
	textRollAnswered = "点名已应答。"
	textRollMissed   = "点名已结束，没有记到你的应答。请向值班室报告。"

	textAlertTaken         = "值班员已接警。"
	textAlertCleared       = "你的求救已解除。仍需救援，请再发送 SOS。"
	textOthersAlert        = "%s 紧急求救。%s"
	textOthersAlertTaken   = "（值班员已接警，尚未解除）"
	textOthersAlertCleared = "%s 的求救已解除。"
	textOthersAlertMoved   = "%s 在别的组再次求救。这里不再通报，后续情况请问值班室。"
)

// The marks around an item's text.
const (
	textOrder              = "撤离令：" // order to evacuate
	textForOthers          = "（这不是发给你现在所在通话组的。不确定是否涉及你，请问值班室。）"
	textVoiceNote          = "（%s 发来语音留言。这里不能播放，请在手机页面的消息中收听）"
	textFiles              = "（有 %d 个附件，请在手机页面查看）"
	textWrittenAt          = "（写于%s，迟到）"
	textAge                = "（%d 分钟前）"
	textLater              = "\n注意，此后%s还有：%s" // note what followed
	textMoreLater          = "\n此后的命令和特急消息较多，以下只列最新的几条。"
	textOvertaken          = "（注意：此后另有命令或特急消息）"
	textFromBackup         = "（服务器恢复前的旧内容。如已收到解除或新命令，以新的为准）"
	textHowToConfirm       = "请回复“收到”确认。"
	textHowToConfirmByCode = "请回复“收到 %s”确认。"
	spokenHowToConfirm     = "。请用文字回复收到。"
)

// The answers to what a person has written.
const (
	textConfirmed        = "已确认："
	textNotConfirmed     = "确认尚未送达，请稍后再回复“收到 %s”：%s"
	textNothingConfirmed = "这条回复没有确认任何消息。"
	textAnswerWithCode   = "请单独回复“收到”和那条消息末尾的三位编号。"
	textAlsoWaits        = "还有一条待确认：%s（来自%s）。请回复“收到 %s”确认。"
	textStillWaits       = "还有一条待确认，来自"
	textMoreWait         = "此外还有 %d 条。"
	textConfirmedBefore  = "这一条已经确认过，不必再回复。"
	textNoSuchCode       = "没有这个编号的待确认消息：可能已确认、已结束，或编号有误。"

	textToDutyRoom     = "已发往值班室。"
	textOnlyToDutyRoom = "不能发给这个对象，已改发值班室："
	textHeld           = "消息已送出。部分服务器中断，有些人要稍后才能收到。"
	textHeldRefused    = "暂存的消息没有送出，请重发："
	textNotSent        = "没有发出，请稍后重发："
	textReadOnly       = "你方不能在这个组发言，有事请发给值班室。没有发出："
	textNoRecipient    = "现在不能发给这个对象，它可能已停用，或共享已中断；协同单位的设备不能私聊。" +
		"请在联系人中另选通话组或值班室。没有发出："

	textPleaPosted   = "消息已发出，但不是紧急求救。遇险请发送 SOS。"
	textPleaHeld     = "部分服务器中断，值班员可能还没有看到。这不是紧急求救，遇险请发送 SOS。"
	textAddedToAlert = "消息已发往值班室。你的求救仍然有效。"
	textAlertRaised  = "求救已发出，等待值班员接警。"
	textSayWhere     = "请说明你的位置。"
	textAlertUnsure  = "求救可能还没有送到值班室。请同时打电话，或用其他方式呼叫。"
)
