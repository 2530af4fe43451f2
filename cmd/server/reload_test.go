package server

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/peer"
)

// reloadScene is a real server whose configuration file a test rewrites.
type reloadScene struct {
	*gatewayScene
	original string
}

func newReloadScene(t *testing.T) *reloadScene {
	s := &reloadScene{gatewayScene: &gatewayScene{realSite: newRealSite(t)}}
	s.node = s.StartFirstNode()
	s.admin = s.node.Session.Load()
	text, err := os.ReadFile(s.node.Config)
	s.check(err)
	s.original = string(text)
	return s
}

func (s *reloadScene) write(trunks, more string) {
	text := strings.Replace(s.original, "\ntelephone:\n", "\ntelephone:\n  trunks: ["+trunks+"]\n", 1) + more
	s.check(os.WriteFile(s.node.Config, []byte(text), 0o600))
}

func (s *reloadScene) reload(trunks, more string) wire.Reload {
	s.write(trunks, more)
	return callAPI[wire.Reload](s.T, s.node, http.MethodPost, "/gateways/reload", nil)
}

// awaitChanges waits until the last reload's gateways are in the given states.
func (s *reloadScene) awaitChanges(want string) {
	s.T.Helper()
	s.Until(time.Minute, want, func() bool {
		var got []string
		for _, c := range callAPI[wire.Reload](s.T, s.node, http.MethodGet, "/gateways/reload", nil).Changes {
			got = append(got, strings.TrimSpace(c.Name+" "+c.Change+" "+c.State))
		}
		return strings.Join(got, ", ") == want
	})
}

// awaitLinks waits until the relay has logged n of a modem's links as up, or as over.
func (s *reloadScene) awaitLinks(event string, n int) {
	s.T.Helper()
	line := "a link to another site is " + event
	s.Until(time.Minute, line, func() bool { return strings.Count(s.node.Log().String(), line) >= n })
}

func TestAReloadAddsChangesAndRemovesGateways(t *testing.T) {
	t.Parallel()
	s, sms := newReloadScene(t), outside.NewSMSGateway(nil)
	defer sms.Close()
	token, err := outside.TokenFile(t.TempDir())
	s.check(err)
	card := peer.BeidouCard{Number: 242286, Generation: 2, Period: time.Second, Level: 3, Bits: 628}
	terminal, err := peer.NewBeidouSky(peer.BeidouSkyConfig{}).Terminal(card).ServePTY(t.Context())
	s.check(err)
	callAPI[state.Unit](t, s.node, http.MethodPut, "/units/10811", state.Unit{Name: "哨所", Kind: state.TerminalUnit})
	s.Command(s.node, "field", "enrol", "0811", filepath.Join(t.TempDir(), "credential"), s.node.Port)
	ports, err := peer.FreePorts(3)
	s.check(err)
	trunk := fmt.Sprintf("{name: pstn, hosts: [%q]}", s.node.SIP) // the server answers its own OPTIONS
	devices := fmt.Sprintf(`beidou: [{name: bd, port: %s, unit: 10801, peers: [{unit: 10811, card: 242407}]}]
warnings_out: {sms_gateways: [%s]}
cameras:
  called: [{name: dam, address: "rtsp://127.0.0.1:%d/x", user: a, password_file: %q}]
  rtsp: {listen: "127.0.0.1:%[3]d"}
  srt: {listen: "127.0.0.1:%[5]d", streams: [{name: drone, stream: a, passphrase_file: %[4]q}]}
  gb28181: {listen: "127.0.0.1:%[6]d", id: "34020000002000000001", secret_file: %[4]q}
`, terminal, sms.Settings("sms", token), ports[0], token, ports[1], ports[2])
	if r := s.reload(trunk, devices); r.Error != "" || r.Restart != nil {
		t.Fatalf("%+v", r)
	}
	s.awaitChanges("sms added untried, bd added works, dam added faulty, rtsp added works, srt added works, " +
		"drone added untried, gb28181 added works, pstn added works")
	s.awaitLinks("up", 1)
	s.awaitAPIText("/site", `"trunks":["pstn"]`)

	for bad, why := range map[string]string{
		"beidou: [{nmae: a}]":                                "nmae",
		strings.Replace(devices, "name: dam", "name: bd", 1): "two gateways",
		strings.ReplaceAll(devices, token, token+".gone"):    ".gone",
	} {
		if r := s.reload("", bad); !strings.Contains(r.Error, why) {
			t.Errorf("want a refusal for %s: %+v", why, r)
		}
	}
	if r := s.reload(trunk, devices+"alerts: {duty_number: '12345'}"); r.Error != "" || r.Changes != nil ||
		!slices.Equal(r.Restart, []string{"alerts.duty_number"}) {
		t.Errorf("bad files must change nothing: %+v", r)
	}

	callAPI[state.Unit](t, s.node, http.MethodPut, "/units/10700", state.Unit{Name: "李大山", Kind: state.PersonUnit})
	s.setContact(10700, state.Contact{Duty: "镇长", Mobiles: []string{"13900000700"}})
	s.place("1", "331124")
	callAPI[wire.NoticeInfo](t, s.node, http.MethodPost, "/warnings",
		notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: state.Audience{Duties: []string{"镇长"}}})
	s.Until(time.Minute, "a text by the new gateway", func() bool { return len(sms.Got()) > 0 })
	s.check(s.gateway("sms").Reply(t.Context(), "13900000700", "桥断了"))
	s.awaitAPIText("/messages", "桥断了")

	s.check(os.WriteFile(token, []byte("another secret of some length"), 0o600))
	s.write(trunk, strings.Replace(devices, "10801", "10802", 1))
	s.check(s.node.Signal(syscall.SIGHUP))
	s.awaitChanges("sms changed untried, bd changed works, dam changed faulty, srt changed works, " +
		"drone changed untried, gb28181 changed works")
	s.awaitLinks("up", 2)
	s.awaitAPIText("/audit?kind=node", "~sms ~bd")

	s.write("", "")
	if out := s.Command(s.node, "reload"); !strings.Contains(out, "pstn") {
		t.Errorf("the command says %q", out)
	}
	s.awaitLinks("over", 2)
	for _, path := range []string{"/gateways", "/video/sources", "/site"} {
		if text := callAPI[json.RawMessage](t, s.node, http.MethodGet, path, nil); removedNames.Match(text) {
			t.Errorf("%s: %s", path, text)
		}
	}
}

var removedNames = regexp.MustCompile(`"(sms|bd|dam|drone|pstn)"`)

func TestTheButtonReloadsEveryNodeAndWaitsForACall(t *testing.T) {
	t.Parallel()
	s, modem := newReloadScene(t), peer.NewATModem(peer.ATQuirks{})
	s.Join("node-2")
	port, err := modem.ServePTY(t.Context())
	s.check(err)
	desk := deskPage{t, s.console()}
	desk.click("nav-health", "reload")
	s.write("", fmt.Sprintf("satphones: [{name: sat, port: %s, record: [sleep, '300'], play: [wc]}]\n", port))
	s.check(desk.Click(t.Context(), "reload"))
	desk.shows(testID("reload-node-1"), "已添加 sat", "工作正常")
	desk.shows(testID("reload-node-2"), "没有变化")

	call := callAPI[wire.CallInfo](t, s.node, http.MethodPost, "/calls", wire.Placing{Digits: "138 0013 8000"})
	if call.Digits != "13800138000" {
		t.Errorf("dialled %q", call.Digits)
	}
	s.Until(time.Minute, "the modem to dial", func() bool { return len(modem.Dialled()) > 0 })
	far := <-modem.Dialled()
	far.Take()
	s.reload("", "")
	desk.shows(testID("reload-node-1"), "sat 正在通话")
	s.awaitAPIText("/gateways", "in_call")
	far.HangUp()
	desk.shows(testID("reload-node-1"), "已移除 sat")
}

func TestAFileThatIsNotInForceIsAProblem(t *testing.T) {
	s := &equipment{core: &core{}}
	s.reloader = &reloader{equipment: s, source: &reloadSource{}}
	s.reloader.inForce.Store(new(devicesInForce))
	for want, last := range map[string]wire.Reload{
		"": {Applied: []string{"beidou"}}, "reload_refused": {Error: "line 1"}, "restart_needed": {Restart: []string{"log"}},
	} {
		s.reloader.source.last = last
		got := ""
		for _, p := range s.reloadProblems() {
			got += p.Kind
		}
		if got != want {
			t.Errorf("%+v: %q", last, got)
		}
	}
}
