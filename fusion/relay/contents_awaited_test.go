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

// bring carries by hand what a site is owed.
func (w *row) bring(from, to int) relay.Imported {
	w.t.Helper()
	var file [][]byte
	err := w.d[from].Export(w.t.Context(), fusion.Site(to+1), func(b []byte) error { file = append(file, b); return nil })
	in, err2 := w.d[to].Import(w.t.Context(), fusion.Site(from+1), file)
	if err := errors.Join(err, err2); err != nil || len(in.Rejected) > 0 {
		w.t.Fatalf("%+v, %v", in, err)
	}
	return in
}

// TestContentsOfASiteThatIsNotReachedHoldUpNoOthers checks links and files carried by hand, with more
// contents than are considered at a time.
func TestContentsOfASiteThatIsNotReachedHoldUpNoOthers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := startRow(t, 3)
		w.r[0].do(t, command.GroupShare, state.GroupSharing{Group: 10100, Sites: []fusion.Site{2}})
		w.r[2].do(t, command.GroupSet, state.Group{Number: 30100, Name: "救援", Kind: state.TalkGroup})
		w.r[2].do(t, command.GroupShare, state.GroupSharing{Group: 30100, Sites: []fusion.Site{2}})
		const many = 1001
		for n := 0; n < many; {
			m := state.Message{From: 10001, To: []fusion.Number{10100}, Precedence: fusion.Priority}
			for ; n < many && len(m.Attachments) < state.MaxFiles; n++ {
				a := state.Attachment{Hash: fmt.Sprintf("sha256:%064x", n), Name: "照片.jpg", Type: "image/jpeg", Size: 1000}
				w.r[0].do(t, command.FileStored, a)
				m.Attachments = append(m.Attachments, a)
			}
			w.r[0].do(t, command.MessagePost, m)
		}
		w.bring(0, 1)
		_, name := w.photoOf(2, 30100, 50_000, fusion.Routine)
		w.f[2].broken.Store(name, int64(0))
		w.bring(2, 1)
		if _, there := w.content(1, name); !there {
			t.Fatal("nothing is lacking")
		}
		w.f[2].broken.Clear()
		w.bring(1, 2)
		if in := w.bring(2, 1); in.Contents != 1 {
			t.Errorf("by hand: %+v", in)
		}
		_, name = w.photoOf(2, 30100, 50_001, fusion.Routine)
		w.connect(1)
		time.Sleep(10 * time.Second)
		if _, here := w.f[1].Has(name); !here || !w.named(1, name) {
			t.Error("by a link: it did not arrive")
		}
	})
}
