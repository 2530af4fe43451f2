package commands

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/cmd/internal/config"
)

func TestTheCheckNamesMistakesOfCarriersAndRobots(t *testing.T) {
	const line = `carriers: [{name: a, address: "ismg.example:7890", password_file: x, from: "106", `
	const robot = `robots: [{name: a, `
	feishu := writeConfig(t, "https://open.feishu.cn/hook/robot-token")
	for _, c := range []struct{ settings, complaint string }{
		{line + `protocol: cmpp2, account: "901234", plain: true}], text_order: [a]`, "<nil>"},
		{line + `protocol: cmpp2, account: "901234"}]`, "not encrypted"},
		{line + `protocol: cmpp3, account: "9012345", tls: true}]`, "account:"},
		{line + `protocol: sgip}]`, "protocol:"},
		{`text_order: [a]`, "no text gateway"},
		{robot + `kind: feishu, url_file: ` + feishu + `}]`, "<nil>"},
		{robot + `kind: wecom, url_file: ` + feishu + `}]`, "write feishu"},
		{robot + `kind: wecom, url_file: "https://robot.example/robot-token"}]`, "put it into a file"},
		{robot + `kind: wecom, url_file: x, secret_file: x}]`, "no signature"},
	} {
		file := writeConfig(t, "warnings_out: {"+c.settings+"}\n")
		got := fmt.Sprint(runConfig(t, io.Discard, "check", file))
		if !strings.Contains(got, c.complaint) || strings.Contains(got, "robot-token") {
			t.Errorf("%s: %s", c.settings, got)
		}
	}
}

func TestTheCheckSaysWhatOfDMRCannotWork(t *testing.T) {
	const modem = "dmr:\n  systems:\n    - {name: a, by: modem, address: /dev/ttyUSB0, id: 9999, "
	// The key completes the system's settings. The value is the expected complaint, or "" for none.
	for text, want := range map[string]string{
		"modem: {delay: 500ms}, slots: [{slot: 1, groups: [{group: 10001, radios: 1}]}]}":                                                        "",
		"modem: {delay: 600ms}, slots: [{slot: 1, groups: [{group: 10001, radios: 1}]}]}":                                                        "modem.delay: 600ms: modems take 500ms",
		"texts: standard, slots: [{slot: 1, groups: [{group: 10001, radios: 1}]}]}":                                                              "slot 1 has no unit",
		"texts: standard, slots: [{slot: 1, unit: 10870, groups: [{group: 10001, radios: 1}]}]}":                                                 "",
		"texts: standard, slots: [{slot: 1, unit: 10870, groups: [{group: 10001, radios: 1}]}, {slot: 2, groups: [{group: 10002, radios: 2}]}]}": "slot 2 has no unit",
		"slots: [{slot: 1, emergency: true, groups: [{group: 10001, radios: 1}]}]}":                                                              "",
		"units: [{radio: 4602002}], slots: [{slot: 1, groups: [{group: 10001, radios: 1}]}]}":                                                    "units: each needs",
	} {
		var out bytes.Buffer
		file := writeConfig(t, modem+text+"\n")
		if err := runConfig(t, &out, "check", file); err != nil {
			out.WriteString(err.Error())
			if strings.HasPrefix(text, "texts") {
				t.Errorf("%s: refused, though speech works: %v", text, err)
			}
		}
		if got := out.String(); want == "" && (!strings.Contains(got, "is good") || strings.Contains(got, "dmr.")) ||
			!strings.Contains(got, want) {
			t.Errorf("%s: %s, want %q", text, got, want)
		}
		// Only the invalid units keep the server from starting.
		if _, err := config.Load(file); err != nil && !strings.HasPrefix(text, "units") {
			t.Errorf("%s: the server does not start: %v", text, err)
		}
	}
}

func TestTheCheckRefusesGatewaysThatWouldSaySentWronglyButTheServerTakesThem(t *testing.T) {
	for gateway, complaint := range map[string]string{
		`sms_gateways: [{name: a, url: "https://sms.example"}]`:                              "sms_gateways[0]: answer:",
		`sms_gateways: [{name: a, url: "https://sms.example", answer: {http: true}}]`:        "",
		`webhooks: [{name: a, url: "https://oapi.dingtalk.com/robot/send", secret_file: x}]`: "webhooks[0]: url: the group robots",
	} {
		file := writeConfig(t, "warnings_out: {"+gateway+"}\n")
		if _, err := config.Load(file); err != nil {
			t.Errorf("%s: the server wouldn't start: %v", gateway, err)
		}
		err := runConfig(t, io.Discard, "check", file)
		if (err == nil) != (complaint == "") || err != nil && !strings.Contains(err.Error(), complaint) {
			t.Errorf("%s: %v", gateway, err)
		}
	}
}

func TestConfigCheckNamesAMissingSpeechProgram(t *testing.T) {
	for _, speech := range []string{"[]", "[guantong-has-no-such-program]"} {
		var out strings.Builder
		err := runConfig(t, &out, "check", writeConfig(t, "warnings_out: {speech: "+speech+"}"))
		if err != nil || !strings.Contains(out.String(), "built-in sentence") {
			t.Errorf("%s: %v, %s", speech, err, out.String())
		}
	}
}
