package remote_test

import (
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

func (c *camera) Steer(s video.Steer, then func(error)) {
	c.set(func() { c.told = append(c.told, s) })
	then(nil)
}
func (c *camera) Presets() []video.Preset { return nil }

// A camera at one node is steered from another, even over a link with much loss. Another site can only watch
// it.
func TestACameraIsSteeredFromAnotherNodeAndNotFromAnotherSite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		id := fusion.ID{7}
		a, b, other := newPlace(t, remote.Neighbour{Node: "a"}), newPlace(t, remote.Neighbour{Node: "b"}), newPlace(t, remote.Neighbour{Site: 2})
		cam := a.camera(id, video.Info{Groups: []fusion.Number{shared}, Powers: video.Steers | video.Records}, 100_000)
		join(a, b, wire, time.Millisecond, 0.3)
		join(a, other, wire, time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		for _, p := range []*place{b, other} {
			if _, err := p.sw.Watch(id, &eye{}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(2 * time.Second)
		if _, err := b.sw.Source(id).Steer(video.Steer{By: "wang", Pan: 0.5}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		if by := a.sw.Source(id).Info().SteeredBy; by != "wang" {
			t.Errorf("steered by %q where the camera is", by)
		}
		_, err := a.sw.Source(id).Steer(video.Steer{By: "li", Pan: 1})
		if fusion.ReasonOf(err) != "steered_by_another" {
			t.Errorf("another one at the camera's node: %v", err)
		}
		if _, err = other.sw.Source(id).Steer(video.Steer{By: "chen", Pan: 1}); fusion.ReasonOf(err) != "camera_cannot" {
			t.Errorf("another site: %v", err)
		}
		time.Sleep(video.LetGo)
		cam.set(func() {
			if len(cam.told) < 2 || cam.told[0] != (video.Steer{By: "wang", Pan: 0.5}) || !slices.Contains(cam.told[1:], video.Steer{By: "wang"}) {
				t.Errorf("the camera was told %+v", cam.told)
			}
		})
	})
}
