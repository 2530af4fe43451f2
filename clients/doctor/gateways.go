package doctor

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/video"
)

var (
	gatewayDown = problem.Kind{Name: "gateway_down",
		What: say("设备“{0}”{1}", "Gateway {0} {1}"),
		Why:  say("{2}", "{2}"),
		Do:   say("{3}{4}", "{3} {4}")}
)

// faults says what each fault of a gateway is, and what to do.
var faults = map[string]struct{ what, do problem.Phrase }{
	"": {say("未正常工作", "doesn't work"),
		say("检查设备和配置。", "Check the device and its settings.")},
	"unplugged": {say("未接上", "is unplugged"),
		say("接好线缆，核对配置中的端口。", "Connect it, and check its port in the configuration.")},
	"no_answer": {say("没有应答", "doesn't answer"),
		say("检查电源、线路和地址。", "Check its power, line and address.")},
	"refused": {say("被对端拒绝", "is refused"),
		say("先看对方给出的原因。没有原因时，与对方核对账号、密码和白名单。",
			"Read its reason. Without one, check account, password and allowed addresses with the other end.")},
	"paused": {say("被对方限流，到时自动重试", "is told to pause, and will try again"),
		say("检查账户的配额，减少请求次数。", "Check the account's quota, and ask less often.")},
	"no_credit": {say("账户余额不足", "has run out of money"),
		say("请充值。", "Top the account up.")},
	"low_credit": {say("账户余额快用完了", "is low on money"),
		say("请充值。", "Top the account up.")},
	"no_balance": {say("查不到账户余额", "doesn't tell its balance"),
		say("核对配置中的 balance。", "Check balance in its settings.")},
	"no_replies": {say("取不到回复和回执", "doesn't hand over replies and reports"),
		say("在配置中设好 pull 或 callback，并确认运营商已开通。", "Set up pull or callback, here and at the operator.")},
	"b_frames": {say("的画面含 B 帧，会卡顿", "sends B-frames, which stutter"),
		say("在编码器上关闭 B 帧。", "Turn them off at the encoder.")},
	"no_results": {say("收不到播发结果", "can't take the platform's results"),
		say("检查配置中 listen 的地址和端口。", "Check the address and port of listen in its settings.")},
	"no_card": {say("无卡或卡被锁", "has no card, or a locked one"),
		say("插好卡，确认没有停机。", "Insert the card, and check that it is in service.")},
	"no_signal": {say("无信号", "has no signal"),
		say("检查天线和遮挡。", "Check the antenna and its view.")},
	"transmitter": {say("不能发射", "can't transmit"),
		say("检查发射控制线和电台设置。", "Check the push-to-talk line and the radio's settings.")},
	"stuck": {say("的信道被长时间占用", "has a blocked channel"),
		say("查找按住不放的电台，或调高静噪。", "Look for a radio with a stuck key, or raise the squelch.")},
	"doubled": {say("身份重复", "shares its identity with another"),
		say("给每台设备各自的编号。", "Give each device its own number.")},
	"wrong_device": {say("接的不是这种设备", "is another kind of device"),
		say("核对端口和波特率。端口请用 /dev/serial/by-id 下的名称。",
			"Check its port and baud rate. Name the port by /dev/serial/by-id.")},
	"misconfigured": {say("与配置不符", "doesn't fit its settings"),
		say("按下述原因修改配置或设备的设置。", "Change the configuration or the device, as the reason says.")},
	"overloaded": {say("超出容量", "is overloaded"),
		say("减少业务量，或增加容量。", "Give it less to carry, or more room.")},
	"no_pictures": {say("的画面无法解析", "sends video that can't be read"),
		say("把编码设为 H.264，单帧不超过 4 MiB。", "Set it to H.264, with pictures of at most 4 MiB.")},
	"no_key_frame": {say("没有关键帧", "sends no key frame"),
		say("把关键帧间隔设为 2 秒。", "Set its key frame interval to 2 s.")},
	"other_codec": {say("的编码与声明不符", "announces one codec and sends another"),
		say("把编码设为 H.264，并重启设备。", "Set it to H.264, and restart it.")},
	"bad_codec": {say("的编码不支持", "sends a codec that can't be shown"),
		say("把编码设为 H.264。", "Set it to H.264.")},
	"only_sound": {say("只有声音，没有画面", "sends only sound"),
		say("在设备上打开视频。", "Switch its video on.")},
	"pictures_stopped": {say("的画面已中断，声音还在", "has stopped its pictures, and still sends sound"),
		say("检查摄像头，以及它到编码器的连线。", "Check its camera, and the cable to the encoder.")},
	"no_stream": {say("收不到画面", "sends nothing"),
		say("检查摄像头和网络，再打开画面看一次。", "Check the camera and its network, then watch it again.")},
	"no_idr": {say("的画面可以录像，但浏览器不能播放", "sends video that is recorded, but that browsers can't show"),
		say("在编码器上关闭帧内刷新和开放 GOP。", "Turn intra refresh and open GOP off at the encoder.")},
	"missed_call": {say("有来电没能接通", "has missed a call"),
		say("回拨该号码，与对方核对语音编码。", "Call back, and check the codecs with the other end.")},
	"restarted": {say("的程序退出或无响应，已自动重启", "had its program end or hang, and was restarted"),
		say("把服务器日志交给适配程序的作者。", "Give the server's log to the adapter's author.")},
	"not_sent": {say("最近一次发送没有成功", "has failed to send"),
		say("按下述原因检查：对方是否在服务区、账户和设备。", "Check the recipient's coverage, the account and the device.")},
	"misbehaves": {say("的程序不符合协议", "breaks the protocol"),
		say("请适配程序的作者运行 guantong adapter test。", "Have the adapter's author run guantong adapter test.")},
	"unchecked": {say("分不清发送成败", "can't tell refusal from success"),
		say("在配置中写明成功的应答。", "Describe a successful answer in its settings.")},
}

// Gateways returns the problems of a site's gateways.
func Gateways(gateways []wire.GatewayState, kinds wire.Kinds) (list []problem.Problem) {
	for _, g := range gateways {
		switch {
		case g.Up && g.Fault == "", g.Fault == "node_gone": // a dead node has a line of its own
		case IsCamera(g.Kind) && video.FlawNamed(g.Fault) != video.NoFlaw: // Cameras names it
		case g.Kind == "speech":
			list = append(list, MissingProgram(g.Node, "espeak-ng",
				say("电话和通话组里不能播报预警内容。", "Warnings aren't read out in calls and groups.")))
		default:
			f := cmp.Or(faults[g.Fault], faults[""])
			if g.Texts && kinds.Traits[g.Kind].Unprobed && !g.Up {
				f.do = say("{0}然后在“接入设备”中测试，或做一次汛前检查：发出一条短信后本项才消除。",
					"{0} Then test it under Devices, or run guantong checkup: "+
						"this ends when the gateway accepts an SMS.").With(f.do)
			}
			if g.Kind == "tak" && g.Fault == "doubled" {
				f.what = say("收到冒用身份的内容", "has refused a false identity")
				f.do = say("联系或停用那台 TAK 设备。", "The audit names the device.")
			}
			loss, urgent := lossOf(g.Kind, kinds)
			var reason any = g.Why
			if IsCamera(g.Kind) { // these are our own English words, which the page Health translates
				reason = say("", "{0}").With(g.Why)
			}
			p := gatewayDown.Of(g.Name, f.what, loss, f.do, reason).At(g.Node)
			if !g.Up { // otherwise Since is when it came up
				p = p.From(timeOf(g.Since))
			}
			p.Urgent = urgent && !g.Up
			list = append(list, p)
		}
	}
	return list
}

// lossOf says what is lost with a kind of gateway.
func lossOf(kind string, kinds wire.Kinds) (_ problem.Phrase, urgent bool) {
	if loss := kinds.Traits[kind].Loss; loss != (problem.Phrase{}) {
		return loss, true
	}
	if _, isModemOfBearer := kinds.Bearers[kind]; isModemOfBearer {
		return say("断网时少了这条保底通路。", "This last resort is missing when the network fails."), true
	}
	if IsCamera(kind) {
		return say("可能看不到它的画面。", "Its video may be missing."), false
	}
	return say("经它传递的话音、消息或预警可能到不了。", "Its speech, messages or warnings may not arrive."), true
}

// IsCamera reports whether a kind of gateway brings video.
func IsCamera(kind string) bool {
	return slices.Contains([]string{"rtsp", "rtsp_door", "srt", "srt_door", "rtmp_door", "gb28181"}, kind)
}
