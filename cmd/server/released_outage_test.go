package server

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/released"
	"github.com/guantong-net/guantong/testbed/peer"
)

// These tests read what testdata/releases/record-outage.sh has left behind.
const (
	outageFile     = "outage.tar.gz"
	outagePassword = "Outage-in-the-county"
	keepForDecades = "retention: {messages: 18000d}\n"
)

// outageTexts maps the text of each message to the content of its attachment, if it has one.
type outageTexts map[string]string

func textsInTheBackups() outageTexts {
	return outageTexts{"哨所注意观察水位": "", "备份之前的消息": "备份之前的名单"}
}

func TestTheKilledNodesStickAndTerminalOfEveryReleaseLoseNothing(t *testing.T) {
	t.Parallel()
	for _, name := range released.Files(t, outageFile) {
		t.Run(filepath.Base(filepath.Dir(name)), func(t *testing.T) {
			r := newRealSite(t)
			dir, want := extract(t, name), textsInTheBackups()
			r.resumeNodes(dir)
			want["停电之前的消息"], want["停电期间的附件"] = "", "停电期间的名单"
			for i := range 20 {
				want[fmt.Sprint("停电期间的消息 ", i+1)] = ""
			}
			for _, n := range r.Nodes {
				r.awaitTexts(n, want)
			}
			r.Until(time.Minute, "the SOS from the outbox", func() bool {
				alerts, _ := peer.List[state.Alert](t.Context(), r.Nodes[0].Session.Load(), "/alerts") // empty after an error
				return slices.ContainsFunc(alerts, func(a state.Alert) bool { return a.Text == "桥头有人被困" })
			})

			r.Command(r.Nodes[0], "courier", "import", filepath.Join(dir, "stick", "for-1.gtc"))
			want["东岭镇道路中断"], want["东岭镇转移名单"] = "", "东岭镇的名单"
			r.awaitTexts(r.Nodes[0], want)

			resumeTerminal(t, filepath.Join(dir, "terminal"))
			want["哨所水位上涨"] = ""
			r.awaitTexts(r.Nodes[0], want)
		})
	}
}

func TestTheBackupsOfEveryReleaseAreRestoredWhole(t *testing.T) {
	t.Parallel()
	for _, name := range released.Files(t, outageFile) {
		r := newRealSite(t)
		dir := extract(t, name)
		for _, source := range [][]string{
			{"-from", filepath.Join(dir, "backups")},
			{"-from", filepath.Join(dir, "encrypted.backup"), "-key", filepath.Join(dir, "backup.key")},
		} {
			n := r.Prepare("node-1", keepForDecades)
			n.User, n.Pass = "admin", outagePassword
			r.Command(n, append([]string{"restore", "-rehearse"}, source...)...)
			r.Restart(n)
			r.awaitTexts(n, textsInTheBackups())
			n.Kill()
		}
	}
}

// resumeNodes starts the three nodes at the addresses that their data names.
func (r *realSite) resumeNodes(dir string) {
	var turn net.Listener // keeps another run of this test off these addresses
	r.Until(5*time.Minute, "the recorded addresses", func() bool {
		turn, _ = net.Listen("tcp", "127.88.0.254:7400") // nil after an error
		return turn != nil
	})
	r.T.Cleanup(func() { _ = turn.Close() })
	for i := 1; i <= 3; i++ {
		n := r.Prepare(fmt.Sprint("node-", i), keepForDecades)
		settings, err := os.ReadFile(n.Config)
		noError(r.T, err)
		settings = bytes.ReplaceAll(settings, fmt.Appendf(nil, "%q", n.Port), fmt.Appendf(nil, "127.88.0.%d:7400", i))
		noError(r.T, os.WriteFile(n.Config, settings, 0o600))
		noError(r.T, os.Rename(filepath.Join(dir, n.ID), n.Data()))
		n.User, n.Pass = "admin", outagePassword
		r.Nodes = append(r.Nodes, n)
	}
	r.Start(r.Nodes...)
	for _, n := range r.Nodes {
		r.Login(n)
	}
}

// resumeTerminal runs this release's terminal on a data directory until the test ends.
func resumeTerminal(t *testing.T, data string) {
	dir := t.TempDir()
	program, err := peer.Build(t.Context(), dir, "guantong-field")
	noError(t, err)
	file := filepath.Join(dir, "field.yaml")
	noError(t, os.WriteFile(file, []byte(`listen: ""`), 0o600))
	p, err := peer.StartProcess(t.Context(), dir, nil, program, "run", "-config", file, "-data", data)
	noError(t, err)
	t.Cleanup(p.Kill)
}

// awaitTexts waits until a node has exactly these messages, each once and with its attachment.
func (r *realSite) awaitTexts(n *siteNode, want outageTexts) {
	r.T.Helper()
	client := sdk.New("https://"+n.HTTP, sdk.Options{TLS: insecure(), Dial: peer.DialPatiently})
	_, err := client.Login(r.T.Context(), n.User, n.Pass, "")
	noError(r.T, err)
	var list []state.Message
	got := make(outageTexts)
	defer func() {
		if r.T.Failed() {
			r.T.Logf("%s has %d messages: %q, want %q", n.ID, len(list), got, want)
		}
	}()
	r.Until(time.Minute, "the messages at "+n.ID, func() bool {
		// An error leaves something out, so the next round asks again.
		if list, _ = peer.List[state.Message](r.T.Context(), n.Session.Load(), "/messages?limit=500"); len(list) < len(want) {
			return false
		}
		for _, m := range list {
			got[m.Text] = ""
			for _, a := range m.Attachments {
				if file, err := client.File(r.T.Context(), a.Hash, 0); err == nil {
					content, _ := io.ReadAll(file)
					got[m.Text], _ = string(content), file.Close()
				}
			}
		}
		return len(list) == len(want) && maps.Equal(got, want)
	})
}
