package store_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/store"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
)

// savedState returns a state of a few hundred keys that all have the same value, and one more key named after
// that value.
func savedState(t *testing.T, value string) []byte {
	t.Helper()
	s := open(t, store.Options{})
	fillWith(t, s, value)
	var out bytes.Buffer
	r := s.Snapshot()
	defer r.Close()
	if err := r.Save(&out); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func fillWith(t *testing.T, s *store.Store, value string) {
	t.Helper()
	err := s.Update(func(tx *store.Tx) error {
		for i := range 300 {
			if err := tx.Set(fmt.Appendf(nil, "key %03d", i), []byte(value)); err != nil {
				return err
			}
		}
		return tx.Set([]byte("only "+value), []byte(value))
	})
	if err != nil {
		t.Fatal(err)
	}
}

// stateValue returns the value of a state made by savedState. It fails if the state is incomplete.
func stateValue(t *testing.T, view func(func(*store.Tx) error) error) string {
	t.Helper()
	count := make(map[string]int)
	err := view(func(tx *store.Tx) error {
		return tx.Scan([]byte{}, nil, false, func(_, v []byte) (bool, error) { count[string(v)]++; return true, nil })
	})
	if err != nil || len(count) != 1 {
		t.Fatalf("the state is empty or mixed: %v, %v", count, err)
	}
	for value, n := range count {
		if n != 301 {
			t.Fatalf("%d of 301 records", n)
		}
		return value
	}
	return ""
}

// The test reads the store at each step of a Load, and opens what a kill at that step would leave on the
// disk.
func TestInterruptedLoadLeavesACompleteState(t *testing.T) {
	for _, key := range [][]byte{nil, bytes.Repeat([]byte{3}, 32)} {
		root := t.TempDir()
		dir := filepath.Join(root, "live", "state")
		var steps []string
		var s *store.Store
		step := func(name string) {
			steps = append(steps, name)
			stateValue(t, s.View)
			if err := powercut.Copy(filepath.Dir(dir), filepath.Join(root, name)); err != nil {
				t.Fatal(err)
			}
		}
		s = open(t, store.Options{Dir: dir, Key: key, Step: step})
		fillWith(t, s, "old")
		if err := s.Load(bytes.NewReader(savedState(t, "new"))); err != nil {
			t.Fatal(err)
		}
		if got := stateValue(t, s.View); got != "new" {
			t.Fatalf("holds the %s state after a Load", got)
		}
		if want := []string{"filled", "written", "synced", "renamed", "replaced", "closed", "removed"}; !slices.Equal(steps, want) {
			t.Fatalf("steps %v", steps)
		}
		for i, name := range steps {
			o := store.Options{Dir: filepath.Join(root, name, "state"), Key: key}
			for range 2 { // the second start must cope with what the first one left
				again := open(t, o)
				if got := stateValue(t, again.View); (got == "new") != (i >= 3) { // new from the step "renamed" on
					t.Errorf("killed when %s: holds the %s state", name, got)
				}
				set(t, again, "later", stateValue(t, again.View)) // it must accept writes
				if err := errors.Join(again.Update(func(tx *store.Tx) error { return tx.Delete([]byte("later")) }), again.Close()); err != nil {
					t.Fatal(err)
				}
				checkNoLeftovers(t, filepath.Join(root, name))
			}
		}
	}
}

// checkNoLeftovers fails if a folder holds more than the database "state", where every release looks for it.
func checkNoLeftovers(t *testing.T, dir string) {
	t.Helper()
	left, err := os.ReadDir(dir)
	if err != nil || len(left) != 1 || left[0].Name() != "state" {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestReaderKeepsItsStateDuringLoads(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "state")
	s := open(t, store.Options{Dir: dir})
	fillWith(t, s, "old")
	reading := s.Snapshot()
	for _, value := range []string{"second", "third"} {
		if err := s.Load(bytes.NewReader(savedState(t, value))); err != nil {
			t.Fatal(err)
		}
		if a, b := stateValue(t, reading.View), stateValue(t, s.View); a != "old" || b != value {
			t.Fatalf("the old reader has the %s state, a new one the %s state", a, b)
		}
	}
	if err := s.Close(); err != nil { // while the reader is still open
		t.Fatal(err)
	}
	again := open(t, store.Options{Dir: dir})
	if got := stateValue(t, again.View); got != "third" {
		t.Fatalf("holds the %s state", got)
	}
	if got := stateValue(t, reading.View); got != "old" {
		t.Fatalf("the reader has the %s state", got)
	}
	reading.Close()
	reading.Close()
}

func TestLoadWithoutRoomChangesNothing(t *testing.T) {
	now, free := time.Unix(0, 0), uint64(1000)
	guard := store.NewGuard(100, func() (uint64, error) { return free, nil }, func() time.Time { now = now.Add(time.Second); return now })
	dir := filepath.Join(t.TempDir(), "state")
	s := open(t, store.Options{Dir: dir, Guard: guard})
	fillWith(t, s, "old")
	free = 99
	err := s.Load(bytes.NewReader(savedState(t, "new")))
	if !errors.Is(err, &fusion.Error{Fault: fusion.Full, Reason: "disk_reserve"}) || stateValue(t, s.View) != "old" {
		t.Fatalf("got %v", err)
	}
	checkNoLeftovers(t, filepath.Dir(dir))
	free = 1000
	if err := s.Load(bytes.NewReader(savedState(t, "new"))); err != nil || stateValue(t, s.View) != "new" {
		t.Fatal(err)
	}
}

func TestTruncatedLoadChangesNothing(t *testing.T) {
	s := open(t, store.Options{})
	fillWith(t, s, "old")
	if err := s.Load(strings.NewReader("guantong state sha256 1\n\x03abc")); err == nil || stateValue(t, s.View) != "old" {
		t.Fatalf("got %v", err)
	}
}

// Earlier releases loaded a state in place and marked the database while they did so.
func TestHalfLoadedStateOfAnEarlierReleaseIsDropped(t *testing.T) {
	o := store.Options{Dir: filepath.Join(t.TempDir(), "state"), Logger: slog.New(slog.DiscardHandler)}
	s := open(t, o)
	fillWith(t, s, "part")
	if err := errors.Join(s.Update(func(tx *store.Tx) error { return tx.SetMeta("loading", []byte{1}) }), s.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Open(o); !errors.Is(err, store.ErrDamaged) {
		t.Fatalf("got %v", err)
	}
	o.Reloads = true
	if s = open(t, o); get(t, s, "key 000") != "" {
		t.Fatal("the half-loaded state was kept")
	}
}
