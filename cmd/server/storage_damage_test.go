package server

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
)

// flipInFiles flips a bit where a text first stands, in each file that matches a pattern.
func flipInFiles(t *testing.T, pattern, text string) {
	t.Helper()
	paths, _ := filepath.Glob(pattern)
	flipped := false
	for _, path := range paths {
		data, _ := os.ReadFile(path)
		if at := bytes.Index(data, []byte(text)); at >= 0 {
			data[at] ^= 1
			flipped = os.WriteFile(path, data, 0o600) == nil
		}
	}
	if !flipped {
		t.Fatalf("no file %s holds %q", pattern, text)
	}
}

func TestALoneServerBeyondRepairCarriesSpeechAndSOSAndKeepsItsBackup(t *testing.T) {
	s := newRealSite(t)
	n := s.StartFirstNode()
	for i := range 200 {
		m := wire.MessageRequest{To: []fusion.Number{firstGroup}, Text: strings.Repeat("水位正常", 20),
			Precedence: fusion.Routine}
		if i == 100 {
			m.Text = "the damaged one"
		}
		callAPI[struct{}](t, n, "POST", "/messages", m)
	}
	backup := filepath.Join(t.TempDir(), "backup")
	s.Command(n, "backup", "-to", backup)
	whole := s.Command(n, "restore", "-from", backup, "-check")
	s.Command(n, "state", "purge")
	if err := n.Stop(time.Minute); err != nil {
		t.Fatal(err)
	}
	flipInFiles(t, filepath.Join(n.Data(), "record/state/*.sst"), "the damaged one")
	flipInFiles(t, filepath.Join(n.Data(), "record/snapshots/*/state.bin"), "the damaged one")
	if err := n.Launch(context.WithoutCancel(t.Context())); err != nil { // it serves, but isn't "ready"
		t.Fatal(err)
	}
	t.Cleanup(n.Process.Kill)
	s.Until(20*time.Second, "the problem", func() bool { return s.DoctorNames(n, "data_damaged") })
	s.Login(n)

	talker, listener := s.openRoamingConsole(n), s.openRoamingConsole(n)
	if _, err := talker.roamer.Press(t.Context(), sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(firstGroup)}}); err != nil {
		t.Fatal(err)
	}
	if _, err := talker.await(t.Context(), talk.Granted); err != nil {
		t.Fatal(err)
	}
	if !talker.sayUntil(7, func() bool { return listener.hasHeard(7) }) {
		t.Error("speech isn't heard")
	}
	err := n.Session.Load().Call(t.Context(), "POST", "/alerts", wire.AlertRequest{Text: "房屋倒塌"}, nil)
	if !isDiskFull(err) {
		t.Errorf("an alert that isn't recorded was answered with %v", err)
	}
	queue, err := n.Session.Load().Raw(t.Context(), "GET", "/api/v1/queue", nil, nil)
	if !bytes.Contains(queue, []byte("房屋倒塌")) {
		t.Errorf("the desk doesn't see the alert: %s, %v", queue, err)
	}

	s.MustFail(n, "backup", "-to", backup)
	if now := s.Command(n, "restore", "-from", backup, "-check"); now != whole {
		t.Errorf("the backup was %q, and is %q", whole, now)
	}
	if strings.Contains(n.Log().String(), "the server starts over") {
		t.Error("the server has started over")
	}
}
