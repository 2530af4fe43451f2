package video

import (
	"testing"
	"time"
)

// borrowedOrigin is an origin whose pictures come from another switch.
type borrowedOrigin struct {
	*camera
	maxLayers []uint8
	stills    int
}

func (origin *borrowedOrigin) Most(layer uint8) { origin.maxLayers = append(origin.maxLayers, layer) }
func (origin *borrowedOrigin) Still()           { origin.stills++ }

func newBorrowedOrigin(t *testing.T) *borrowedOrigin {
	origin := &borrowedOrigin{camera: newCamera(t, 100)}
	origin.src.Remove()
	origin.log = nil
	var err error
	if origin.src, err = origin.sw.Add(Info{ID: sourceID, Codec: H264, Online: true}, origin); err != nil {
		t.Fatal(err)
	}
	return origin
}

// Viewers here are told at which step the pictures arrive here, and the other switch is told which layer is
// enough.
func TestABorrowedSourceSaysHowItComes(t *testing.T) {
	origin := newBorrowedOrigin(t)
	viewer := &fakeViewer{}
	v := origin.watch(viewer)
	v.Most(1)
	origin.run(time.Second)
	stills := Shown{Step: Stills, Every: 4 * time.Second, Why: LinkTooThin}
	origin.src.Above(stills)
	if v.Shown() != stills || viewer.shown[len(viewer.shown)-1] != stills {
		t.Errorf("the viewer was shown %+v, want upstream's stills last", viewer.shown)
	}
	origin.src.Above(Shown{Layer: 2})
	if s := v.Shown(); s.Step != Moving || s.Layer != 2 {
		t.Errorf("%+v", s)
	}
	if n := len(origin.maxLayers); n == 0 || origin.maxLayers[n-1] != 1 {
		t.Errorf("upstream was asked for the layers %v, want 1 last", origin.maxLayers)
	}
}

// If a camera connects to this node, it replaces the source that was borrowed from another node.
func TestASourceOfOnesOwnTakesTheBorrowedPlace(t *testing.T) {
	origin := newBorrowedOrigin(t)
	viewer := &fakeViewer{}
	origin.watch(viewer)
	if _, err := origin.sw.Add(Info{ID: sourceID, Online: true}, origin); err == nil {
		t.Error("a second borrowed source with the same ID was accepted")
	}
	own, err := origin.sw.Add(Info{ID: sourceID, Online: true}, origin.camera)
	if err != nil || origin.sw.Source(sourceID) != own || viewer.ended != "removed" {
		t.Errorf("%v, %q", err, viewer.ended)
	}
}

// If only the largest layer has been sent so far and the link gets too slow, the smallest layer is requested:
// its key frame makes a still that fits.
func TestASmallerLayerIsTriedWhenTheWayIsThin(t *testing.T) {
	c := newCamera(t, 0, 0, 4000)
	viewer := &fakeViewer{}
	v := c.watch(viewer)
	c.run(5 * time.Second)
	c.size[0] = 400
	c.key[0] = true
	c.now = c.now.Add(absentLayerRetry)
	v.Limit(3000) // too slow even for one still a minute from the large layer
	c.run(10 * time.Second)
	if s := v.Shown(); s.Step != Stills || s.Layer != 0 {
		t.Errorf("%+v", s)
	}
}

// A small picture on a video wall stays small when it is opened again, since the other switch begins with the
// largest layer each time.
func TestTheLargestLayerIsSaidAtEachStart(t *testing.T) {
	origin := newBorrowedOrigin(t)
	for i := range 3 {
		origin.maxLayers = nil
		v, err := origin.sw.WatchUpTo(sourceID, &fakeViewer{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		if origin.run(time.Second); len(origin.maxLayers) == 0 || origin.maxLayers[len(origin.maxLayers)-1] != 0 {
			t.Errorf("start %d: upstream was asked for the layers %v, want 0 last", i, origin.maxLayers)
		}
		if i == 1 {
			origin.src.Fail("codec_changed")
			continue
		}
		v.Close()
		origin.run(linger + time.Second)
	}
}
