package conformance_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fake/radiokit"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/adapter/conformance"
	"github.com/guantong-net/guantong/transports/adapter/examples"
)

// systemTrial returns the trial of system.py at a kit that echoes, after one edit of its source.
func systemTrial(t *testing.T, old, edited string) conformance.Trial {
	t.Helper()
	needs.Python(t, "ssl")
	source, err := examples.Files.ReadFile("system.py")
	if err != nil || !strings.Contains(string(source), old) {
		t.Fatalf("the example lacks %q: %v", old, err)
	}
	kit, err := radiokit.Start(true, "7012345")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = kit.Close() })
	return conformance.Trial{Role: "handsets,radio", Talkgroups: "9001,9002", To: "7012345", Echo: true,
		Command: []string{"/usr/bin/python3", "-c", strings.Replace(string(source), old, edited, 1), kit.Port()},
		Wait:    time.Second, Slack: 10 * time.Second}
}

func TestTheWholeSystemKeepsTheContractFromAnotherMachine(t *testing.T) {
	t.Parallel()
	trial := systemTrial(t, "", "")
	ports, err := peer.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	command := trial.Command
	trial.Command, trial.Listen, trial.Keys = nil, "127.0.0.1:"+strconv.Itoa(ports[0]), t.TempDir()
	trial.Slack = 30 * time.Second
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		in := func(name string) string { return filepath.Join(trial.Keys, name) }
		for range jobs.Every(ctx, 20*time.Millisecond) {
			if _, err := os.Stat(in("test-ca.key")); err == nil { // it is written last
				args := append(command[1:], "test", in("test-ca.pem"), in("test.token"), trial.Listen)
				_ = exec.CommandContext(ctx, command[0], args...).Run()
				return
			}
		}
	}()
	var report strings.Builder
	err = trial.Run(ctx, &report)
	stop()
	<-ended
	for _, rule := range []string{"brings a burst in talkgroup 9002", "brings a burst in the call", "locates a radio",
		"revives it", "sends that text only once", "gives up a node that says nothing"} {
		if err != nil || !strings.Contains(report.String(), "ok    "+rule) {
			t.Fatalf("%s: %v\n%s", rule, err, &report)
		}
	}
}

func TestEachMistakeOfASystemIsNamed(t *testing.T) {
	for _, c := range [][3]string{
		{`say(type="speech", **where, data=b)`, `say(type="speech", data=b)`, "speech in talkgroup 9001 didn't come"},
		{`"locate": "POLL"`, `"locate": "PING"`, "FAIL  locates a radio"},
		{`role="radio handsets"`, `role="radio"`, "hello has the role"},
	} {
		t.Run(c[2], func(t *testing.T) {
			t.Parallel()
			var report strings.Builder
			if err := systemTrial(t, c[0], c[1]).Run(t.Context(), &report); err == nil || !strings.Contains(report.String(), c[2]) {
				t.Errorf("%v\n%s", err, &report)
			}
		})
	}
}
