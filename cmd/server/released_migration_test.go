package server

import (
	"errors"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	data03    = "testdata/releases/e2173af6/data.tar.gz"
	answers03 = "testdata/releases/e2173af6/expect.json"
)

// openAndKill kills the real program after a delay, unless it has opened the record by then. It is given another
// realm, so that it ends at that point, and nothing but the migration changes the data.
func (r *realSite) openAndKill(data string, delay time.Duration) (killed bool) {
	settings := loopbackConfig(r.T, data)
	settings["site.realm"] = "another"
	p, err := peer.StartProcess(r.T.Context(), r.T.TempDir(), nil, r.Binary, "serve", "-config", settings.file(r.T))
	noError(r.T, err)
	select {
	case <-time.After(delay):
		p.Kill()
		return true
	case <-p.Done():
	}
	if log := p.Log().String(); !strings.Contains(log, "(realm another)") {
		r.T.Fatalf("the program has not opened the record: %s", log)
	}
	return false
}

func TestAnEarlierReleasesDataSurvivesKillsWhileItIsMigrated(t *testing.T) {
	t.Parallel()
	r, data := newRealSite(t), unpack(t, data03)
	began := time.Now()
	if r.openAndKill(data, time.Minute) {
		t.Fatal("the data doesn't open")
	}
	step := time.Since(began) / 4
	for seed := range uint64(3) {
		random, kills := rand.New(rand.NewPCG(seed, 0)), 0
		data := unpack(t, data03)
		for delay := time.Millisecond; r.openAndKill(data, delay); delay += time.Duration(random.Float64() * float64(step)) {
			if kills++; delay > time.Minute {
				t.Fatalf("seed %d: the data no longer opens", seed)
			}
		}
		t.Logf("seed %d: %d kills", seed, kills)
		checkContains(t, data03, readExpected(t, answers03), answersOfRelease(t, data, answers03))
	}
}

// unmigrated puts a state as its release has left it into a backup.
type unmigrated struct {
	backup.Reading
	state   *store.Reading
	applied uint64
}

func (u unmigrated) Point() (index, term uint64) {
	_, term = u.Reading.Point()
	return u.applied, term
}

func (u unmigrated) Save(w io.Writer) error { return u.state.Save(w) }

// backUp03 returns the folder of a backup with the state of release 0.3. A server has migrated its own state before
// it makes a backup, so that one is replaced.
func backUp03(t *testing.T) string {
	old, err := store.Open(store.Options{Dir: filepath.Join(unpack(t, data03), "record", "state"),
		Logger: slog.New(slog.DiscardHandler)})
	noError(t, err)
	snapshot := old.Snapshot()
	s := openServer(t, loopbackConfig(t, unpack(t, data03)))
	defer func() { snapshot.Close(); noError(t, errors.Join(old.Close(), s.abandon(), s.close())) }()
	source, err := repair.BackupSource(t.Context(), s.data, func(hash string) (io.ReadCloser, error) {
		return s.storage.library().Open(t.Context(), hash)
	})
	noError(t, err)
	var applied uint64
	noError(t, snapshot.View(func(tx *store.Tx) (err error) {
		if applied, err = tx.MetaUint("applied"); err == nil {
			source.About.Cluster, err = rulebook.Current.View(tx).ClusterVersion()
		}
		return err
	}))
	if source.About.Cluster >= state.PreviousVersion {
		t.Fatalf("the state is at cluster version %d already", source.About.Cluster)
	}
	migrated := source.Reading
	source.Reading = func() (backup.Reading, error) {
		r, err := migrated()
		return unmigrated{r, snapshot, applied}, err
	}
	opt := backup.Options{Dir: t.TempDir(), Random: rand.NewChaCha8([32]byte{}), Room: func(int64) error { return nil }}
	_, err = backup.Write(t.Context(), opt, source)
	noError(t, err)
	return opt.Dir
}

func TestABackupOfAnEarlierReleaseIsMigratedWhenItIsRestored(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	restore := []string{"restore", "-config", loopbackConfig(t, data).file(t), "-from", backUp03(t)}
	noError(t, new(Program).run(t.Context(), restore, io.Discard, io.Discard))

	// A backup has no base maps, and a restore gives each draft of a report a new ID.
	const draft = "0e68e9e41ed527e5836112ebb5e5910f"
	s := openServer(t, loopbackConfig(t, data))
	defer func() { noError(t, errors.Join(s.abandon(), s.close())) }()
	s.stopClockAtLastMessage(t)
	want := readExpected(t, answers03)
	maps.DeleteFunc(want, func(path string, _ any) bool {
		return strings.HasPrefix(path, "/maps/") || path == "/reports/"+draft || path == "/report-chains"
	})
	checkContains(t, data03, want, collectAnswers(t, s, want))
	if migrated, err := state.Look(s.node, (*state.View).Migrated); !migrated || s.data.SiteVersion() != state.PreviousVersion {
		t.Errorf("cluster version %d, migrated: %t, %v", s.data.SiteVersion(), migrated, err)
	}
}
