package server

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/testbed/fake/outside"
)

// Each entry has only the keys that it can't do without. The warnings have no end, no colour and no national code.
func TestEachWarningGatewayWorksWithItsSmallestConfiguration(t *testing.T) {
	t.Parallel()
	o := &gatewayScene{realSite: newRealSite(t), inbox: t.TempDir(), sms: outside.NewSMSGateway(nil),
		receiver: outside.NewReceiver()}
	token, err := outside.TokenFile(t.TempDir())
	o.check(err)
	o.platform, err = outside.NewPlatform(t.TempDir())
	o.check(err)
	var listed atomic.Pointer[[]byte]
	feed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if file := listed.Load(); file != nil {
			_, _ = w.Write(*file)
		}
	}))
	var inGroup atomic.Int32
	robot := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		inGroup.Add(1)
		_, _ = io.WriteString(w, `{"errcode":0,"errmsg":"ok","code":0}`)
	}))
	t.Cleanup(func() { o.sms.Close(); o.receiver.Close(); o.platform.Close(); feed.Close(); robot.Close() })
	robotFile := filepath.Join(t.TempDir(), "robot.url")
	o.check(os.WriteFile(robotFile, []byte(robot.URL+"/send?key=1"), 0o600))

	// Only "every" is more than is needed: it saves the test a minute.
	o.node = o.StartFirstNodeWith(fmt.Sprintf(`warnings_in:
  senders: [{name: weather, token_file: %[1]q}]
  directories: [{name: ftp, path: %[2]q}]
  feeds: [{name: centre, url: %[3]q, every: 1s}]
warnings_out:
  sms_gateways: [{name: sms, url: %[4]q, token_file: %[1]q, answer: {status: code, taken: [ok]}}]
  broadcast: [{name: speakers, url: %[5]q, from: %[6]q, to: %[7]q, key_file: %[8]q, cert_sn: "01"}]
  webhooks: [{name: hook, url: %[9]q, secret_file: %[1]q}]
  cap: [{name: cap, url: %[9]q}]
  cap_feeds: [{name: feed, token_file: %[1]q}]
  robots:
    - {name: wecom, kind: wecom, url_file: %[10]q}
    - {name: dingtalk, kind: dingtalk, url_file: %[10]q}
    - {name: feishu, kind: feishu, url_file: %[10]q}
`, token, o.inbox, feed.URL, o.sms.URL, o.platform.URL, outside.SenderID, outside.PlatformID, o.platform.KeyFile,
		o.receiver.URL, robotFile))
	person := state.Contact{Mobiles: []string{"13900001111"}, Division: "331124100000"}
	o.Until(time.Minute, "a new site to reach the cluster version that has divisions", func() bool {
		return o.node.Session.Load().Call(t.Context(), http.MethodPut, "/contacts/10802", person, nil) == nil
	})

	fileOf := func(event string) []byte {
		w := outside.Rainstorm(fmt.Sprintf("%x", event), time.Now().Add(-time.Minute))
		w.Parts[0] = warning.Part{Area: w.Parts[0].Area,
			Texts: []warning.Text{{Language: "zh-CN", Event: event, Headline: event, Description: "请远离。"}}}
		file, _, err := capxml.Write(w)
		o.check(err)
		return file
	}
	_, err = o.gateway("weather").Post(t.Context(), "application/cap+xml", fileOf("堤坝管涌"))
	o.check(err)
	o.check(os.WriteFile(filepath.Join(o.inbox, "a.xml"), fileOf("桥面开裂"), 0o600))
	listed.Store(new(fileOf("围墙倾斜")))

	o.Until(time.Minute, "three warnings to leave by each way", func() bool {
		return len(o.sms.Got()) == 3 && len(o.platform.Got()) == 3 && len(o.receiver.Got()) == 2*3 &&
			inGroup.Load() == 3*3
	})
	if list := o.feed(); strings.Count(list, "<entry>") != 3 {
		t.Errorf("the feed: %s", list)
	}
}
