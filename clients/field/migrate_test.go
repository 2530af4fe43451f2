package field_test

import (
	"crypto/rand"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

func TestTheRecordOfAnEarlierReleaseIsMigratedAtTheStart(t *testing.T) {
	for _, version := range []uint32{4, 9, 10, state.PreviousVersion} {
		d := &device{t: t, store: &memoryStore{mem: memstate.MemoryAt(version)}, credential: credential(t)}
		old := must(field.OpenRecord(d.store, time.Now, 0, rand.Reader))
		do := func(typ command.Type, payload any) { must(old.Do(t.Context(), typ, fusion.ID{}, "system", payload)) }
		do(command.SiteSet, state.Site{Number: unit.Terminal(), Name: "山口", Realm: "guantong", Incarnation: 1<<32 | 9})
		do(command.UnitSet, state.Unit{Number: unit, Name: "山口", Kind: state.TerminalUnit})
		do(command.MessagePost, state.Message{From: unit, To: []fusion.Number{unit}, Text: "水位上涨", Precedence: fusion.Flash})

		d.start()
		record := rulebook.Current.View(d.store.mem)
		if got := must(record.ClusterVersion()); got != state.ClusterVersion || !must(record.Migrated()) {
			t.Errorf("from version %d: the record is at version %d, or not migrated", version, got)
		}
		if got := d.messages(); len(got) != 1 || got[0].Text != "水位上涨" {
			t.Errorf("from version %d: the terminal has %+v", version, got)
		}
	}
}
