package state

import (
	"fmt"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

func TestTheDutyLogTellsOfWhatALimitLeavesOut(t *testing.T) {
	for words, exceed := range map[string]func(*change){
		"最早的站点 1（": func(c *change) {
			for s := range fusion.Site(maxRevocations + 1) {
				c.keepRevocation(tree.Revocation{Identity: tree.Identity{Site: s + 1}})
			}
		},
		"未结事项": func(c *change) {
			for i := range uint64(maxOpen + 1) {
				c.Set(tUnsigned.Of(10200).U64(i), make([]byte, len(fusion.ID{})))
			}
			c.listOpenThings(&Handover{}, Position{Number: 10200})
		},
		"标绘接收方": func(c *change) { tellOfDrawing(t, c, maxDrawingReaders+1) },
		"其余照片": func(c *change) {
			var r Report
			for i := range MaxFiles {
				r.Form.Photos = append(r.Form.Photos, Attachment{Hash: fmt.Sprint(i)})
			}
			c.addCodedPhotos(r, Message{Attachments: []Attachment{{Hash: "further"}}})
		},
	} {
		c := newChange()
		exceed(c)
		if log := kv.List[Entry](c, tEntry.Key()); len(log) != 1 || !strings.Contains(log[0].Text, words) {
			t.Errorf("the duty log has %+v, want one entry with %q", log, words)
		}
	}
}

func newChange() *change {
	c := &change{Overlay: kv.NewOverlay(kv.NewMemory()), rules: declared}
	c.Save(tVersion.Key(), VersionChange{Version: ClusterVersion})
	return c
}

// tellOfDrawing returns how many of a drawing's readers are remembered.
func tellOfDrawing(t *testing.T, c *change, readers int) int {
	x := ToldDrawing{Device: fusion.ID{1}, Annotation: fusion.ID{2}}
	c.Save(tTAK.OfID(x.Device), TAKDevice{ID: x.Device})
	for n := range fusion.Number(readers) {
		x.Readers = append(x.Readers, DrawingReader{Person: 10001 + n})
	}
	if err := c.noteToldDrawing(x); err != nil {
		t.Fatal(err)
	}
	return len(toldDrawings(c, x.Device)[0].Readers)
}

func TestADrawingRemembersMoreReadersThanAMessageNames(t *testing.T) {
	if got := tellOfDrawing(t, newChange(), 100); got != 100 {
		t.Errorf("it has %d readers", got)
	}
}

func TestOnlyOpenOrdersWithoutAListAreIndexedAndNoneIsKept(t *testing.T) {
	c, m := newChange(), Message{To: []fusion.Number{10100}}
	open, ended := fusion.ID{1}, fusion.ID{2}
	c.noteListless(orderOp{ID: open, Start: 1}, m)
	for _, cause := range []RollEnd{"", RollStopped, ""} { // its start comes again after its end
		c.noteListless(orderOp{ID: ended, Start: 1, Cause: cause}, m)
	}
	if got := idsUnder(c, listlessForKey(10100), noLimit); len(got) != 1 || got[0] != open {
		t.Errorf("the group's orders are %v, want only the open one", got)
	}
	limit := 10
	if err := orderUpkeep().run(c, ExpireChange{Now: keepListless + 1}, &limit); err != nil {
		t.Fatal(err)
	}
	if left := kv.Keys(c, tTree.Key(), noLimit); len(left) > 0 {
		t.Errorf("after a day %q remain", left)
	}
}
