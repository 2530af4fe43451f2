package server

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
)

func TestAReloadAddsOperatorsThatTakeOverAndPullReplies(t *testing.T) {
	t.Parallel()
	var sent, reported atomic.Bool
	broke := outside.NewAnswering(`{"Code":"isv.AMOUNT_NOT_ENOUGH","Message":"账户余额不足"}`)
	t.Cleanup(broke.Close)
	tencent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		set, item := r.Header.Get("X-Tc-Action"), ""
		switch {
		case bytes.Contains(body, []byte(`["暴雨红色",`)):
			set, item = "SendStatus", `{"Code":"Ok","SerialNo":"7"}`
			sent.Store(true)
		case set == "PullSmsSendStatus" && sent.Swap(false):
			item = `{"SerialNo":"7","ReportStatus":"SUCCESS"}`
		case set == "PullSmsReplyStatus" && reported.Swap(false):
			item = `{"SubscriberNumber":"13900000700","ReplyContent":"桥断了"}`
		}
		_, _ = fmt.Fprintf(w, `{"Response":{"%sSet":[%s]}}`, set, item)
	}))
	t.Cleanup(tencent.Close)
	s := newReloadScene(t)
	secret, err := outside.TokenFile(t.TempDir())
	s.check(err)
	gateways := fmt.Sprintf(`warnings_out:
  sms_gateways:
    - {name: ali, kind: aliyun, url: %q, key_id: k, secret_file: %q, sign: 应急,
       templates: [{for: [other], id: SMS_1, variables: {content: "{text}"}}]}
    - {name: qq, kind: tencent, url: %q, key_id: k, secret_file: %[2]q, sign: 应急, sender: 1400000001,
       pull: {every: 1s}, templates: [{for: [warning], id: 1, characters: 200,
                                       variables: {1: "{hazard}{colour}", 2: "{instruction}"}}]}
`, broke.URL, secret, tencent.URL)
	if r := s.reload("", gateways); r.Error != "" || r.Restart != nil {
		t.Fatalf("%+v", r)
	}
	var notes strings.Builder
	s.check(new(Program).run(t.Context(), []string{"config", "check", s.node.Config}, &notes, io.Discard))
	if !strings.Contains(notes.String(), "qq: no template is for [lifting") {
		t.Error(notes.String())
	}
	s.setContact(10802, state.Contact{Mobiles: []string{"13900000700"}, Division: "331124100000"})
	n := callAPI[wire.NoticeInfo](t, s.node, http.MethodPost, "/warnings",
		notify.WarningDraft{Hazard: "11B03", Colour: warning.Red})
	s.awaitChanges("ali added faulty, qq added works")
	s.awaitAPIText("/notices/"+n.ID.String()+"/recipients", "账户余额不足")
	s.awaitAPIText("/notices/"+n.ID.String(), `"delivered":1`)
	reported.Store(true)
	s.awaitAPIText("/messages", "桥断了")
}

// This test doesn't run in parallel: see disk.Small.
func TestAReplyThatAFullDiskRefusesOutlastsACrash(t *testing.T) {
	// Replies have a share of the disk's reserve. These fill it twice, so the last one is refused.
	const replies, last = 80, "我家平安80。"
	var batch []string
	for i := range replies {
		batch = append(batch, fmt.Sprintf(`{"SubscriberNumber":"139000007%02d","ReplyContent":"我家平安%d。%s"}`,
			i, i+1, strings.Repeat("水位正常", 250)))
	}
	var waits, handedOver, askedAgain atomic.Bool
	tencent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		set, item := r.Header.Get("X-Tc-Action"), ""
		if set == "PullSmsReplyStatus" && waits.Load() {
			if askedAgain.Store(handedOver.Swap(true)); !askedAgain.Load() {
				item = strings.Join(batch, ",")
			}
		}
		_, _ = fmt.Fprintf(w, `{"Response":{"%sSet":[%s]}}`, set, item)
	}))
	t.Cleanup(tencent.Close)
	secret, err := outside.TokenFile(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	s := newSmallSiteWith(t, fmt.Sprintf(`warnings_out:
  sms_gateways:
    - {name: qq, kind: tencent, url: %q, key_id: k, secret_file: %q, sign: 应急, sender: 1400000001,
       pull: {every: 1s}, templates: [{for: [other], id: 1, characters: 200, variables: {1: "{text}"}}]}
`, tencent.URL, secret))
	isStored := func() bool {
		return bytes.Contains(callAPI[json.RawMessage](t, s.node, http.MethodGet, "/messages", nil), []byte(last))
	}
	filler := s.fill(12 << 20)
	waits.Store(true)
	s.Until(time.Minute, "the next pull", askedAgain.Load)
	if isStored() {
		t.Fatal("the record has taken it")
	}
	s.node.Kill()
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	s.Start(s.node)
	s.reconnect()
	s.Until(time.Minute, "the reply to be a message", isStored)
}
