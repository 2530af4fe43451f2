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

func (c *camera) Steer(s video.Steer, done func(error)) {
	c.withLock(func() { c.commands = append(c.commands, s) })
	done(nil)
}
func (c *camera) Presets() []video.Preset { return nil }

// A camera at one node is steered from another, even over a link with much loss. Another site can only watch
// it.
func TestACameraIsSteeredFromAnotherNodeAndNotFromAnotherSite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		id := fusion.ID{7}
		a, b, other := newNode(t, remote.Neighbour{Node: "a"}), newNode(t, remote.Neighbour{Node: "b"}), newNode(t, remote.Neighbour{Site: 2})
		cam := a.addCamera(id, video.Info{Groups: []fusion.Number{sharedGroup}, Powers: video.Steers | video.Records}, 100_000)
		connect(a, b, lan, time.Millisecond, 0.3)
		connect(a, other, lan, time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		for _, p := range []*testNode{b, other} {
			if _, err := p.sw.Watch(id, &fakeViewer{}); err != nil {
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
			t.Errorf("a second user at the camera's node gets %v, want steered_by_another", err)
		}
		if _, err = other.sw.Source(id).Steer(video.Steer{By: "chen", Pan: 1}); fusion.ReasonOf(err) != "camera_cannot" {
			t.Errorf("a user at another site gets %v, want camera_cannot", err)
		}
		time.Sleep(video.LetGo)
		cam.withLock(func() {
			// The camera gets the pan command, and later a stop: a command without speeds.
			if len(cam.commands) < 2 || cam.commands[0] != (video.Steer{By: "wang", Pan: 0.5}) || !slices.Contains(cam.commands[1:], video.Steer{By: "wang"}) {
				t.Errorf("the camera was told %+v", cam.commands)
			}
		})
	})
}
