package usrp

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	return []kind.Form{{Title: problem.Say("USRP 电台网桥", "USRP radio bridge"), OneNode: true,
		Hint: problem.Say("USRP 没有口令，也不加密，只能用在专网内。", "USRP has no password and no encryption: use a network of your own."),
		Fields: slices.Concat(kind.CommonFields("name", "groups"), []kind.Field{
			kind.Ask("listen", "本机监听的地址和端口", "Our address and port").Like("10.0.0.5:34001").Must(),
			kind.Ask("bridge", "网桥的地址和端口", "The bridge's address and port").Like("10.0.0.7:32001").Must(),
			kind.Ask("unit", "网桥的号码", "The bridge's unit").Seldom(),
			kind.Ask("radio", "本系统的电台号", "Our number among the radios").Seldom(),
			kind.Ask("talk_group", "电台侧的组号", "The radios' group").Seldom(),
		}, kind.CommonFields("net", "lead", "tail", "echo", "duplex"))}}
}
