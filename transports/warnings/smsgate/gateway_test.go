package smsgate

import (
	"context"
	"errors"
	"log/slog"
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

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func start(t *testing.T, s Settings, reply func(from, text string) error) *Gateway {
	t.Helper()
	if err := s.Check(); err != nil {
		t.Fatal(err)
	}
	g := must(New(s, Deps{
		Log: slog.New(slog.DiscardHandler), Reply: func(_ context.Context, from, text, _ string) error { return reply(from, text) },
	}))
	t.Cleanup(g.Client.Close)
	return g
}

func callBack(g *Gateway, target, body string) int {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, target, strings.NewReader(body))
	r.SetBasicAuth("", outside.Token)
	g.ServeHTTP(w, r)
	return w.Code
}

func TestEachTextHasItsOwnResultAndReport(t *testing.T) {
	operator := outside.NewSMSGateway(func(x outside.Text) string { return x.Text })
	defer operator.Close()
	var s Settings
	must(0, yamlfile.Decode([]byte(operator.Settings("sms", must(outside.TokenFile(t.TempDir())))), &s))
	g, reports := start(t, s, nil), make(chan bool, 4)
	for i, c := range []struct {
		answer, reason string
	}{{"later", "sms_later"}, {"no_balance", "sms_refused"}, {"ok", ""}, {"ok", ""}} {
		err := g.Send(t.Context(), notify.Text{ID: fusion.ID{byte(i)}, To: "13900001111", Text: c.answer, Delivered: func(ok bool) { reports <- ok }})
		if (err == nil) != (c.reason == "") || err != nil && fusion.ReasonOf(err) != c.reason || g.State().Up != (err == nil) {
			t.Errorf("%s: %v, %+v", c.answer, err, g.State())
		}
	}
	// Each text gets one final report. Pending, repeated and unknown reports are ignored.
	sent := operator.Got()
	status := callBack(g, "/", `[{"id":"`+sent[0].ID+`","status":"ENROUTE"},{"id":"`+sent[0].ID+`","status":"DELIVRD"},
		{"id":"`+sent[0].ID+`","status":"DELIVRD"},{"id":"`+sent[1].ID+`","status":"UNDELIV"},{"id":"other","status":"DELIVRD"}]`)
	if status != http.StatusOK || len(reports) != 2 || !<-reports || <-reports {
		t.Errorf("status %d; the reports are wrong", status)
	}
	again := notify.Text{ID: must(fusion.ParseID(sent[0].ID)), To: "13900001111", Text: "ok", Delivered: func(ok bool) { reports <- ok }}
	if err := g.Send(t.Context(), again); err != nil || len(reports) > 0 {
		t.Errorf("a second attempt got the first one's report: %v", err)
	}
}

func TestAnOperatorsOwnFormAndIDsAreConfigured(t *testing.T) {
	const text = "撤离&mobile=110 \"{secret}\"\n＋+"
	var g *Gateway
	operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("content") != "【应急】"+text || r.FormValue("key") != outside.Token || len(r.Form["mobile"]) != 1 {
			t.Errorf("the operator got %v", r.Form)
		}
		callBack(g, "/?sid=12345678901234567891&status=delivrd", "") // before the answer
		_, _ = w.Write([]byte("\ufeff" + `{"code":0,"data":[{"sid":12345678901234567891}]}`))
	}))
	defer operator.Close()
	token := must(outside.TokenFile(t.TempDir()))
	g = start(t, Settings{
		Peer: httpgate.Peer{Name: "sms", URL: operator.URL}, Format: "form", SecretFile: token,
		Fields: map[string]string{"mobile": "{to}", "content": "【应急】{text}", "key": "{secret}"},
		Answer: AnswerSettings{Status: "code", Taken: []string{"0"}, ID: "data.0.sid"}, Callback: CallbackSettings{TokenFile: token, ID: "sid"},
	}, nil)
	delivered := false
	to, _ := g.Address(notify.Person{Mobiles: []string{"0578-8061234", "１３９ 0000 1111"}}, "")
	if err := g.Send(t.Context(), notify.Text{To: to, Text: text, Delivered: func(ok bool) { delivered = ok }}); err != nil || !delivered || to != "13900001111" {
		t.Errorf("to %q: %v, delivered: %v", to, err, delivered)
	}
}

func TestRepliesArriveOrAreAskedForAgain(t *testing.T) {
	var got []string
	var failure error
	s := Settings{Peer: httpgate.Peer{Name: "sms", URL: "https://sms.example"}, Callback: CallbackSettings{TokenFile: must(outside.TokenFile(t.TempDir()))}}
	g := start(t, s, func(from, text string) error { got = append(got, from+" "+text); return failure })
	for body, want := range map[string]int{`{"from":13900001111,"text":"收到"}`: 200, "from=13900001111&text=%CA%D5%B5%BD": 200, `{"a":1}`: 400, "%": 400} {
		if status := callBack(g, "/", body); status != want {
			t.Errorf("%s: %d", body, status)
		}
	}
	if strings.Join(got, ",") != "13900001111 收到,13900001111 收到" {
		t.Errorf("%q", got)
	}
	if failure = errors.New("no quorum"); callBack(g, "/", "from=1&text=1") != http.StatusServiceUnavailable {
		t.Error("a reply that wasn't stored was acknowledged")
	}
	failure = fusion.E(fusion.NotAllowed, "refused", "for good")
	if callBack(g, "/", "from=1&text=1") == http.StatusOK {
		t.Error("a reply that was refused was acknowledged")
	}
}

func TestAReplyHasAnIDOnlyIfTheSettingsNameItsField(t *testing.T) {
	for name, want := range map[string]string{"": "", "mo": "71"} {
		callback := CallbackSettings{TokenFile: must(outside.TokenFile(t.TempDir())), ReplyID: name}
		g := start(t, Settings{Peer: httpgate.Peer{Name: "sms", URL: "https://sms.example"}, Callback: callback}, nil)
		got := "no reply"
		g.deps.Reply = func(_ context.Context, _, _, id string) error { got = id; return nil }
		if callBack(g, "/", `{"id":"5","mo":71,"from":"13900001111","text":"救命"}`); got != want {
			t.Errorf("reply_id %q: %q", name, got)
		}
	}
}

func FuzzCallbacksStayWithinTheLimit(f *testing.F) {
	f.Add(`[{"data":[{"id":1}]}]`, "data.0.id")
	f.Fuzz(func(t *testing.T, body, path string) {
		items, _ := itemsOf([]byte(body), "")
		for i, item := range items {
			if len(field(item, path)) > 4*len(body) || i >= maxItems {
				t.Errorf("item %d exceeds the limit on size or count", i)
			}
		}
	})
}
