package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/drawing"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// layerRoutes serves the map's layers.
type layerRoutes struct {
	base
	files   Files
	uploads *dispatch.Uploads

	maps          sentMaps
	mapSlot       chan struct{}     // full while a map is being read
	convertedMaps *dispatch.Uploads // maps that were made here, so that they needn't be read again
}

func newLayerRoutes(b base, files Files, uploads *dispatch.Uploads) *layerRoutes {
	return &layerRoutes{base: b, files: files, uploads: uploads, convertedMaps: dispatch.NewUploads(),
		mapSlot: make(chan struct{}, 1), maps: sentMaps{all: make(map[string]sentMap)}}
}

func (s *layerRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /layers", handler: listOf(s, (*state.View).Layers, (*visibility).SeesLayer, nil),
				summary: "The map's layers. Each names the file with its content."},
			{pattern: "POST /layers", handler: withBody(s.addLayer),
				right: identity.AdminObjects, limit: 4 << 10, timeout: importTimeout,
				summary: "Add a layer from a map file that was uploaded or read before. Anything but GeoJSON (RFC " +
					"7946) in WGS 84 is converted to that."},
			{pattern: "POST /layers/file", handler: upload(mediaOctets, answer(s.readMap)),
				right: identity.AdminObjects, limit: drawing.MaxFile, tooLarge: mapTooLarge(), timeout: uploadTimeout,
				query: "datum meridian file",
				summary: "Read a map file and describe it. POST /layers then adds it by its hash. `datum=gcj02` is " +
					"for coordinates from a public map of China, and `datum=bd09` for those from Baidu's. " +
					"`meridian` is the central meridian for metres " +
					"without a zone number: 120, 120.5 or 120°30′. `file` gives the file an ID, by which a request " +
					"without a body reads it again."},
			{pattern: "DELETE /layers/{id}", handler: s.byID(command.LayerDrop), right: identity.AdminObjects,
				summary: "Delete a layer."},
		},
		events: eventRules{
			"layer": seenIf((*visibility).SeesLayer),
		},
		sweep: func(now time.Time) { s.maps.sweep(now.Add(-sentMapAge)) },
		stop:  func() { s.maps.sweep(s.now().Add(time.Hour)) }, // drops all of them
	}
}

// anyUser is the owner under which converted maps are noted: they need no conversion whoever adds them.
const anyUser = ""

// drawableLimits is the largest layer that a console on an ordinary PC can load and draw.
func drawableLimits() drawing.Limits {
	return drawing.Limits{Octets: state.MaxLayerSize, Points: 600_000}
}

// readMap turns a map in any known format into GeoJSON and tells what it contains. POST /layers then adds it.
func (s *layerRoutes) readMap(r *http.Request) (wire.LayerFile, error) {
	q := query{r: r}
	// GCJ-02 and BD-09 are the datums of China's public maps; they are shifted against WGS 84.
	datum := q.text("datum")
	o := drawing.Options{Shifted: datum == "gcj02", Baidu: datum == "bd09", Meridian: q.meridian("meridian")}
	if q.err != nil {
		return wire.LayerFile{}, q.err
	}
	file, err := s.sentMap(r, &q)
	if err != nil {
		return wire.LayerFile{}, err
	}
	// A file with an ID is kept, so that the client can have it read again with other options.
	if file.id.IsZero() {
		defer func() { _ = file.file.Close() }()
	} else {
		defer s.maps.put(actorOf(r).User.Name, file)
	}
	d, err := s.parseMap(r.Context(), file.file, o)
	if err != nil {
		return wire.LayerFile{}, err
	}
	a, err := s.storeDrawing(r, d)
	return wire.LayerFile{Hash: a.Hash, Size: a.Size, Summary: d.Summary}, err
}

// sentMap gives the file in a request. Without a body it gives the file that was sent before under the same
// ID.
func (s *layerRoutes) sentMap(r *http.Request, q *query) (sentMap, error) {
	x := sentMap{at: s.now()}
	if q.text("file") != "" {
		if x.id = q.id("file"); q.err != nil {
			return x, q.err
		}
		if r.ContentLength == 0 {
			return s.maps.take(actorOf(r).User.Name, x.id)
		}
	}
	f, err := s.files.Scratch(mapBody{r.Body}, drawing.MaxFile)
	x.file = f
	return x, err
}

func mapTooLarge() error {
	return bad("layer_too_large", "a map's file has at most %d bytes", drawing.MaxFile)
}

// mapBody is a map that a client sends. It marks read errors as the client's, so that they aren't taken for
// errors of our disk.
type mapBody struct{ io.Reader }

func (b mapBody) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	var big *http.MaxBytesError
	switch {
	case err == nil, errors.Is(err, io.EOF):
		return n, err
	case errors.As(err, &big):
		return n, mapTooLarge()
	}
	return n, readError(err)
}

// parseMap reads one map at a time, since a large one takes a whole core and much memory.
func (s *layerRoutes) parseMap(ctx context.Context, f io.ReadSeeker, o drawing.Options) (*drawing.Drawing, error) {
	select {
	case s.mapSlot <- struct{}{}:
		defer func() { <-s.mapSlot }()
	case <-ctx.Done():
		return nil, fusion.E(fusion.Busy, "layer_busy", "other maps are being read: try again")
	}
	d, err := drawing.Read(f, o)
	if err != nil {
		return nil, err
	}
	return d, d.Fit(drawableLimits())
}

// storeDrawing stores a drawing's GeoJSON as if the caller had uploaded it.
func (s *layerRoutes) storeDrawing(r *http.Request, d *drawing.Drawing) (state.Attachment, error) {
	out, in := io.Pipe()
	var size int64
	go func() {
		var err error
		size, err = d.WriteTo(in)
		_ = in.CloseWithError(err) // a pipe's CloseWithError never fails
	}()
	hash, err := s.files.Take(out)
	_ = out.Close() // nor does its Close
	if err != nil {
		return state.Attachment{}, err
	}
	a := state.Attachment{Hash: hash, Name: "layer.geojson", Type: "application/geo+json", Size: size}
	if _, err := s.commit.Submit(r.Context(), actorOf(r), s.newID(), command.FileStored, a); err != nil {
		return a, err
	}
	s.uploads.Add(actorOf(r).User.Name, a.Hash)
	s.convertedMaps.Add(anyUser, a.Hash)
	return a, nil
}

// convertMap reads an uploaded map. If consoles can't draw the file itself, it stores a drawing of it
// instead.
func (s *layerRoutes) convertMap(r *http.Request, file state.Attachment) (state.Attachment, error) {
	f, err := s.files.Open(r.Context(), file.Hash)
	if err != nil {
		return file, err
	}
	defer func() { _ = f.Close() }()
	// Copy the file first: another node may send it slowly, and only one map is read at a time.
	localCopy, err := s.files.Scratch(f, file.Size)
	if err != nil {
		return file, err
	}
	defer func() { _ = localCopy.Close() }()
	d, err := s.parseMap(r.Context(), localCopy, drawing.Options{})
	if err != nil || d.Plain(file.Size, drawableLimits()) {
		return file, err
	}
	return s.storeDrawing(r, d)
}

// addLayer shows a map on all consoles, below the units.
func (s *layerRoutes) addLayer(r *http.Request, q wire.LayerRequest) (state.Layer, error) {
	file, err := view(s, func(v *state.View) (state.Attachment, error) { return v.File(q.Hash) })
	if err != nil {
		return state.Layer{}, err
	}
	if !s.convertedMaps.Has(anyUser, q.Hash) {
		if file, err = s.convertMap(r, file); err != nil {
			return state.Layer{}, err
		}
	}
	id, err := s.change(r, command.LayerAdd, state.Layer{Name: q.Name, Hash: file.Hash, Size: file.Size})
	if err != nil {
		return state.Layer{}, err
	}
	return getObject(s, (*state.View).Layer, id)
}

const (
	maxSentMaps = 8 // files of up to 64 MB, on disk
	sentMapAge  = 15 * time.Minute
)

// sentMaps keeps the last map file of each user, so that trying another projection doesn't need another
// upload.
type sentMaps struct {
	mu  sync.Mutex
	all map[string]sentMap
}

type sentMap struct {
	id   fusion.ID // chosen by the client
	file io.ReadSeekCloser
	at   time.Time
}

// take gives a file to one request, which puts it back afterwards.
func (m *sentMaps) take(user string, id fusion.ID) (sentMap, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	x := m.all[user]
	if x.file == nil || x.id != id {
		return sentMap{}, fusion.E(fusion.NotFound, "layer_gone", "the file isn't at this node any more: send it again")
	}
	delete(m.all, user)
	_, err := x.file.Seek(0, io.SeekStart)
	return x, err
}

// put keeps a file in place of the user's last one. If there are too many files, it drops the oldest.
func (m *sentMaps) put(user string, x sentMap) {
	m.mu.Lock()
	defer m.mu.Unlock()
	evict := user
	if _, ok := m.all[user]; !ok && len(m.all) >= maxSentMaps {
		for u, other := range m.all {
			if evict == user || other.at.Before(m.all[evict].at) { // the first candidate, or an older one
				evict = u
			}
		}
	}
	m.drop(evict)
	m.all[user] = x
}

// drop closes a file. m.mu is held.
func (m *sentMaps) drop(user string) {
	if x, ok := m.all[user]; ok {
		_ = x.file.Close() // it was only read
		delete(m.all, user)
	}
}

// sweep drops files that are older than a time.
func (m *sentMaps) sweep(before time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for u, x := range m.all {
		if x.at.Before(before) {
			m.drop(u)
		}
	}
}
