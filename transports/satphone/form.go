package satphone

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	return []kind.Form{{Title: problem.Say("卫星电话（天通）", "Satellite phone"), OneNode: true,
		Hint: problem.Say("不选声音输入和输出，则只收发短信。", "Without sound it carries only texts."),
		Fields: slices.Concat(kind.CommonFields("name", "port", "baud", "record", "play", "entry"), []kind.Field{
			kind.Ask("peers", "其他站点的卫星电话", "Satellite phones of other sites").Aside().Table(
				kind.CommonField("site").Must(), kind.Ask("number", "电话号码", "Number").Must()),
			kind.Ask("handsets", "人员的卫星手持机", "People's satellite handsets").Aside().Table(
				kind.Ask("unit", "使用人", "Owner").Must(), kind.Ask("number", "电话号码", "Number").Must()),
			kind.Ask("pin_file", "卡的 PIN 码", "The card's PIN").Seldom(),
			kind.Ask("keys", "组内通话时按 * 讲话、按 # 结束", "Callers in a group press * to talk and # to stop").Seldom().Aside(),
		}, kind.CommonFields("lowest", "unencrypted", "inbox"))}}
}
