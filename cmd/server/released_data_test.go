package server

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/released"
)

// unpack puts the data of a release into a folder of its own.
func unpack(t *testing.T, name string) string {
	t.Helper()
	return filepath.Join(extract(t, name), "data")
}

// extract returns a new folder with the contents of an archive.
func extract(t *testing.T, name string) string {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	unzipped, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for in := tar.NewReader(unzipped); ; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		path := filepath.Join(dir, h.Name)
		if err == nil && h.FileInfo().IsDir() {
			err = os.MkdirAll(path, 0o700)
		} else if err == nil {
			err = writeSparse(path, in, h.Size)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// writeSparse leaves holes for zeros, since a killed server leaves 200 MB of them.
func writeSparse(path string, in io.Reader, size int64) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	const blockSize = 64 << 10
	block, zeros := make([]byte, blockSize), make([]byte, blockSize)
	for at := int64(0); at < size && err == nil; at += blockSize {
		n := min(blockSize, size-at)
		if _, err = io.ReadFull(in, block[:n]); err == nil && !bytes.Equal(block[:n], zeros[:n]) {
			_, err = f.WriteAt(block[:n], at)
		}
	}
	return errors.Join(err, f.Truncate(size), f.Close())
}

// openServer returns a server whose parts exist but don't run, so that its data stays unchanged.
func openServer(t *testing.T, settings flatConfig) *server {
	t.Helper()
	c, err := config.Load(settings.file(t))
	if err != nil {
		t.Fatal(err)
	}
	s, err := newServer(t.Context(), c, siteSource{}, &reloadSource{}, slog.New(slog.DiscardHandler), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// stopClockAtLastMessage sets the API's clock to when the data was written, because its invitations and links
// have expired since.
func (s *server) stopClockAtLastMessage(t *testing.T) {
	t.Helper()
	last, err := state.Look(s.node, func(v *state.View) ([]state.Message, error) {
		return v.Messages(state.MessageFilter{Limit: 1})
	})
	if err != nil || len(last) == 0 {
		t.Fatal(last, err)
	}
	s.now = func() time.Time { return time.UnixMilli(int64(last[0].At)) }
}

func TestTheDataOfEveryReleaseOpensWhole(t *testing.T) {
	t.Parallel()
	for _, name := range released.Files(t, "data.tar.gz") {
		file := filepath.Join(filepath.Dir(name), "expect.json")
		current := answersOfRelease(t, unpack(t, name), file)
		if released.Making(filepath.Base(filepath.Dir(name))) {
			text, err := json.MarshalIndent(current, "", " ")
			if err != nil {
				t.Fatal(err)
			}
			released.Write(t, "expect.json", append(text, '\n'))
		}
		checkContains(t, name, readExpected(t, file), current)
	}
}

// No log is further ahead of its state than that.
func TestTheLogOfEveryReleaseGivesItsDataWithoutAState(t *testing.T) {
	t.Parallel()
	for _, name := range released.Files(t, "data.tar.gz") {
		data, file := unpack(t, name), filepath.Join(filepath.Dir(name), "expect.json")
		noError(t, os.RemoveAll(filepath.Join(data, "record", "state")))
		checkContains(t, name, readExpected(t, file), answersOfRelease(t, data, file))
	}
}

// answersOfRelease opens a release's data, and asks what its file of expected answers asks.
func answersOfRelease(t *testing.T, data, file string) map[string]any {
	t.Helper()
	s := openServer(t, loopbackConfig(t, data))
	defer func() { noError(t, errors.Join(s.abandon(), s.close())) }()
	if version := s.data.SiteVersion(); version < state.PreviousVersion {
		t.Errorf("%s: the data is still at cluster version %d", file, version)
	}
	s.stopClockAtLastMessage(t)
	return collectAnswers(t, s, readExpected(t, file))
}

// decodeExact decodes JSON without rounding large numbers.
func decodeExact(b []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return d.Decode(into)
}

func readExpected(t *testing.T, name string) (want map[string]any) {
	t.Helper()
	b, err := os.ReadFile(name)
	if err == nil {
		err = decodeExact(b, &want)
	}
	if err != nil {
		t.Fatal(err)
	}
	delete(want, "state") // its hash, which a migration changes
	return want
}

// collectAnswers returns all that a site shows of its data: the API's answers for the keys of paths, and
// the hashes of its recordings and files.
func collectAnswers(t *testing.T, s *server, paths map[string]any) map[string]any {
	t.Helper()
	user, found := state.Find(s.node, (*state.View).User, "admin")
	token, _, err := s.console.sessions.Open("admin", user.Epoch)
	if !found || err != nil {
		t.Fatal(found, err)
	}
	getAs := func(token, path string) []byte {
		r := httptest.NewRequest(http.MethodGet, "/api/v1"+path, nil)
		r.Header.Set("Authorization", "Bearer "+token)
		answer := httptest.NewRecorder()
		s.console.api.Handler().ServeHTTP(answer, r)
		if answer.Code != http.StatusOK {
			t.Errorf("%s: %d %s", path, answer.Code, answer.Body)
		}
		return answer.Body.Bytes()
	}
	get := func(path string) []byte { return getAs(token, path) }
	sum := func(path string) any { return fmt.Sprintf("%x", sha256.Sum256(get(path))) }
	out, bursts, contents := map[string]any{}, map[string]any{}, map[string]any{}
	for path := range paths {
		if !strings.HasPrefix(path, "/") {
			continue
		}
		var answer any
		if decodeExact(get(path), &answer) != nil {
			answer = sum(path) // a map's tile, for example
		}
		out[path] = answer
	}
	if secrets, ok := paths["bearers"].(map[string]any); ok { // each must still open its path
		for path, secret := range secrets {
			getAs(secret.(string), path)
		}
		out["bearers"] = secrets
	}
	list, _ := state.Look(s.node, func(v *state.View) ([]state.Burst, error) { return v.Bursts(state.BurstFilter{}) })
	for _, b := range list {
		bursts[b.ID.String()] = sum("/bursts/" + b.ID.String() + "/audio?raw=1")
	}
	err = s.storage.files.Walk(func(name string, _ int64, _ time.Time) bool {
		contents[name] = sum("/files/" + name)
		return true
	})
	if err != nil {
		t.Error(err)
	}
	out["bursts"], out["files"] = bursts, contents
	return out
}

// checkContains reports the parts of want that are missing or different in now, which may have more fields.
func checkContains(t *testing.T, path string, want, now any) {
	t.Helper()
	switch want := want.(type) {
	case map[string]any:
		now, _ := now.(map[string]any)
		for name, v := range want {
			checkContains(t, path+" "+name, v, now[name])
		}
	case []any:
		now, _ := now.([]any)
		if len(want) != len(now) {
			t.Errorf("%s: %d entries, not %d", path, len(now), len(want))
			return
		}
		for i, v := range want {
			checkContains(t, fmt.Sprintf("%s %d", path, i), v, now[i])
		}
	default:
		if !reflect.DeepEqual(want, now) {
			t.Errorf("%s: %v, not %v", path, now, want)
		}
	}
}
