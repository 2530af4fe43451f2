package smsgate

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/httpgate"
)

func TestAnEmptyAccountIsToldFromOtherRefusals(t *testing.T) {
	operator := outside.NewSMSGateway(func(x outside.Text) string { return x.Text })
	defer operator.Close()
	token := must(outside.TokenFile(t.TempDir()))
	g := start(t, Settings{Peer: httpgate.Peer{Name: "sms", URL: operator.URL, TokenFile: token},
		Answer: AnswerSettings{Status: "code", Taken: []string{"ok"}, NoCredit: []string{"-4"}}}, nil)
	for answer, empty := range map[string]bool{
		"账户余额不足": true, "isv.AMOUNT_NOT_ENOUGH": true, "-4": true, "该号码欠费": false, "签名错误": false,
	} {
		if err := g.Send(t.Context(), notify.Text{To: "1", Text: "ok"}); err != nil || !g.State().Up {
			t.Fatal(err, g.State())
		}
		err := g.Send(t.Context(), notify.Text{To: "1", Text: answer})
		if st := g.State(); err == nil || (st.Fault == transports.FaultNoCredit) != empty {
			t.Errorf("%s: %+v, %v", answer, st, err)
		}
	}
}

func TestTheBalanceIsKnownBeforeAText(t *testing.T) {
	answers := make(chan string, 1)
	operator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if answer := <-answers; r.FormValue("user") == "a" {
			_, _ = io.WriteString(w, answer)
		}
	}))
	defer operator.Close()
	for _, get := range []bool{true, false} {
		g := start(t, Settings{Peer: httpgate.Peer{Name: "sms", URL: operator.URL}, Format: "form",
			Account: Account{Pull: PullSettings{Every: -1}}, Answer: AnswerSettings{HTTP: true}, Balance: BalanceSettings{
				URL: operator.URL, Get: get, Fields: map[string]string{"user": "a"}, Amount: "left", Low: 100}}, nil)
		for _, c := range [][2]string{{`{"msg":"?"}`, transports.FaultNoBalance}, {`{"left":0}`, transports.FaultNoCredit},
			{"left=99.5", transports.FaultLowCredit}, {`{"left":"1,000"}`, ""}, {"one failure is no fault", ""}} {
			answers <- c[0]
			if g.updateBalance(t.Context()); g.State().Fault != c[1] {
				t.Errorf("%s: %+v", c[0], g.State())
			}
		}
	}
}

func TestARunningGatewayAsksForItsBalance(t *testing.T) {
	operator := outside.NewAnswering(`{"left":0}`)
	defer operator.Close()
	g := start(t, Settings{Peer: httpgate.Peer{Name: "sms", URL: operator.URL},
		Balance: BalanceSettings{URL: operator.URL, Amount: "left"}}, nil)
	leaks.New(t).Run(g.Run)
	for end := time.Now().Add(time.Minute); g.State().Fault != transports.FaultNoCredit; <-time.After(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%+v", g.State())
		}
	}
}
