package sipradio

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	ways := []kind.Choice{
		kind.Option(string(ByPackets), "讲话时才发语音包", "Packets only while somebody talks"),
		kind.Option(string(ByLevel), "声控（VOX）", "By level (VOX)"), kind.Option(string(ByDTMF), "按键音（DTMF）", "By DTMF"),
	}
	return []kind.Form{{Title: problem.Say("SIP 电台网关（RoIP）", "SIP radio gateway (RoIP)"),
		Hint: problem.Say("先为网关建一个号码和电话账号，把账号填入网关，再在这里添加。",
			"First give the gateway a unit and a telephone account, and enter that account in the gateway."),
		Fields: slices.Concat([]kind.Field{
			kind.CommonField("name"), kind.Ask("unit", "网关的号码", "The gateway's unit").Must(), kind.CommonField("groups"),
			kind.Ask("key", "让网关发射的方式", "How we make it transmit").OneOf(ways...).
				Say("留空则讲话时才发语音包。", "Empty: by packets."),
			kind.Ask("squelch", "网关表示收到信号的方式", "How it tells that it receives").OneOf(ways...).
				Say("留空则同上。", "Empty: in the same way."),
			kind.Ask("trunk", "经由的中继", "Trunk").Seldom().
				Say("仅用于不能注册的网关，填中继的名称。", "Only for a gateway that doesn't register: a trunk's name."),
			kind.Ask("number", "网关在该中继上的号码", "Its number on that trunk").Seldom(),
			kind.Ask("waits", "只等网关呼入，不主动呼叫", "We never call it").Seldom(),
			kind.Ask("key_on", "开始发射的按键", "Keys to transmit").Like("*").Seldom(),
			kind.Ask("key_off", "停止发射的按键", "Keys to stop").Like("#").Seldom(),
			kind.Ask("ptt_id", "电台身份码的位数", "Digits of the radios' PTT ID").Seldom().Say("3 到 9。", "3 to 9."),
		}, kind.CommonFields("net", "level", "lead", "tail", "hold", "hang", "echo", "duplex"))}}
}
