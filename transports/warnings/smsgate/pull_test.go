package smsgate

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
)

func noQuorum(context.Context, string, string, string) error { return errors.New("no quorum") }

func TestAReplyThatComesOnlyOnceGoesToTheDiskFirst(t *testing.T) {
	var handedOver atomic.Bool
	now := time.Now().Unix()
	s := account(t, kindTencent, serve(t, func(r *http.Request) (int, string) {
		switch action := r.Header.Get("X-Tc-Action"); {
		case action == "SendSms":
			return 200, tencentTook
		case action == "PullSmsSendStatus":
			return 200, `{"Response":{"PullSmsSendStatusSet":[{"SerialNo":"7","ReportStatus":"SUCCESS"}]}}`
		case handedOver.Swap(true):
			return 200, `{"Response":{"PullSmsReplyStatusSet":[]}}`
		}
		return 200, fmt.Sprintf(`{"Response":{"PullSmsReplyStatusSet":[
{"SubscriberNumber":"139","ReplyContent":"救命","ReplyTime":%d},
{"SubscriberNumber":"139","ReplyContent":"收到","ReplyTime":60}]}}`, now)
	}))
	s.Callback.TokenFile = ""
	old, g := start(t, s, nil), start(t, s, nil)
	got := sendAndWatch(t, old)
	var kept fakeSpool
	old.deps.Spool, g.deps.Spool = &kept, &kept
	if old.pull(t.Context(), old.pullers[1]) || old.pullers[1].failures != 1 {
		t.Error("replies that wait for the record are no failure")
	}
	g.Succeed(old)
	for _, p := range g.pullers {
		g.pull(t.Context(), p)
	}
	const late = "（1月1日08时01分发出）收到"
	if fmt.Sprint(kept, *got) != fmt.Sprintf("[139救命%d 139%s60 flush] [true]", now, late) || reply.Read(late).Confirms {
		t.Errorf("%q, %q", kept, *got)
	}
}

// fakeSpool lists its calls. Its record takes nothing.
type fakeSpool []string

func (s *fakeSpool) LaterText(from, text, id string, at time.Time) {
	*s = append(*s, from+inbox.LateMark(at)+text+id)
}

func (s *fakeSpool) Flush(context.Context) error {
	*s = append(*s, "flush")
	return errors.New("the disk is at its reserve")
}

func TestAQueuedReplyIsDeletedOnlyOnceItIsKept(t *testing.T) {
	var deleted atomic.Bool
	gone, got := make(chan struct{}, 1), make(chan string, 10)
	reply := base64.StdEncoding.EncodeToString([]byte(`{"phone_number":"139","content":"救命"}`))
	g := start(t, account(t, kindAliyun, serve(t, func(r *http.Request) (int, string) {
		switch {
		case r.Method == http.MethodPost:
			return 200, `{"Code":"OK","MessageTokenDTO":{"AccessKeyId":"k","AccessKeySecret":"s","SecurityToken":"t"}}`
		case r.Header.Get("Security-Token") != "t":
			return 403, ""
		case r.Method == http.MethodDelete:
			deleted.Store(bytes.Contains(must(io.ReadAll(r.Body)), []byte(">h1<")))
			jobs.Poke(gone)
			return 204, ""
		case deleted.Load() || !strings.Contains(r.URL.Path, "SmsUp"):
			return 404, "<Error><Code>MessageNotExist</Code></Error>"
		}
		return 200, `<Messages xmlns="http://mns.aliyuncs.com/doc/v1/"><Message><ReceiptHandle>h1</ReceiptHandle>` +
			"<MessageBody>" + reply + "</MessageBody></Message></Messages>"
	})), func(from, text string) error { got <- from + text; return nil })
	keep := g.deps.Reply
	g.deps.Reply = noQuorum
	for _, p := range g.pullers {
		g.pull(t.Context(), p)
	}
	if deleted.Load() || g.pullers[0].failures != 0 {
		t.Fatal("a reply that wasn't kept is deleted, or an empty queue is a failure")
	}
	g.deps.Reply = keep
	leaks.New(t).Run(g.Run)
	select {
	case <-gone:
	case <-time.After(time.Minute):
	}
	if !deleted.Load() || len(got) != 1 || <-got != "139救命" {
		t.Errorf("the reply didn't arrive once: %+v", g.State())
	}
}

func TestPullsThatKeepFailingAreAFault(t *testing.T) {
	for _, c := range [][3]string{
		{kindTencent, `{"Response":{"Error":{"Code":"UnsupportedOperation","Message":"未开通"}}}`, "未开通"},
		{kindTencent, `{"Response":{"Renamed":[]}}`, "unknown form"},
		{kindAliyun, `{"Code":"isp.RAM_PERMISSION_DENY","Message":"无权限"}`, "无权限"},
	} {
		g := start(t, account(t, c[0], serve(t, func(*http.Request) (int, string) { return 200, c[1] })), nil)
		for _, want := range []string{"", "", transports.FaultNoReplies} {
			if g.pull(t.Context(), g.pullers[1]); g.State().Fault != want {
				t.Errorf("want %q: %+v", want, g.State())
			}
		}
		if s := g.State(); !s.Up || !strings.Contains(s.Why, c[2]) {
			t.Errorf("%+v", s)
		}
		g.pullers[1].close()
	}
}
