package server

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/fake/gbcamera"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// smallestGateways names no unit, no handset and no option.
const smallestGateways = `beidou: [{name: bd, port: %s}]
satphones: [{name: sat, port: %s}]
dmr:
  listen: %q
  systems:
    - {name: yantan, by: repeater, id: 4600101, password_file: %[4]q,
       slots: [{slot: 1, groups: [{group: 10001, radios: 1001}]}]}
cameras:
  gb28181: {listen: %[5]q, id: "34020000002000000001", secret_file: %[4]q}
warnings_out:
  sms_gateways:
    - {name: sms, url: %[6]q, token_file: %[7]q, callback: {token_file: %[7]q}}
    - {name: qq, kind: tencent, url: %[6]q, key_id: k, secret_file: %[4]q, sign: 应急, sender: 1400000001,
       pull: {every: 1s}, templates: [{for: [other], id: 1, variables: {1: "{text}"}}]}
`

// tencentWithReply hands a reply over once.
func tencentWithReply(t *testing.T, text string) (url string) {
	var pulled atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		set, item := r.Header.Get("X-Tc-Action"), ""
		if set == "PullSmsReplyStatus" && !pulled.Swap(true) {
			item = fmt.Sprintf(`{"SubscriberNumber":"13900000700","ReplyContent":%q}`, text)
		}
		_, _ = fmt.Fprintf(w, `{"Response":{"%sSet":[%s]}}`, set, item)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// awaitAlarm waits for a row of the queue that sounds, and has some words.
func (o *gatewayScene) awaitAlarm(words string) {
	o.T.Helper()
	type part struct{ Kind, Words string }
	o.Until(time.Minute, "the queue to sound for "+words, func() bool {
		var queue struct{ Items []struct{ Parts []part } }
		o.check(o.admin.Call(o.T.Context(), http.MethodGet, "/queue", nil, &queue))
		for _, item := range queue.Items {
			for _, p := range item.Parts {
				if (p.Kind == "sos" || p.Kind == "plea") && strings.Contains(p.Words, words) {
					return true
				}
			}
		}
		return false
	})
}

func TestACallForHelpSoundsByEveryGatewayWithItsSmallestConfiguration(t *testing.T) {
	t.Parallel()
	const secret = "a secret of some length"
	o := &gatewayScene{realSite: newRealSite(t)}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	sky, satphone := peer.NewBeidouSky(peer.BeidouSkyConfig{}), peer.NewATModem(peer.ATQuirks{})
	card := peer.BeidouCard{Number: 242286, Generation: 2, Period: time.Second, Level: 3, Bits: 628}
	terminal, err := sky.Terminal(card).ServePTY(ctx)
	o.check(err)
	modem, err := satphone.ServePTY(ctx)
	o.check(err)
	token, err := outside.TokenFile(t.TempDir())
	o.check(err)
	ports, err := peer.FreePorts(2)
	o.check(err)
	master, platform := fmt.Sprint("127.0.0.1:", ports[0]), fmt.Sprint("127.0.0.1:", ports[1])
	o.node = o.StartFirstNodeWith(fmt.Sprintf(smallestGateways, terminal, modem, master, writeConfig(t, secret), platform,
		tencentWithReply(t, "救命 屋顶"), token))
	o.admin = o.node.Session.Load()

	o.awaitAlarm("【短信 13900000700 未鉴权】救命 屋顶")
	o.check(o.gateway("sms").Reply(ctx, "13700002222", "老人被困"))
	o.awaitAlarm("【短信 13700002222 未鉴权】老人被困")
	o.check(satphone.Text("17401234567", "SOS 山口"))
	o.awaitAlarm("【短信 17401234567 未鉴权】SOS 山口")
	card.Number = 242407
	sky.Terminal(card).Type(242286, encodeGB18030(t, "有人落水"))
	o.awaitAlarm("【北斗 0242407 未鉴权】有人落水")

	repeater, err := trunked.StartRepeater(ctx, trunked.RepeaterConfig{Master: master, ID: 4600101, Password: secret})
	o.check(err)
	defer repeater.Close()
	o.check(repeater.Alarm(1, 4602002, 1001))
	o.awaitAlarm("电台 4602002 发出紧急告警（号码未鉴权）")
	o.check(repeater.Write(1, dmr.Text{Address: dmr.Address{Source: 4602003, Destination: 1001, Group: true}, Body: "救命"}))
	o.awaitAlarm("电台 4602003（号码未鉴权）：救命")

	box, err := gbcamera.Start(gbcamera.Config{ID: "34020000001340000001", Server: platform,
		Platform: "34020000002000000001", Password: secret})
	o.check(err)
	defer box.Close()
	o.check(box.Register(ctx, time.Hour))
	o.check(box.Alarm(ctx, "大坝按钮"))
	o.awaitAlarm("大坝按钮")

	o.writeAtSoftphone(ctx)
}

// writeAtSoftphone has a softphone call for help before and after its account is deleted.
func (o *gatewayScene) writeAtSoftphone(ctx context.Context) {
	callAPI[state.Unit](o.T, o.node, http.MethodPut, "/units/10811", state.Unit{Name: "话机", Kind: state.PhoneUnit})
	account := callAPI[wire.ExtensionPut](o.T, o.node, http.MethodPut, "/extensions/10811",
		wire.ExtensionPut{Extension: state.Extension{Unit: 10811}})
	phone, err := telephones.Connect(ctx, o.node.SIP, "", telephones.Config{Local: netip.MustParseAddr("127.0.0.1"),
		User: account.Extension.Username, Password: account.Password})
	o.check(err)
	defer phone.Close()
	write := func(text string, want int) {
		if status, err := phone.Text(ctx, "0901", text); status != want {
			o.T.Errorf("%s: %d, %v; want %d", text, status, err, want)
		}
	}
	write("SOS 桥头", 200)
	o.awaitAlarm("SOS 桥头")
	write("我在二楼", 200)
	o.awaitAPIText("/messages", "我在二楼")
	o.check(o.admin.Call(ctx, http.MethodDelete, "/extensions/10811", nil, nil))
	write("救命 水进屋了", 403)
	o.awaitAlarm("未鉴权】救命 水进屋了")
}
