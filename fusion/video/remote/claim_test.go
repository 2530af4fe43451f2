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
		here, liar, home := newPlace(t, remote.Neighbour{Site: 4}), newPlace(t, remote.Neighbour{Site: 2}), newPlace(t, remote.Neighbour{Site: 3})
		home.camera(dam, video.Info{Groups: []fusion.Number{shared}}, 100_000)
		fake := liar.camera(dam, video.Info{Groups: []fusion.Number{shared}}, 100_000)
		there, back := join(home, here, wire, time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		join(liar, here, wire, time.Millisecond, 0)
		e, _ := here.watch(dam)
		time.Sleep(3 * time.Second)
		there.part(home, here, back)
		time.Sleep(10 * time.Second)
		if now := e.now(); now.Step != video.Nothing || here.sw.Source(dam).Info().Site != 3 {
			t.Errorf("%+v of %+v", now, here.sw.Source(dam).Info())
		}
		fake.set(func() {
			if fake.keys > 0 {
				t.Error("the other site films for it")
			}
		})
		join(home, here, wire, time.Millisecond, 0)
		time.Sleep(5 * time.Second)
		if now := e.now(); now.Step != video.Moving {
			t.Errorf("its site is back: %+v", now)
		}
	})
}

// TestOnlyTheHomeOfAGroupPassesOn checks who may offer a third site's sources for a group.
func TestOnlyTheHomeOfAGroupPassesOn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		here, home, liar := newPlace(t, remote.Neighbour{Site: 4}), newPlace(t, remote.Neighbour{Site: 1}), newPlace(t, remote.Neighbour{Site: 1})
		liar.me = remote.Neighbour{Site: 2} // it pretends to be the home site
		home.camera(dam, video.Info{Site: 3, Groups: []fusion.Number{shared}}, 100_000)
		liar.camera(fusion.ID{2}, video.Info{Site: 3, Groups: []fusion.Number{shared}}, 100_000)
		join(liar, here, wire, time.Millisecond, 0)
		join(home, here, wire, time.Millisecond, 0)
		time.Sleep(3 * time.Second)
		if list := here.sw.List(); len(list) != 1 || list[0].ID != dam || list[0].Site != 3 {
			t.Errorf("%+v", list)
		}
	})
}
