package tak

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
)

// The gateway's own texts.
const (
	nameDutyRoom  = "值班室"
	nameDanger    = "危险区 "
	nameDrawing   = "标绘"
	nameLostGroup = "你已不在其中的组"
	placeUnknown  = "位置不明"
	nameChosen    = "所选联系人"

	textEnded     = "此数据包已停用，不能再收发消息或求救。遇险请打电话。"
	textNotSent   = "没有发出："
	textHeld      = "消息已送出。部分服务器中断，有些人要稍后才能收到。"
	textTooLong   = "消息超过 1000 字，没有发出。"
	textLocatedAt = "定位时间 "

	textReadOnly = "你方不能在这个组发言，有事请发给值班室。"

	textAlertStands   = "你的求救仍然有效，不必再发。"
	textSendAgain     = "已连接。断线时发的求救不会补发：如果你求救后没有收到答复，请关闭报警，再重新打开。"
	textCancelForDesk = "我已在 TAK 上取消报警，请核实。"
	textBeaconStands  = "你的报警还开着，但不会再通知值班室。请关闭它；如仍需救援，请关闭后重新打开。"
	textBeaconForDesk = "（自动消息）这台 TAK 设备的报警开关仍未关闭，请核实本人是否安全。"
	textCancelled     = "已告知值班室。求救由值班员核实后解除。"

	textAlertGone   = "%s的求救不再显示：可能已解除，也可能只是超出共享范围，或共享已结束、中断。请向值班室核实，不要当作人员已安全。"
	textAlertHidden = "%s的求救尚未解除，但你已不在相关的组里，所以不再显示。是否继续支援，请问值班室。"
	textZoneGone    = "%s危险区不再显示：可能已撤销，也可能只是超出共享范围，或共享已结束、中断。请向值班室核实，不要当作已安全。"
	textGroupLeft   = "你已不在%s里，发往那里的消息只有值班室能收到。"
	textGroupBack   = "你又能收到%s的消息了。"
	textGroupGone   = "现在收不到%s的消息和命令：这个组或其共享已结束，或已中断。已收到的命令并未因此取消，有事请打电话。"

	textExercise = "演练“%s”进行中：你的消息和新建的标绘会标为演练，未参演的协同单位收不到（同在临时组的除外）。" +
		"真实险情请写明“不是演练”，每条都要写。" +
		"演练前的标绘及其改动仍是真实的。你本人正在真实求救时，你新发的内容也是真实的。"
	textWasMarked = "现在有真实求救，而你这条消息标为了演练，未参演的协同单位收不到（同在临时组的除外）。" +
		"如与真实救援有关，请加上“不是演练”重发。"
	textExerciseOver = "演练“%s”已结束，此后你发的内容都是真实的。标为演练的标绘和后送请求已从共用的地图上删除：" +
		"真实的请重新发送，其余的请在本机删除。"
	textInDanger    = "你的求救按真实险情处理。"
	textStillMarked = "你此前在演练中发的标绘和后送请求仍标为演练，其中真实的请重新发送。"
)

// Replies to a drawing's sender.
const (
	textDrawn             = "“%s”已标到共用的地图上，值班室和本站人员都能看到。"
	textDrawnForSome      = "“%s”已标到地图上，只有值班室和本站的接收人能看到。"
	textNarrowed          = "“%s”现在只有值班室和这次的接收人能看到，其他人的地图上已没有它。要让大家看到，请广播。"
	textDrawnAgain        = "“%s”曾被值班室删除，现已重新标上。请向值班室核实是否还需要它。"
	textCorrectionStays   = "值班室修改过它，地图上保留值班室写的名称。"
	textNoLongerMarked    = "这次它不再标为演练。如果它只是演练内容，请马上告诉值班室。"
	textSentAsReal        = "它是真实的标绘，这次没有标为演练；演练请另建标绘。"
	textRemarksSent       = "“%s”的情况已发给%s。"
	textDeletionSent      = "删除“%s”的消息已发给%s。"
	textToNoGroup         = "通话组没有收到这些说明，如有需要请发到组里。"
	textNotToEarlier      = "“%s”的最新情况没有发给%s，如有需要请另行告知。"
	textNoSuchContact     = "这个标绘没有发给%s：联系人中已没有这个名称，或有重名。请重新选择，或改发文字。"
	textOnlyByGroup       = "发给个人的标绘，其他单位的设备看不到。要让他们看到，请发到共同的通话组。"
	textNoRemarksToPeople = "对方收不到这个标绘的说明，也未必看得到它。请发到共同的通话组。"
	textNoPhoto           = "照片没有传到值班室，只有它的位置和说明。照片请用手机页面发送。"
	textOnlyWords         = "这里不能显示这种内容或文件，只把文字和位置转给了值班室："
	textNotYours          = "别人的位置和标绘不能在这里修改，请告诉值班室。"
	textNotDeleted        = "这个标绘没有从共用的地图上删除：%s。"
	textNotDrawn          = "“%s”没有标到地图上：%s。"

	whyBadShape  = "没有位置、图形无效，或顶点太多"
	whyTakenOver = "值班室已修改它，或已把它设为危险区，请告诉值班室"
	whyCrowded   = "标绘太多，请先删除不用的"
	whyReadOnly  = "你方没有可发言的通话组，或不能在所选的组发言"
	whyNotStored = "服务器暂时不能保存，请稍后重发"
)

// Parts of the messages that go out in the name of a drawing's sender.
const (
	textDrawnForAll    = "我在地图上标了"
	textUnknownKind    = "我发的 TAK 内容“%s”无法识别（%s），请联系我。"
	textFileOffered    = "我发的文件“%s”无法接收（%s），请联系我。"
	textUpdate         = "更新："
	textRenamed        = "原“%s”改为"
	textNowReal        = "（此前标为演练，这次没有演练标记，请核实是否真实）"
	textZoneChanged    = "请值班室核实并修改危险区（地图上仍是原范围）："
	textNotOnMap       = "（地图没有更新，以这条消息为准）"
	textWasCorrected   = "（值班室修改过这个标绘，这里是发送人的版本，请核对）"
	textWasDeleted     = "（值班室删除过这个标绘，现已重新标上，请核对）"
	textStaysOnMap     = "（它仍在地图上，须由值班室删除）"
	textKeepsMoving    = "（它在不断移动，此后的位置请看地图）"
	textDeleted        = "我删除了标绘“%s”。"
	textCut            = "……［过长，已截断］"
	textCasevac        = "请求后送伤员（CASEVAC）。"
	textCasevacDeleted = "我删除了后送请求“%s”的标绘，请核实是否仍需后送伤员。"
	textCasevacsMarked = "我已声明不是演练，但此前的后送请求%s仍标为演练，请核实其中的伤员是否真实。"
)

func refusalText(reason string) string {
	switch reason {
	case OverLimit:
		return "发送太频繁，部分消息或标绘没有收下。求救不受限制。"
	case FalseIdentity:
		return "以别人的名义发送的内容已被拒收，并已记录。"
	}
	return "有一条内容太大或格式有误，没有收下。"
}

// marked puts "exercise" in front of a text that belongs to one.
func marked(text string, exercise bool) string {
	if !exercise {
		return text
	}
	return notify.MarkedText(text)
}

func excerpt(text string) string {
	const length = 120 // octets
	if len(text) > length {
		return fusion.Shorten(text, length) + "…"
	}
	return text
}
