package smsgate

import (
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion/webservice"
)

// tencent is 腾讯云's 短信. A field has one name in callbacks, and another when it is pulled.
func tencent() operator {
	return operator{
		url: "https://sms.tencentcloudapi.com", region: "ap-guangzhou", variableLength: 35, send: tencentSend,
		answer: AnswerSettings{
			Status: "Response.Error.Code|Response.SendStatusSet.0.Code", Taken: []string{"Ok"},
			Words: "Response.Error.Message|Response.SendStatusSet.0.Message", ID: "Response.SendStatusSet.0.SerialNo",
			Later: []string{"RequestLimitExceeded", "InternalError", "ServiceUnavailable"},
			NoCredit: []string{"FailedOperation.InsufficientBalanceInSmsPackage",
				"UnauthorizedOperation.SerivceSuspendDueToArrears"}, // the operator's spelling
		},
		numberLimits: []string{"LimitExceeded.PhoneNumberThirtySecondLimit", "LimitExceeded.PhoneNumberOneHourLimit",
			"LimitExceeded.PhoneNumberDailyLimit", "LimitExceeded.PhoneNumberSameContentDailyLimit"},
		numberPause: 30 * time.Second,
		callback: CallbackSettings{ID: "sid|SerialNo", Status: "report_status|ReportStatus",
			Delivered: []string{"SUCCESS"}, Words: "description|Description", From: "mobile|SubscriberNumber",
			Text: "text|ReplyContent", ReplyID: "time|ReplyTime", Response: `{"result":0,"errmsg":"OK"}`},
		queues: func(g *Gateway) ([]queue, error) {
			return []queue{tencentQueue{g, "PullSmsSendStatus"}, tencentQueue{g, "PullSmsReplyStatus"}}, nil
		},
	}
}

func tencentSend(g *Gateway, m message, s stamp) request {
	return g.tencentCall("SendSms", s, struct {
		To       []string `json:"PhoneNumberSet"`
		App      string   `json:"SmsSdkAppId"`
		Template string   `json:"TemplateId"`
		Sign     string   `json:"SignName"`
		Values   []string `json:"TemplateParamSet,omitempty"`
	}{[]string{international(m.to)}, g.cfg.Sender, m.template, g.cfg.Sign, m.values})
}

func (g *Gateway) tencentCall(action string, s stamp, parameters any) request {
	api := webservice.TencentAPI{Host: g.Client.Host(), Service: "sms", Version: "2021-01-11", KeyID: g.cfg.KeyID,
		Secret: g.secret}
	body := jsonOf(parameters)
	header := api.Header(action, body, s.at)
	header.Set("X-Tc-Region", g.cfg.Region)
	return request{http.MethodPost, resolve(g.cfg.URL, "/"), header, body}
}

// tencentQueue hands each item over only once, and needs no acknowledgement.
type tencentQueue struct {
	gateway *Gateway
	action  string
}

func (q tencentQueue) request(s stamp) request {
	return q.gateway.tencentCall(q.action, s, map[string]any{"Limit": 100, "SmsSdkAppId": q.gateway.cfg.Sender})
}

func (q tencentQueue) fetch(ctx context.Context) (items []pulled, _ error) {
	answer, err := q.request(newStamp()).do(ctx, q.gateway.Client)
	whole, _ := parseAnswer(answer.Body).(map[string]any)
	response, _ := whole["Response"].(map[string]any)
	set, found := response[q.action+"Set"]
	if err != nil || !found {
		return nil, q.gateway.pullError(answer, err)
	}
	list, _ := set.([]any)
	for _, item := range list {
		seconds, _ := strconv.ParseInt(field(item, "ReplyTime"), 10, 64)
		items = append(items, pulled{fields: item, seconds: seconds})
	}
	return items, nil
}

func (tencentQueue) acknowledge(context.Context, []string) error { return nil }

func (tencentQueue) close() {}
