package drawings

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

func TestADrawingRemembersManyReadersAndTellsOfThoseLeftOut(t *testing.T) {
	for readers, wantEntries := range map[int]int{maxDrawingReaders: 0, maxDrawingReaders + 1: 1} {
		c := &apply.Change{Overlay: kv.NewOverlay(kv.NewMemory())}
		x := state.ToldDrawing{Device: fusion.ID{1}, Annotation: fusion.ID{2}}
		c.Save(table.TAK.OfID(x.Device), state.TAKDevice{ID: x.Device})
		for n := range fusion.Number(readers) {
			x.Readers = append(x.Readers, state.DrawingReader{Person: 10001 + n})
		}
		if err := noteToldDrawing(c, x); err != nil {
			t.Fatal(err)
		}
		kept, log := state.ToldDrawings(c, x.Device)[0].Readers, kv.List[state.Entry](c, table.Entry.Key())
		if len(kept) != maxDrawingReaders || len(log) != wantEntries {
			t.Errorf("of %d readers it has %d, and the duty log has %+v", readers, len(kept), log)
		}
	}
}
