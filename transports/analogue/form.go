package analogue

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	line := func(name string) kind.Choice {
		label := strings.ToUpper(name)
		return kind.Option(name+":", "串口 "+label, "Serial "+label).And(kind.SerialPort)
	}
	rig := kind.Option("rig:", "rigctld", "rigctld").And(kind.HostPort)
	return []kind.Form{{Title: problem.Say("模拟电台（音频线接入）", "Radio by sound cable"), OneNode: true,
		Hint: problem.Say("请在电台上设置发射限时，以防服务器故障时长时间发射。",
			"Set the radio's own time-out timer: it ends a transmission if this machine fails."),
		Fields: slices.Concat(kind.CommonFields("name", "groups"), []kind.Field{
			kind.CommonField("record").Must(), kind.CommonField("play"),
			kind.Ask("key", "发射控制（PTT）", "How it transmits").Say("留空则只收不发。", "Empty: it only receives.").
				OneOf(kind.Option("vox", "电台声控（VOX）", "By itself (VOX)"), line("rts"), line("dtr"), rig),
			kind.Ask("squelch", "判断有人讲话的方式", "How we know that somebody talks").Say("留空则按音量。", "Empty: by level.").
				OneOf(kind.Option("level", "按音量", "By level"), kind.Option("voice", "识别人声（短波）", "By voice (shortwave)"),
					line("dcd"), line("cts"), line("dsr"), line("!dcd"), line("!cts"), line("!dsr"), rig),
			kind.Ask("unit", "电台的号码", "The radio's unit").Seldom(),
			kind.Ask("receive_gain", "接收增益（dB）", "Receive gain (dB)").Seldom().Say("-40 到 40。", "-40 to 40."),
			kind.Ask("transmit_gain", "发射增益（dB）", "Transmit gain (dB)").Seldom().Say("-40 到 40。", "-40 to 40."),
		}, kind.CommonFields("net", "level", "lead", "tail", "hold", "hang", "echo", "duplex"))}}
}
