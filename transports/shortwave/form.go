package shortwave

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	port := kind.CommonField("port")
	return []kind.Form{{Title: problem.Say("短波数传电台", "Shortwave radio with a modem"), OneNode: true,
		Hint: problem.Say("使用 KISS 调制解调器的各站，速率、时延和包长须一致。",
			"Sites with KISS modems need the same rate, delays and packet size."),
		Fields: slices.Concat([]kind.Field{
			kind.CommonField("name"), port,
			kind.Ask("commands", "命令端口", "Command port").OneOf(port.Choices...).
				Say("仅 VARA、Mercury 需要，通常比数据端口小 1。", "Only for VARA or Mercury, often one below the data port."),
			kind.Ask("call", "本台呼号", "Our call sign").Must(),
			kind.Ask("rate", "空中速率（bit/s）", "Rate on the air (bit/s)").Like("300").Must(),
			kind.Ask("stations", "其他站点和野外终端的呼号", "Call signs of other sites and field terminals").Must().Table(
				kind.CommonField("site"), kind.Ask("unit", "或野外终端", "Or field terminal"),
				kind.Ask("call", "呼号", "Call sign").Must()),
			kind.CommonField("baud").Seldom(),
			kind.Ask("delay", "对方应答的时延", "Delay until an answer").Like("1s").Seldom(),
			kind.Ask("keying", "发射建立时间", "Time to key the transmitter").Like("300ms").Seldom(),
			kind.Ask("packet", "包长（字节）", "Bytes in a packet").Seldom().
				Say("32 到 256，信道差时调小。", "32 to 256: fewer on a bad channel."),
			kind.Ask("rig", "rigctld 的地址和端口", "Address of rigctld").Like("127.0.0.1:4532").Seldom().
				Say("留空则手动调频。", "Empty: you tune the radio."),
			kind.Ask("keys", "由 rigctld 控制发射", "rigctld keys the transmitter").Seldom(),
			kind.Ask("plan", "频率时间表（北京时间）", "Frequencies by the hour (Beijing time)").Seldom().Table(
				kind.Ask("from", "起始时刻", "From").Like("07:00").Must(),
				kind.Ask("frequency", "频率（Hz）", "Frequency (Hz)").Like("7050000").Must(),
				kind.Ask("mode", "模式", "Mode").Like("PKTUSB")),
			kind.CommonField("net").Say("同一频率上也有人通话时，填那部电台的电台网名称。",
				"If people also talk on this frequency: the net of that radio."),
		}, kind.CommonFields("lowest", "unencrypted"))}}
}
