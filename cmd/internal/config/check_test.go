package config

import (
	"reflect"
	"strings"
	"testing"
)

func TestAnAddressWithoutAValueIsTheDefault(t *testing.T) {
	c, err := Load(writeConfig(t, "console:\n  listen:\ntelephone:\n  udp:\n  tcp: ~\n  tls: \"\"\nmedia:\n  listen:\n"))
	if err != nil {
		t.Fatal(err)
	}
	if c.Console.Listen == "" || c.Telephone.UDP == "" || c.Telephone.TCP == "" || c.Telephone.TLS != "" || c.Media.Listen == "" {
		t.Errorf("%+v %+v %+v", c.Console, c.Telephone, c.Media)
	}
}

func TestAnAddressThatIsNoneIsAnsweredWithAnExample(t *testing.T) {
	for text, want := range map[string]string{
		"console:\n  listen: \"8443\"\n":      `console.listen: "8443" is not host:port, such as 192.0.2.10:8443`,
		"telephone:\n  announce: pbx.local\n": `"pbx.local" is not IP, such as 192.0.2.10`,
	} {
		if _, err := Load(writeConfig(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestWrongSignoffSettingsAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"signoff: {warnings: true}":                           "signoff: signers",
		"signoff: {levels: true, signers: [10201], wait: 2h}": "signoff: wait",
	} {
		if _, err := Load(writeConfig(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestACMENeedsThePlainPort(t *testing.T) {
	_, err := Load(writeConfig(t, "trust: {listen: ''}\nacme: {directory: 'https://ca.example', names: [a.example]}\n"))
	if err == nil || !strings.Contains(err.Error(), "trust.listen") {
		t.Error(err)
	}
}

func TestWrongWaysForWarningsAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"warnings_in: {senders: [{name: a}]}":                                                "warnings_in.senders[0]: token_file",
		"warnings_in: {directories: [{name: a, path: x, rule: drop}]}":                       "pass, hold or show",
		"warnings_in: {directories: [{name: a, path: x, area: [33]}]}":                       "area: list",
		"warnings_in: {feeds: [{name: a, url: 'https://a.example', service: caiyun}]}":       "caiyun needs one",
		"warnings_in: {feeds: [{name: a, url: 'http://a.example'}]}":                         "plain: true",
		"warnings_in: {directories: [{name: a, path: x}, {name: a, path: y}]}":               "directories[1]: it needs a name of its own",
		"warnings_out: {modems: [sat]}":                                                      "not among the satphones",
		"warnings_out: {calls: {trunks: [pstn]}}":                                            "neither a trunk",
		"warnings_out: {cap: [{name: a, url: 'https://a.example', lowest: pink}]}":           "lowest",
		"warnings_out: {sms_gateways: [{name: a, url: 'https://a.b', fields: {a: '{to}'}}]}": "{text}",
		"warnings_out: {broadcast: [{name: a, url: 'https://a.example', from: '1'}]}":        "from: ",
	} {
		if _, err := Load(writeConfig(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestMistakesInTheBetterVoiceAreNamed(t *testing.T) {
	for settings, want := range map[string]string{
		"program: [a], url: 'http://127.0.0.1'": "not both",
		"program: [a], wait: 5m":                "wait",
		"url: 'http://127.0.0.1', body: '{}'":   "{text}",
	} {
		_, err := Load(writeConfig(t, "warnings_out: {voice: {"+settings+"}}"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", settings, err)
		}
	}
}

func TestARehearsalKeepsNoSettingThatReachesOut(t *testing.T) {
	c, err := Load(writeConfig(t, `
nodes: {listen: "127.0.0.1:7400", floating: 192.0.2.9/24 eth0}
push: {hosts: [push.example], contact: "mailto:duty@county.example"}
power: {ups: "ups@127.0.0.1:3493"}
console: {nodes: ["https://real.example"]}
telephone: {announce: 192.0.2.9}
`))
	if err != nil {
		t.Fatal(err)
	}
	got, err := c.Isolated()
	want, _ := new(Program).Defaults()
	want.Telephone.UDP, want.Telephone.TCP, want.Telephone.TLS, want.Console.Nodes = "", "", "", nil
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}
