package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// NoticeOutlet says how a notice left by an outlet, or as an announcement in a group. Its attempt is the latest
// one, and Via names the outlet or the group.
type NoticeOutlet struct {
	Notice fusion.ID `json:"notice"` // the notice's ID
	Attempt
	Tries int `json:"tries"` // how often it was tried
	// References are what the outlet needs to withdraw the warning, such as the IDs of broadcast messages.
	References []string `json:"references,omitempty"`
}

// OrderFollowed is why an all-clear isn't announced in a group that got an order meanwhile. That is no failure.
const OrderFollowed = "order_followed"

// OutletStep claims an attempt or, with an outcome, ends it. A claim fails if there was another attempt since
// After.
type OutletStep struct {
	Notice     fusion.ID `json:"notice"`
	Attempt    Attempt   `json:"attempt"`
	After      fusion.ID `json:"after,omitzero"`
	References []string  `json:"references,omitempty"`
}

// MaxOutletReferences limits the references of one outlet for one notice.
const MaxOutletReferences = 256

func outletKey(id fusion.ID, m Medium, via string) kv.Key {
	return listKey(id, outletTag).Text(string(m)).Text("/").Text(via)
}

func (c *change) stepOutlet(x OutletStep) error {
	n, err := c.notice(x.Notice)
	a := x.Attempt
	if err = cmp.Or(err, checkName("outlet's name", a.Via), checkName("node's name", a.Node), checkLabel("detail", a.Detail),
		checkLabel("reason", a.Reason)); err != nil {
		return err
	}
	badMeans := a.Means != ByOutlet && a.Means != ByRadio
	badOutcome := !a.UnderWay() && !a.Outcome.valid()
	if badMeans || a.ID.IsZero() || badOutcome {
		return bad("bad_outlet", "an attempt has an ID, goes to an outlet or a group, and has a known outcome")
	}
	k := outletKey(n.ID, a.Means, a.Via)
	o, _ := kv.Get[NoticeOutlet](c, k)
	refusedLater := o.Outcome == AttemptSent && a.Outcome == AttemptFailed
	switch {
	case a.UnderWay() && (!n.Open() || o.UnderWay() || o.ID != x.After):
		return conflict("claimed", "the notice has ended, or another node sends it there")
	case a.UnderWay(): // a claim
		a.Began, a.Ended = c.at(), 0
		o.Notice, o.Attempt, o.Tries = n.ID, a, o.Tries+1
	case o.ID.IsZero(): // an outcome, but nothing was claimed
		return nil
	// An outcome ends the latest attempt, or corrects one that was interrupted or seemed to be sent.
	case o.ID == a.ID && (o.UnderWay() || o.Outcome == AttemptInterrupted || refusedLater):
		o.Ended, o.Outcome, o.Detail, o.Reason = c.at(), a.Outcome, a.Detail, a.Reason
	}
	for _, ref := range x.References { // also of an attempt that was given up: its broadcast must be cancelled too
		if len(ref) <= maxIdentifier && len(o.References) < MaxOutletReferences && !slices.Contains(o.References, ref) {
			o.References = append(o.References, ref)
		}
	}
	c.Save(k, o)
	c.emit("notice_outlet", n.ID.String()+"/"+string(a.Means)+"/"+a.Via, o)
	return nil
}
