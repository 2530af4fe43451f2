package apply

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A node without a quorum works on a provisional copy of the record. When the quorum is back it hands its commands in,
// and they are applied a second time, to the site's real record.

// BeginProvisional makes a copy of the state provisional.
func BeginProvisional(tx kv.Tx, random uint32) error {
	o := kv.NewOverlay(tx)
	n, _ := kv.Get[state.Counters](o, table.Counters.Key())
	// An incarnation's upper 32 bits count the restores and recoveries. Here they are 0, so neighbours take it for older
	// than any real one, and don't change over to it. Bit 31 marks it as provisional.
	n.Provisional = state.Provisional{After: n.Event, Incarnation: uint64(random | 1<<31)}
	o.Save(table.Counters.Key(), n)
	return o.Flush(tx)
}

func (c *Change) sendingIncarnation() uint64 {
	return cmp.Or(c.Counters.Provisional.Incarnation, c.Self().Incarnation)
}

// IsHandedIn reports whether the command was applied before, in a record that numbered its events differently.
func (c *Change) IsHandedIn() bool {
	return c.Cmd.Flags&command.HandedIn != 0 && state.IsUpgraded(c)
}

// retriesRefusal reports whether a handed-in command was refused here before. Its writer may have sent it to this side
// too, which then lacked what it refers to.
func (c *Change) retriesRefusal() bool {
	if !c.IsHandedIn() || c.IsProvisional() {
		return false
	}
	old, _ := kv.Get[state.Outcome](c, table.Done.OfID(c.Cmd.ID))
	return old.Type == c.Cmd.Type && old.Result.Err() != nil
}

// IsProvisional reports whether the command is applied to a provisional record.
func (c *Change) IsProvisional() bool { return c.Counters.Provisional.Incarnation != 0 }

// IsProvisionalSender reports whether another site's op is from a node without a quorum, and not from an old backup.
func (c *Change) IsProvisionalSender(incarnation uint64) bool {
	return state.IsProvisionalIncarnation(incarnation) && state.IsUpgraded(c)
}
