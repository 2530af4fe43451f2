package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	build "github.com/guantong-net/guantong/cmd/internal/version"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/released"
)

// startOnOldData starts this program on the data of release 9821d353, which it migrates to the previous release's.
func (r *realSite) startOnOldData(extraConfig string) *siteNode {
	n := r.Prepare("node-1", extraConfig)
	if err := os.Rename(unpack(r.T, "testdata/releases/9821d353/data.tar.gz"), n.Data()); err != nil {
		r.T.Fatal(err)
	}
	n.User, n.Pass = "unused", "unused" // or the start would wait for the first passwords
	r.Start(n)
	return n
}

func TestAnUpgradeCanBeUndoneUntilItIsConfirmed(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	n := r.startOnOldData("upgrade: {trial: true}\n")
	undo := func() {
		if out := r.Command(n, "upgrade", "undo"); !strings.Contains(out, "ready for release 0.4") {
			t.Error(out)
		}
	}
	awaitBackup := func(number string) {
		r.Until(time.Minute, "the upgrade's backup", func() bool {
			return strings.Contains(r.Command(n, "upgrade", "status"), "-generation "+number)
		})
	}
	awaitBackup("000001")
	undo()
	n.Kill()
	undo() // without a server
	r.Start(n)
	awaitBackup("000002")
	if v := r.Status(n).Record.Version; v != state.PreviousVersion {
		t.Fatalf("cluster version %d before the confirmation", v)
	}
	r.Command(n, "upgrade", "confirm")
	if out := r.MustFail(n, "upgrade", "undo"); !strings.Contains(out, "no upgrade can be undone") {
		t.Error(out)
	}
}

func TestAnUnattendedUpgradeFinishesAfterItsBackup(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	n := r.startOnOldData("upgrade: {trial: true, wait: 1s}\n")
	r.Until(time.Minute, "the new version", func() bool { return r.Status(n).Record.Version == state.ClusterVersion })
	if out := r.Command(n, "restore", "-check", "-from", n.Data()+".backups"); !strings.Contains(out, "-upgrade") {
		t.Error(out)
	}
	if out := r.Command(n, "restore", "-list", "-from", n.Data()+".backups"); strings.Count(out, "-upgrade") != 2 {
		t.Errorf("want a backup from the start, and a fresh one from the end of the wait:\n%s", out)
	}
}

func TestAnUnattendedUpgradeWaitsUntilABackupSucceeds(t *testing.T) {
	t.Parallel()
	r, blocked := newRealSite(t), writeConfig(t, "a file where the backups' folder should be")
	to := filepath.Join(blocked, "backups")
	n := r.startOnOldData("upgrade: {trial: true, wait: 0s}\nbackup: {to: [" + to + "]}\n")
	r.Until(time.Minute, "two attempts to confirm", func() bool {
		return strings.Count(n.Log().Tail(1<<20), "the upgrade stays unconfirmed") >= 2
	})
	if v, out := r.Status(n).Record.Version, r.Command(n, "upgrade", "status"); v != state.PreviousVersion || !strings.Contains(out, "FAILED") {
		t.Fatalf("cluster version %d without a backup:\n%s", v, out)
	}
	noError(t, os.Remove(blocked))
	r.Until(time.Minute, "the new version", func() bool { return r.Status(n).Record.Version == state.ClusterVersion })
	if out := r.Command(n, "restore", "-list", "-from", to); !strings.Contains(out, "-upgrade") {
		t.Error(out)
	}
}

func TestRepairsOfAStoppedNodeLeaveAnUpgradeUnconfirmed(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	for _, release := range []string{"a761fb67e", "9821d353"} {
		n := r.Prepare("node-1", "upgrade: {trial: true}\n")
		n.User = "unused" // or the start would wait for the first passwords
		noError(t, os.Rename(unpack(t, "testdata/releases/"+release+"/data.tar.gz"), n.Data()))
		r.Command(n, "recover", "-force")
		r.Command(n, "ca", "replace", "-force")
		r.Start(n)
		if got := r.Status(n).Record.Version; got != state.PreviousVersion {
			t.Errorf("%s: cluster version %d", release, got)
		}
		n.Kill()
	}
}

func TestTheOperatorIsToldToStopASiteThatAnEarlierReleaseLeads(t *testing.T) {
	const earlier = state.PreviousVersion - 1
	list := upgradeProblems(cluster.Status{Leader: "node-3", Fault: cluster.EarlierLeaderFault}, earlier)
	if len(list) != 1 || list[0].Kind != "leader_too_old" || !list[0].Urgent {
		t.Errorf("problems: %+v", list)
	}
	_, err := new(upgrade).answerConfirmed(earlier, "en")
	if err == nil || !strings.Contains(err.Error(), "stop all servers") {
		t.Errorf("a confirmation ends with %v", err)
	}
}

func TestEachReleaseHasUpgradeNotesAndAWayBack(t *testing.T) {
	page, err := os.ReadFile("../guantong/CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	numbers := make(map[string]string)
	for v := range uint32(state.ClusterVersion) {
		numbers[repair.ReleaseAt(v).Commit] = repair.ReleaseAt(v).Number
	}
	for _, file := range released.Files(t, "data.tar.gz") {
		commit := filepath.Base(filepath.Dir(file))
		if !strings.Contains(string(page), "\n| "+numbers[commit]+" | "+commit+" |") {
			t.Errorf("release %s is missing in pastReleases or in the changelog's table", commit)
		}
	}
	if !strings.Contains(string(page), "\n## Release "+build.Release+"\n") {
		t.Errorf("the changelog has no notes for release %s", build.Release)
	}
}

func TestTheStatusOfAnUpgradeNamesReleasesAndTheirChanges(t *testing.T) {
	t.Parallel()
	s := openUpgradedServer(t) // on the data of release 0.2
	text := language.Lines(append(s.upgrade.describeUpgrade(s.data.SiteVersion()), s.upgrade.problems()[0].What), "en")
	if strings.Contains(text, "from 0.4") || strings.Contains(text, "from release 0.4") {
		t.Errorf("the site has never run 0.4:\n%s", text)
	}
	for _, want := range []string{"format of release 0.4", "needs a backup", "CHANGELOG.md", "0.5: ", "key down"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
	if text := language.Lines(repair.ChangesSince(10), "en"); strings.Contains(text, "0.3: ") || !strings.Contains(text, "0.4: ") {
		t.Errorf("a site that leaves release 0.3 reads:\n%s", text)
	}
}
