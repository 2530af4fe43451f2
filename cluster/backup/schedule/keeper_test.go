package schedule

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
)

const day = 24 * time.Hour

type smallRecord struct{}

func (smallRecord) Point() (uint64, uint64)            { return 1, 1 }
func (smallRecord) Save(w io.Writer) error             { _, err := io.WriteString(w, "state"); return err }
func (smallRecord) SaveOutbox(io.Writer) (bool, error) { return false, nil }
func (smallRecord) EachFile(func(string) error) error  { return nil }
func (smallRecord) Close()                             {}

type rig struct {
	*Keeper
	t       *testing.T
	now     time.Time
	stuckAt time.Time // the last change of a node that is behind
}

func newRig(t *testing.T, to ...Target) *rig {
	r := &rig{t: t, now: time.Unix(1_800_000_000, 0)}
	source := func(context.Context) (backup.Source, error) {
		return backup.Source{About: backup.About{At: cmp.Or(r.stuckAt, r.now).UnixMilli(), Behind: !r.stuckAt.IsZero()},
			Reading: func() (backup.Reading, error) { return smallRecord{}, nil },
			Extra:   func() ([]string, error) { return nil, nil }}, nil
	}
	r.Keeper = New(Config{Settings: Settings{To: to, Every: day, Keep: 2}, Default: t.TempDir(), Data: t.TempDir(),
		Site: 1, Node: "node-1", Log: slog.New(slog.DiscardHandler),
		Source: source, Key: func(bool) ([]byte, error) { return nil, nil },
		CaughtUp: func() bool { return r.stuckAt.IsZero() }, Now: func() time.Time { return r.now }})
	return r
}

// after lets time pass, and checks the number of the newest generation and the kinds of problems.
func (r *rig) after(d time.Duration, generation int, problems string) {
	r.t.Helper()
	r.now = r.now.Add(d)
	r.followSite()
	err := r.backUpIfDue(r.t.Context(), r.targets[0])
	var kinds []string
	for _, p := range r.Problems() {
		kinds = append(kinds, p.Kind)
	}
	newest := 0
	if found, _ := r.targets[0].Find(r.t.Context()); len(found) > 0 {
		newest = found[0].List[0].Number
	}
	if newest != generation || strings.Join(kinds, " ") != problems {
		r.t.Fatalf("generation %d, problems %v: %v", newest, kinds, err)
	}
}

func TestBackupsKeepTheirRhythmAcrossRestartsAndWrongClocks(t *testing.T) {
	r := newRig(t)
	r.after(time.Minute, 0, "")
	r.after(time.Hour, 1, "")
	r.Keeper = New(r.cfg)
	r.after(23*time.Hour, 1, "")
	r.after(time.Hour, 2, "")
	r.after(365*day, 3, "")
	r.after(-365*day, 4, "")
	r.cfg.Release = "next"
	r.after(0, 5, "")
}

func TestABackupThatIsBehindCountsByItsLastChangeAndIsRepeated(t *testing.T) {
	r := newRig(t, Target{Dir: t.TempDir()})
	r.stuckAt = r.now.Add(-3 * day)
	r.after(0, 1, "")
	if got := r.Status().Targets[0].Reaches; !got.Equal(r.stuckAt) {
		t.Errorf("it reaches to %v, want %v", got, r.stuckAt)
	}
	r.after(repeatAfter, 1, "backup_old")
	r.stuckAt = time.Time{}
	r.after(0, 2, "")
	r.after(repeatAfter, 2, "")
}

func TestAStickThatIsGoneIsNoticedAndANewOneIsFilled(t *testing.T) {
	dir := t.TempDir()
	r := newRig(t, Target{Dir: dir})
	r.after(0, 1, "")
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	r.after(time.Second, 0, "backup_failed")
	r.after(2*day, 0, "backup_failed")
	r.after(time.Minute, 0, "backup_failed backup_old")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	r.after(time.Minute, 1, "")
}

func TestNothingIsWrittenWhereADiskShouldBeMounted(t *testing.T) {
	newRig(t, Target{Dir: t.TempDir(), Mounted: true}).after(0, 0, "backup_failed")
	for _, c := range []struct {
		path, mount, last string
		unmounted         bool
	}{
		{"/mnt/stick/a", "/", "", true}, {"/mnt/stick/a", "/mnt/stick", "", false}, {"/run/media/a", "/run", "", true},
		{"/srv/a", "/", "", false}, {"/srv/a", "/", "/srv/a", true}, {"/srv/a", "/srv/a", "/", false},
	} {
		if (place{path: c.path, mount: c.mount}).unmounted(c.last) != c.unmounted {
			t.Errorf("%+v", c)
		}
	}
}

func TestABackupLeavesTheReserveOfTheDataDisk(t *testing.T) {
	r := newRig(t)
	r.cfg.Spare = 1 << 60
	r.after(time.Hour, 0, "backup_failed")
	if left, _ := filepath.Glob(r.cfg.Default + "/*/*"); len(left) > 0 || r.Status().Targets[0].ErrorZh != "磁盘空间不足" {
		t.Error(left, r.Status())
	}
}

func TestWithoutAScheduleAWeekWithoutABackupIsAProblem(t *testing.T) {
	r := newRig(t)
	r.cfg.Every = 0
	r.after(6*day, 0, "")
	r.after(day, 0, "")
	r.after(time.Minute, 0, "backup_old")
	r.NoteManual(r.now)
	r.after(0, 0, "")
}

func TestNoBackupLeavesTheDiskWithoutAKey(t *testing.T) {
	r := newRig(t, TargetAt("https://127.0.0.1/b"))
	_, _, bucket := r.prepare(r.targets[0], "")
	_, stream := r.KeyForManual("")
	if _, local := r.KeyForManual(t.TempDir()); bucket != ErrNeedsKey || stream != ErrNeedsKey || local != nil {
		t.Errorf("a bucket: %v; a stream: %v; the data's disk: %v", bucket, stream, local)
	}
}

func TestBackupsStayOnTheDataDiskUntilThereIsAKey(t *testing.T) {
	r := newRig(t, Target{Dir: t.TempDir()})
	wantInterim := func(generations int) {
		t.Helper()
		list, err := r.series(backup.Directory(filepath.Join(r.cfg.Data, interimDir))).Generations(t.Context())
		if len(list) != generations || err != nil {
			t.Fatalf("%d generations on the data's disk, want %d: %v", len(list), generations, err)
		}
	}
	r.after(0, 1, "")
	r.cfg.Key = func(bool) ([]byte, error) { return nil, ErrNeedsKey } // as for a target on another disk
	r.after(day, 1, "backup_failed")
	r.after(time.Hour, 1, "backup_failed")
	wantInterim(1)
	r.after(day, 1, "backup_failed")
	wantInterim(2)

	r.cfg.Key = func(bool) ([]byte, error) { return make([]byte, 32), nil }
	r.after(time.Minute, 2, "")
	wantInterim(0)
}

func TestTargetsAreChecked(t *testing.T) {
	for to, good := range map[string]bool{
		`/a, {dir: /b, mounted: true}, {url: "https://127.0.0.1/b", key_id: k, secret_file: f}`: true,

		`/a, /a/`: false, `{dir: /a, mountd: true}`: false, `""`: false, `"s3://b"`: false,
		`"https://127.0.0.1/b"`: false, `{url: "https://k:s@127.0.0.1/b", key_id: k, secret_file: f}`: false,
	} {
		s := Settings{Keep: 1}
		err := yamlfile.Decode([]byte("to: ["+to+"]"), &s)
		if err = errors.Join(err, s.Check()); (err == nil) != good {
			t.Errorf("%s: %v", to, err)
		}
	}
}

func TestOnlyAVitalDiskKeepsItsReserveFromABackup(t *testing.T) {
	const moreThanAnyDisk = 1 << 60
	r, dir := newRig(t), t.TempDir()
	if err := r.roomAt(dir, place{mount: "/media/stick"}, moreThanAnyDisk)(1); err != nil {
		t.Errorf("a stick: %v", err)
	}
	if r.roomAt(dir, place{mount: "/"}, moreThanAnyDisk)(1) == nil {
		t.Error("the system's disk loses its reserve")
	}
}

func TestAFailedInterimBackupIsShownAndTriedAgainSoon(t *testing.T) {
	r := newRig(t, Target{Dir: t.TempDir()})
	r.after(0, 1, "")
	source := r.cfg.Source
	r.cfg.Key = func(bool) ([]byte, error) { return nil, ErrNeedsKey }
	r.cfg.Source = func(context.Context) (backup.Source, error) { return backup.Source{}, errors.New("no snapshot") }
	r.after(day, 1, "backup_failed")
	if s := r.statusOf(r.targets[0]); s.Cause == noKey || !strings.Contains(s.Error, "no snapshot") {
		t.Errorf("without any backup: %+v", s)
	}
	r.cfg.Source = source
	r.after(time.Minute, 1, "backup_failed")
	list, err := r.series(backup.Directory(filepath.Join(r.cfg.Data, interimDir))).Generations(t.Context())
	if s := r.statusOf(r.targets[0]); len(list) != 1 || err != nil || s.Cause != noKey {
		t.Errorf("%d interim generations, %v: %+v", len(list), err, s)
	}
}
