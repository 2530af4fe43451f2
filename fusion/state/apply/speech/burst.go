package speech

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file keeps the index of recorded bursts. The audio is in files, to which the entries refer by hash.

// indexBurst adds a recording to the index. Its file was synced before the command was proposed. The talker's
// node proposes its recording under the burst's own ID; other nodes' copies have request IDs of their own.
// The fullest copy is kept, in whatever order they arrive.
func indexBurst(c *apply.Change, b state.Burst) error {
	if b.ID.IsZero() {
		b.ID = c.Cmd.ID
	}
	c.Target = b.ID.String()
	if err := checkBurst(c, b); err != nil {
		return err
	}
	old, there := kv.Get[state.Burst](c, table.Burst.OfID(b.ID))
	// If the talker's own command was applied (table.Done) but the burst is missing, it was deleted since.
	fromOtherNode := b.ID != c.Cmd.ID
	if !there && fromOtherNode && kv.Has(c, table.Done.OfID(b.ID)) {
		return refuse.Conflict("burst_gone", "burst %s was indexed once, and retention has taken it", b.ID)
	}
	c.MadeObject = b.ID == c.Cmd.ID
	b.Late, b.Arrived = false, 0 // these describe recordings that come from another site
	if there && !old.OnItsWay() && !b.Fuller(old) {
		return nil
	}
	placeBurst(c, b, old, there)
	noteOwnRecording(c, b)
	relayBurst(c, b)
	return nil
}

func checkBurst(c *apply.Change, b state.Burst) error {
	if err := apply.CheckHash(b.File); err != nil {
		return err
	}
	if err := apply.CheckPrecedence(b.Precedence); err != nil {
		return err
	}
	for _, label := range []string{b.Name, b.Codec, b.EndCause, b.Exercise} {
		if err := state.CheckLabel("burst's label", label); err != nil {
			return err
		}
	}
	switch {
	case len(b.Groups) == 0 && b.Call.IsZero():
		return refuse.Bad("bad_burst", "a burst is spoken in a group or in a call")
	case len(b.Groups) > state.MaxPatched || len(b.Peaks) > state.MaxPeaks:
		return refuse.Bad("bad_burst", "a burst names at most %d groups and %d peaks", state.MaxPatched, state.MaxPeaks)
	case b.Start <= 0 || b.Duration < 0 || b.Size < 0 || b.Heard < 0:
		return refuse.Bad("bad_burst", "a burst has a start, and no length below 0")
	}
	for i, g := range b.Groups {
		if slices.Contains(b.Groups[:i], g) {
			return refuse.Bad("bad_burst", "group %s is named twice", g)
		}
	}
	return nil
}

// burstKeys returns a burst's index entries: by time, talker and group, and the reference to its file.
func burstKeys(b state.Burst) []kv.Key {
	out := []kv.Key{table.BurstTime.At(int64(b.Start), b.ID), table.BurstTalker.Of(b.Talker).Time(int64(b.Start)).ID(b.ID)}
	if !b.OnItsWay() {
		out = append(out, table.FileRef.Named(b.File).ID(b.ID))
	}
	for _, g := range b.Groups {
		out = append(out, table.BurstGroup.Of(g).Time(int64(b.Start)).ID(b.ID))
	}
	return out
}

func saveBurst(c *apply.Change, b state.Burst) {
	c.Save(table.Burst.OfID(b.ID), b)
	c.Emit("burst", b.ID.String(), b)
}

func dropBurst(c *apply.Change, b state.Burst) {
	announced, awaited := kv.Get[state.Burst](c, announcedKey(b.ID))
	if awaited {
		stopAwaitingBurst(c, announced)
	}
	carriages := c.CarriageKeys(b.ID) // how far the burst has come to each other site
	c.Delete(append(append(burstKeys(b), table.Burst.OfID(b.ID)), carriages...)...)
	c.LeaveTombstone(b.ID)
	c.EmitDeleted("burst", b.ID.String())
}

// keepObject flags a message or a burst, so that retention doesn't delete it.
func keepObject(c *apply.Change, x state.KeepChange) error {
	c.Target = x.ID.String()
	m, there := kv.Get[state.Message](c, table.Message.OfID(x.ID))
	if there {
		m.Keep = x.Keep
		c.Save(table.Message.OfID(m.ID), m)
		c.Emit("message", m.ID.String(), m)
		return nil
	}
	b, there := kv.Get[state.Burst](c, table.Burst.OfID(x.ID))
	if !there {
		return refuse.Missing("object_unknown", "no message and no burst %s", x.ID)
	}
	b.Keep = x.Keep
	saveBurst(c, b)
	return nil
}

// burstFiles returns the burst's recording, unless that is still on its way from another site.
func burstFiles(b state.Burst) ([]string, state.FileWorth) {
	w := state.FileWorth{Urgent: b.Precedence.Above(fusion.Immediate), Keep: b.Keep, At: b.Start}
	if b.OnItsWay() {
		return nil, w
	}
	return []string{b.File}, w
}

func burstsBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.BurstTime, int64(until-1), limit, flaggedBurst(r))
}

// flaggedBurst returns a test for the bursts that retention must keep.
func flaggedBurst(r kv.Source) func(kv.Key) bool {
	return func(k kv.Key) bool {
		b, _ := kv.Get[state.Burst](r, table.Burst.OfID(k.LastID()))
		return b.Keep
	}
}

func retainBursts(c *apply.Change, until state.Millis, limit *int) {
	c.EachUntil(table.BurstTime, int64(until-1), limit, flaggedBurst(c), func(k kv.Key) {
		if b, there := kv.Get[state.Burst](c, table.Burst.OfID(k.LastID())); there {
			dropBurst(c, b)
		}
	})
}
