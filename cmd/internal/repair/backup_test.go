package repair_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/cmd/internal/sitetest"
)

func TestABackupOfARunningSiteIsRestoredAsANewIncarnation(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t)
	first := r.StartFirstNode()
	backedUp := r.PostMessages(first, 5)
	to, key := filepath.Join(t.TempDir(), "a backup"), filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(key, []byte(strings.Repeat("0f", 32)+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	// A new USB stick has this directory; it must not be in the way.
	if err := os.MkdirAll(filepath.Join(to, "System Volume Information"), 0o700); err != nil {
		t.Fatal(err)
	}
	if out := r.Command(first, "backup", "-to", to, "-key", key); !strings.Contains(out, "backed up: site 1") {
		t.Fatal(out)
	}
	backedUp = append(backedUp, r.PostMessages(first, 5)...)
	r.Command(first, "backup", "-to", to, "-key", key) // brought up to date
	r.PostMessages(first, 1)                           // not in the backup
	if out := r.MustFail(first, "backup", "-to", filepath.Join(first.Data(), "b")); !strings.Contains(out, "within the data directory") {
		t.Error(out)
	}
	if out := r.MustFail(first, "restore", "-from", to, "-key", key); !strings.Contains(out, "empty data directory") && !strings.Contains(out, "in use") {
		t.Errorf("restore into a running server's directory: wrong error %s", out)
	}
	stream := filepath.Join(t.TempDir(), "site.backup")
	if err := os.WriteFile(stream, []byte(r.Command(first, "backup", "-to", "-", "-key", key)), 0o600); err != nil {
		t.Fatal(err)
	}
	before := r.IncarnationAt(first)
	first.Kill()
	if out := r.MustFail(first, "restore", "-from", to, "-key", key); !strings.Contains(out, "empty data directory") {
		t.Errorf("restore into a directory that holds a site: wrong error %s", out)
	}

	sealKey := filepath.Join(t.TempDir(), "own key")
	if err := os.WriteFile(sealKey, []byte(strings.Repeat("a5", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	// The original's data directory isn't sealed; the restored one is.
	restored := r.Prepare("node-9", "seal:\n  key_file: "+sealKey+"\n")
	if out := r.MustFail(restored, "restore", "-from", to); !strings.Contains(out, "sealed") {
		t.Errorf("restore without the key: wrong error %s", out)
	}
	if out := r.Command(restored, "restore", "-check", "-from", to, "-key", key); !strings.Contains(out, "whole: site 1") {
		t.Error(out)
	}
	if out := r.Command(restored, "restore", "-check", "-from", stream, "-key", key); !strings.Contains(out, "whole: site 1") {
		t.Error(out)
	}
	if _, err := os.Stat(restored.Data()); err == nil {
		t.Error("restore -check created a data directory")
	}
	if err := os.MkdirAll(filepath.Join(restored.Data(), "lost+found"), 0o700); err != nil { // as on a new disk
		t.Fatal(err)
	}
	damageEach(t, to, func(object string) {
		if out := r.MustFail(restored, "restore", "-from", to, "-key", key); !strings.Contains(out, "damaged") {
			t.Errorf("%s: %s", object, out)
		}
	})
	if out := r.MustFail(restored, "init"); !strings.Contains(out, "half way through") {
		t.Errorf("init in a half-restored directory: wrong error %s", out)
	}
	if out := r.Command(restored, "restore", "-from", to, "-key", key); !strings.Contains(out, "restored: site 1") {
		t.Error(out)
	}
	restored.User, restored.Pass = first.User, first.Pass
	r.Nodes = []*sitetest.Node{restored}
	r.Restart(restored)
	counts := r.MessageCounts(restored)
	for _, id := range backedUp {
		if counts[id.String()] != 1 {
			t.Errorf("message %s is there %d times", id, counts[id.String()])
		}
	}
	if len(counts) != len(backedUp) {
		t.Errorf("%d messages, want %d", len(counts), len(backedUp))
	}
	// The upper 32 bits count incarnations: the original is the first, the restored site the second.
	if after := r.IncarnationAt(restored); after>>32 != before>>32+1 || before>>32 != 1 {
		t.Errorf("incarnation %x after %x", after, before)
	}
	r.PostMessages(restored, 1)
	// Other nodes can join the restored site.
	r.Join("node-10")
	r.Until(20e9, "both to have the same state", func() bool {
		return r.Command(restored, "state", "hash") == r.Command(r.Nodes[1], "state", "hash")
	})
	r.Until(20e9, "the newcomer to have everything", func() bool {
		return r.AppliedSpread() == 0 && len(r.MessageCounts(r.Nodes[1])) == len(backedUp)+1
	})
	checkSealed(r, restored, sealKey)
}

// checkSealed checks that a data directory reveals nothing, and that only its own key opens it.
func checkSealed(r *sitetest.Site, n *sitetest.Node, key string) {
	r.T.Helper()
	n.Kill()
	err := filepath.WalkDir(n.Data(), func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		for _, word := range []string{"PRIVATE KEY", "指挥一组", "值班员", "admin"} {
			if bytes.Contains(b, []byte(word)) {
				r.T.Errorf("%s contains %q in clear text", path, word)
			}
		}
		return err
	})
	if err != nil {
		r.T.Fatal(err)
	}
	right, err := os.ReadFile(key)
	if err != nil {
		r.T.Fatal(err)
	}
	for _, wrong := range []string{strings.Repeat("00", 32), "no key"} {
		if err := os.WriteFile(key, []byte(wrong), 0o600); err != nil {
			r.T.Fatal(err)
		}
		out, err := n.Tool(r.T.Context(), "serve")
		if out += fmt.Sprint(err); !strings.Contains(out, "another key") && !strings.Contains(out, "holds no key") {
			r.T.Error(out)
		}
	}
	if err := os.WriteFile(key, right, 0o600); err != nil {
		r.T.Fatal(err)
	}
	// After a rekey, the node starts with the new key.
	other := filepath.Join(r.T.TempDir(), "other key")
	if err := os.WriteFile(other, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		r.T.Fatal(err)
	}
	r.Command(n, "rekey", other)
	if err := os.Rename(other, key); err != nil {
		r.T.Fatal(err)
	}
	r.Start(n)
	r.Restart(n)
}

// damageEach damages the objects of a backup, one after the other, and repairs each after calling f.
func damageEach(t *testing.T, dir string, f func(object string)) {
	t.Helper()
	objects, err := filepath.Glob(filepath.Join(dir, "objects", "*", "*"))
	if err != nil || len(objects) < 3 {
		t.Fatal(objects, err)
	}
	for _, o := range append(objects, filepath.Join(dir, "manifest")) {
		b, err := os.ReadFile(o)
		if err != nil {
			t.Fatal(err)
		}
		bad := bytes.Clone(b)
		bad[len(bad)/2] ^= 1
		if err := os.WriteFile(o, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		f(filepath.Base(o))
		if err := os.WriteFile(o, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestARestoreMakesNoTwinOfASiteThatStillRuns(t *testing.T) {
	t.Parallel()
	r, backup := sitetest.New(t), t.TempDir()
	first := r.StartFirstNode()
	r.Command(first, "backup", "-to", backup)
	spare := r.Prepare("node-1", "")
	if out := r.MustFail(spare, "restore", "-from", backup); !strings.Contains(out, first.HTTP) {
		t.Errorf("the refusal doesn't name the console: %s", out)
	}
	r.Command(r.Prepare("node-1", ""), "restore", "-from", backup, "-rehearse")
	first.Kill()
	if err := os.RemoveAll(first.Data()); err != nil {
		t.Fatal(err)
	}
	first.Trust = nil
	r.Start(first) // another site at the same addresses is no twin
	r.Command(spare, "restore", "-from", backup)
}

func TestTheAuditIsVerifiedInABackupWhileTheServerRuns(t *testing.T) {
	t.Parallel()
	r, backup := sitetest.New(t), sitetest.OtherDisk(t)
	n := r.StartFirstNode()
	r.Command(n, "backup", "-to", backup)
	words := strings.Fields(r.Command(n, "audit", "verify", "-from", backup))
	head := words[len(words)-1]
	forged := "1:" + strings.Repeat("0", 64)
	r.MustFail(n, "audit", "verify", "-from", backup, "-since", forged)
	n.Kill()
	if out := r.Command(n, "audit", "verify", "-since", head); !strings.Contains(out, "is whole") {
		t.Errorf("the backup's head %s in the server's own chain: %s", head, out)
	}
}
