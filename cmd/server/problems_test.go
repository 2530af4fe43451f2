package server

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/commands"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

func TestAnUnpluggedTerminalReachesTheAdministratorEverywhere(t *testing.T) {
	t.Parallel()
	needs.Programs(t, "promtool")
	var told sync.Map // the paths that have got the problem
	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); bytes.Contains(body, []byte("“北斗”未接上")) {
			told.Store(r.URL.Path, true)
		}
		fmt.Fprint(w, `{"code":0}`)
	}))
	defer outside.Close()
	const secret = "s3cret-of-twenty-four-octets"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "key"), []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	r := newRealSite(t)
	n := r.StartFirstNodeWith(fmt.Sprintf(`beidou: [{name: 北斗, port: %[1]s/tty}]
problems: {after: 0s, mobiles: [139 1234 0001], webhooks: [{name: ops, url: "%[2]s/hook?%[3]s", secret_file: %[1]s/key}]}
warnings_out:
  sms_gateways:
  - {name: sms, url: "%[2]s/sms", format: json, answer: {status: code, taken: ["0"]},
     fields: {to: "{to}", text: "{text}", name: %[3]s}}
`, dir, outside.URL, secret))
	for _, path := range []string{"/sms", "/hook"} {
		r.Until(time.Minute, "a report to "+path, func() bool { _, ok := told.Load(path); return ok })
	}
	var out bytes.Buffer
	err := new(Program).run(t.Context(), []string{"doctor", "-lang", "zh", "-config", n.Config}, &out, io.Discard)
	if !errors.Is(err, commands.ErrProblems) || !strings.Contains(out.String(), "接好线缆") {
		t.Errorf("doctor: %v\n%s", err, &out)
	}
	if text := r.Command(n, "status", "-json=false", "-lang", "en"); !strings.Contains(text, "北斗 is unplugged") {
		t.Error(text)
	}
	var st controlapi.Status
	if err := json.Unmarshal([]byte(r.Command(n, "status")), &st); err != nil || st.Record.Role != "leader" {
		t.Errorf("the status as JSON: %+v, %v", st, err)
	}

	name := filepath.Join(dir, "support.zip")
	r.Command(n, "support", name)
	text := unzipped(t, name)
	for word, want := range map[string]bool{"gateway_down": true, "sms_gateways:": true, secret: false, "139 1234": false} {
		if strings.Contains(text, word) != want {
			t.Errorf("the support file has %q: %t\n%s", word, !want, text)
		}
	}
	checkMonitoring(t, n)

	n.Kill()
	out.Reset()
	err = new(Program).run(t.Context(), []string{"doctor", "-json", "-config", n.Config}, &out, io.Discard)
	if !errors.Is(err, commands.ErrProblems) || !strings.Contains(out.String(), "server_down") {
		t.Errorf("doctor without a server: %v\n%s", err, &out)
	}
}

func unzipped(t *testing.T, name string) (text string) {
	archive, err := zip.OpenReader(name)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	for _, f := range archive.File {
		content, err := fs.ReadFile(archive, f.Name)
		if err != nil || (strings.HasSuffix(f.Name, ".json") && !json.Valid(content)) {
			t.Errorf("%s: %v\n%s", f.Name, err, content)
		}
		text += string(content)
	}
	return text
}

// checkMonitoring has Prometheus's own tool read the rules and a node's metrics.
func checkMonitoring(t *testing.T, n *siteNode) {
	metrics, err := n.Session.Load().Raw(t.Context(), http.MethodGet, "/metrics", nil, nil)
	if err != nil || !bytes.Contains(metrics, []byte(`guantong_problem_since_timestamp_seconds{kind="gateway_down"`)) {
		t.Errorf("the problem is no metric:\n%s", metrics)
	}
	// These two names break Prometheus's conventions, but they are released.
	metrics = regexp.MustCompile(`.*guantong_(far_room_bits|record_applied_index) .*\n`).ReplaceAll(metrics, nil)
	for _, args := range []string{"check metrics", "check rules ../guantong/packaging/monitoring/rules.yaml"} {
		cmd := exec.CommandContext(t.Context(), "promtool", strings.Fields(args)...)
		cmd.Stdin = bytes.NewReader(metrics)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", args, err, out)
		}
	}
}

func TestANodeThatStartsSaysSoAndThenOnlyWhatIsTrue(t *testing.T) {
	t.Parallel()
	r := newThreeNodeSite(t)
	n := r.Nodes[2]
	restart := func() (texts string) {
		n.Kill()
		noError(t, n.Launch(context.WithoutCancel(t.Context())))
		t.Cleanup(n.Process.Kill)
		r.Until(time.Minute, "the control socket", func() bool {
			conn, err := new(net.Dialer).DialContext(t.Context(), "unix", filepath.Join(n.Data(), controlapi.Socket))
			return err == nil && conn.Close() == nil
		})
		r.Until(time.Minute, "the first list", func() bool {
			hasList := r.Status(n).Problems != nil
			for _, command := range [][]string{{"doctor"}, {"status", "-json=false"}} {
				var out bytes.Buffer
				command = append(command, "-lang", "en", "-config", n.Config)
				err := new(Program).run(t.Context(), command, &out, io.Discard)
				texts += fmt.Sprintln(&out, err)
			}
			return hasList
		})
		return texts
	}
	const noAnswer = "doesn't answer"
	r.Nodes[0].Kill()
	r.Nodes[1].Kill()
	texts := restart()
	if starting := strings.Index(texts, "still starting"); starting < 0 || strings.Index(texts, noAnswer) < starting {
		t.Errorf("without the other nodes:\n%s", texts)
	}
	r.Start(r.Nodes[:2]...)
	_, followers := r.AwaitLeader() // the leader's restart would cost the others their quorum for a moment
	n = followers[0]
	r.Until(time.Minute, "all nodes to serve", func() bool {
		return !slices.ContainsFunc(r.Nodes, func(x *siteNode) bool {
			st := r.Status(x)
			return st.Problems == nil || slices.ContainsFunc(st.Problems, func(p problem.Problem) bool {
				return p.Kind == "no_quorum" || strings.HasPrefix(p.Kind, "node_")
			})
		})
	})
	if texts := restart(); strings.Contains(texts, "[urgent]") {
		t.Errorf("with the other nodes:\n%s", texts)
	}
}
