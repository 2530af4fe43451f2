package repair_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/sitetest"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

func TestMain(m *testing.M) { sitetest.Main(m) }

func writeSecret(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestAnAutomaticBackupCountsAtAllNodesAndRestoresTheConfiguration(t *testing.T) {
	t.Parallel()
	r, to, etc := sitetest.New(t), t.TempDir(), t.TempDir()
	key, token := writeSecret(t, strings.Repeat("0f", 32)), writeSecret(t, strings.Repeat("t", 40))
	first := r.StartFirstNodeWith("backup: {to: [" + to + "], key_file: " + key + "}\n" +
		"metrics: {token_file: " + token + "}\n")
	second := r.Join("node-2")
	r.Until(time.Minute, "the other node to know of the backup", func() bool {
		at, _ := harness.Metric(t.Context(), second.Session.Load(), "backup_last_success_timestamp_seconds")
		return at > 0
	})
	written := r.PostMessages(first, 3)
	r.Command(first, "backup", "now")
	first.Kill()
	second.Kill()
	list := strings.Split(r.Command(first, "restore", "-from", to, "-list"), "\n")
	oldest := strings.Fields(list[len(list)-1])[0]
	out := r.Command(first, "restore", "-from", to, "-check", "-generation", oldest)
	if !strings.Contains(out, "/000001") {
		t.Error(out)
	}

	r.Command(second, "restore", "-from", to, "-key", key, "-configuration", etc)
	_, tokenErr := os.Stat(filepath.Join(etc, "elsewhere", token))
	if _, keyErr := os.Stat(filepath.Join(etc, "elsewhere", key)); tokenErr != nil || keyErr == nil {
		t.Errorf("the token must be in the backup, and its key must not: %v, %v", tokenErr, keyErr)
	}
	err := errors.Join(os.RemoveAll(first.Data()), os.Rename(filepath.Join(etc, "guantong.yaml"), first.Config))
	if err != nil {
		t.Fatal(err)
	}
	r.Command(first, "restore", "-from", to)
	r.Nodes = []*sitetest.Node{first}
	first.Trust = nil // the restored node has a new certificate
	r.Restart(first)
	if got := len(r.MessageCounts(first)); got != len(written) {
		t.Errorf("%d messages of %d", got, len(written))
	}
}

var shownKey = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{8}){7}`)

func showsAPrivateKey(t *testing.T, path string) (found bool) {
	t.Helper()
	err := filepath.WalkDir(path, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := os.ReadFile(name)
		found = found || bytes.Contains(content, []byte("PRIVATE KEY"))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestBackupsThatLeaveAnyNodesDiskOpenOnlyWithTheKeyFromSetUp(t *testing.T) {
	t.Parallel()
	r, stick := sitetest.New(t), sitetest.OtherDisk(t)
	automatic, manual, local := filepath.Join(stick, "automatic"), filepath.Join(stick, "manual"), t.TempDir()
	first := r.StartFirstNodeWith("backup: {to: [" + automatic + "]}\n")
	paper := writeSecret(t, shownKey.FindString(first.Log().Tail(1<<20)))
	second := r.Join("node-2")
	written := r.PostMessages(first, 3)
	r.Command(first, "backup", "now")
	r.Until(time.Minute, "the key at the other node", func() bool { return r.Try(second, "backup", "-to", manual) == nil })
	stream := writeSecret(t, r.Command(second, "backup", "-to", "-"))
	r.Command(second, "backup", "-to", local)
	r.Command(second, "restore", "-check", "-from", automatic) // a node that still runs needs no paper
	first.Kill()
	second.Kill()

	r.Command(r.Prepare("node-1", ""), "restore", "-from", local)
	for _, from := range []string{automatic, manual, stream} {
		spare := r.Prepare("node-1", "")
		if out := r.MustFail(spare, "restore", "-from", from); !strings.Contains(out, "-key") || showsAPrivateKey(t, from) {
			t.Errorf("%s isn't encrypted: %s", from, out)
		}
		r.Command(spare, "restore", "-from", from, "-key", paper)
		spare.User, spare.Pass = first.User, first.Pass
		r.Restart(spare)
		if got := len(r.MessageCounts(spare)); got != len(written) {
			t.Errorf("%s: %d messages of %d", from, got, len(written))
		}
		r.Command(spare, "backup", "-to", manual) // the restored site goes on with the same key
		spare.Kill()
	}
}

func TestANodeMakesNoSecondBackupKeyUnlessItIsAloneAndThenThatIsTold(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t)
	first := r.StartFirstNode()
	second := r.Join("node-2")
	keyAt := func(n *sitetest.Node) string { return shownKey.FindString(r.Command(n, "backup", "key")) }
	loseKey := func(n *sitetest.Node) {
		if err := os.RemoveAll(filepath.Join(n.Data(), "keys", "backup.key")); err != nil {
			t.Fatal(err)
		}
	}
	paper := keyAt(first)
	second.Kill()
	loseKey(second)
	r.MustFail(second, "backup", "key") // it can't ask
	r.Start(second)
	if keyAt(second) != paper {
		t.Fatal("a node that returns has made a second key")
	}

	second.Kill()
	first.Kill()
	loseKey(first)
	r.Start(first)
	out := r.Command(first, "backup", "key")
	if made := shownKey.FindString(out); made == "" || made == paper || !strings.Contains(out, "No answer from node-2") {
		t.Fatal("the last node:", out)
	}
	r.Start(second)
	r.Until(time.Minute, "the problem", func() bool { return r.DoctorNames(first, "node-1 ≠ node-2") })
	loseKey(first)
	r.Until(time.Minute, "its end", func() bool { return !r.DoctorNames(first, "backup_keys_differ") })
	if keyAt(first) != paper {
		t.Error("the keys still differ")
	}
}

func TestReplacingTheCAHandsOutANewBackupKey(t *testing.T) {
	t.Parallel()
	r := sitetest.New(t)
	n := r.Prepare("node-1", "")
	stolen := shownKey.FindString(r.Command(n, "init"))
	renewed := shownKey.FindString(r.Command(n, "ca", "replace", "-force"))
	if now := shownKey.FindString(r.Command(n, "backup", "key")); stolen == "" || renewed == stolen || now != renewed {
		t.Errorf("%q, then %q, and now %q", stolen, renewed, now)
	}
}

func TestASealedSiteIsRestoredSealedAndAWrongKeyIsNamed(t *testing.T) {
	t.Parallel()
	keys := t.TempDir()
	right, wrong := filepath.Join(keys, "right"), filepath.Join(keys, "wrong")
	for file, octet := range map[string]string{right: "0f", wrong: "a5"} {
		if err := os.WriteFile(file, []byte(strings.Repeat(octet, 32)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r, backup := sitetest.New(t), t.TempDir()
	lost := r.StartFirstNodeWith("seal: {key_file: " + right + "}\n")
	r.Command(lost, "backup", "-to", backup)
	lost.Kill()
	fresh := r.Prepare("node-1", "")
	if out := r.MustFail(fresh, "restore", "-from", backup, "-key", wrong); !strings.HasPrefix(out, "wrong key") {
		t.Error(out)
	}
	if out := r.MustFail(fresh, "restore", "-from", backup, "-key", right); !strings.Contains(out, "seal.key_file") {
		t.Error(out)
	}
	if _, err := os.Stat(fresh.Data()); err == nil {
		t.Error("a refused restore has made a data directory")
	}
	r.Command(fresh, "restore", "-from", backup, "-key", right, "-unsealed")
}
