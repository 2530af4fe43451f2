package webhook

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports/httpgate"
)

func TestAWebhookIsSignedAndHasTheWarning(t *testing.T) {
	receiver, file := outside.NewReceiver(), filepath.Join(t.TempDir(), "secret")
	defer receiver.Close()
	if err := os.WriteFile(file, []byte("whsec_"+base64.StdEncoding.EncodeToString([]byte(outside.Token))+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	h, err := New(Settings{Peer: httpgate.Peer{Name: "hook", URL: receiver.URL}, SecretFile: file}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer h.Client.Close()
	p := notify.Publication{ID: fusion.ID{7}, Warning: outside.Rainstorm("a", time.Now())}
	if _, err := h.Publish(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	got, mac := receiver.Got()[0], hmac.New(sha256.New, []byte(outside.Token))
	mac.Write([]byte(got.Header.Get("webhook-id") + "." + got.Header.Get("webhook-timestamp") + "." + string(got.Body)))
	if got.Header.Get("webhook-signature") != "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)) || got.Header.Get("webhook-id") != p.ID.String() {
		t.Errorf("%v", got.Header)
	}
	var e event
	if err := json.Unmarshal(got.Body, &e); err != nil || e.Type != "warning.alert" || e.Data.Parts[0].Colour != "red" || e.Data.Parts[0].Title != "暴雨红色预警" {
		t.Fatalf("%s: %v", got.Body, err)
	}
	if read, err := capxml.Read([]byte(e.Data.CAP)); err != nil || !read[0].Warning.Repeats(p.Warning) {
		t.Errorf("its CAP: %v", err)
	}
}

func hookTo(t *testing.T, url string) *Hook {
	t.Helper()
	secret, err := outside.TokenFile(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	h, err := New(Settings{Peer: httpgate.Peer{Name: "hook", URL: url}, SecretFile: secret}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Client.Close)
	return h
}

func TestARefusalInTheBodyIsAFailure(t *testing.T) {
	for body, wantWhy := range map[string]string{
		`{"errcode":40008,"errmsg":"invalid message type"}`: "errcode 40008 invalid message type",
		`{"success":false,"msg":"签名错误"}`:                    "签名错误",
		`{"errcode":0,"errmsg":"ok"}`:                       "",
		`{"code":500,"msg":"失败"}`:                           "code 500 失败",
		`{"status":"error","msg":"超时"}`:                     "超时",
		`{"success":"false","msg":"无权"}`:                    "无权",
		`{"code":200}`:                                      "",
		"ok":                                                "",
	} {
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte(body))
		}))
		h := hookTo(t, receiver.URL)
		_, err := h.Publish(t.Context(), notify.Publication{Warning: outside.Rainstorm("a", time.Now())})
		if s := h.State(); (err == nil) != (wantWhy == "") || s.Up != (wantWhy == "") || !strings.Contains(s.Why, wantWhy) {
			t.Errorf("%s: %v, %+v", body, err, s)
		}
		receiver.Close()
	}
}

func TestAWebPageIsNoReceipt(t *testing.T) {
	for _, c := range []struct {
		status       int
		body, reason string
	}{
		{200, outside.LoginPage, "peer_web_page"},
		{200, "\ufeff\r\n<!-- portal --><HTML><BODY>\xc7\xeb\xb5\xc7\xc2\xbc</BODY></HTML>", "peer_web_page"},
		{200, `<script>top.location="/portal"</script>`, "peer_web_page"},
		{200, `<meta http-equiv="refresh" content="0;url=/portal">`, "peer_web_page"},
		{302, "", "peer_redirected"},
		{307, outside.LoginPage, "peer_redirected"},
		{403, outside.LoginPage, "peer_denied"},
		{200, "", ""},
		{204, "", ""},
		{200, "ok", ""},
		{200, "<html><body>OK</body></html>\n", ""},
		{201, `{"preview":"<html>暴雨</html>"}`, ""},
		{200, `<?xml version="1.0"?><r><head><code>0</code></head><body/></r>`, ""},
	} {
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html")
			w.Header().Set("Location", "/login")
			w.WriteHeader(c.status)
			_, _ = w.Write([]byte(c.body))
		}))
		h := hookTo(t, receiver.URL)
		_, err := h.Publish(t.Context(), notify.Publication{Warning: outside.Rainstorm("a", time.Now())})
		if taken := c.reason == ""; (err == nil) != taken || h.State().Up != taken || !taken && fusion.ReasonOf(err) != c.reason {
			t.Errorf("%d %s: %v, want %q", c.status, c.body, err, c.reason)
		}
		receiver.Close()
	}
}

// Nothing is sent to these hosts: the webhooks are only made.
func TestAGroupRobotIsDownFromTheStart(t *testing.T) {
	for _, host := range chatBotHosts {
		if h := hookTo(t, "https://"+host+"/robot/send"); h.State().Up || fusion.ReasonOf(h.flaw) != "robot_webhook" {
			t.Errorf("%s: %+v", host, h.State())
		}
	}
}
