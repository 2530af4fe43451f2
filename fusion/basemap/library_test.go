package basemap

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/basemap/tile"
	"github.com/guantong-net/guantong/fusion/basemap/tileserver"
	"github.com/guantong-net/guantong/fusion/drawing/projection"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/fake/tiles"
)

func TestAnUploadOutlastsRestartsAndAFullDisk(t *testing.T) {
	s, id := newSite(t), fusion.ID{1}
	l, data := s.start("a"), tiles.Folder{"12/3421/1712.png": tiles.PNG(t)}.Tar(t)
	must(l.BeginUpload(id, User{}, announce(data, "wgs84")))
	must(l.Append(id, 0, data[:700]))
	l = s.start("a")
	if j := must(l.BeginUpload(fusion.ID{2}, User{}, announce(data, "wgs84"))); j.ID != id || j.Done != 700 {
		t.Fatalf("the same file begins anew: %+v", j)
	}
	s.diskErr = errors.New("full")
	for offset, reason := range map[int64]string{0: "map_offset", 700: "map_no_room"} {
		if _, err := l.Append(id, offset, data[700:]); fusion.ReasonOf(err) != reason {
			t.Errorf("offset %d: %v", offset, err)
		}
	}
	s.diskErr = nil
	must(l.Append(id, 700, data[700:]))
	l = s.start("a")
	l.work(t.Context(), Checking)
	s.wantTile(l, id.String(), yongjia())
	if j := must(l.BeginUpload(id, User{}, announce(data, "wgs84"))); j.State != Finished || l.jobs.has(id) {
		t.Errorf("a repeated request: %+v", j)
	}
}

func TestOnlyAnotherRegionCanBeInsistedOn(t *testing.T) {
	s, europe := newSite(t), tile.Address{Z: 12, X: 2132, Y: 1493}
	l := s.start("a")
	damaged, far := s.add(l, yongjia(), []byte("403"), "wgs84"), s.add(l, europe, tiles.PNG(t), "wgs84")
	s.wantJob(l, far, Stopped, "map_elsewhere")
	for _, id := range []fusion.ID{far, damaged} {
		must(l.Continue(id, true))
		l.work(t.Context(), Checking)
	}
	s.wantJob(l, damaged, Refused, "map_damaged")
	s.wantTile(l, far.String(), europe)
	s.now = s.now.Add(2 * jobLife)
	succeed(l.survey(t.Context()))
	if left := must(os.ReadDir(l.jobs.dir)); len(left) != 0 {
		t.Error("old jobs stay:", left)
	}
}

func TestACheckedFileWaitsForAQuorum(t *testing.T) {
	s := newSite(t)
	s.quorumErr = fusion.E(fusion.CutOff, "no_leader", "")
	l := s.start("a")
	id := s.add(l, yongjia(), tiles.PNG(t), "wgs84")
	for range 2 {
		succeed(l.survey(t.Context()))
		s.now = s.now.Add(2 * strayTime)
	}
	s.wantJob(l, id, Stopped, "no_leader")
	s.quorumErr = nil
	must(l.Continue(id, false))
	l.work(t.Context(), Checking)
	s.wantTile(l, id.String(), yongjia())
}

func TestALaterNodeCopiesAMapAndSaysHowFarItIs(t *testing.T) {
	s := newSite(t)
	id := s.add(s.start("a"), yongjia(), tiles.PNG(t), "wgs84")
	b := s.start("b")
	s.wantCopy(b, 1, "copying")
	s.diskErr = errors.New("full")
	s.wantCopy(b, 1, "map_no_room")
	s.wantTile(b, id.String(), yongjia())
	s.nodes["a"], s.diskErr = nil, nil
	s.wantCopy(b, 1, "map_no_source")
	if len(must(b.Maps())) != 1 || !must(b.Status(t.Context())).Nodes[1].Silent {
		t.Error("a map is offered although its only node is down")
	}
	s.start("a")
	s.wantCopy(b, 2, "here")
	s.nodes["a"] = nil
	s.wantTile(b, id.String(), yongjia())
	succeed(s.Do(command.BaseMapDrop, state.IDKey{ID: id}))
	succeed(b.survey(t.Context()))
	if sizeOf(b.shelf.path(id)) != 0 {
		t.Error("a deleted map's file stays")
	}
}

func TestACopyGoesOnAfterARestart(t *testing.T) {
	s := newSite(t)
	id := s.add(s.start("a"), yongjia(), tiles.PNG(t), "wgs84")
	s.wantCopy(s.start("b"), 2, "copying")
	b := s.start("b")
	s.wantCopy(b, 1, "here")
	s.nodes["a"] = nil
	s.wantTile(b, id.String(), yongjia())
}

func TestAPartialCopyThatRottedIsNotKept(t *testing.T) {
	s := newSite(t)
	id := s.add(s.start("a"), yongjia(), tiles.PNG(t), "wgs84")
	s.wantCopy(s.start("b"), 2, "copying")
	b := s.start("b")
	succeed(writeAt(b.PathOf(id)+partSuffix, 6000, strings.NewReader("rot")))
	s.wantCopy(b, 1, "map_copy_damaged")
	s.now = s.now.Add(damagedPause)
	s.wantCopy(b, 3, "here")
}

func TestACopyGoesOnFromANodeOfThePreviousRelease(t *testing.T) {
	s := newSite(t)
	id := s.add(s.start("a"), yongjia(), tiles.PNG(t), "wgs84")
	b := s.start("b")
	s.wantCopy(b, 1, "copying")
	s.old = "a"
	s.wantCopy(b, 1, "here")
	s.nodes["a"] = nil
	s.wantTile(b, id.String(), yongjia())
}

func TestADamagedCopyIsReplacedFromAnotherNode(t *testing.T) {
	s := newSite(t)
	a := s.start("a")
	id := s.add(a, yongjia(), tiles.PNG(t), "wgs84")
	s.wantCopy(s.start("b"), 3, "here")
	succeed(writeAt(a.shelf.path(id), 6000, strings.NewReader("rot")))
	c := s.start("c")
	s.wantCopy(c, 4, "map_copy_damaged")
	s.now = s.now.Add(damagedPause)
	s.wantCopy(c, 3, "here")
	s.wantCopy(a, 1, "copying")
	s.wantCopy(a, 2, "here")
}

func TestAScrubFindsADamagedMapAndHasItCopiedAgain(t *testing.T) {
	s := newSite(t)
	a := s.start("a")
	id := s.add(a, yongjia(), tiles.PNG(t), "wgs84")
	s.wantCopy(s.start("b"), 3, "here")
	before := must(a.Scrub(t.Context(), 0))
	succeed(writeAt(a.shelf.path(id), 6000, strings.NewReader("rot")))
	found := must(a.Scrub(t.Context(), 0))
	s.wantCopy(a, 1, "copying")
	s.wantCopy(a, 2, "here")
	if after := must(a.Scrub(t.Context(), 0)); before != 0 || found != 1 || after != 0 {
		t.Errorf("damaged files: %d, then %d, then %d", before, found, after)
	}
}

func TestTheOnlyFileIsFoundDamagedAndCopiedEverMoreRarely(t *testing.T) {
	s := newSite(t)
	a, b := s.start("a"), s.start("b")
	id := s.add(a, yongjia(), tiles.PNG(t), "wgs84")
	succeed(writeAt(a.shelf.path(id), 6000, strings.NewReader("rot")))
	for range 2 {
		s.wantCopy(b, 1, "copying")
		s.wantCopy(b, 2, "map_copy_damaged")
		s.now = s.now.Add(damagedPause)
	}
	s.wantCopy(b, 1, "map_copy_damaged")
	s.wantCopy(a, 1, "map_file_damaged")
	s.wantTile(a, id.String(), yongjia())
}

func TestAVectorMapWithTheWrongDatumNeedsNoSecondUpload(t *testing.T) {
	s := newSite(t)
	l := s.start("a")
	id := s.add(l, yongjia(), tiles.Vector("water"), "gcj02")
	s.wantJob(l, id, Stopped, "map_vector_datum")
	must(l.Continue(id, true))
	l.work(t.Context(), Checking)
	if files := must(l.files()); len(files) != 1 || files[0].Label.Datum != "wgs84" {
		t.Errorf("%+v", files)
	}
}

func TestAShiftedMapShowsAPlaceWhereItIs(t *testing.T) {
	s := newSite(t)
	pixelOf := func(lon, lat float64) (tile.Address, image.Point) {
		x, y := tile.Locate(16, projection.Degrees{Lon: lon, Lat: lat})
		return tile.Address{Z: 16, X: int(x), Y: int(y)}, image.Pt(int(x*256)%256, int(y*256)%256)
	}
	drawnIn, dot := pixelOf(120.734228, 28.397054)
	place := projection.Unshift(projection.Degrees{Lon: 120.734228, Lat: 28.397054})
	a, want := pixelOf(place.Lon, place.Lat)
	l := s.start("a")
	id := s.add(l, drawnIn, tiles.PNG(t, dot), "gcj02")
	picture := must(png.Decode(bytes.NewReader(must(l.Tile(t.Context(), id.String(), a)))))
	for i := range 9 {
		if red, _, _, _ := picture.At(want.X-1+i%3, want.Y-1+i/3).RGBA(); red > 0 {
			return
		}
	}
	t.Errorf("no dot within a pixel of %v", want)
}

// keepWithAGap begins to keep an area of two tiles. The finer one fails at the first request.
func keepWithAGap(s *site, id fusion.ID) (*Library, *atomic.Int32) {
	var requests, fineRequests atomic.Int32
	picture := tiles.PNG(s.t)
	remote := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		if r.URL.Path != "/12/3421/1712" || fineRequests.Add(1) > 1 {
			_, _ = w.Write(picture)
		}
	}))
	s.t.Cleanup(remote.Close)
	s.servers = []tileserver.Settings{{ID: "t", URL: remote.URL + "/{z}/{x}/{y}", MinZoom: 11}}
	l := s.start("a")
	must(l.Keep(id, User{}, Area{Map: "server-t", Bounds: []float64{120.70, 28.25, 120.71, 28.26}, MaxZoom: 12}))
	l.work(s.t.Context(), Fetching)
	if j := s.wantJob(l, id, Stopped, "tiles_refused"); j.Total != 2 || j.Done != 1 || j.Failed != 1 {
		s.t.Fatalf("%+v", j)
	}
	return s.start("a"), &requests
}

func TestAKeptAreaIsCompletedAndReachesAllNodes(t *testing.T) {
	s, id := newSite(t), fusion.ID{1}
	a, requests := keepWithAGap(s, id)
	must(a.Continue(id, false))
	a.work(t.Context(), Fetching)
	b := s.start("b")
	s.wantCopy(b, 3, "here")
	s.wantTile(b, "server-t", yongjia())
	if requests.Load() != 3 || len(must(b.Maps())) != 2 || must(b.files())[0].Missing != 0 {
		t.Errorf("%d requests, %+v", requests.Load(), must(b.files()))
	}
	_, err := a.Keep(fusion.ID{2}, User{}, Area{Map: "server-t", Bounds: []float64{118, 27, 123, 31}, MaxZoom: 18})
	if fusion.ReasonOf(err) != "map_area_too_large" {
		t.Error(err)
	}
}

func TestAnAreaWithGapsSaysSo(t *testing.T) {
	s, id := newSite(t), fusion.ID{1}
	l, _ := keepWithAGap(s, id)
	must(l.Continue(id, true))
	l.work(t.Context(), Fetching)
	if files := must(l.files()); len(files) != 1 || files[0].Missing != 1 || files[0].Content.Bounds[2] != 120.71 {
		t.Errorf("%+v", files)
	}
}

func TestPicturesThatTheServerLacksCountAsMissing(t *testing.T) {
	s, picture, routes := newSite(t), tiles.PNG(t), http.NewServeMux()
	routes.HandleFunc("/11/", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(picture) })
	remote := httptest.NewServer(routes)
	defer remote.Close()
	s.servers = []tileserver.Settings{{ID: "t", URL: remote.URL + "/{z}/{x}/{y}", MinZoom: 11}}
	l := s.start("a")
	area := Area{Map: "server-t", Bounds: []float64{120.70, 28.25, 120.71, 28.26}, MaxZoom: 12}
	must(l.Keep(fusion.ID{1}, User{}, area))
	l.work(t.Context(), Fetching)
	if files := must(l.files()); len(files) != 1 || files[0].Missing != 1 {
		t.Errorf("%+v", files)
	}
}

func TestAMapWithAFewBadTilesCanBeAddedWithoutThem(t *testing.T) {
	s, id := newSite(t), fusion.ID{1}
	l, folder := s.start("a"), tiles.Folder{"12/3420/1712.png": []byte("<html>403</html>"), "0/1/0.png": tiles.PNG(t)}
	for x := range 5 {
		folder[fmt.Sprintf("12/%d/1712.png", 3421+x)] = tiles.PNG(t)
	}
	data := folder.Tar(t)
	must(l.BeginUpload(id, User{}, announce(data, "wgs84")))
	must(l.Append(id, 0, data))
	l.work(t.Context(), Checking)
	if j := s.wantJob(l, id, Stopped, "map_flawed"); j.Failed != 2 {
		t.Errorf("%+v", j)
	}
	must(l.Continue(id, true))
	l.work(t.Context(), Checking)
	s.wantTile(l, id.String(), yongjia())
	bad := tile.Address{Z: 12, X: 3420, Y: 1712}
	f := must(l.files())[0]
	world := tile.World()
	f.Content.Bounds = world[:]
	if data, err := l.fileTile(t.Context(), f, bad); data != nil || err != nil || f.Missing != 2 {
		t.Errorf("%q, %v, %d missing", data, err, f.Missing)
	}
}
