package smsgate

import (
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/transports/httpgate"
)

func TestAnOutageEndsWhenAnotherNodeSendsAndThisOneReachesTheOperator(t *testing.T) {
	var isDown [2]atomic.Bool
	var nodes [2]*Gateway
	for i := range nodes {
		url := serve(t, func(r *http.Request) (int, string) {
			if isDown[i].Load() {
				return http.StatusBadGateway, ""
			} else if r.Method == http.MethodHead {
				return http.StatusMethodNotAllowed, ""
			}
			return http.StatusOK, "{}"
		})
		nodes[i] = start(t, Settings{Peer: httpgate.Peer{Name: "sms", URL: url},
			Answer: AnswerSettings{HTTP: true}}, nil)
	}
	idle, busy := nodes[0], nodes[1]
	busy.deps.Share = idle.TakeShared
	send := func(g *Gateway) { _ = g.Send(t.Context(), notify.Text{To: "13900000001", Text: "测试"}) }
	want := func(up bool, when string) {
		t.Helper()
		if idle.tryRecovery(t.Context()); idle.State().Up != up {
			t.Errorf("%s: %+v", when, idle.State())
		}
	}
	isDown[0].Store(true)
	send(idle)
	isDown[0].Store(false)
	want(false, "before any text was taken")
	isDown[0].Store(true)
	send(busy)
	want(false, "while only the other node reaches the operator")
	isDown[0].Store(false)
	want(true, "when both do")
}
