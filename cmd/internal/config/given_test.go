package config

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
)

func fileWith(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "guantong.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestGivenSettingsLieBetweenTheDefaultsAndTheFile(t *testing.T) {
	first, err := Load(fileWith(t, `site: {number: 7, name: 松阳县}
alerts: {duty_number: "0577-67222222", sound: 5s}
security: {separate_admins: true}
retention: {messages: 400d}
telephone: {emergency: ["110"]}
warnings: {unit: 0100, rules: [{name: 全部, colours: [blue], duties: [镇长], unread: 1m, again: 2m, rounds: 3}]}
`))
	if err != nil {
		t.Fatal(err)
	}
	text, err := first.Shared().Encode()
	var shared Shared
	if err != nil || yamlfile.Decode(text, &shared) != nil {
		t.Fatalf("%v, %v:\n%s", err, yamlfile.Decode(text, &shared), text)
	}
	given, err := Program{}.Give(shared, "node-2", "")
	if err != nil {
		t.Fatal(err)
	}
	second, err := Program{}.LoadWith(fileWith(t, "site: {number: 1, name: 贯通试用站}\nalerts: {sound: 9s}"), given)
	if err != nil {
		t.Fatalf("%v:\n%s", err, given.Site)
	}
	if second.Alerts.Sound != 9*time.Second || second.Node != "node-2" || second.Nodes.Listen == "" {
		t.Errorf("%+v at %s, %+v", second.Alerts, second.Node, second.Nodes)
	}
	second.Alerts.Sound, second.Node, second.Nodes = first.Alerts.Sound, first.Node, first.Nodes
	if keys := ChangedKeys(first, second); len(keys) > 0 {
		t.Errorf("these differ: %v\n%s", keys, given.Site)
	}
}

func TestAnotherMachineCanNameNoProgramOrFile(t *testing.T) {
	for _, text := range []string{"warnings_out: {speech: [sh]}", "console: {key: /etc/shadow}", "data: /"} {
		if yamlfile.Decode([]byte(text), new(Shared)) == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
