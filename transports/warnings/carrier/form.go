package carrier

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	return []kind.Form{{Title: problem.Say("运营商短信专线（CMPP、SMPP）", "Carrier's SMS line (CMPP, SMPP)"),
		Fields: slices.Concat([]kind.Field{
			kind.CommonField("name"),
			kind.Ask("protocol", "协议", "Protocol").Must().OneOf(kind.Option("cmpp3", "CMPP 3.0", "CMPP 3.0"),
				kind.Option("cmpp2", "CMPP 2.0", "CMPP 2.0"), kind.Option("smpp", "SMPP 3.4", "SMPP 3.4")),
			kind.Ask("address", "网关的地址和端口", "Address and port").Like("10.0.0.8:7890").Must().
				Say("须勾选 TLS，或在“更多设置”中允许不加密的连接。", "Tick TLS, or allow a connection without encryption below."),
			kind.Ask("tls", "使用 TLS", "Use TLS"),
			kind.Ask("account", "账号", "Account").Must(), kind.Ask("password_file", "口令", "Password").Must(),
			kind.Ask("from", "接入号", "Sender's number").Aside(), kind.Ask("service", "业务代码", "Service").Aside(),
			kind.Ask("signature", "短信签名", "Signature").Aside().Say("最多 20 个字。", "Up to 20 characters."),
			kind.Ask("signature_by_operator", "签名由运营商添加", "The operator adds the signature").Seldom().Aside(),
			kind.Ask("enterprise", "企业代码（CMPP）", "Enterprise code (CMPP)").Seldom().Aside(),
			kind.Ask("system_type", "system_type（SMPP）", "system_type (SMPP)").Seldom().Aside(),
			kind.Ask("decimal_reports", "回执的编号为十进制（SMPP）", "Reports have decimal IDs (SMPP)").Seldom().Aside(),
			kind.Ask("country_code", "号码前加 86", "Send numbers with 86").Seldom().Aside(),
			kind.Ask("window", "滑动窗口", "Window").Like("16").Seldom().Say("1 到 256。", "1 to 256."),
			kind.Ask("no_credit", "表示欠费的错误码", "Codes for an empty account").Seldom(),
		}, kind.CommonFields("plain", "ca_file", "characters", "rate", "inbox"))}}
}
