package commands

import (
	"bytes"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/transports/kind"
)

func TestAConfigurationIsGoodBesideAnOlderServer(t *testing.T) {
	dir, err := os.MkdirTemp("", "old") // t.TempDir may be too long for a Unix socket's path
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	old, err := new(net.ListenConfig).Listen(t.Context(), "unix", filepath.Join(dir, controlapi.Socket))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = old.Close() }()
	go func() {
		if conn, err := old.Accept(); err == nil {
			_, _ = io.WriteString(conn, `{"text":"","error":"usage"}`)
			_ = conn.Close()
		}
	}()
	var out bytes.Buffer
	err = configCommand().RunAlone(t.Context(), []string{"check", writeConfig(t, "data: "+dir+"\ntelephone: {entry: 10001}\n")}, cmdline.Call{Out: &out})
	if err != nil || !strings.Contains(out.String(), "in this version") {
		t.Errorf("%q, %v", &out, err)
	}
}

func writeConfig(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "c.yaml")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestAWrongConfigurationIsNamedWithItsPlace(t *testing.T) {
	for text, want := range map[string]string{
		"site:\n  nmae: x\n":                                             "line 2",
		"telephone:\n  rtp_low: 30001\n":                                 "even port",
		"console:\n  listen: 8443\n":                                     "console.listen",
		"console:\n  listen: \"\"\n":                                     "console.listen: must not be empty; write",
		"telephone:\n  udp: \"[::]:99999\"\n":                            "telephone.udp",
		"telephone:\n  announce: a.example\n":                            "telephone.announce",
		"media:\n  announce: [a.example]\n":                              "media.announce",
		"cameras:\n  gb28181: {announce: a.example}\n":                   "cameras.gb28181.announce",
		"console:\n  certificate: a.pem\n":                               "belong together",
		"site:\n  number: 1677\n":                                        "site.number",
		"disk:\n  reserve: much\n":                                       "line 2",
		"retention:\n  audit: 3 years\n":                                 "line 2",
		"nodes:\n  files_rate: 10KB\n":                                   "files_rate",
		"vsat:\n  listen: 7401\n":                                        "vsat.listen",
		"vsat:\n  listen: \"[::]:7401\"\n":                               "nodes.listen",
		"vsat:\n  up: 100\n":                                             "vsat: up",
		"vsat:\n  packet: 100\n":                                         "vsat.packet",
		"vsat:\n  silence: 1s\n":                                         "vsat.silence",
		"power:\n  ups: localhost\n":                                     "power.ups",
		"profile: 0.0.0.0:6060\n":                                        "loopback",
		"log:\n  level: loud\n":                                          "level",
		"telephone:\n  trunks: [{name: a}]\n":                            "trunks[0]",
		"telephone:\n  classes: [{prefixes: [{trunk: x}]}]\n":            "classes[0]",
		"shortwave: [{name: hf, port: tcp://h:1, call: X, rate: 300}]\n": "shortwave[0]",
		"data: [1]\n":                                                    "line 1",
	} {
		err := runConfig(t, new(bytes.Buffer), "check", writeConfig(t, text))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q named", text, err, want)
		}
	}
}

func TestConfigShowPrintsAConfigurationThatIsGood(t *testing.T) {
	var out bytes.Buffer
	if err := runConfig(t, &out, "show"); err != nil {
		t.Fatal(err)
	}
	if err := runConfig(t, new(bytes.Buffer), "check", writeConfig(t, out.String())); err != nil {
		t.Error(err)
	}
}

func TestAWrongNumberOfTheTelephonesIsNamedWithItsLine(t *testing.T) {
	for text, want := range map[string]string{
		"telephone:\n  emergency: [110,\n    火警]\n":                                  "line 3: \"火警\" is no telephone number",
		"telephone:\n  emergency: [“11O”]\n":                                         "line 2: \"“11O”\"",
		"telephone:\n  emergency: {police: 110}\n":                                   "line 2: a telephone number",
		"telephone:\n  emergency: [\"110\"，\"119\"]\n":                               "line 2 has '，'",
		"telephone:\n  emergency：[110]\n":                                            "line 2 has '：'",
		"# 说明：\ntelephone: {udp: \"：\",\n  emergency: ［\"110\"]}\n":                  "line 3 has '［'",
		"telephone:\n  classes:\n    - name: a\n      prefixes: [{digits: 九}]\n":     "line 4: \"九\"",
		"telephone:\n  classes:\n    - name: a\n      prefixes: [{digits: [9]}]\n":   "line 4: a telephone number",
		"telephone:\n  classes:\n    - name: a\n      prefixes: [{digits: “9，0”}]\n": "line 4: \"“9，0”\": one number",
	} {
		err := runConfig(t, new(bytes.Buffer), "check", writeConfig(t, text))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q named", text, err, want)
		}
	}
}

func runConfig(t *testing.T, out io.Writer, args ...string) error {
	return configCommand().RunAlone(t.Context(), args, cmdline.Call{Out: out})
}

func TestTheShownConfigurationHasAProgramsOwnKinds(t *testing.T) {
	type siren struct {
		Name    string `yaml:"name"`
		Seconds int    `yaml:"seconds"`
	}
	program := config.Program{Kinds: []kind.Kind{
		{Key: "sirens", Noun: "siren", Help: "It sounds\nfor some seconds.",
			Settings: kind.List(func(s siren, _ kind.Node) (kind.Device, error) { return kind.Device{Name: s.Name}, nil })},
		{Key: "warnings_out.horn", Noun: "horn",
			Settings: kind.Section(siren{Seconds: 30}, func(siren, kind.Node) ([]kind.Device, error) { return nil, nil })},
	}}
	const want = `
# siren. It sounds
# for some seconds.
# sirens:
#   - name: ""
#     seconds: 0

# horn.
# This belongs under warnings_out.
# horn:
#   name: ""
#   seconds: 30
`
	var out strings.Builder
	err := showConfig(t.Context(), cmdline.Call{Out: &out, Program: program})
	if got := strings.TrimPrefix(out.String(), string(config.Commented())); err != nil || got != want {
		t.Fatalf("after the built-in keys: %v\n%s", err, got)
	}
	if _, err := program.Load(writeConfig(t, out.String())); err != nil {
		t.Errorf("the shown file can't be loaded: %v", err)
	}
}
