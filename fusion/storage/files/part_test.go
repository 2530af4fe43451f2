package files

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func receive(t *testing.T, s *Store, name string, data []byte) *Part {
	t.Helper()
	p, err := s.Receive(name, int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Write(data[p.Offset():]); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestAContentFromAnotherNodeGoesOnWhereItStopped(t *testing.T) {
	now := time.Unix(1e9, 0)
	dir := t.TempDir()
	s := open(t, dir, &now)
	data := bytes.Repeat([]byte("0123456789"), 700_000) // enough for several syncs
	name := promise(data).Hash
	p, err := s.Receive(name, int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Write(data[:3_000_000]); err != nil {
		t.Fatal(err)
	}
	_, err = s.Receive(name, int64(len(data)))
	wantReason(t, err, "file_busy")
	wantReason(t, p.Commit(), "too_short")
	if err := p.Close(); err != nil {
		t.Fatal(err)
	}
	if _, stored := s.Has(name); stored {
		t.Error("an incomplete content counts as stored")
	}
	s = open(t, dir, &now) // the process died
	p = receive(t, s, name, data)
	if err := p.Commit(); err != nil {
		t.Fatal(err)
	}
	if err := p.Close(); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(content(t, s, name), data) {
		t.Error("the stored content differs")
	}
	_, err = s.Receive(name, int64(len(data)))
	wantReason(t, err, "file_here")
}

func TestAContentThatIsNotWhatItsNameSaysIsThrownAway(t *testing.T) {
	now := time.Unix(1e9, 0)
	dir := t.TempDir()
	s := open(t, dir, &now)
	data := []byte("what was asked for")
	name := promise(data).Hash
	part := filepath.Join(dir, partDir, name[len(Prefix):])
	for _, garbage := range []string{"what was asked FOR", "a power cut left more than the whole has", "what"} {
		if err := os.WriteFile(part, []byte(garbage), 0o600); err != nil {
			t.Fatal(err)
		}
		p := receive(t, s, name, data)
		err := p.Commit()
		if _, stored := s.Has(name); stored != (err == nil) {
			t.Fatalf("%q: stored %t, %v", garbage, stored, err)
		}
		if err := p.Close(); err != nil {
			t.Fatal(err)
		}
		if err != nil { // it begins again, and succeeds
			wantReason(t, err, "hash_mismatch")
			p = receive(t, s, name, data)
			if err := p.Commit(); err != nil {
				t.Fatal(err)
			}
			_ = p.Close()
		}
		if err := s.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	// Wrong sizes and names are refused.
	p, err := s.Receive(name, 4)
	if err != nil {
		t.Fatal(err)
	}
	_, err = p.Write([]byte("too much"))
	wantReason(t, err, "too_long")
	_ = p.Close()
	_, err = s.Receive("sha256:../../etc/passwd", 4)
	wantReason(t, err, "bad_hash")
	_, err = s.Receive(name, MaxPart+1)
	wantReason(t, err, "bad_size")
}

func TestAFullDiskTakesNoContentsAndOldPartsAreSweptAway(t *testing.T) {
	now := time.Now()
	dir := t.TempDir()
	s := open(t, dir, &now)
	free := int64(5 << 20)
	s.cfg.Room = func(octets int64) error {
		if octets > free {
			return os.ErrInvalid
		}
		return nil
	}
	data := make([]byte, 6<<20)
	name := promise(data).Hash
	if _, err := s.Receive(name, int64(len(data))); err == nil {
		t.Error("Receive accepted a content for which there is no room")
	}
	free = 6 << 20
	p, err := s.Receive(name, int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	free = 0 // others fill the disk meanwhile
	if _, err := p.Write(data[:partSyncEvery]); err == nil {
		t.Error("Write succeeded on a full disk")
	}
	now = now.Add(49 * time.Hour) // past the default of StaleAfter
	if n := s.Sweep(); n != 0 {
		t.Error("Sweep removed a part that is still open")
	}
	_ = p.Close()
	if n := s.Sweep(); n != 1 {
		t.Errorf("%d old parts", n)
	}
}

func TestATouchedContentIsNotPruned(t *testing.T) {
	now := time.Now()
	s := open(t, t.TempDir(), &now)
	name, err := s.Put([]byte("its message is on its way"))
	if err != nil {
		t.Fatal(err)
	}
	now = now.Add(50 * time.Hour)
	if size, ok := s.Touch(name); !ok || size != 25 {
		t.Fatal(size, ok)
	}
	unreferenced := func(string) (bool, error) { return false, nil }
	if n, _, err := s.Prune(t.Context(), unreferenced); err != nil || n != 0 {
		t.Error(n, err)
	}
	now = now.Add(50 * time.Hour)
	if n, _, err := s.Prune(t.Context(), unreferenced); err != nil || n != 1 {
		t.Error(n, err)
	}
	if _, ok := s.Touch(name); ok {
		t.Error("Touch succeeded for a pruned content")
	}
}

// A slow disk delays only those who wait for it: everybody else begins and continues uploads meanwhile.
func TestASlowDiskHoldsUpNobodyElse(t *testing.T) {
	now := time.Unix(1e9, 0)
	dir := t.TempDir()
	old := open(t, dir, &now)
	left, err := old.Put([]byte("from an earlier run"))
	if err != nil {
		t.Fatal(err)
	}
	begun := promise([]byte("an upload that goes on"))
	if _, err := old.Begin(fusion.ID{1}, "zhang", begun); err != nil {
		t.Fatal(err)
	}
	for what, slow := range map[string]func(*Store) error{
		"a content from another node": func(s *Store) error { _, err := s.Receive(left, 1); return err },
		"a new upload":                func(s *Store) error { _, err := s.Begin(fusion.ID{2}, "li", promise([]byte("new"))); return err },
	} {
		s := open(t, dir, &now)
		syncStarted, unblockSync := make(chan bool, 100), make(chan bool)
		s.sync = func(f syncer) error {
			syncStarted <- true
			<-unblockSync
			return f.Sync()
		}
		done := make(chan error, 1)
		go func() { done <- slow(s) }()
		<-syncStarted
		other := make(chan error, 1)
		go func() { _, err := s.State(fusion.ID{1}, "zhang"); other <- err }()
		select {
		case err := <-other:
			if err != nil {
				t.Errorf("%s: %v", what, err)
			}
		case <-time.After(5 * time.Second):
			t.Errorf("State blocks while the disk syncs %s", what)
		}
		close(unblockSync)
		if err := <-done; err != nil {
			wantReason(t, err, "file_here")
		}
	}
}
