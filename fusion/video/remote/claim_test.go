package remote_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/remote"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// TestNobodyTakesTheSourceOfAnotherSite checks that no site can take over the ID of another site's source,
// even while that site is cut off.
func TestNobodyTakesTheSourceOfAnotherSite(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		here, liar, home := newNode(t, remote.Neighbour{Site: 4}), newNode(t, remote.Neighbour{Site: 2}), newNode(t, remote.Neighbour{Site: 3})
		home.addCamera(damCamera, video.Info{Groups: []fusion.Number{sharedGroup}}, 100_000)
		fake := liar.addCamera(damCamera, video.Info{Groups: []fusion.Number{sharedGroup}}, 100_000)
		forward, back := connect(home, here, lan, time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		connect(liar, here, lan, time.Millisecond, 0)
		viewer, _ := here.watch(damCamera)
		time.Sleep(3 * time.Second)
		forward.disconnect(home, here, back)
		time.Sleep(10 * time.Second)
		if shown := viewer.lastShown(); shown.Step != video.Nothing || here.sw.Source(damCamera).Info().Site != 3 {
			t.Errorf("the viewer is shown %+v of %+v, want no pictures, and site 3 as the owner",
				shown, here.sw.Source(damCamera).Info())
		}
		fake.withLock(func() {
			if fake.keyRequests > 0 {
				t.Error("the lying site's camera was asked for pictures")
			}
		})
		connect(home, here, lan, time.Millisecond, 0)
		time.Sleep(5 * time.Second)
		if shown := viewer.lastShown(); shown.Step != video.Moving {
			t.Errorf("after the owning site is back: %+v, want moving pictures", shown)
		}
	})
}

// TestOnlyTheHomeOfAGroupPassesOn checks who may offer a third site's sources for a group.
func TestOnlyTheHomeOfAGroupPassesOn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		here, home, liar := newNode(t, remote.Neighbour{Site: 4}), newNode(t, remote.Neighbour{Site: 1}), newNode(t, remote.Neighbour{Site: 1})
		liar.identity = remote.Neighbour{Site: 2} // it pretends to be the home site
		home.addCamera(damCamera, video.Info{Site: 3, Groups: []fusion.Number{sharedGroup}}, 100_000)
		liar.addCamera(fusion.ID{2}, video.Info{Site: 3, Groups: []fusion.Number{sharedGroup}}, 100_000)
		connect(liar, here, lan, time.Millisecond, 0)
		connect(home, here, lan, time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		if list := here.sw.List(); len(list) != 1 || list[0].ID != damCamera || list[0].Site != 3 {
			t.Errorf("sources are %+v, want only the one that the home site passed on", list)
		}
	})
}
