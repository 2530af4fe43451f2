package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// Besides going to people, a notice can be published through an outlet, such as a broadcast system, or be announced
// in a radio group. A node first claims the attempt here, so that no two nodes make it, and then reports its
// outcome.

// stepOutlet records a claim, which is an attempt that is under way, or an attempt's outcome.
func stepOutlet(c *apply.Change, x state.OutletStep) error {
	n, err := FindNotice(c, x.Notice)
	a := x.Attempt
	if err = cmp.Or(err, state.CheckName("outlet's name", a.Via), state.CheckName("node's name", a.Node),
		state.CheckLabel("detail", a.Detail),
		state.CheckLabel("reason", a.Reason)); err != nil {
		return err
	}
	badMeans := a.Means != state.ByOutlet && a.Means != state.ByRadio
	badOutcome := !a.UnderWay() && !a.Outcome.Valid()
	if badMeans || a.ID.IsZero() || badOutcome {
		return refuse.Bad("bad_outlet", "an attempt has an ID, goes to an outlet or a group, and has a known outcome")
	}
	k := outletKey(n.ID, a.Means, a.Via)
	o, _ := kv.Get[state.NoticeOutlet](c, k) // has the latest attempt at this outlet
	refusedLater := o.Outcome == state.AttemptSent && a.Outcome == state.AttemptFailed
	switch {
	case a.UnderWay() && (!n.Open() || o.UnderWay() || o.ID != x.After):
		return refuse.Conflict("claimed", "the notice has ended, or another node sends it there")
	case a.UnderWay(): // a claim
		a.Began, a.Ended = c.At(), 0
		o.Notice, o.Attempt, o.Tries = n.ID, a, o.Tries+1
	case o.ID.IsZero(): // an outcome, but nothing was claimed
		return nil
	// An outcome ends the latest attempt, or corrects one that was interrupted or seemed to be sent.
	case o.ID == a.ID && (o.UnderWay() || o.Outcome == state.AttemptInterrupted || refusedLater):
		o.Ended, o.Outcome, o.Detail, o.Reason = c.At(), a.Outcome, a.Detail, a.Reason
	}
	// References are kept even from an attempt that was given up, since its broadcast must be cancelled too.
	for _, ref := range x.References {
		if len(ref) <= state.MaxIdentifier && len(o.References) < state.MaxOutletReferences &&
			!slices.Contains(o.References, ref) {
			o.References = append(o.References, ref)
		}
	}
	c.Save(k, o)
	c.Emit("notice_outlet", n.ID.String()+"/"+string(a.Means)+"/"+a.Via, o)
	return nil
}

func outletKey(id fusion.ID, m state.Medium, via string) kv.Key {
	return state.ListKey(id, state.OutletTag).Text(string(m)).Text("/").Text(via)
}
