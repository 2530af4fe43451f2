package smsgate

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	return []kind.Form{{Title: problem.Say("短信平台（云 MAS、阿里云等）", "SMS service by HTTP"),
		Hint: problem.Say("不在列表中的平台，请在“更多设置”中按其接口文档填写。",
			"For an operator that isn't listed, fill in the further settings from its documentation."),
		Fields: slices.Concat(accountFields(), otherOperatorFields(),
			kind.CommonFields("plain", "ca_file", "characters", "rate", "inbox"))}}
}

func accountFields() []kind.Field {
	purpose := func(p notify.Purpose, zh, en string) kind.Choice { return kind.Option(string(p), zh, en) }
	return []kind.Field{
		kind.CommonField("name").Say("不能有空格。", "Without blanks."),
		kind.Ask("kind", "平台", "Operator").OneOf(kind.Option(kindMAS, "移动云 MAS", "China Mobile MAS"),
			kind.Option(kindAliyun, "阿里云", "Aliyun"), kind.Option(kindTencent, "腾讯云", "Tencent"),
			kind.Option(kindHuawei, "华为云", "Huawei")),
		kind.Ask("key_id", "账号", "Key's ID").Say("即 apId、AccessKey ID、SecretId 或 APP_Key。", "apId, AccessKey ID, SecretId or APP_Key."),
		kind.Ask("secret_file", "密钥", "Secret"),
		kind.Ask("sign", "短信签名", "Signature").Aside().Say("不带【】。云 MAS 填签名编码。", "Without brackets. For MAS, its code."),
		kind.Ask("sender", "发送方", "Sender").Aside().
			Say("云 MAS 的集团名称、腾讯云的 SdkAppId 或华为云的通道号。", "MAS's ecName, Tencent's SdkAppId, or Huawei's channel."),
		kind.Ask("url", "接口地址", "Address").
			Say("阿里云、腾讯云可留空。云 MAS、华为云填平台给的地址。",
				"Aliyun and Tencent have a default. MAS and Huawei give you one."),
		kind.Ask("templates", "已审核的模板", "Approved templates").Table(
			kind.Ask("for", "用途", "For").Must().OneOf(purpose(notify.ForWarning, "预警", "warning"),
				purpose(notify.ForUpdate, "预警更新", "update"), purpose(notify.ForLifting, "预警解除", "lifting"),
				purpose(notify.ForCallList, "叫应", "call list"), purpose(notify.ForStandIn, "代为叫应", "stand-in"),
				purpose(notify.ForExercise, "演练", "exercise"), purpose(notify.ForProblem, "系统故障", "problem"),
				purpose(notify.ForCheckup, "汛前检查", "checkup"), purpose(notify.ForCode, "验证码", "code"),
				purpose(notify.ForInvitation, "手机邀请", "invitation"), purpose(notify.ForOther, "其他", "other")),
			kind.Ask("id", "模板编号", "ID").Must(), kind.Ask("approved", "模板原文", "Wording"),
			kind.Ask("variables", "变量", "Variables").Like("what={hazard}{colour}"),
			kind.Ask("characters", "每个变量的字数", "Length of a variable")),
		kind.Ask("pull.every", "回执和回复", "Reports and replies").Aside().OneOf(
			kind.Option(usualPullEvery.String(), "由本站拉取（阿里云、腾讯云）", "We fetch them (Aliyun, Tencent)"),
			kind.Option("-1s", "不接收：只发短信，回复的求助也收不到",
				"None: we only send, and miss replies that ask for help")).
			Say("由平台推送的（云 MAS、华为云），此项留空，填写回调令牌。",
				"If the operator posts them (MAS, Huawei), leave this empty, and fill in the token for callbacks."),
		kind.Ask("callback.token_file", "回调令牌", "Token for callbacks").
			Say("自拟至少 16 个随机字符，并把 https://本站地址:8443/gateways/名称/令牌 告诉平台。",
				"Invent at least 16 random characters, and give the operator https://HOST:8443/gateways/NAME/TOKEN."),
		kind.Ask("region", "地域", "Region").Seldom(),
		kind.Ask("pull.reports", "回执队列（阿里云）", "Queue of reports (Aliyun)").Seldom().Aside(),
		kind.Ask("pull.replies", "回复队列（阿里云）", "Queue of replies (Aliyun)").Seldom().Aside(),
		kind.Ask("callback.url", "本站的回调地址（华为云）", "Our address for callbacks (Huawei)").Seldom(),
	}
}

func otherOperatorFields() []kind.Field {
	list := []kind.Field{
		kind.Ask("token_file", "Bearer 令牌", "Bearer token"),
		kind.Ask("format", "请求格式", "Format").OneOf(kind.Option("json", "JSON", "JSON"), kind.Option("form", "表单", "form")),
		kind.Ask("fields", "请求字段", "The request's fields").Like("to={to}").
			Say("可用 {to}、{text}、{id}。密钥请写成 {secret}。", "Use {to}, {text} and {id}. Write the secret as {secret}."),
		kind.Ask("answer.status", "答复中表示结果的字段", "The answer's field with the result"),
		kind.Ask("answer.taken", "表示成功的值", "Its values for success"),
		kind.Ask("answer.later", "表示稍后再试的值", "Its values for “later”"),
		kind.Ask("answer.no_credit", "表示欠费的值", "Its values for an empty account"),
		kind.Ask("answer.id", "答复中的短信编号字段", "The answer's field with the ID"),
		kind.Ask("answer.http", "平台只用 HTTP 状态码表示拒收", "It refuses only by the HTTP status"),
		kind.Ask("callback.id", "回执中的短信编号字段", "A report's field with the ID").Like("id"),
		kind.Ask("callback.status", "回执中的状态字段", "A report's field with the status").Like("status"),
		kind.Ask("callback.delivered", "表示已送达的值", "Its values for “delivered”").Like("DELIVRD"),
		kind.Ask("callback.from", "回复中的手机号字段", "A reply's field with the number").Like("from"),
		kind.Ask("callback.text", "回复中的内容字段", "A reply's field with the text").Like("text"),
	}
	for i := range list {
		list[i] = list[i].Seldom()
	}
	return list
}
