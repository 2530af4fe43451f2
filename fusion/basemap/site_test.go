package basemap

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/basemap/tileserver"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/fake/tiles"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func must[T any](v T, err error) T {
	succeed(err)
	return v
}

func succeed(err error) {
	if err != nil {
		panic(err)
	}
}

// site is nodes with one record. The tests call the steps of Run themselves.
type site struct {
	*memstate.Record
	t         *testing.T
	nodes     map[string]*Library // nil: it is down
	servers   []tileserver.Settings
	dir       string
	now       time.Time
	diskErr   error
	quorumErr error
	old       string // the node that runs release 0.4
}

func newSite(t *testing.T) *site {
	t.Parallel()
	return &site{Record: must(memstate.New()), t: t, nodes: map[string]*Library{}, dir: t.TempDir(), now: time.Now()}
}

func (s *site) WriteAs(ctx context.Context, t command.Type, id fusion.ID, _, _ string, payload any) error {
	if s.quorumErr != nil {
		return s.quorumErr
	}
	return s.Write(ctx, t, id, payload)
}

// start starts a node, or restarts it. It copies 5,000 octets in a step.
func (s *site) start(node string) *Library {
	l := must(Open(Config{
		Node: node, Dir: filepath.Join(s.dir, node), Servers: s.servers, Record: s, Others: othersOf{s, node},
		Room: func(int64) error { return s.diskErr }, Now: func() time.Time { return s.now },
		Log: slog.New(slog.DiscardHandler), Fetch: s.fetch,
	}))
	s.t.Cleanup(func() { l.copier.closePartsExcept(nil) })
	s.t.Cleanup(l.shelf.close)
	s.nodes[node] = l
	return l
}

func (s *site) fetch(_ context.Context, node string, id fusion.ID, offset, length int64) ([]byte, error) {
	switch {
	case s.nodes[node] == nil:
		return nil, errors.New("down")
	case node == s.old:
		return nil, fusion.E(fusion.BadRequest, "unknown_request", "")
	}
	data, err := os.ReadFile(s.nodes[node].PathOf(id))
	if err != nil {
		return nil, err
	}
	return data[offset : offset+min(length, 5000)], nil
}

type othersOf struct {
	site *site
	self string
}

func (o othersOf) Names() []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(o.site.nodes)), func(n string) bool { return n == o.self })
}

func (o othersOf) Ask(node string, r *http.Request) (*http.Response, error) {
	if o.site.nodes[node] == nil {
		return nil, errors.New("down")
	}
	w := httptest.NewRecorder()
	o.site.nodes[node].ForNodes().ServeHTTP(w, r)
	return w.Result(), nil
}

func announce(data []byte, datum string) Upload {
	label := state.MapLabel{Name: "影像", Role: "imagery", Datum: datum}
	return Upload{Label: label, Size: int64(len(data)), Fingerprint: "f"}
}

func yongjia() tile.Address { return tile.Address{Z: 12, X: 3421, Y: 1712} }

// add uploads and checks a map of one tile.
func (s *site) add(l *Library, a tile.Address, content []byte, datum string) fusion.ID {
	data, id := tiles.Folder{a.String() + ".png": content}.Tar(s.t), fusion.ID{}.Derive(a.String())
	must(l.BeginUpload(id, User{}, announce(data, datum)))
	must(l.Append(id, 0, data))
	l.work(s.t.Context(), Checking)
	return id
}

// wantCopy lets a node take some steps, and checks its state of the only file.
func (s *site) wantCopy(l *Library, steps int, want string) {
	s.t.Helper()
	for range steps {
		succeed(l.survey(s.t.Context()))
	}
	c := must(l.Status(s.t.Context())).Nodes[0].Copies[0]
	if cmp.Or(c.Reason, c.State) != want || l.Lacking() != (c.State == "missing") {
		s.t.Fatalf("%+v, lacking %v; want %s", c, l.Lacking(), want)
	}
}

func (s *site) wantTile(l *Library, mapID string, a tile.Address) {
	s.t.Helper()
	if data, err := l.Tile(s.t.Context(), mapID, a); err != nil || !bytes.Equal(data, tiles.PNG(s.t)) {
		s.t.Fatalf("tile %s: %d octets, %v; jobs %+v", a, len(data), err, l.jobs.list())
	}
}

func (s *site) wantJob(l *Library, id fusion.ID, want JobState, reason string) Job {
	s.t.Helper()
	j, err := l.Job(id)
	if err != nil || j.State != want || j.Reason != reason {
		s.t.Fatalf("%+v, %v; want %s: %s", j, err, want, reason)
	}
	return j
}
