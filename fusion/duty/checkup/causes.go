package checkup

import (
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

// The causes. They are stored, so they never change.
const (
	Echoed     = "echoed"
	NoLink     = "no_link"
	NoEcho     = "no_echo"
	NotDialled = "not_dialled"
	OneWay     = "one_way"
	DeviceDown = "device_down"
	NoNumber   = "no_number"
	InUse      = "in_use"
	ByHand     = "by_hand"

	NobodyOnDuty = "nobody_on_duty"
	NoMeans      = "no_means"

	tookPart         = "took_part"
	nodeSilent       = "node_silent"
	interrupted      = "interrupted"
	gaveWay          = "gave_way"
	tooLong          = "too_long"
	witnessed        = "witnessed"
	keyPressed       = "key_pressed"
	noKey            = "no_key"
	notRegistered    = "not_registered"
	callFailed       = "call_failed"
	deskUnanswered   = "desk_unanswered"
	mobileUnanswered = "mobile_unanswered"
	delivered        = "delivered"
	undelivered      = "undelivered"
	textRefused      = "text_refused"
	noReport         = "no_report"
	radioAnswered    = "radio_answered"
	radioSilent      = "radio_silent"
	notKeyed         = "not_keyed"
	notOnAir         = "not_on_air"
	restored         = "restored"
	notRestored      = "not_restored"
	backupStale      = "backup_stale"
)

type cause struct {
	result    state.CheckupResult
	found, do problem.Phrase
}

func passes(zh, en string) cause {
	return cause{result: state.CheckupPassed, found: problem.Say(zh, en)}
}

func fails(zh, en, doZh, doEn string) cause {
	return cause{state.CheckupFailed, problem.Say(zh, en), problem.Say(doZh, doEn)}
}

func leavesOpen(zh, en, doZh, doEn string) cause {
	return cause{state.CheckupUnproved, problem.Say(zh, en), problem.Say(doZh, doEn)}
}

const againZh, againEn = "稍后重新检查。", "Run the checkup again later."

var causes = map[string]cause{
	tookPart:      passes("节点已应答", "The node answered"),
	Echoed:        passes("对方已应答", "The other end answered"),
	keyPressed:    passes("对方接听并按 1 确认", "Somebody answered and pressed 1"),
	delivered:     passes("运营商回执：已送达", "The network reported the delivery"),
	radioAnswered: passes("已发射，随后收到电台回话", "It transmitted, and then a radio was heard"),
	restored:      passes("试恢复成功", "The backup could be restored"),
	witnessed:     passes("经人工向对方核实", "The other end confirmed it to a person"),

	nodeSilent: fails("节点没有应答，它的链路和设备均未检查", "The node is silent, so its devices weren't probed",
		"检查这台服务器的电源、网络和服务。", "Check this server's power, network and service."),
	NobodyOnDuty: fails("本站没有人能接警", "Nobody could take an SOS at this site",
		"添加调度员账号和席位，或接好值班电话、加入上级站点。",
		"Add a dispatcher's account and a position, or a duty telephone, or join a site above."),
	NoMeans: fails("有人用任何方式都联系不上，人数", "People whom no means reaches",
		"在“联络检查”中查看名单：补上号码，或接入短信通道、电话中继。",
		"The page Reachability names them. Add their numbers, or connect a text gateway or a trunk."),
	NoLink: fails("链路没有建立", "There is no link",
		"检查两端的设备、线路、地址和防火墙。", "Check devices, cables, addresses and firewalls at both ends."),
	NoEcho: fails("对方没有应答探测", "The other end didn't answer the probe",
		"请对方确认设备已开机；检查天线、线路、频率和卡的余额。",
		"Ask whether the other device is on. Check antennas, cables, frequencies and the card's credit."),
	DeviceDown: fails("设备或对端不可用", "The device or its peer is down",
		"检查电源、接线和账号。", "Check power, cables and the account."),
	notRegistered: fails("话机没有注册", "The telephone isn't registered",
		"检查话机的电源、网线和账号。", "Check its power, cable and account."),
	callFailed: fails("呼叫没有接通", "The call wasn't put through",
		"检查线路；向运营商核实余额和外呼权限。", "Check the line. Ask the operator about credit and barred calls."),
	deskUnanswered: fails("值班电话无人接听", "Nobody answered the duty telephone",
		"检查话机的网线和铃声，确认有人值守。", "Check its cable and ringer, and that somebody is on duty."),
	textRefused: fails("短信没有发出", "The text wasn't sent",
		"核实地址、网络、余额、账号、签名和模板，或设备的信号。",
		"Check address, network, credit, account and templates, or the device's signal."),
	undelivered: fails("运营商回执：未送达", "The network reported that the text didn't arrive",
		"确认测试手机已开机；向运营商查询是否被拦截。", "Check that the mobile is on. Ask whether texts are blocked."),
	notKeyed: fails("电台不能发射", "The transmitter didn't come on",
		"检查电台电源和 PTT 控制线。", "Check the radio's power and its PTT cable."),
	notRestored: fails("没有可以恢复的备份", "No backup could be restored",
		"检查备份位置和密钥，立即重新备份。", "Check the backup's target and key, and make a backup now."),
	backupStale: fails("备份可以恢复，但已超过 7 天", "The backup can be restored, but is over 7 days old",
		"查明为何没有新备份，立即备份。", "Find out why backups have stopped, and make one now."),

	NotDialled: leavesOpen("现在没有链路：由对方发起，或只在约定时段开通",
		"No link now: the other end dials it, or it has planned hours",
		"请对方开通链路后重新检查。", "Run the checkup again when the other end has the link up."),
	OneWay: leavesOpen("单向链路不能应答", "A one-way link can't answer",
		"发一条消息，电话问对方是否收到。", "Send a message, and ask by telephone whether it came."),
	NoNumber: leavesOpen("没有设置测试号码", "No number is set for the test",
		"在配置中填写 checkup.mobile 或 checkup.handsets。", "Set checkup.mobile or checkup.handsets."),
	noKey: leavesOpen("已接通，但没有人按 1", "The call was answered, but nobody pressed 1",
		"问接听人是否听到提示音、是否按了键。", "Ask whether the words were heard, and the key was pressed."),
	mobileUnanswered: leavesOpen("测试手机无人接听", "Nobody answered the mobile",
		"问持机人是否响铃；没有响铃请联系运营商。", "Ask whether it rang. If not, call the operator."),
	noReport: leavesOpen("已发出，但没有送达回执", "The text was sent, but no delivery report came",
		"查看测试手机，收到后点“人工核实”。", "Look at the mobile, and confirm this in the console if the text is there."),
	radioSilent: leavesOpen("已发射，但没有电台回话", "It transmitted, but no radio answered",
		"安排人员持电台守听；听不到请查天线和频率。", "Have somebody answer. Check antenna and frequency."),
	notOnAir: leavesOpen("测试语音没有从这个信道发出", "The test didn't go out on this channel",
		"检查通话组和声码器；同网的备用电台请单独试。", "Check group and vocoder. Try a net's spare radio alone."),
	InUse:       leavesOpen("线路正忙，或已让给来电", "It was busy, or gave way to a caller", againZh, againEn),
	interrupted: leavesOpen("节点中途停止", "The node stopped meanwhile", againZh, againEn),
	gaveWay:     leavesOpen("为应急处置或演练让路而中止", "Stopped for an emergency or an exercise", againZh, againEn),
	ByHand:      leavesOpen("已人工中止", "Stopped by a person", againZh, againEn),
	tooLong:     leavesOpen("两小时内没有完成", "Not finished within two hours", againZh, againEn),
}
