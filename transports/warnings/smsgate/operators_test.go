package smsgate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports/httpgate"
)

const mobile = "13900001111"

func serve(t *testing.T, answer func(*http.Request) (status int, body string)) string {
	operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, body := answer(r)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(operator.Close)
	return operator.URL
}

func TestRefusalsComeInTheOperatorsWords(t *testing.T) {
	for _, c := range []struct {
		kind                       string
		status                     int
		reason, fault, words, body string
	}{
		{kindMAS, 200, "sms_refused", "refused", "IllegalMac mac校验", `{"rspcod":"IllegalMac","success":false}`},
		{kindMAS, 200, "peer_web_page", "refused", "web page", outside.LoginPage},
		{kindAliyun, 200, "sms_refused", "no_credit", "业务停机", `{"Code":"isv.OUT_OF_SERVICE","Message":"业务停机"}`},
		{kindAliyun, 400, "sms_later", "no_answer", "flow", `{"Code":"Throttling.User","Message":"flow control"}`},
		{kindTencent, 200, "sms_later", "no_answer", "超频",
			`{"Response":{"Error":{"Code":"RequestLimitExceeded.UinLimitExceeded","Message":"超频"}}}`},
		{kindTencent, 200, "sms_later", "no_answer", "超时",
			`{"Response":{"Error":{"Code":"InternalError.SendAndRecvFail","Message":"超时"}}}`},
		{kindAliyun, 200, "sms_number_limit", "", "流控", `{"Code":"isv.BUSINESS_LIMIT_CONTROL","Message":"触发流控"}`},
		{kindAliyun, 200, "sms_refused", "refused", "缺少变量",
			`{"Code":"isv.TEMPLATE_MISSING_PARAMETERS","Message":"模板缺少变量"}`},
		{kindTencent, 200, "sms_later", "no_answer", "超频",
			`{"Response":{"Error":{"Code":"RequestLimitExceeded","Message":"超频"}}}`},
		{kindTencent, 200, "sms_refused", "no_credit", "套餐", `{"Response":{"SendStatusSet":[` +
			`{"Code":"FailedOperation.InsufficientBalanceInSmsPackage","Message":"套餐"}]}}`},
		{kindTencent, 200, "sms_refused", "refused", "Response", `{"Response":{}}`},
		{kindHuawei, 200, "sms_refused", "refused", "模板变量", `{"code":"000000","result":[{"status":"E200028"}]}`},
		{kindHuawei, 401, "peer_denied", "refused", "E000104 … …",
			`{"code":"E000104","description":"test-secret ` + outside.Token + `"}`},
	} {
		g := start(t, account(t, c.kind, serve(t, func(*http.Request) (int, string) { return c.status, c.body })), nil)
		err := g.Send(t.Context(), notify.Text{To: mobile, Text: "撤离"})
		if err == nil || fusion.ReasonOf(err) != c.reason || !strings.Contains(err.Error(), c.words) ||
			g.State().Fault != c.fault || g.Answered() {
			t.Errorf("%s: %v, %+v", c.body, err, g.State())
		}
	}
}

func TestNumbersAtTheirOwnLimitAreNoFaultOfTheGateway(t *testing.T) {
	for kind, body := range map[string]string{kindAliyun: `{"Code":"isv.BUSINESS_LIMIT_CONTROL"}`,
		kindTencent: `{"Response":{"SendStatusSet":[{"Code":"LimitExceeded.PhoneNumberThirtySecondLimit"}]}}`} {
		g := start(t, account(t, kind, serve(t, func(*http.Request) (int, string) { return 200, body })), nil)
		for i := range 5 {
			err := g.Send(t.Context(), notify.Text{To: fmt.Sprint("1390000000", i), Text: "撤离"})
			pause := map[string]time.Duration{kindAliyun: time.Minute, kindTencent: 30 * time.Second}[kind]
			if fusion.ReasonOf(err) != "sms_number_limit" || !errors.Is(err, notify.NumberPause(pause)) || !g.State().Up {
				t.Fatalf("%s, number %d: %v, %+v", kind, i, err, g.State())
			}
		}
	}
}

func TestEachOperatorSendsWithItsSmallestConfiguration(t *testing.T) {
	for kind, took := range map[string]string{kindMAS: `{"rspcod":"success","msgGroup":"7"}`, kindAliyun: aliyunTook,
		kindTencent: tencentTook, kindHuawei: huaweiTook} {
		s := account(t, kind, serve(t, func(*http.Request) (int, string) { return 200, took }))
		s.Callback, s.Pull, s.Templates = CallbackSettings{}, PullSettings{}, s.Templates[1:]
		if kind == kindMAS {
			s.Templates = nil
		}
		g := start(t, s, nil)
		if err := g.Send(t.Context(), notify.Text{To: mobile, Text: "撤离", Purpose: notify.ForWarning}); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
		// The others need a queue's name or a token, which only the account's owner knows.
		hearsReplies, saysSo := len(g.pullers) > 0, strings.Contains(fmt.Sprint(s.Notes()), "no reply arrives")
		if hearsReplies != (kind == kindTencent) || saysSo == hearsReplies {
			t.Errorf("%s hears replies: %t, with the notes %q", kind, hearsReplies, s.Notes())
		}
		if st := g.State(); !st.Up || (st.Fault == "no_replies") == hearsReplies {
			t.Errorf("%s hears replies: %t, and shows %+v", kind, hearsReplies, st)
		}
		s.Pull.Every = -time.Second
		if st := start(t, s, nil).State(); st.Fault != "" {
			t.Errorf("%s is to hear no replies, and shows %+v", kind, st)
		}
	}
}

func TestAnOperatorThatHangsIsDownOnceItsTextIsWithdrawn(t *testing.T) {
	ctx, withdraw := context.WithCancelCause(t.Context())
	defer withdraw(nil)
	g := start(t, account(t, kindMAS, serve(t, func(*http.Request) (int, string) {
		withdraw(notify.ErrTooSlow)
		<-t.Context().Done()
		return 200, ""
	})), nil)
	if err := g.Send(ctx, notify.Text{To: mobile, Text: "撤离"}); err == nil || g.State().Fault != "no_answer" {
		t.Errorf("%v, %+v", err, g.State())
	}
}

// postAt posts a callback without a header, as operators do.
func postAt(g *Gateway, suffix, body string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	g.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/gateways/sms"+suffix, strings.NewReader(body)))
	return w
}

// sendAndWatch sends a text, and returns the reports and replies that follow.
func sendAndWatch(t *testing.T, g *Gateway) *[]string {
	var got []string
	g.deps.Reply = func(_ context.Context, from, text, id string) error {
		got = append(got, from+text+id)
		return nil
	}
	must(0, g.Send(t.Context(), notify.Text{To: mobile, Text: "撤离",
		Delivered:   func(ok bool) { got = append(got, fmt.Sprint(ok)) },
		Undelivered: func(words string) { got = append(got, words) }}))
	return &got
}

const (
	aliyunTook  = `{"Code":"OK","BizId":"7"}`
	tencentTook = `{"Response":{"SendStatusSet":[{"Code":"Ok","SerialNo":"7"}]}}`
	huaweiTook  = `{"code":"000000","result":[{"status":"000000","smsMsgId":"7"}]}`
)

func TestCallbacksMayBeForgedDoubledOrEarly(t *testing.T) {
	for _, c := range []struct{ kind, took, delivered, failed, reply, response string }{
		{kindMAS, `{"rspcod":"success","msgGroup":"7"}`,
			`{"msgGroup":"7","reportStatus":"CM:0000","errorCode":"DELIVRD"}`,
			`{"msgGroup":"7","reportStatus":"CM:0000","errorCode":"MK:0005"}`,
			`{"mobile":"139","smsContent":"收到","sendTime":"8"}`, `"taken":1`},
		{kindAliyun, aliyunTook, `[{"biz_id":"7","success":true}]`,
			`[{"biz_id":"7","success":false,"err_code":"MK:0005"}]`,
			`[{"phone_number":"139","content":"收到","sequence_id":8}]`, `"code":0`},
		{kindTencent, tencentTook, `[{"sid":"7","report_status":"SUCCESS"}]`,
			`[{"sid":"7","report_status":"FAIL","description":"MK:0005"}]`,
			`{"mobile":"139","text":"收到","time":8}`, `"result":0`},
		{kindHuawei, huaweiTook, "smsMsgId=7&status=DELIVRD&sequence=1&total=1",
			"smsMsgId=7&status=MK:0005&sequence=2&total=2", "from=139&body=收到&smsMsgId=8", `"taken":1`},
	} {
		g := start(t, account(t, c.kind, serve(t, func(*http.Request) (int, string) { return 200, c.took })), nil)
		postAt(g, "?token="+outside.Token, c.delivered)
		probe := checkup.Settings{Mobile: mobile, Wait: time.Minute}
		if found := probe.SendText(t.Context(), g, "a", fusion.ID{}); found.Cause != "delivered" {
			t.Errorf("%s: a checkup with an early report: %+v", c.kind, found)
		}
		got := sendAndWatch(t, g)
		for _, forged := range []string{"", "/", "/wrong", "?token=wrong"} {
			if postAt(g, forged, c.delivered).Code != 401 || postAt(g, forged, c.reply).Code != 401 {
				t.Errorf("%s admits %q", c.kind, forged)
			}
		}
		for _, body := range []string{c.failed, c.failed, c.reply} {
			if w := postAt(g, "/"+outside.Token, body); !strings.Contains(w.Body.String(), c.response) {
				t.Errorf("%s: %s", body, w.Body)
			}
		}
		if fmt.Sprint(*got) != "[MK:0005 139收到8]" {
			t.Errorf("%s: %q", c.kind, *got)
		}
	}
}

func TestALongTextIsDeliveredWhenAllPartsAreAtWhicheverNode(t *testing.T) {
	s := account(t, kindHuawei, serve(t, func(*http.Request) (int, string) { return 200, huaweiTook }))
	sender, other := start(t, s, nil), start(t, s, nil)
	other.deps.Share = sender.TakeShared
	got := sendAndWatch(t, sender)
	for _, c := range [][2]string{{"2", "[]"}, {"2", "[]"}, {"1", "[true]"}} {
		if callBack(other, "/", "smsMsgId=7&status=DELIVRD&total=2&sequence="+c[0]); fmt.Sprint(*got) != c[1] {
			t.Errorf("after part %s: %q", c[0], *got)
		}
	}
}

func TestACallbackMayHoldJSONInAFormAndWantItsOwnAnswer(t *testing.T) {
	address := serve(t, func(*http.Request) (int, string) { return 200, `{"sid":7}` })
	g := start(t, Settings{Peer: httpgate.Peer{Name: "sms", URL: address}, Answer: AnswerSettings{ID: "sid"},
		Callback: CallbackSettings{TokenFile: must(outside.TokenFile(t.TempDir())), ID: "sid", Status: "report_status",
			Delivered: []string{"SUCCESS"}, JSONIn: []string{"sms_reply", "sms_status"}, Response: "SUCCESS"}}, nil)
	list := url.QueryEscape(`[{"sid":7,"report_status":"SUCCESS"}]`)
	for _, encoded := range []string{list, url.QueryEscape(list)} {
		got := sendAndWatch(t, g)
		w := postAt(g, "?token="+outside.Token, "sms_status="+encoded)
		if w.Body.String() != "SUCCESS" || fmt.Sprint(*got) != "[true]" {
			t.Errorf("%s, %q", w.Body, *got)
		}
	}
}
