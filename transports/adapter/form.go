package adapter

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
	"github.com/guantong-net/guantong/transports/kind"
)

// forms has only adapters that connect by themselves, since a page starts no program.
func forms() []kind.Form {
	return []kind.Form{{Title: problem.Say("集群系统（远程适配程序）", "Radio system (remote adapter)"),
		Hint: problem.Say("适配程序运行在另一台机器上，凭名称和令牌连入任一台服务器。电台号在通讯录中登记。",
			"The adapter runs on another machine, and connects to any server. The radios are in the address book."),
		Fields: slices.Concat([]kind.Field{
			kind.CommonField("name").Say("不能有空格。", "Without blanks."),
			kind.Ask("roles", "功能", "Roles").Must().Aside().OneOf(kind.Option(string(protocol.Radio), "话音", "speech"),
				kind.Option(string(protocol.Handsets), "短信和位置", "texts and places"),
				kind.Option(string(protocol.Packets), "站间报文", "packets between sites")),
			kind.Ask("token_file", "令牌", "Token").Must().Say("至少 16 个随机字符。", "At least 16 random characters."),
			kind.Ask("talkgroups", "通话组对应关系", "Talkgroups").Aside().Table(
				kind.Ask("number", "集群系统的组号", "Its number").Must(), kind.Ask("group", "通话组", "Our group").As(kind.Group).Must()),
			kind.Ask("codes", "状态码的含义", "What status codes mean").Like("1=收到").Seldom().Aside(),
			kind.Ask("unit", "信道的号码", "The channel's unit").Seldom(),
			kind.Ask("peers", "其他站点在该网中的地址", "Addresses of other sites").Seldom().Aside().Table(
				kind.CommonField("site"), kind.Ask("unit", "或野外终端", "Or field terminal"),
				kind.Ask("address", "地址", "Address").Must()),
			kind.CommonField("lead").Like("0s"), kind.CommonField("tail").Like("0s"),
		}, kind.CommonFields("net", "duplex", "unencrypted", "inbox"))}}
}
