package e2e

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fault/disk"
	"github.com/guantong-net/guantong/testbed/peer"
)

// This test doesn't run in parallel: when a thread ends, the kernel ends the processes that it has started.
func TestFullDiskRefusesWritesButNotTalk(t *testing.T) {
	small := disk.Small(t, "256m")
	dir := t.TempDir()
	b, err := startBench(t.Context(), dir, filepath.Join(small, "data"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Kill)
	g := b.group(t, true)
	listener, talker := openConsole(t, b.sdk(t, b.person(t, fusion.Operator))),
		openConsole(t, b.sdk(t, b.person(t, fusion.Operator)))
	listener.join(t, g)
	talker.join(t, g)
	write := func() error {
		return b.admin.Call(t.Context(), http.MethodPost, "/messages", map[string]any{"to": []fusion.Number{g}, "text": "还写得下吗", "precedence": "routine"}, nil)
	}
	if err := write(); err != nil {
		t.Fatal(err)
	}
	filler := disk.Fill(t, small, 8<<20)
	eventually(t, "writes are refused", func() bool { return write() != nil })
	wantRefusal(t, "a message on a full disk", write(), 507, "disk_reserve")
	_, err = beginUpload(t, b.admin, 1_000_000, hashOf(random(1, 10)))
	wantRefusal(t, "an upload on a full disk", err, 507, "disk_reserve")
	eventually(t, "the status says so", func() bool {
		var st wire.Status
		return b.admin.Call(t.Context(), http.MethodGet, "/status", nil, &st) == nil && slices.Contains(st.Degraded, "disk_reserve")
	})
	if n := b.metric(t, `guantong_api_refused_total{fault="full"}`); n < 2 {
		t.Errorf("%v refusals for a full disk were counted", n)
	}
	talker.press(t, g)
	eventually(t, "talk goes on", func() bool {
		talker.say(t, 5)
		return listener.heard.Load() >= 25
	})
	if err := talker.session.Release(t.Context()); err != nil {
		t.Fatal(err)
	}
	// Writes work again once there is free space.
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	eventually(t, "writes work again", func() bool {
		err := write()
		var r *peer.Refusal
		return err == nil || !errors.As(err, &r)
	})
	if err := write(); err != nil {
		t.Errorf("write after space was freed: %v", err)
	}
	select {
	case <-b.Done():
		t.Errorf("the server has ended: %v", b.Err())
	default:
	}
}
