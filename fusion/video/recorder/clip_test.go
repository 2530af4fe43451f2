package recorder

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
)

// TestAFilmThatHasJustBegunIsItsWritersAlone opens a film that has no fragment yet. It must not enter the
// cache of loaded films, since eviction would drop the writer's list of fragments.
func TestAFilmThatHasJustBegunIsItsWritersAlone(t *testing.T) {
	r := open(t, Config{})
	m, err := r.newFilm(video.Info{ID: id}, began, []byte("\x00\x00\x00\x08ftyp\x00\x00\x00\x08moov"), false)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := r.Open(id, at(-1), at(1)); fusion.FaultOf(err) != fusion.NotFound {
		t.Errorf("Open returns %v, want NotFound", err)
	}
	if len(r.catalogue.loaded) > 0 {
		t.Error("the film that is being written is in the cache of loaded films")
	}
	if err := m.finish(); err != nil {
		t.Error(err)
	}
}

// The recordings of a camera that is always recorded are one stretch of weeks. A clip of them is limited.
func TestAClipHasAnEnd(t *testing.T) {
	r, err := Open(Config{Dir: t.TempDir(), Switch: video.New(video.Deps{})})
	if err != nil {
		t.Fatal(err)
	}
	const hour = 3600 * 1000
	id, head := fusion.ID{1}, "\x00\x00\x00\x08ftyp\x00\x00\x00\x08moov"
	first, err := r.newFilm(video.Info{ID: id}, hour, []byte(head), false)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = first.file.Close() }()
	fragments := make([]fragment, 1800)
	for i := range fragments {
		fragments[i] = fragment{size: 100, time: int64(i) * 2 * second, span: 2 * second, key: true}
	}
	first.fragments, first.end = fragments, 2*hour
	for h := int64(2); h < 60; h++ {
		r.catalogue.add(&film{source: id, catalogue: &r.catalogue, start: h * hour, end: (h + 1) * hour,
			headChecksum: first.headChecksum, fragments: fragments})
	}
	from := time.UnixMilli(0)
	clip, err := r.Open(id, from, from.Add(60*time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = clip.Close() }()
	if d := clip.To.Sub(clip.From); d != MaxClip || len(clip.parts) > 1<<16-1 { // an MP4 index counts its entries in 16 bits
		t.Errorf("the clip has %d fragments and lasts %s", len(clip.parts), d)
	}
}
