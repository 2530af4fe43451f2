package apply

import (
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

func TestTheDutyLogTellsOfWhatALimitLeavesOut(t *testing.T) {
	for words, exceed := range map[string]func(*Change){
		"最早的站点 1（": func(c *Change) {
			for s := range fusion.Site(maxRevocations + 1) {
				c.keepRevocation(tree.Revocation{Identity: tree.Identity{Site: s + 1}})
			}
		},
		"未结事项": func(c *Change) {
			for i := range uint64(maxOpen + 1) {
				c.Set(table.Unsigned.Of(10200).U64(i), make([]byte, len(fusion.ID{})))
			}
			c.listOpenThings(&state.Handover{}, state.Position{Number: 10200})
		},
	} {
		c := newChange()
		exceed(c)
		if log := kv.List[state.Entry](c, table.Entry.Key()); len(log) != 1 || !strings.Contains(log[0].Text, words) {
			t.Errorf("the duty log has %+v, want one entry with %q", log, words)
		}
	}
}

func newChange() *Change {
	c := &Change{Overlay: kv.NewOverlay(kv.NewMemory()), Rules: NewMachine()}
	c.Save(table.Version.Key(), state.VersionChange{Version: state.ClusterVersion})
	return c
}

func TestOnlyOpenOrdersWithoutAListAreIndexedAndNoneIsKept(t *testing.T) {
	c, m := newChange(), state.Message{To: []fusion.Number{10100}}
	open, ended := fusion.ID{1}, fusion.ID{2}
	c.NoteListless(orderOp{ID: open, Start: 1}, m)
	for _, cause := range []state.RollEnd{"", state.RollStopped, ""} { // its start comes again after its end
		c.NoteListless(orderOp{ID: ended, Start: 1, Cause: cause}, m)
	}
	if got := state.IDsUnder(c, listlessForKey(10100), kv.NoLimit); len(got) != 1 || got[0] != open {
		t.Errorf("the group's orders are %v, want only the open one", got)
	}
	limit := 10
	if err := orderUpkeep().Run(c, state.ExpireChange{Now: keepListless + 1}, &limit); err != nil {
		t.Fatal(err)
	}
	if left := kv.Keys(c, table.Tree.Key(), kv.NoLimit); len(left) > 0 {
		t.Errorf("after a day %q remain", left)
	}
}
