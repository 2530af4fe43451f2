package smsgate

import (
	"crypto/sha1"
	"encoding/base64"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// aliyun is 阿里云's 短信服务.
func aliyun() operator {
	return operator{
		url: "https://dysmsapi.aliyuncs.com", region: "cn-hangzhou", variableLength: 35,
		send: aliyunSend, queues: aliyunQueues, numberLimits: []string{"isv.BUSINESS_LIMIT_CONTROL"},
		numberPause: time.Minute,
		answer: AnswerSettings{Status: "Code", Taken: []string{"OK"}, ID: "BizId", Words: "Message",
			Later:    []string{"isp.SYSTEM_ERROR", "Throttling"},
			NoCredit: []string{"isv.AMOUNT_NOT_ENOUGH", "isv.OUT_OF_SERVICE"}},
		callback: CallbackSettings{ID: "biz_id", Status: "success", Delivered: []string{"true"},
			Words: "err_msg|err_code", From: "phone_number", Text: "content", ReplyID: "sequence_id|send_time",
			Response: `{"code":0,"msg":"OK"}`},
	}
}

func aliyunSend(g *Gateway, m message, s stamp) request {
	query := url.Values{"PhoneNumbers": {national(m.to)}, "SignName": {g.cfg.Sign}, "TemplateCode": {m.template}}
	variables := make(map[string]string)
	for i, name := range m.names {
		variables[name] = m.values[i]
	}
	if len(variables) > 0 {
		query.Set("TemplateParam", jsonOf(variables))
	}
	return g.aliyunCall(g.cfg.URL, "SendSms", s, query)
}

// aliyunCall signs an RPC request by HMAC-SHA1 over its query.
func (g *Gateway) aliyunCall(address, action string, s stamp, query url.Values) request {
	const version = "2017-05-25"
	maps.Copy(query, url.Values{
		"AccessKeyId": {g.cfg.KeyID}, "Action": {action}, "Format": {"JSON"}, "RegionId": {g.cfg.Region},
		"SignatureMethod": {"HMAC-SHA1"}, "SignatureNonce": {s.nonce}, "SignatureType": {""},
		"SignatureVersion": {"1.0"}, "Timestamp": {s.at.Format(time.RFC3339)}, "Version": {version},
	})
	signed := "POST&%2F&" + url.QueryEscape(strings.ReplaceAll(query.Encode(), "+", "%20"))
	query.Set("Signature", base64.StdEncoding.EncodeToString(hmacOf(sha1.New, []byte(g.secret+"&"), signed)))
	return request{method: http.MethodPost, url: resolve(address, "/") + "?" + query.Encode(),
		header: http.Header{"Content-Type": {formType}, "X-Acs-Action": {action}, "X-Acs-Version": {version}}}
}
