package server

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/peer"
)

const pageSecret = outside.Token

// setUp saves a device as the page does. Its ID comes from its form, so a second one replaces the first.
func setUp(n *siteNode, t *testing.T, at, form string, revision uint64, settings, secrets string) error {
	body := fmt.Sprintf(`{"form":%q,"revision":%d,"settings":{%s},"secrets":{%s}}`, form, revision, settings, secrets)
	return n.Session.Load().Call(t.Context(), http.MethodPut, equipmentPath(form)+"?node="+at, json.RawMessage(body), nil)
}

func equipmentPath(form string) string { return "/equipment/" + fusion.ID{}.Derive(form).String() }

// awaitEquipment waits until a node has just these devices, each with its state if one is given.
func (o *gatewayScene) awaitEquipment(n *siteNode, want ...string) {
	o.T.Helper()
	var here wire.NodeEquipment
	came := false
	defer func() {
		if !came {
			o.T.Logf("%+v", here)
		}
	}()
	o.Until(2*time.Minute, fmt.Sprint(want), func() bool {
		here = wire.NodeEquipment{}
		err := n.Session.Load().Call(o.T.Context(), http.MethodGet, "/equipment/state", nil, &here)
		came = err == nil && slices.EqualFunc(here.Devices, want, func(d wire.EquipmentState, text string) bool {
			return text == d.Name || text == d.Name+" "+d.State
		})
		return came
	})
}

func (o *gatewayScene) awaitUpgraded() {
	o.Until(time.Minute, "its cluster version", func() bool { return o.Status(o.node).Record.Version == state.ClusterVersion })
}

func smsSettings(sms *outside.SMSGateway) string {
	return fmt.Sprintf(`"name":"sms","url":%q,"answer.status":"code","answer.taken":["ok"]`, sms.URL)
}

func (o *gatewayScene) checkWarningGoesBy(sms *outside.SMSGateway) {
	callAPI[state.Unit](o.T, o.node, http.MethodPut, "/units/10700", state.Unit{Name: "巡查员", Kind: state.PersonUnit})
	o.setContact(10700, state.Contact{Duty: "镇长", Mobiles: []string{"13900000700"}})
	callAPI[wire.NoticeInfo](o.T, o.node, http.MethodPost, "/warnings",
		notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: state.Audience{Duties: []string{"镇长"}}})
	o.Until(time.Minute, "a text by the page's gateway", func() bool { return len(sms.Got()) > 0 })
}

func TestDevicesOfThePageRunAtTheirNodesAndOutliveTheLeader(t *testing.T) {
	t.Parallel()
	o, sms := &gatewayScene{realSite: newThreeNodeSite(t)}, outside.NewSMSGateway(nil)
	defer sms.Close()
	leader, others := o.AwaitLeader()
	o.node, o.admin = others[0], others[0].Session.Load()
	o.awaitUpgraded()
	o.place("1", "331124")
	o.sipRadio(10871, "0871")
	o.check(setUp(leader, t, "", "sip_radios", 0, `"name":"东山","unit":871,"groups":[1]`, ``))
	o.check(setUp(leader, t, "", "warnings_out.sms_gateways", 0, smsSettings(sms), `"token_file":"`+pageSecret+`"`))
	o.check(setUp(leader, t, others[1].ID, "cameras.called", 0, `"name":"大坝","address":"rtsp://`+sms.Listener.Addr().String()+`/1","user":"a"`,
		`"password_file":"`+pageSecret+`"`))
	o.awaitEquipment(others[0], "东山 works", "sms")
	o.awaitEquipment(others[1], "东山", "sms", "大坝 faulty")

	leader.Kill()
	o.Until(time.Minute, "another leader", func() bool { return o.Leader() != nil && o.Leader() != leader })
	o.awaitEquipment(others[0], "东山 works", "sms")
	o.checkWarningGoesBy(sms)
	o.check(o.admin.Call(t.Context(), http.MethodDelete, equipmentPath("cameras.called"), nil, nil))
	o.awaitEquipment(others[1], "东山", "sms")

	o.awaitAPIText("/audit?kind=equipment", "cameras.called: address name node password_file user")
	for _, path := range []string{"/equipment", "/equipment/state", "/gateways", "/audit", "/problems"} {
		if text := callAPI[json.RawMessage](t, o.node, http.MethodGet, path, nil); strings.Contains(string(text), pageSecret) {
			t.Errorf("%s has the secret", path)
		}
	}
	for _, n := range o.Nodes {
		if strings.Contains(n.Log().String(), pageSecret) {
			t.Errorf("the log of %s has the secret", n.ID)
		}
	}
}

func TestDevicesOfThePageAndOfTheFileGoTogetherAndOutliveARestore(t *testing.T) {
	t.Parallel()
	s, sms := newReloadScene(t), outside.NewSMSGateway(nil)
	defer sms.Close()
	s.awaitUpgraded()
	s.place("1", "331124")
	trunk := func(name string) string { return fmt.Sprintf(`"name": %q, "hosts": [%q]`, name, s.node.SIP) }
	s.reload("{"+trunk("file")+"}", "")
	s.check(setUp(s.node, t, "", "telephone.trunks", 0, trunk("page"), ``))
	s.check(setUp(s.node, t, "", "telephone.classes", 0, `"name":"外线","prefixes":[{"digits":"9","trunk":"page"}]`, ``))
	s.check(setUp(s.node, t, "", "warnings_out.sms_gateways", 0, smsSettings(sms), `"token_file":"`+pageSecret+`"`))
	s.awaitEquipment(s.node, "file works", "page works", "sms", "外线")
	s.awaitAPIText("/site", `"trunks":["file","page"]`)

	const password = "zhi-ban-shi-de-kou-ling-26"
	callAPI[state.Unit](t, s.node, http.MethodPut, "/units/10701", state.Unit{Name: "值班员", Kind: state.PersonUnit})
	callAPI[wire.UserPut](t, s.node, http.MethodPut, "/users/desk",
		wire.UserPut{Password: password, User: state.User{Name: "desk", Unit: 10701, Roles: []fusion.Role{fusion.Dispatcher}}})
	dispatcher, _, err := s.admin.Login(t.Context(), "desk", password)
	s.check(err)
	for _, c := range []struct {
		err  error
		want string
	}{
		{setUp(s.node, t, "", "telephone.trunks", 1, trunk("file"), ``), "name"},
		{setUp(s.node, t, "", "telephone.trunks", 7, trunk("page"), ``), "revision_conflict"},
		{setUp(s.node, t, "", "adapters", 0, `"name":"PDT","roles":["handsets"]`, `"token_file":"short"`), "token_file: "},
		{setUp(s.node, t, "node-9", "beidou", 0, `"name":"b","port":"tcp://127.0.0.1:1"`, ``), "node_unknown"},
		{s.admin.Call(t.Context(), http.MethodDelete, equipmentPath("telephone.trunks"), nil, nil), "equipment_in_use"},
		{dispatcher.Call(t.Context(), http.MethodDelete, equipmentPath("telephone.classes"), nil, nil), "403"},
	} {
		if c.err == nil || !strings.Contains(c.err.Error(), c.want) {
			t.Errorf("got %v, want %q", c.err, c.want)
		}
	}

	// The file takes a name of the page. That stops only this device.
	if r := s.reload("", `cameras: {called: [{name: sms, address: "rtsp://`+sms.Listener.Addr().String()+`/1"}]}`); r.Error != "" {
		t.Fatal(r.Error)
	}
	s.awaitEquipment(s.node, "sms", "page works", "sms faulty", "外线")
	s.awaitAPIText("/problems", "sms (!)")
	s.reload("", "")

	backup := filepath.Join(t.TempDir(), "backup")
	s.Command(s.node, "backup", "-to", backup)
	s.node.Kill()
	spare := s.Prepare("node-1", "")
	s.Command(spare, "restore", "-from", backup)
	spare.User, spare.Pass = s.node.User, s.node.Pass
	s.Restart(spare)
	s.node, s.admin = spare, spare.Session.Load()
	s.awaitEquipment(spare, "page", "sms", "外线")
	s.checkWarningGoesBy(sms)
}

// testDevice presses a device's button, and returns the findings in Chinese.
func testDevice(t *testing.T, n *siteNode, q wire.EquipmentTest) (text string) {
	t.Helper()
	found := callAPI[struct{ Items []wire.EquipmentFinding }](t, n, http.MethodPost, "/equipment/test", q)
	for _, f := range found.Items {
		text += fmt.Sprintln(f.Good, f.Name.Zh, f.Value.Zh)
	}
	return text
}

func TestAnOperatorATrunkAndACameraAreTestedOnThePage(t *testing.T) {
	t.Parallel()
	s, sms := newReloadScene(t), outside.NewSMSGateway(func(x outside.Text) string {
		return map[bool]string{true: "ok", false: "blocked"}[x.To == "13900000700"]
	})
	defer sms.Close()
	s.awaitUpgraded()
	s.check(setUp(s.node, t, "", "telephone.trunks", 0, fmt.Sprintf(`"name":"pstn","hosts":[%q]`, s.node.SIP), ``))
	s.check(setUp(s.node, t, "", "warnings_out.sms_gateways", 0, smsSettings(sms)+`,"pull.every":"-1s"`,
		`"token_file":"`+pageSecret+`"`))
	s.check(setUp(s.node, t, s.node.ID, "cameras.called", 0,
		`"name":"大坝","address":"rtsp://`+sms.Listener.Addr().String()+`/1"`, ``))
	s.awaitEquipment(s.node, "pstn works", "sms untried", "大坝 faulty")
	for _, c := range []struct{ name, to, want string }{
		{"sms", "13900000701", "false 测试短信"}, {"sms", "139 0000 0700", "true 测试短信 平台已接收"},
		{"pstn", "", "true 询问对方（SIP OPTIONS） 对方答复 200"}, {"大坝", "", "false 画面 没有收到画面"},
	} {
		if got := testDevice(t, s.node, wire.EquipmentTest{Name: c.name, To: c.to}); !strings.HasPrefix(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
	s.awaitEquipment(s.node, "pstn works", "sms works", "大坝 faulty")
	if len(sms.Got()) != 1 {
		t.Error(sms.Got())
	}
}

// deviceServer offers a Beidou terminal as a serial device server does.
func deviceServer(t *testing.T, terminal *peer.BeidouTerminal) (address string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go terminal.ServeTCP(l)
	return "tcp://" + l.Addr().String()
}

func TestEachSiteGivesOnlyItsOwnHalfOfASpareLink(t *testing.T) {
	t.Parallel()
	county, sky := newRealSite(t), peer.NewBeidouSky(peer.BeidouSkyConfig{})
	county.StartFirstNode()
	placeSite(county, "510181")
	sites := []*realSite{county, townshipOf(county, 7)}
	for i, site := range sites {
		n, dish := site.Nodes[0], freeAddress(t, "udp")
		card := peer.BeidouCard{Number: uint32(242281 + i), Generation: 2, Period: time.Second, Level: 3, Bits: 628}
		noError(t, setUp(n, t, n.ID, "vsat", 0, fmt.Sprintf(`"listen":%q`, dish), ``))
		noError(t, setUp(n, t, n.ID, "beidou", 0,
			fmt.Sprintf(`"name":"北斗","port":%q,"card":%d`, deviceServer(t, sky.Terminal(card)), card.Number), ``))
	}
	for _, site := range sites {
		site.Until(2*time.Minute, "both spare links", func() bool {
			return slices.ContainsFunc(site.sites(site.Nodes[0]), func(other wire.SiteState) bool {
				spare := slices.DeleteFunc(other.Links, func(l wire.SiteLink) bool { return l.Down != 0 || l.Bearer == "internet" })
				return len(spare) == 2
			})
		})
		(&gatewayScene{realSite: site}).awaitEquipment(site.Nodes[0], "vsat works", "北斗")
	}
	for _, name := range []string{"vsat", "北斗"} {
		got := testDevice(t, county.Nodes[0], wire.EquipmentTest{Name: name, Transmit: true})
		if !strings.Contains(got, "的链路 对方已应答") || strings.Contains(got, "false") {
			t.Errorf("%s: %s", name, got)
		}
	}
}
