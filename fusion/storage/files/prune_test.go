package files_test

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/storage/files"
)

func TestPruningRemovesWhatNobodyNamesAndNothingElse(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	s, err := files.Open(files.Config{Dir: dir, Now: func() time.Time { return now }, Rand: rand.Reader})
	if err != nil {
		t.Fatal(err)
	}
	put := func(text string) string {
		name, err := s.Put([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return name
	}
	old, needed, linked := put("nobody names it"), put("a message names it"), put("it is being indexed")
	const hashStart = len(files.Prefix) // a content's directory is named by the first two digits of its hash
	linkedPath := filepath.Join(dir, "content", linked[hashStart:hashStart+2], linked[hashStart:])
	if err := os.Link(linkedPath, filepath.Join(dir, "keep")); err != nil {
		t.Fatal(err)
	}
	now = now.Add(49 * time.Hour) // past the default of StaleAfter
	if err := os.Chtimes(linkedPath, now.Add(-49*time.Hour), now.Add(-49*time.Hour)); err != nil {
		t.Fatal(err)
	}
	fresh := put("its message may still come")
	if err := os.Chtimes(filepath.Join(dir, "content", fresh[hashStart:hashStart+2], fresh[hashStart:]),
		now, now); err != nil {
		t.Fatal(err)
	}
	referenced := func(name string) (bool, error) { return name == needed, nil }
	n, freed, err := s.Prune(t.Context(), referenced)
	if err != nil || n != 1 || freed != int64(len("nobody names it")) {
		t.Errorf("removed %d (%d octets), %v", n, freed, err)
	}
	for name, want := range map[string]bool{old: false, needed: true, linked: true, fresh: true} {
		if _, ok := s.Has(name); ok != want {
			t.Errorf("%s is there: %t", name, ok)
		}
	}
	// If the references can't be looked up, nothing is removed.
	if _, _, err := s.Prune(t.Context(), func(string) (bool, error) { return false, errors.New("the record cannot be read") }); err == nil {
		t.Error("Prune didn't return the lookup's error")
	}
	if _, ok := s.Has(needed); !ok {
		t.Error("Prune removed a content although the lookup failed")
	}
}
