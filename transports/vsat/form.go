package vsat

import (
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	return []kind.Form{{Title: problem.Say("卫星站（VSAT 备用链路）", "Satellite modem (VSAT, a spare link)"),
		Device: Name, OneNode: true,
		Hint: problem.Say("每个站点只填自己的地址。趁光纤还通，各站点会互相得知。",
			"Each site gives only its own address. The sites tell each other while another link works."),
		Fields: []kind.Field{
			kind.Ask("listen", "本机在卫星网里的地址和端口", "Our address and port on the modem's network").
				Like("172.16.0.7:7401").Must(),
			kind.Ask("announce", "其他站点连接本站的地址和端口", "Where other sites reach us").Like("172.16.0.7:7401").
				Announcing("listen").Say("留空则与上一项相同。卫星站做了地址转换时才需填写。",
				"Empty: the same. Fill it in if the modem translates addresses."),
			kind.Ask("up", "上行速率（bit/s）", "Rate up (bit/s)").Like("2000000").Say("见卫星合同。", "From the contract."),
			kind.Ask("down", "下行速率（bit/s）", "Rate down (bit/s)").Like("8000000"),
			kind.Ask("packet", "包长（字节）", "Bytes in a datagram").Like("1232").Seldom().Say("576 到 9000。", "576 to 9000."),
			kind.Ask("silence", "多久没有音信算中断", "Silence that ends a link").Like("15s").Seldom(),
		}}}
}
