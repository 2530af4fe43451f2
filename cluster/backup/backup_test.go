package backup_test

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/fusion"
)

// fakeSite is both source and target of a backup, in memory.
type fakeSite struct {
	state, outbox string
	files         map[string]string // by hash
	lost          string            // a hash that the state names, but the node doesn't have
	dir           string
	filesOpened   int
	failAfter     int               // number of files; 0: never fail
	restored      map[string]string // content by hash or name
}

var errPowerCut = errors.New("the power went")

func hashOf(s string) string {
	sum := sha256.Sum256([]byte(s))
	return "sha256:" + hex.EncodeToString(sum[:])
}

func newFakeSite(t *testing.T, files int) *fakeSite {
	r := &fakeSite{state: "all that was decided", outbox: "held", files: map[string]string{}, dir: t.TempDir(), restored: map[string]string{}}
	for i := range files {
		text := strings.Repeat(fmt.Sprint("recording ", i, " "), 10_000)
		r.files[hashOf(text)] = text
	}
	if err := errors.Join(os.Mkdir(filepath.Join(r.dir, "keys"), 0o700), os.WriteFile(filepath.Join(r.dir, "keys", "ca.pem"), []byte("CA"), 0o600)); err != nil {
		t.Fatal(err)
	}
	return r
}

func (r *fakeSite) Point() (uint64, uint64) { return 42, 3 }
func (r *fakeSite) Close()                  {}
func (r *fakeSite) Save(w io.Writer) error  { _, err := io.WriteString(w, r.state); return err }
func (r *fakeSite) SaveOutbox(w io.Writer) (bool, error) {
	_, err := io.WriteString(w, r.outbox)
	return r.outbox != "", err
}
func (r *fakeSite) EachFile(visit func(string) error) error {
	names := slices.Sorted(maps.Keys(r.files))
	if r.lost != "" {
		names = append(names, r.lost)
	}
	for _, n := range names {
		if err := visit(n); err != nil {
			return err
		}
	}
	return nil
}

func (r *fakeSite) source() backup.Source {
	return backup.Source{
		About:   backup.About{Site: 1, SiteName: "县指挥中心", Node: "node-1"},
		Reading: func() (backup.Reading, error) { return r, nil },
		Extra:   func() ([]string, error) { return []string{"keys/ca.pem", "keys/gone"}, nil },
		Open:    func(name string) (io.ReadCloser, error) { return os.Open(filepath.Join(r.dir, name)) },
		File: func(hash string) (io.ReadCloser, error) {
			if r.filesOpened++; r.failAfter != 0 && r.filesOpened > r.failAfter {
				return nil, errPowerCut
			}
			text, ok := r.files[hash]
			if !ok {
				return nil, fusion.E(fusion.NotFound, "file_unknown", "not here")
			}
			return io.NopCloser(strings.NewReader(text)), nil
		},
	}
}

func (r *fakeSite) HasFile(hash string) bool { return r.restored[hash] != "" }
func (r *fakeSite) File(hash string, in io.Reader) error {
	if r.filesOpened++; r.failAfter != 0 && r.filesOpened > r.failAfter {
		return errPowerCut
	}
	return r.restore(hash, in)
}
func (r *fakeSite) Extra(name string, in io.Reader) error { return r.restore(name, in) }
func (r *fakeSite) restore(name string, in io.Reader) error {
	b, err := io.ReadAll(in)
	if err == nil {
		r.restored[name] = string(b)
	}
	return err
}
func (r *fakeSite) State(_ backup.About, open func() (io.ReadCloser, error)) error {
	in, err := open()
	if err != nil {
		return err
	}
	return errors.Join(r.restore("state", in), in.Close())
}
func (r *fakeSite) Outbox(open func() (io.ReadCloser, error)) error {
	in, err := open()
	if err != nil {
		return err
	}
	return errors.Join(r.restore("outbox", in), in.Close())
}

func options(dir string, key []byte) backup.Options {
	return backup.Options{Dir: dir, Key: key, Random: rand.Reader, Room: func(int64) error { return nil }}
}

var key = bytes.Repeat([]byte{9}, 32)

func TestAStreamHoldsAWholeBackup(t *testing.T) {
	for _, key := range [][]byte{nil, key} {
		r := newFakeSite(t, 5)
		r.state = r.files[slices.Sorted(maps.Keys(r.files))[0]] // two entries with the same content
		var stream bytes.Buffer
		opt := options(filepath.Join(t.TempDir(), "under way"), key)
		opt.Stream = &stream
		wrote, err := backup.Write(t.Context(), opt, r.source())
		if err != nil {
			t.Fatal(err)
		}
		whole := bytes.Clone(stream.Bytes())
		dir := filepath.Join(t.TempDir(), "b")
		if err := backup.Unpack(&stream, options(dir, key)); err != nil {
			t.Fatal(err)
		}
		to := &fakeSite{restored: map[string]string{}}
		res, err := backup.Read(t.Context(), options(dir, key), to)
		if err != nil || res.Files != 5 || !reflect.DeepEqual(res.About, wrote.About) || to.restored["state"] != r.state || to.restored["keys/ca.pem"] != "CA" {
			t.Errorf("%+v %v", res, err)
		}
		for _, cut := range []int{0, 100, len(whole) / 2, len(whole) - 3000} {
			dir := filepath.Join(t.TempDir(), "cut")
			if err := backup.Unpack(bytes.NewReader(whole[:cut]), options(dir, key)); !errors.Is(err, backup.ErrDamaged) {
				t.Errorf("cut after %d of %d octets: %v", cut, len(whole), err)
			}
		}
		whole[len(whole)/2] ^= 1
		dir = filepath.Join(t.TempDir(), "altered")
		if err := backup.Unpack(bytes.NewReader(whole), options(dir, key)); err == nil {
			if _, err := backup.Check(t.Context(), options(dir, key)); !errors.Is(err, backup.ErrDamaged) {
				t.Errorf("altered: %v", err)
			}
		}
	}
}

// The names in a stream become paths, so they must not lead out of the directory.
func FuzzUnpack(f *testing.F) {
	for _, name := range []string{"../x", "/etc/passwd", "objects/../../x", "manifest"} {
		var b bytes.Buffer
		w := tar.NewWriter(&b)
		if err := errors.Join(w.WriteHeader(&tar.Header{Name: name, Size: 1, Mode: 0o600}), func() error { _, err := w.Write([]byte("x")); return err }(), w.Close()); err != nil {
			f.Fatal(err)
		}
		f.Add(b.Bytes())
	}
	f.Fuzz(func(t *testing.T, stream []byte) {
		dir := t.TempDir()
		_ = backup.Unpack(bytes.NewReader(stream), options(filepath.Join(dir, "b"), nil))
		if found, err := os.ReadDir(dir); err != nil || len(found) > 1 {
			t.Errorf("%v %v", found, err)
		}
	})
}

func TestRestoreReturnsEverythingAndListsMissingFiles(t *testing.T) {
	for _, key := range [][]byte{nil, key} {
		r, dir := newFakeSite(t, 5), filepath.Join(t.TempDir(), "b")
		r.lost = hashOf("never came to this node")
		res, err := backup.Write(t.Context(), options(dir, key), r.source())
		if err != nil || res.Files != 5 || res.Missing != 1 || !slices.Equal(res.Lacks, []string{r.lost}) || res.About.Index != 42 {
			t.Fatalf("%+v %v", res, err)
		}
		if _, err := backup.Check(t.Context(), options(dir, key)); err != nil {
			t.Fatal(err)
		}
		to := &fakeSite{restored: map[string]string{}}
		res, err = backup.Read(t.Context(), options(dir, key), to)
		if err != nil || res.Missing != 1 || to.restored["state"] != r.state || to.restored["outbox"] != "held" || to.restored["keys/ca.pem"] != "CA" || len(to.restored) != 8 {
			t.Fatalf("%+v %v", res, err)
		}
		for h, text := range r.files {
			if to.restored[h] != text {
				t.Errorf("%s was restored with different content", h)
			}
		}
		if key != nil {
			checkNoPlaintext(t, dir, "recording 1", "decided", "指挥", strings.TrimPrefix(hashOf("CA"), "sha256:"))
		}
	}
}

func checkNoPlaintext(t *testing.T, dir string, texts ...string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		for _, text := range texts {
			if bytes.Contains(b, []byte(text)) || strings.Contains(path, text) {
				t.Errorf("%s reveals plaintext", path)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestInterruptedBackupContinuesAndKeepsTheOldOne(t *testing.T) {
	r, dir := newFakeSite(t, 6), t.TempDir()
	r.failAfter = 3
	if _, err := backup.Write(t.Context(), options(dir, nil), r.source()); !errors.Is(err, errPowerCut) {
		t.Fatal(err)
	}
	if _, err := backup.Open(options(dir, nil)); !errors.Is(err, backup.ErrNone) {
		t.Fatalf("Open of an unfinished backup: got %v, want ErrNone", err)
	}
	r.failAfter = 0
	if res, err := backup.Write(t.Context(), options(dir, nil), r.source()); err != nil || res.Reused != 3 {
		t.Fatalf("%+v %v", res, err)
	}
	// The next backup into the same directory copies what is new and fails halfway. The first one must still
	// be readable.
	old := maps.Clone(r.files)
	delete(r.files, slices.Sorted(maps.Keys(old))[0])
	r.files[hashOf("new")], r.state, r.filesOpened, r.failAfter = "new", "decided since", 0, 2
	if _, err := backup.Write(t.Context(), options(dir, nil), r.source()); !errors.Is(err, errPowerCut) {
		t.Fatal(err)
	}
	to := &fakeSite{restored: map[string]string{}}
	if _, err := backup.Read(t.Context(), options(dir, nil), to); err != nil || to.restored["state"] != "all that was decided" {
		t.Fatalf("%v", err)
	}
	r.failAfter = 0
	if res, err := backup.Write(t.Context(), options(dir, nil), r.source()); err != nil || res.Reused < 5 {
		t.Fatalf("%+v %v", res, err)
	}
	to = &fakeSite{restored: map[string]string{}}
	if _, err := backup.Read(t.Context(), options(dir, nil), to); err != nil || to.restored["state"] != "decided since" || to.restored[hashOf("new")] != "new" || len(to.restored) != 9 {
		t.Fatalf("%v %d", err, len(to.restored))
	}
	if n := objects(t, dir); len(n) != 9 {
		t.Errorf("%d objects, want 9: unreferenced ones must be removed", len(n))
	}
}

func objects(t *testing.T, dir string) (out []string) {
	t.Helper()
	out, err := filepath.Glob(filepath.Join(dir, "objects", "*", "*"))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestInterruptedRestoreContinues(t *testing.T) {
	r, dir := newFakeSite(t, 6), t.TempDir()
	if _, err := backup.Write(t.Context(), options(dir, nil), r.source()); err != nil {
		t.Fatal(err)
	}
	to := &fakeSite{restored: map[string]string{}, failAfter: 4}
	if _, err := backup.Read(t.Context(), options(dir, nil), to); !errors.Is(err, errPowerCut) || to.restored["state"] != "" {
		t.Fatalf("%v", err)
	}
	to.failAfter = 0
	if res, err := backup.Read(t.Context(), options(dir, nil), to); err != nil || res.Reused != 4 || to.restored["state"] == "" {
		t.Fatalf("%+v %v", res, err)
	}
	// A cancelled context stops a restore.
	cancelled, stop := context.WithCancel(t.Context())
	stop()
	if _, err := backup.Read(cancelled, options(dir, nil), &fakeSite{restored: map[string]string{}}); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// The test damages every object in every way.
func TestDamagedEntriesAreNamedAndNotRestored(t *testing.T) {
	for _, key := range [][]byte{nil, key} {
		r, dir := newFakeSite(t, 2), t.TempDir()
		if _, err := backup.Write(t.Context(), options(dir, key), r.source()); err != nil {
			t.Fatal(err)
		}
		for _, path := range append(objects(t, dir), filepath.Join(dir, "manifest")) {
			whole, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for what, bad := range map[string][]byte{
				"cut": whole[:len(whole)-2], "empty": {}, "altered": append(bytes.Clone(whole[:len(whole)-1]), whole[len(whole)-1]^1), "longer": append(bytes.Clone(whole), 'x'),
				"another's": []byte("something else"), "gone": nil,
			} {
				err := os.WriteFile(path, bad, 0o600)
				if bad == nil {
					err = errors.Join(err, os.Remove(path))
				}
				if err != nil {
					t.Fatal(err)
				}
				to := &fakeSite{restored: map[string]string{}}
				_, err = backup.Read(t.Context(), options(dir, key), to)
				// Read must fail. For a damaged object it must also return ErrDamaged, and restore no state.
				if err == nil || to.restored["state"] != "" && !strings.HasSuffix(path, "manifest") ||
					!errors.Is(err, backup.ErrDamaged) && !strings.HasSuffix(path, "manifest") {
					t.Errorf("%s, %s: %v", filepath.Base(path), what, err)
				}
				for name, text := range to.restored {
					if want, ok := r.files[name]; ok && want != text {
						t.Errorf("%s was restored from a damaged object (%s)", name, what)
					}
				}
				if err := os.WriteFile(path, whole, 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
		if _, err := backup.Check(t.Context(), options(dir, key)); err != nil {
			t.Error(err)
		}
	}
}

func TestForeignDirectoriesAndWrongKeysAreRefused(t *testing.T) {
	r, dir := newFakeSite(t, 1), t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "photo.jpg"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := backup.Write(t.Context(), options(dir, nil), r.source()); err == nil || !strings.Contains(err.Error(), "photo.jpg") {
		t.Error(err)
	}
	dir = t.TempDir()
	if _, err := backup.Write(t.Context(), options(dir, key), r.source()); err != nil {
		t.Fatal(err)
	}
	for _, other := range [][]byte{nil, bytes.Repeat([]byte{1}, 32)} {
		if _, err := backup.Write(t.Context(), options(dir, other), r.source()); err == nil {
			t.Error("a backup is continued under another key")
		}
		if _, err := backup.Read(t.Context(), options(dir, other), &fakeSite{restored: map[string]string{}}); err == nil {
			t.Error("a backup is read with another key")
		}
	}
	// A full disk is refused too.
	full := options(t.TempDir(), nil)
	full.Room = func(int64) error { return fusion.E(fusion.Full, "disk_reserve", "") }
	if _, err := backup.Write(t.Context(), full, r.source()); fusion.FaultOf(err) != fusion.Full {
		t.Error(err)
	}
}

func TestBackupNeedsItsOwnDirectoryOrDisk(t *testing.T) {
	dir, r := t.TempDir(), newFakeSite(t, 2)
	found := filepath.Join(dir, "lost+found")
	if err := os.Mkdir(found, 0o000); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := backup.Write(t.Context(), options(dir, nil), r.source()); err != nil {
			t.Error(err)
		}
	}
	if _, err := os.Stat(found); err != nil {
		t.Error(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "大坝.jpg"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := backup.Write(t.Context(), options(dir, nil), r.source()); err == nil || !strings.Contains(err.Error(), "大坝.jpg") {
		t.Error(err)
	}
}

func TestDamagedFileOfTheNodeIsNamedAndTheRestIsBackedUp(t *testing.T) {
	r := newFakeSite(t, 3)
	h := slices.Sorted(maps.Keys(r.files))[0]
	r.files[h] += "x"
	res, err := backup.Write(t.Context(), options(t.TempDir(), nil), r.source())
	if err != nil || res.Files != 2 || !slices.Equal(res.Lacks, []string{h}) {
		t.Errorf("%+v, %v", res, err)
	}
}

func TestAFileThatTheNodeHasLostStaysInTheBackupAndComesBack(t *testing.T) {
	r, dir := newFakeSite(t, 1), t.TempDir()
	if _, err := backup.Write(t.Context(), options(dir, key), r.source()); err != nil {
		t.Fatal(err)
	}
	r.lost = slices.Collect(maps.Keys(r.files))[0]
	clear(r.files)
	source := r.source()
	source.Mend = func(in io.Reader) error { return r.restore("mended", in) }
	res, err := backup.Write(t.Context(), options(dir, key), source)
	if err != nil || res.Files != 1 || res.Missing != 0 || hashOf(r.restored["mended"]) != r.lost {
		t.Errorf("%+v, %v, %d octets came back", res, err, len(r.restored["mended"]))
	}
}

// The damaged file has the content of another one, which the backup has already.
func TestDamagedFileLeavesOtherFilesInTheBackup(t *testing.T) {
	r, dir := newFakeSite(t, 2), t.TempDir()
	if _, err := backup.Write(t.Context(), options(dir, nil), r.source()); err != nil {
		t.Fatal(err)
	}
	r.files[hashOf("new")] = slices.Collect(maps.Values(r.files))[0]
	if res, err := backup.Write(t.Context(), options(dir, nil), r.source()); err != nil || res.Missing != 1 {
		t.Errorf("%+v, %v", res, err)
	}
	if _, err := backup.Check(t.Context(), options(dir, nil)); err != nil {
		t.Errorf("the previous backup is damaged: %v", err)
	}
}

func TestFileThatIsDamagedLaterStaysGoodInTheBackup(t *testing.T) {
	for _, key := range [][]byte{nil, key} {
		r, dir := newFakeSite(t, 1), t.TempDir()
		h := slices.Collect(maps.Keys(r.files))[0]
		for _, text := range []string{r.files[h], r.files[h][:5]} {
			r.files[h] = text
			if _, err := backup.Write(t.Context(), options(dir, key), r.source()); err != nil {
				t.Fatal(err)
			}
			if _, err := backup.Check(t.Context(), options(dir, key)); err != nil {
				t.Error(err)
			}
		}
	}
}

func FuzzManifest(f *testing.F) {
	about := `{"format":"guantong backup 1","site":1}` + "\n"
	f.Add(about + `{"kind":"extra","name":"../../etc/passwd","size":1,"hash":"` + hashOf("x") + `"}` + "\n")
	f.Add(about + `{"kind":"file","name":"` + hashOf("x") + `","size":-1,"hash":"` + hashOf("x") + `"}` + "\n")
	f.Add(about + `{"entries":0,"manifest_hash":"` + hashOf(about) + `"}` + "\n")
	f.Fuzz(func(t *testing.T, text string) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "manifest"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		to := &fakeSite{restored: map[string]string{}}
		if _, err := backup.Read(t.Context(), options(dir, nil), to); err == nil {
			t.Error("Read succeeded for a backup without objects")
		}
	})
}
