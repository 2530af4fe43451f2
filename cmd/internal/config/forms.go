package config

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

// Forms lists all that can be set up on a page. A form comes before those whose entries may name its own.
func (p Program) Forms() []kind.Form {
	list := []kind.Form{trunkForm()}
	for _, k := range p.AllKinds() {
		for _, f := range k.Forms {
			if f.Key = cmp.Or(f.Key, k.Key); !k.Restart {
				list = append(list, f)
			}
		}
	}
	return slices.Concat(list, []kind.Form{classForm()}, cameraForms())
}

func trunkForm() kind.Form {
	return kind.Form{Key: "telephone.trunks",
		Title: problem.Say("电话中继、视频会议（SIP）", "Trunk or video conference (SIP)"),
		Fields: []kind.Field{
			kind.CommonField("name"),
			kind.Ask("hosts", "对方的地址和端口", "Its addresses").Like("10.0.0.1:5060").Must().
				Say("可填多个，靠前的优先。", "The preferred one first."),
			kind.Ask("transport", "传输方式", "Transport").Say("留空则为 UDP。", "Empty: UDP.").
				OneOf(plainOptions("udp", "tcp", "tls")...),
			kind.Ask("register", "向对方注册", "Register there"),
			kind.Ask("user", "账号", "User"), kind.Ask("password_file", "口令", "Password"),
			kind.CommonField("entry"),
			kind.Ask("conference", "对方是视频会议系统", "It is a video conference system").Aside().
				Say("紧急电话和自动外呼不会走这条中继。", "No emergency or automatic call goes there."),
			kind.Ask("domain", "对方的域", "Its domain").Seldom(),
			kind.Ask("peers", "还允许从哪些网段呼入", "Further networks that its calls come from").Like("10.0.0.0/24").Seldom(),
			kind.Ask("max_calls", "同时通话数", "Calls at once").Like("30").Seldom(),
		}}
}

func classForm() kind.Form {
	return kind.Form{Key: "telephone.classes", Title: problem.Say("话机的外呼权限", "Class of service for telephones"),
		Hint: problem.Say("话机账号选了某个权限，才能按它拨打外线。", "An extension can call outside only as its class allows."),
		Fields: []kind.Field{
			kind.CommonField("name"),
			kind.Ask("prefixes", "可拨的字冠", "Prefixes").Must().Table(kind.Ask("digits", "字冠", "Digits").Like("9"),
				kind.Ask("trunk", "中继名称", "Trunk's name").Must(), kind.Ask("strip", "去掉前几位", "Digits to remove").Like("1")),
			kind.Ask("minutes", "最长通话（分钟）", "Longest call (minutes)").Like("60"),
			kind.Ask("calls", "同时通话数", "Calls at once").Like("1"),
		}}
}
