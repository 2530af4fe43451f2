package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// An arrival is a warning from an outside source that is set aside instead of distributed. It is folded (old, or
// for another area), shown (its source is for information only), held (a dispatcher must decide), or closed.

// addArrival sets a warning aside. If the same warning comes again, its arrival can only move to a later state.
func addArrival(c *apply.Change, a state.WarningArrival) error {
	if a.Warning == nil || !a.State.After("") {
		return refuse.Bad("bad_notice", "a received warning needs its message and a state")
	}
	n := a.Notice()
	if err := cmp.Or(checkNotice(c, &n), state.CheckLabel("reason", string(a.Why))); err != nil {
		return err
	}
	a.ID, a.At, a.Kind, a.Colour, a.Exercise = n.ID, c.At(), n.Kind, n.Colour, n.Exercise
	a.Title = fusion.Label(cmp.Or(n.Title, a.Warning.ID.Identifier), state.MaxNote)
	old, there := kv.Get[state.WarningArrival](c, state.ArrivalKey(a.ID))
	if !a.State.After(old.State) {
		return nil
	}
	if there {
		dropArrival(c, old)
	}
	if a.Original != nil {
		c.Set(table.FileRef.Named(a.Original.Hash).ID(a.ID), kv.Present)
	}
	saveArrival(c, a)
	if a.State == state.ArrivalHeld {
		logArrival(c, a, "收到预警，尚未发出，待值班员处理") // "received, not sent, waits for the duty officer"
	}
	return nil
}

func saveArrival(c *apply.Change, a state.WarningArrival) {
	c.Save(state.ArrivalKey(a.ID), a)
	c.Set(warningArrivalIndexKey(a), kv.Present)
	if a.State != state.ArrivalFolded { // a national feed has a thousand of these a day
		c.Emit("arrival", a.ID.String(), a)
	}
}

// ReleasedWords is the duty log's text for a released arrival: "received warning checked and passed on".
const ReleasedWords = "收到的预警经核实后转发"

// releaseArrival distributes an arrival after all, as a notice.
func releaseArrival(c *apply.Change, x state.ArrivalRelease) error {
	if x.Warning == nil {
		return refuse.Bad("bad_notice", "a release needs the warning")
	}
	a, err := arrival(c, state.NoticeID(x.Warning.Warning))
	switch {
	case err != nil:
		return err
	case a.Why == state.ArrivalReleased || a.Why == state.ArrivalReplaced:
		return a.Decided()
	}
	n := a.Notice()
	n.Warning, n.Notes, n.Intake = x.Warning, x.Notes, x.Intake
	if err := addNotice(c, n); err != nil {
		return err
	}
	SettleArrival(c, a, state.ArrivalReleased, ReleasedWords)
	return nil
}

// closeArrival closes an arrival that was dismissed, replaced by its issuer, or distributed when it came again.
func closeArrival(c *apply.Change, x state.ArrivalClosing) error {
	a, err := arrival(c, x.ID)
	words := map[state.ArrivalReason]string{
		state.ArrivalDismissed: "收到的预警不予转发",         // "not passed on"
		state.ArrivalReplaced:  "待处理的预警已被发布单位更新或解除", // "updated or lifted by its issuer"
		state.ArrivalDuplicate: "待处理的预警再次收到，已经发出",   // "received again, and sent"
	}[x.Why]
	switch {
	case err != nil:
		return err
	case words == "":
		return refuse.Bad("bad_cause", "a received warning can't be closed as %.20q", string(x.Why))
	case x.Why == state.ArrivalDismissed && wasCarriedOut(c, a):
		SettleArrival(c, a, state.ArrivalNarrowed, "收到的部分解除已通过更新原预警执行") // "carried out by an update"
	case a.State != state.ArrivalClosed:
		SettleArrival(c, a, x.Why, words)
	case x.Why == state.ArrivalDismissed && a.Why != x.Why:
		return a.Decided()
	}
	return nil
}

// wasCarriedOut reports whether a dispatcher has updated the warning of a partial lifting while that was held.
func wasCarriedOut(c *apply.Change, a state.WarningArrival) bool {
	if a.Why != state.ArrivalPartial || !state.IsUpgraded(c) {
		return false
	}
	return slices.ContainsFunc(localChanges(c, a.Warning.Warning), func(id fusion.ID) bool {
		update, _ := kv.Get[state.Notice](c, state.NoticeKey(id))
		return update.At >= a.At
	})
}

func arrival(c *apply.Change, id fusion.ID) (state.WarningArrival, error) {
	c.Target = id.String()
	a, there := kv.Get[state.WarningArrival](c, state.ArrivalKey(id))
	if !there {
		return a, refuse.Missing("notice_unknown", "there is no such received warning")
	}
	return a, nil
}

// SettleArrival closes an arrival. If it was held or is now released, words go into the duty log.
func SettleArrival(c *apply.Change, a state.WarningArrival, why state.ArrivalReason, words string) {
	if a.State == state.ArrivalHeld || why == state.ArrivalReleased {
		logArrival(c, a, words)
	}
	c.Delete(warningArrivalIndexKey(a))
	a.State, a.Why = state.ArrivalClosed, why
	saveArrival(c, a)
}

// logArrival writes into the duty log. Unlike SaveEntry, it leaves a real warning unmarked during an exercise.
func logArrival(c *apply.Change, a state.WarningArrival, words string) {
	c.PutEntry(state.Entry{ID: c.OpID("arrival"), At: c.At(), Kind: state.NoteEntry, By: c.Cmd.By,
		Text:     words + "：" + a.Title,
		Exercise: a.Exercise})
}

// foldedLife is how long a folded arrival is kept. The others are kept like messages, and held ones for ever.
const foldedLife state.Millis = 7 * 24 * 3600 * 1000

func dueArrivals(r kv.Source, x state.ExpireChange, limit int) (due []state.WarningArrival) {
	for _, s := range []state.ArrivalState{state.ArrivalFolded, state.ArrivalShown, state.ArrivalClosed} {
		until := x.Messages
		if s == state.ArrivalFolded {
			until = max(until, x.Now-foldedLife)
		}
		for _, k := range kv.Keys(r, state.ArrivalIndex(s), limit) {
			a, _ := kv.Get[state.WarningArrival](r, state.ArrivalKey(k.LastID()))
			if a.At >= until || len(due) == limit {
				break
			}
			due = append(due, a)
		}
	}
	return due
}

func arrivalsAreDue(r kv.Source, x state.ExpireChange) bool { return len(dueArrivals(r, x, 1)) > 0 }

func retainArrivals(c *apply.Change, x state.ExpireChange, limit *int) error {
	for _, a := range dueArrivals(c, x, *limit) {
		if !c.Roomy() {
			break
		}
		dropArrival(c, a)
		*limit--
	}
	return nil
}

// dropArrival deletes an arrival. Its file stays if its notice names it too.
func dropArrival(c *apply.Change, a state.WarningArrival) {
	n, _ := kv.Get[state.Notice](c, state.NoticeKey(a.ID))
	if a.Original != nil && !slices.Contains(apply.HashesOf(n.Files()), a.Original.Hash) {
		c.WatchFile(a.Original.Hash)
		c.Delete(table.FileRef.Named(a.Original.Hash).ID(a.ID))
	}
	c.Delete(state.ArrivalKey(a.ID), warningArrivalIndexKey(a))
}

func warningArrivalFiles(a state.WarningArrival) ([]string, state.FileWorth) {
	return apply.HashesOf(a.Notice().Files()), state.FileWorth{Keep: a.State == state.ArrivalHeld, At: a.At}
}
func warningArrivalIndexKey(a state.WarningArrival) kv.Key {
	return state.ArrivalIndex(a.State).Time(int64(a.At)).ID(a.ID)
}
