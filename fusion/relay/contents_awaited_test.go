package relay_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// carryByHand exports at one site and imports at another. Both are given by their indexes.
func (row *siteRow) carryByHand(from, to int) relay.Imported {
	row.t.Helper()
	var file [][]byte
	err := row.relays[from].Export(row.t.Context(), fusion.Site(to+1),
		func(b []byte) error { file = append(file, b); return nil })
	in, err2 := row.relays[to].Import(row.t.Context(), fusion.Site(from+1), file)
	if err := errors.Join(err, err2); err != nil || len(in.Rejected) > 0 {
		row.t.Fatalf("%+v, %v", in, err)
	}
	return in
}

// TestContentsOfASiteThatIsNotReachedHoldUpNoOthers checks links and files carried by hand, with more
// contents than are considered at a time.
func TestContentsOfASiteThatIsNotReachedHoldUpNoOthers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		row := startRow(t, 3)
		row.records[0].do(t, command.GroupShare, state.GroupSharing{Group: 10100, Sites: []fusion.Site{2}})
		row.records[2].do(t, command.GroupSet, state.Group{Number: 30100, Name: "救援", Kind: state.TalkGroup})
		row.records[2].do(t, command.GroupShare, state.GroupSharing{Group: 30100, Sites: []fusion.Site{2}})
		// Site 2 learns of many contents that site 1 never delivers.
		const count = 1001
		for n := 0; n < count; {
			m := state.Message{From: 10001, To: []fusion.Number{10100}, Precedence: fusion.Priority}
			for ; n < count && len(m.Attachments) < state.MaxFiles; n++ {
				a := state.Attachment{Hash: fmt.Sprintf("sha256:%064x", n), Name: "照片.jpg", Type: "image/jpeg", Size: 1000}
				row.records[0].do(t, command.FileStored, a)
				m.Attachments = append(m.Attachments, a)
			}
			row.records[0].do(t, command.MessagePost, m)
		}
		row.carryByHand(0, 1)
		// Site 3's photo is unreadable at first, so site 2 has to request it.
		_, name := row.sendPhotoFrom(2, 30100, 50_000, fusion.Routine)
		row.disks[2].broken.Store(name, int64(0))
		row.carryByHand(2, 1)
		if _, awaited := row.content(1, name); !awaited {
			t.Fatal("site 2 doesn't await the photo")
		}
		row.disks[2].broken.Clear()
		row.carryByHand(1, 2)
		if in := row.carryByHand(2, 1); in.Contents != 1 {
			t.Errorf("by hand: %+v", in)
		}
		_, name = row.sendPhotoFrom(2, 30100, 50_001, fusion.Routine)
		row.connect(1)
		time.Sleep(10 * time.Second)
		if _, here := row.disks[1].Has(name); !here || !row.referenced(1, name) {
			t.Error("the second photo didn't arrive by the link")
		}
	})
}
