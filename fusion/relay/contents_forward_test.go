package relay_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// startForwarding starts three sites in a row. The second one also has a group, which it shares with the
// last.
func startForwarding(t *testing.T) *siteRow {
	row := startRow(t, 3)
	row.records[1].do(t, command.GroupSet, state.Group{Number: 20100, Name: "转运", Kind: state.TalkGroup})
	row.records[1].do(t, command.GroupShare, state.GroupSharing{Group: 20100, Sites: []fusion.Site{3}})
	return row
}

func (row *siteRow) arrived(name string) bool {
	_, here := row.disks[2].Has(name)
	return here && row.referenced(2, name)
}

// TestAttachmentsOfASiteThatIsAwayForLongComeAfterwardsAndHoldUpNoOthers uses contents that the last site
// knows of and requests from the middle one, which can't reach their owner.
func TestAttachmentsOfASiteThatIsAwayForLongComeAfterwardsAndHoldUpNoOthers(t *testing.T) {
	// Enough contents to use up the requests to one neighbour, and more than are fetched at once in all.
	for _, count := range []int{2, 20} {
		bubble.Test(t, func(t *testing.T) {
			row := startForwarding(t)
			var far []string
			for i := range count {
				_, name := row.sendPhoto(20_000+i, fusion.Routine)
				row.disks[0].broken.Store(name, int64(0))
				far = append(far, name)
			}
			row.carryByHand(0, 2)
			row.disks[0].broken.Clear()
			row.connect(1)
			time.Sleep(time.Minute)
			_, near := row.sendPhotoFrom(1, 20100, 30_100, fusion.Routine)
			time.Sleep(time.Minute)
			if !row.arrived(near) {
				t.Errorf("the middle site's own photo waits behind %d unreachable ones", count)
			}
			time.Sleep(13 * time.Minute)
			row.connect(0)
			time.Sleep(2 * time.Minute)
			for i, name := range far {
				if !row.arrived(name) {
					t.Errorf("photo %d of %d did not arrive", i, count)
				}
			}
		})
	}
}

// TestALargeAttachmentComesThroughAThirdSiteByASlowLink uses attachments that take longer than
// forwardTimeout.
func TestALargeAttachmentComesThroughAThirdSiteByASlowLink(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startForwarding(t)
		row.connectAt(0, 50)
		row.connect(1)
		_, one := row.sendPhoto(1_000_000, fusion.Routine) // both take 13 minutes
		_, two := row.sendPhoto(1_000_001, fusion.Routine)
		time.Sleep(time.Minute)
		_, near := row.sendPhotoFrom(1, 20100, 30_100, fusion.Routine)
		time.Sleep(2 * time.Minute)
		if !row.arrived(near) || row.arrived(one) || row.arrived(two) {
			t.Errorf("arrived after 3 minutes: small %v, large %v and %v; want only the small one",
				row.arrived(near), row.arrived(one), row.arrived(two))
		}
		time.Sleep(13 * time.Minute)
		if !row.arrived(one) || !row.arrived(two) {
			t.Errorf("large photos arrived: %v, %v", row.arrived(one), row.arrived(two))
		}
	})
}

func TestAnAttachmentCrossesASiteWhoseLinksEndAtDifferentNodes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startForwarding(t)
		towardsOwner := row.relays[1]
		// The two nodes share a disk, since a node reads a file from whichever has it.
		second := relay.New(relay.Config{Self: 2, Key: siteKey(2), Box: boxKey(t, 2), Texts: &row.texts,
			Record: row.records[1], Files: row.disks[1], AskNodes: func(w queue.Want) { go towardsOwner.FetchForNode(w) }})
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = second.Run(ctx, func(context.Context) {}) })
		defer running.Wait()
		defer stop()
		synctest.Wait()
		row.connect(0)
		row.relays[1] = second
		row.connect(1)
		_, photo := row.sendPhoto(30_000, fusion.Routine)
		time.Sleep(time.Minute)
		if !row.arrived(photo) {
			t.Error("the photo did not arrive")
		}
	})
}
