package journal

import (
	"context"
	"crypto/sha256"
	"log/slog"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Record is the site's record. cluster.Node implements it.
type Record interface {
	state.Record
	// ViewCurrent runs a query that sees everything that the site has acknowledged.
	ViewCurrent(ctx context.Context, f func(*state.View) error) error
	Command(t command.Type, id fusion.ID, by string, payload any) (command.Command, error)
	Propose(ctx context.Context, cmd command.Command) (state.Result, error)
	Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error
}

// Entries enters recorded bursts into the site's record.
type Entries struct {
	Record Record
	Site   fusion.Site // this site
	Log    *slog.Logger
}

// Add enters a burst of somebody who talked at this node. Everybody who hears a burst knows its ID, and a
// client may have used that ID for another request. The record then ignores the burst's entry, so it is entered
// again under another ID.
func (e Entries) Add(ctx context.Context, b state.Burst) error {
	cmd, err := e.Record.Command(command.BurstIndex, b.ID, "system", b)
	if err != nil {
		return err
	}
	// If the ID was used before, the result is that of the earlier request. So ignore the result, and look
	// whether the burst is in the record.
	if _, err = e.Record.Propose(ctx, cmd); err != nil {
		return err
	}
	found := false
	look := func(v *state.View) error {
		old, err := v.Burst(b.ID)
		found = err == nil && sameBurst(old, b)
		if fusion.FaultOf(err) == fusion.NotFound {
			return nil
		}
		return err
	}
	if err = e.Record.View(look); err == nil && !found { // only a miss needs a quorum: this node may be behind
		err = e.Record.ViewCurrent(ctx, look)
	}
	if err != nil || found {
		return err
	}
	return e.addUnderNewID(ctx, b)
}

// addUnderNewID enters a burst under a new ID, because its own ID is in use.
func (e Entries) addUnderNewID(ctx context.Context, b state.Burst) error {
	e.Log.Warn("the ID of a burst is used by something else: its recording gets another", "burst", b.ID.String(), "talker", b.Talker.String())
	sum := sha256.Sum256(append([]byte("another"), append(b.ID[:], b.File...)...))
	b.ID = fusion.ID(sum[:16])
	return e.Record.Write(ctx, command.BurstIndex, b.ID, b)
}

// sameBurst reports whether two recordings are of one burst. If they overlap they are, since nobody talks
// twice at a time.
func sameBurst(a, b state.Burst) bool {
	overlap := a.Start <= b.Start+state.Millis(b.Duration) && b.Start <= a.Start+state.Millis(a.Duration)
	return a.File == b.File || (a.Talker == b.Talker && overlap)
}

// AddCopy enters another node's burst, of which this node kept a copy. If one of our units used the same ID for
// two bursts, the second doesn't replace the first. This isn't checked for units of other sites, whose clocks
// may be far from ours.
func (e Entries) AddCopy(ctx context.Context, b state.Burst) error {
	old, found, err := e.Of(b.ID)
	idReused := err == nil && found && !sameBurst(old, b)
	if idReused && b.Talker.Site() == e.Site {
		return e.addUnderNewID(ctx, b)
	}
	// Each file gets its own command ID, so that the record doesn't ignore a better copy as a repetition.
	sum := sha256.Sum256(append(b.ID[:], b.File...))
	return e.Record.Write(ctx, command.BurstIndex, fusion.ID(sum[:16]), b)
}

// Of returns the entry of a burst that has a recording at this site. An entry whose recording is still to come
// from another site doesn't count, because our own copy comes first.
func (e Entries) Of(id fusion.ID) (b state.Burst, found bool, err error) {
	b, err = state.Look(e.Record, func(v *state.View) (state.Burst, error) { return v.Burst(id) })
	if fusion.FaultOf(err) == fusion.NotFound && err != nil {
		return b, false, nil
	}
	return b, err == nil && !b.OnItsWay(), err
}
