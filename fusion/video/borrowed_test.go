package video

import (
	"testing"
	"time"
)

// lender is an origin whose pictures come from another switch.
type lender struct {
	*camera
	most   []uint8
	stills int
}

func (l *lender) Most(layer uint8) { l.most = append(l.most, layer) }
func (l *lender) Still()           { l.stills++ }

func newLender(t *testing.T) *lender {
	l := &lender{camera: newCamera(t, 100)}
	l.src.Remove()
	l.log = nil
	var err error
	if l.src, err = l.sw.Add(Info{ID: id, Codec: H264, Online: true}, l); err != nil {
		t.Fatal(err)
	}
	return l
}

// Viewers here are told at which step the pictures arrive here, and the other switch is told which layer is
// enough.
func TestABorrowedSourceSaysHowItComes(t *testing.T) {
	l := newLender(t)
	e := &eye{}
	v := l.watch(e)
	v.Most(1)
	l.run(time.Second)
	stills := Shown{Step: Stills, Every: 4 * time.Second, Why: LinkTooThin}
	l.src.Above(stills)
	if v.Shown() != stills || e.shown[len(e.shown)-1] != stills {
		t.Errorf("%+v", e.shown)
	}
	l.src.Above(Shown{Layer: 2})
	if s := v.Shown(); s.Step != Moving || s.Layer != 2 {
		t.Errorf("%+v", s)
	}
	if n := len(l.most); n == 0 || l.most[n-1] != 1 {
		t.Errorf("told %v", l.most)
	}
}

// If a camera connects to this node, it replaces the source that was borrowed from another node.
func TestASourceOfOnesOwnTakesTheBorrowedPlace(t *testing.T) {
	l := newLender(t)
	e := &eye{}
	l.watch(e)
	if _, err := l.sw.Add(Info{ID: id, Online: true}, l); err == nil {
		t.Error("borrowed twice")
	}
	own, err := l.sw.Add(Info{ID: id, Online: true}, l.camera)
	if err != nil || l.sw.Source(id) != own || e.ended != "removed" {
		t.Errorf("%v, %q", err, e.ended)
	}
}

// If only the largest layer has been sent so far and the link gets too slow, the smallest layer is requested:
// its key frame makes a still that fits.
func TestASmallerLayerIsTriedWhenTheWayIsThin(t *testing.T) {
	c := newCamera(t, 0, 0, 4000)
	e := &eye{}
	v := c.watch(e)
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
	l := newLender(t)
	for i := range 3 {
		l.most = nil
		v, err := l.sw.WatchUpTo(id, &eye{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		if l.run(time.Second); len(l.most) == 0 || l.most[len(l.most)-1] != 0 {
			t.Errorf("time %d: told %v", i, l.most)
		}
		if i == 1 {
			l.src.Fail("codec_changed")
			continue
		}
		v.Close()
		l.run(linger + time.Second)
	}
}
