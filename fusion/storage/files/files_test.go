package files

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

func open(t *testing.T, dir string, now *time.Time) *Store {
	t.Helper()
	vault, err := sealed.OpenVault(dir, keyOf(t), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(Config{Dir: dir, Now: func() time.Time { return *now }, Rand: rand.Reader, Vault: vault, MaxFile: 1 << 20, PerOwner: 1 << 20, Uploads: 4})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// keyOf returns the key for a test that runs within TestTheSameWhenSealed.
func keyOf(t *testing.T) []byte {
	if strings.HasPrefix(t.Name(), "TestTheSameWhenSealed/") {
		return bytes.Repeat([]byte{7}, 32)
	}
	return nil
}

func TestTheSameWhenSealed(t *testing.T) {
	for name, test := range map[string]func(*testing.T){
		"power cuts": TestAnUploadSurvivesAPowerCutAtEverySync, "syncs that fail": TestAContentIsNotHereBeforeItsPlaceIsSynced,
		"an earlier run": TestWhatAnEarlierRunLeftIsSyncedBeforeItIsHere, "broken off": TestWhatASenderBreaksOffGoesOn,
		"from another node": TestAContentFromAnotherNodeGoesOnWhereItStopped, "not what its name says": TestAContentThatIsNotWhatItsNameSaysIsThrownAway,
		"old parts": TestAFullDiskTakesNoContentsAndOldPartsAreSweptAway, "touched": TestATouchedContentIsNotPruned,
	} {
		t.Run(name, test)
	}
}

// A sealed store reveals neither a content nor its name nor who uploads it.
func TestASealedStoreTellsNothing(t *testing.T) {
	dir := t.TempDir()
	vault, err := sealed.OpenVault(dir, bytes.Repeat([]byte{7}, 32), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(Config{Dir: dir, Now: time.Now, Rand: rand.Reader, Vault: vault})
	if err != nil {
		t.Fatal(err)
	}
	secret := bytes.Repeat([]byte("撤离路线"), 20_000)
	name, err := s.Put(secret)
	if err != nil {
		t.Fatal(err)
	}
	p := promise(secret[1:])
	p.Name = "route.jpg"
	u, err := s.Begin(fusion.ID{1}, "zhangsan", p)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Append(t.Context(), u.ID, "zhangsan", 0, bytes.NewReader(secret[1:50_000])); err != nil {
		t.Fatal(err)
	}
	part, err := s.Receive(promise(secret[2:]).Hash, int64(len(secret)-2))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := part.Write(secret[2:50_000]); err != nil {
		t.Fatal(err)
	}
	files := 0
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		files++
		for _, word := range []string{"撤离", "zhangsan", "route", strings.TrimPrefix(name, Prefix), strings.TrimPrefix(p.Hash, Prefix)} {
			if bytes.Contains(data, []byte(word)) || strings.Contains(path, word) {
				t.Errorf("%s reveals %q", path, word)
			}
		}
		return err
	})
	if err != nil || files < 6 {
		t.Errorf("%d files, %v", files, err)
	}
	var walked []string
	if err := s.Walk(func(n string, size int64, _ time.Time) bool {
		walked = append(walked, n)
		return size == int64(len(secret))
	}); err != nil || len(walked) != 1 || walked[0] != name {
		t.Errorf("walked over %v, %v", walked, err)
	}
}

func promise(data []byte) Promise {
	sum := sha256.Sum256(data)
	return Promise{Name: "x", Type: "image/jpeg", Size: int64(len(data)), Hash: Prefix + hex.EncodeToString(sum[:])}
}

func wantReason(t *testing.T, err error, reason string) {
	t.Helper()
	if err == nil || fusion.ReasonOf(err) != reason {
		t.Errorf("got %v, want %s", err, reason)
	}
}

func content(t *testing.T, s *Store, name string) []byte {
	t.Helper()
	f, err := s.OpenFile(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	data, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// The power may fail at every sync. What was confirmed before is there afterwards, and the upload can be
// finished.
func TestAnUploadSurvivesAPowerCutAtEverySync(t *testing.T) {
	data := bytes.Repeat([]byte("0123456789"), 3000)
	p := promise(data)
	for cut := 1; cut <= 18; cut++ {
		now := time.Unix(1e9, 0)
		dir := t.TempDir()
		s := open(t, dir, &now)
		syncs, errPowerCut := 0, errors.New("power cut")
		s.sync = func(f syncer) error {
			if syncs++; syncs >= cut {
				return errPowerCut
			}
			return f.Sync()
		}
		confirmed, done := int64(-1), false // not even Begin has succeeded yet
		id := fusion.ID{byte(cut)}
		if u, err := s.Begin(id, "zhang", p); err == nil {
			confirmed = u.Offset
			for !u.Done && err == nil {
				if u, err = s.Append(t.Context(), id, "zhang", u.Offset, bytes.NewReader(data[u.Offset:min(u.Offset+10_000, int64(len(data)))])); err == nil {
					confirmed, done = u.Offset, u.Done
				}
			}
		}
		part := s.uploadPath(id, ".part")
		// Unsynced data may be anything.
		if f, err := os.OpenFile(part, os.O_APPEND|os.O_WRONLY, 0); err == nil && !done {
			_, _ = f.Write([]byte("garbage"))
			_ = f.Close()
		}
		reopened := open(t, dir, &now)
		u, err := reopened.Begin(id, "zhang", p)
		if err != nil || u.Offset < confirmed || u.Done != (u.Offset == u.Size) || done && !u.Done {
			t.Fatalf("cut at sync %d: confirmed %d octets (done: %v), found %+v, %v", cut, confirmed, done, u, err)
		}
		for !u.Done {
			if u, err = reopened.Append(t.Context(), u.ID, "zhang", u.Offset, bytes.NewReader(data[u.Offset:])); err != nil {
				t.Fatalf("cut at sync %d: %v", cut, err)
			}
		}
		if !bytes.Equal(content(t, reopened, p.Hash), data) {
			t.Fatalf("cut at sync %d: the stored content differs", cut)
		}
		left, err := os.ReadDir(filepath.Join(dir, uploadDir))
		if err != nil || len(left) != 0 {
			t.Errorf("cut at sync %d: left behind %v, %v", cut, left, err)
		}
	}
}

// If the disk fails at a sync and the program goes on, nobody is told that a content is stored until its
// directory was synced, however often they ask.
func TestAContentIsNotHereBeforeItsPlaceIsSynced(t *testing.T) {
	data := bytes.Repeat([]byte("0123456789"), 300)
	p := promise(data)
	for firstFailure := 1; firstFailure <= 10; firstFailure++ {
		now := time.Unix(1e9, 0)
		s := open(t, t.TempDir(), &now)
		syncs, failing := 0, true
		var clean map[string]bool // directories of contents that were synced since their last change
		s.sync = func(f syncer) error {
			if syncs++; failing && syncs >= firstFailure {
				return errors.New("input/output error")
			}
			if clean == nil {
				clean = make(map[string]bool)
			}
			clean[f.Name()] = true
			return f.Sync()
		}
		path, err := s.contentPath(p.Hash)
		if err != nil {
			t.Fatal(err)
		}
		durable := func() bool { return clean[filepath.Dir(path)] && clean[filepath.Dir(filepath.Dir(path))] }
		try := func() bool {
			u, err := s.Begin(fusion.ID{1}, "zhang", p)
			if err == nil && !u.Done {
				u, err = s.Append(t.Context(), u.ID, "zhang", u.Offset, bytes.NewReader(data[u.Offset:]))
			}
			return err == nil && u.Done
		}
		for range 3 {
			done := try()
			_, has := s.Has(p.Hash)
			_, touched := s.Touch(p.Hash)
			if (done || has || touched) && !durable() {
				t.Fatalf("syncs fail from %d on: done %v, has %v, touched %v", firstFailure, done, has, touched)
			}
		}
		failing = false
		if !try() || !durable() || !bytes.Equal(content(t, s, p.Hash), data) {
			t.Fatalf("syncs failed from %d on: not done when they worked again", firstFailure)
		}
	}
}

// A program that was killed between a rename and its sync leaves a name that the next power failure may
// remove.
func TestWhatAnEarlierRunLeftIsSyncedBeforeItIsHere(t *testing.T) {
	now := time.Unix(1e9, 0)
	dir := t.TempDir()
	name, err := open(t, dir, &now).Put([]byte("left"))
	if err != nil {
		t.Fatal(err)
	}
	s := open(t, dir, &now)
	works, synced := false, 0
	s.sync = func(f syncer) error {
		if !works {
			return errors.New("input/output error")
		}
		synced++
		return f.Sync()
	}
	if _, ok := s.Has(name); ok {
		t.Error("Has reports a content whose directory couldn't be synced")
	}
	works = true
	for range 3 {
		if _, ok := s.Has(name); !ok {
			t.Error("Has doesn't report the content although syncs work again")
		}
	}
	if synced != 2 {
		t.Errorf("%d directories were synced, want the content's and the one above, once", synced)
	}
}

func TestWhatASenderBreaksOffGoesOn(t *testing.T) {
	now := time.Unix(1e9, 0)
	s := open(t, t.TempDir(), &now)
	data := bytes.Repeat([]byte("x1"), 5000)
	u, err := s.Begin(fusion.ID{1}, "zhang", promise(data))
	if err != nil {
		t.Fatal(err)
	}
	broken := io.MultiReader(bytes.NewReader(data[:3000]), iotest.ErrReader(errors.New("reset")))
	u, err = s.Append(t.Context(), u.ID, "zhang", 0, broken)
	wantReason(t, err, "broken_off")
	if u.Offset != 3000 {
		t.Errorf("kept %d octets", u.Offset)
	}
	_, err = s.Append(t.Context(), u.ID, "zhang", 0, bytes.NewReader(data))
	wantReason(t, err, "wrong_offset")
	if u, err = s.Append(t.Context(), u.ID, "zhang", 3000, bytes.NewReader(data[3000:])); err != nil || !u.Done {
		t.Fatalf("%+v, %v", u, err)
	}
	if u, err = s.Begin(fusion.ID{2}, "li", promise(data)); err != nil || !u.Done {
		t.Errorf("the same content again: %+v, %v", u, err)
	}
}

func TestQuotasAndStaleUploads(t *testing.T) {
	now := time.Unix(1e9, 0)
	s := open(t, t.TempDir(), &now)
	for i := range 4 {
		if _, err := s.Begin(fusion.ID{1, byte(i)}, "zhang", promise([]byte{byte(i), 1})); err != nil {
			t.Fatal(err)
		}
	}
	_, err := s.Begin(fusion.ID{9}, "zhang", promise([]byte("more")))
	wantReason(t, err, "upload_quota")
	if _, err := s.Begin(fusion.ID{9}, "li", promise([]byte("more"))); err != nil {
		t.Errorf("another user: %v", err)
	}
	for _, p := range []Promise{{Name: "x", Size: 0, Hash: promise(nil).Hash}, {Name: "x", Size: 2 << 20, Hash: promise(nil).Hash}} {
		_, err = s.Begin(fusion.ID{10}, "wang", p)
		wantReason(t, err, "bad_size")
	}
	_, err = s.Begin(fusion.ID{10}, "wang", Promise{Name: "x", Size: 1, Hash: "sha256:../../etc/passwd"})
	wantReason(t, err, "bad_hash")
	now = now.Add(49 * time.Hour) // past the default of StaleAfter
	if n := s.Sweep(); n != 5 {
		t.Errorf("%d stale uploads", n)
	}
	s.cfg.Room = func(int64) error { return fusion.E(fusion.Full, "disk_reserve", "") }
	_, err = s.Begin(fusion.ID{11}, "zhang", promise([]byte("full")))
	wantReason(t, err, "disk_reserve")
}
