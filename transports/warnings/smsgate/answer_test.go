package smsgate

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports/httpgate"
)

func TestAnAnswerIsReadAtAnyStatusAndInAnyForm(t *testing.T) {
	for _, c := range []struct {
		status                             int
		body, statusField, reason, wantWhy string
	}{
		{400, `{"code":22,"msg":"发送太频繁"}`, "code", "sms_later", "22 发送太频繁"},
		{400, `{"code":3,"msg":"账户余额不足"}`, "code", "sms_refused", "3 账户余额不足"},
		{200, "{\"code\":3,\"msg\":\"\xd3\xe0\xb6\xee\xb2\xbb\xd7\xe3\"}", "code", "sms_refused", "3 余额不足"}, // GBK
		{401, `{"code":9,"msg":"key ` + outside.Token + ` is wrong"}`, "code", "peer_denied", "key … is wrong"},
		{503, `{"code":0}`, "code", "peer_busy", "503"},
		{200, `<?xml version="1.0"?><r><head><code>0</code></head></r>`, "head.code", "", ""},
		{200, `<r><code>5</code><message>签名未报备</message></r>`, "code", "sms_refused", "5 签名未报备"},
		{200, `<string>0,771</string>`, "0", "", ""},
		{200, "20260701080000,0\n771", "1", "", ""},
		{200, "result=0&id=771", "result", "", ""},
		{200, "-4:余额不足", "0", "sms_refused", "余额不足"},
		{200, "", "code", "sms_refused", ""},
		{200, outside.LoginPage, "code", "peer_web_page", "a web page"},
		{200, "<html><body>0</body></html>", "body", "", ""},
		{200, outside.LoginPage, "", "peer_web_page", "a web page"},
		{200, `{"success":false,"msg":"余额不足"}`, "", "sms_refused", "余额不足"},
		{200, `{"code":3}`, "", "", "aren't checked"},
	} {
		operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			_, _ = w.Write([]byte(c.body))
		}))
		s := Settings{Peer: httpgate.Peer{Name: "sms", URL: operator.URL, TokenFile: must(outside.TokenFile(t.TempDir()))}}
		if c.statusField != "" {
			s.Answer = AnswerSettings{Status: c.statusField, Taken: []string{"0"}, Later: []string{"22"}}
		}
		g := start(t, s, nil)
		err := g.Send(t.Context(), notify.Text{To: "13900001111", Text: "撤离"})
		wrong := (err == nil) != (c.reason == "") || err != nil && fusion.ReasonOf(err) != c.reason
		if wrong || !strings.Contains(g.State().Why, c.wantWhy) {
			t.Errorf("%d %s: %v, want %s with %q", c.status, c.body, err, c.reason, c.wantWhy)
		}
		operator.Close()
	}
}

func TestOneRefusedNumberDoesNotMakeTheGatewayDown(t *testing.T) {
	operator := outside.NewSMSGateway(func(x outside.Text) string { return x.Text })
	defer operator.Close()
	var s Settings
	must(0, yamlfile.Decode([]byte(operator.Settings("sms", must(outside.TokenFile(t.TempDir())))), &s))
	g := start(t, s, nil)
	// The operator answers each text with its content. The third different number refused in a row marks the
	// gateway as down, and a success brings it up again.
	for _, c := range []struct {
		to, answer string
		up         bool
	}{{"1", "ok", true}, {"2", "no", true}, {"2", "no", true}, {"3", "no", true}, {"4", "no", false}, {"1", "ok", true}} {
		err := g.Send(t.Context(), notify.Text{To: c.to, Text: c.answer})
		if (err == nil) != (c.answer == "ok") || g.State().Up != c.up {
			t.Errorf("%+v: %v, %+v", c, err, g.State())
		}
	}
}

func TestAShortReplyInGBKIsChineseThoughItIsValidUTF8(t *testing.T) {
	items, err := itemsOf([]byte("{\"text\":\"\xc8\xb1\xcb\xae\"}"), "")
	if err != nil || len(items) != 1 || field(items[0], "text") != "缺水" {
		t.Errorf("got %q, %v; want 缺水", items, err)
	}
}
