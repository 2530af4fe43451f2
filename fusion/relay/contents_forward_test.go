package relay_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// startForwarding starts three sites in a row. The second one also has a group, which it shares with the
// last.
func startForwarding(t *testing.T) *row {
	w := startRow(t, 3)
	w.r[1].do(t, command.GroupSet, state.Group{Number: 20100, Name: "转运", Kind: state.TalkGroup})
	w.r[1].do(t, command.GroupShare, state.GroupSharing{Group: 20100, Sites: []fusion.Site{3}})
	return w
}

func (w *row) arrived(name string) bool {
	_, here := w.f[2].Has(name)
	return here && w.named(2, name)
}

// TestAttachmentsOfASiteThatIsAwayForLongComeAfterwardsAndHoldUpNoOthers uses contents that the last site
// knows of and requests from the middle one, which can't reach their owner.
func TestAttachmentsOfASiteThatIsAwayForLongComeAfterwardsAndHoldUpNoOthers(t *testing.T) {
	// More than are requested from a neighbour at once, and more than in all.
	for _, many := range []int{2, 20} {
		bubble.Test(t, func(t *testing.T) {
			w := startForwarding(t)
			var far []string
			for i := range many {
				_, name := w.photo(20_000+i, fusion.Routine)
				w.f[0].broken.Store(name, int64(0))
				far = append(far, name)
			}
			w.bring(0, 2)
			w.f[0].broken.Clear()
			w.connect(1)
			time.Sleep(time.Minute)
			_, near := w.photoOf(1, 20100, 30_100, fusion.Routine)
			time.Sleep(time.Minute)
			if !w.arrived(near) {
				t.Errorf("one of the site on the way waits for %d others", many)
			}
			time.Sleep(13 * time.Minute)
			w.connect(0)
			time.Sleep(2 * time.Minute)
			for i, name := range far {
				if !w.arrived(name) {
					t.Errorf("number %d of %d did not arrive", i, many)
				}
			}
		})
	}
}

// TestALargeAttachmentComesThroughAThirdSiteByASlowLink uses one that takes longer than the wait for a
// content without progress.
func TestALargeAttachmentComesThroughAThirdSiteByASlowLink(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startForwarding(t)
		w.connectAt(0, 50)
		w.connect(1)
		_, one := w.photo(1_000_000, fusion.Routine) // both take 13 minutes
		_, two := w.photo(1_000_001, fusion.Routine)
		time.Sleep(time.Minute)
		_, near := w.photoOf(1, 20100, 30_100, fusion.Routine)
		time.Sleep(2 * time.Minute)
		if !w.arrived(near) || w.arrived(one) || w.arrived(two) {
			t.Errorf("after 3 minutes: %v, %v, %v", w.arrived(near), w.arrived(one), w.arrived(two))
		}
		time.Sleep(13 * time.Minute)
		if !w.arrived(one) || !w.arrived(two) {
			t.Errorf("they did not arrive: %v, %v", w.arrived(one), w.arrived(two))
		}
	})
}
