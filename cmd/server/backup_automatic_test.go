package server

import (
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/backup/schedule"
	"github.com/guantong-net/guantong/cmd/internal/sitetest"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

func TestARehearsalRestoresTheLastBackupAndFindsDamage(t *testing.T) {
	t.Parallel()
	settings := loopbackConfig(t, filepath.Join(t.TempDir(), "data"))
	settings["disk.reserve"], settings["disk.warn"] = "16MB", "32MB"
	settings["seal.key_file"] = writeConfig(t, strings.Repeat("0f", 32))
	s := openServer(t, settings)
	defer func() { _ = errors.Join(s.abandon(), s.close()) }()
	if made, err := s.backups.rehearseLastBackup(t.Context()); err != nil || made.IsZero() || len(s.backups.problems()) > 0 {
		t.Fatal(made, err, s.backups.problems())
	}
	objects, _ := filepath.Glob(s.cfg.Data + ".backups/*/objects/*/*")
	if err := os.Truncate(objects[0], 50); err != nil {
		t.Fatal(err)
	}
	if _, err := s.backups.rehearseLastBackup(t.Context()); !errors.Is(err, backup.ErrDamaged) {
		t.Errorf("a damaged backup: %v", err)
	}
	if left, _ := filepath.Glob(filepath.Join(s.cfg.Data, "rehearsing-*")); len(left) > 0 {
		t.Error("left behind:", left)
	}
}

func TestAnUpgradedSitesBackupsLeaveItsDiskOnlyOnceItsKeyIsShown(t *testing.T) {
	t.Parallel()
	s := openBackedUpServer(t, flatConfig{"data": unpack(t, "testdata/releases/a761fb67e/data.tar.gz")})
	stick := sitetest.OtherDisk(t)
	command := func(args ...string) (string, error) {
		var out strings.Builder
		err := new(Program).run(t.Context(), args, &out, io.Discard)
		return out.String(), err
	}
	automatic := schedule.New(schedule.Config{Data: s.cfg.Data, Site: s.cfg.Site.Number, Node: s.cfg.Node,
		Settings: schedule.Settings{Every: time.Hour, Keep: 1, To: []schedule.Target{{Dir: stick}}},
		Source:   s.backups.backupSource, Key: s.backups.keys.choose, Now: time.Now, Log: s.log})
	_, scheduled := automatic.BackUp(t.Context(), false)
	_, byScript := s.backups.writeBackup(t.Context(), []string{"backup", stick}, nil)
	for _, err := range []error{scheduled, byScript} {
		if err == nil || !strings.Contains(err.Error(), "run guantong backup key") {
			t.Errorf("before anybody has the key: %v", err)
		}
	}
	if written, _ := os.ReadDir(stick); len(written) > 0 {
		t.Fatalf("the stick has %v", written)
	}
	_, err := command("restore", "-data", t.TempDir(), "-from", filepath.Join(s.cfg.Data, "interim-backups"), "-check")
	noError(t, err)

	shown, err := command("backup", "key", "-config", s.cfg.Path)
	noError(t, err)
	_, err = s.backups.writeBackup(t.Context(), []string{"backup", stick}, nil)
	noError(t, err)
	check := []string{"restore", "-data", t.TempDir(), "-from", stick, "-check"}
	if _, err := command(check...); !errors.Is(err, backup.ErrNoKey) {
		t.Errorf("without the key: %v", err)
	}
	words := strings.Fields(shown)
	_, err = command(append(check, "-key", writeConfig(t, words[len(words)-1]))...)
	noError(t, err)
	objects, _ := filepath.Glob(filepath.Join(stick, "objects", "*", "*"))
	for _, name := range objects {
		if content, _ := os.ReadFile(name); !strings.HasPrefix(string(content), sealed.Magic) {
			t.Errorf("%s is left unencrypted", name)
		}
	}
}

// openBackedUpServer returns a server that doesn't run, and has made one backup.
func openBackedUpServer(t *testing.T, changes flatConfig) *server {
	t.Helper()
	settings := loopbackConfig(t, filepath.Join(t.TempDir(), "data"))
	settings["disk.reserve"], settings["disk.warn"] = "16MB", "32MB"
	maps.Copy(settings, changes)
	s := openServer(t, settings)
	t.Cleanup(func() { _ = errors.Join(s.abandon(), s.close()) })
	if _, err := s.backups.schedule.BackUp(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestBackupsOnOneDiskAreAProblemAfterAWeek(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	s := openBackedUpServer(t, nil)
	want := func(listed bool, age time.Duration, when string) {
		t.Helper()
		if err := os.Chtimes(s.data.KeyFile("ca.pem"), time.Time{}, time.Now().Add(-age)); err != nil {
			t.Fatal(err)
		}
		if list := s.backups.problems(); (len(list) == 1 && list[0].Kind == "backup_local") != listed {
			t.Errorf("%s: %v", when, list)
		}
	}
	restartWith := func(every time.Duration, to ...schedule.Target) {
		s.backups.schedule = schedule.New(schedule.Config{Settings: schedule.Settings{Every: every, To: to},
			Default: s.cfg.Data + ".backups", Data: s.cfg.Data, Now: time.Now, Log: s.log})
		s.cfg.Backup.Every = every
	}
	want(false, 6*day, "a new site")
	want(true, 8*day, "after a week")
	restartWith(day)
	want(true, 8*day, "after a restart")
	restartWith(0)
	want(false, 8*day, "with backups by hand")
	restartWith(day, schedule.TargetAt(s.cfg.Data+".backups"), schedule.TargetAt("https://127.0.0.1/never-called"))
	want(false, 8*day, "with a bucket too")
}

func TestARehearsalOnASpareMachineServesTheSiteOfItsBackup(t *testing.T) {
	t.Parallel()
	original := openBackedUpServer(t, flatConfig{"site.number": "42", "site.realm": "songyang"})
	spare := loopbackConfig(t, filepath.Join(t.TempDir(), "data"))
	spare["disk.reserve"], spare["disk.warn"] = "16MB", "32MB"
	args := []string{"restore", "-config", spare.file(t), "-from", original.cfg.Data + ".backups", "-rehearse"}
	if err := new(Program).run(t.Context(), args, io.Discard, io.Discard); err != nil {
		t.Fatal(err)
	}
	s := openServer(t, spare)
	defer closeUnstarted(t, s)
	if s.cfg.Site != original.cfg.Site || !s.rehearsal {
		t.Errorf("the copy serves %v, as a rehearsal: %t", s.cfg.Site, s.rehearsal)
	}
}
