package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The messages of a warning form a chain: each update or cancellation is a Notice that replaces earlier ones. This file
// follows that chain, and finds the other warnings that an all-clear must not contradict.

// EachEarlier visits the messages that a notice replaces, the latest first. If visit returns true for a
// message, the messages which that one replaces are visited too.
func (v *View) EachEarlier(n Notice, visit func(Notice) (bool, error)) error {
	queue := slices.Clone(n.Replaces)
	for i := 0; i < min(len(queue), MaxEarlier); i++ {
		old, err := v.Notice(queue[i])
		if err != nil && fusion.FaultOf(err) == fusion.NotFound {
			continue // retention has deleted it
		}
		followReplaced := false
		if err == nil {
			followReplaced, err = visit(old)
		}
		if err != nil {
			return err
		}
		for _, id := range old.Replaces {
			if followReplaced && !slices.Contains(queue, id) {
				queue = append(queue, id)
			}
		}
	}
	return nil
}

// MaxEarlier limits how far back the messages of a warning are followed.
const MaxEarlier = 64

// AnyEarlier reports whether any message that a notice replaces, directly or not, matches.
func (v *View) AnyEarlier(n Notice, matches func(Notice) bool) (found bool, _ error) {
	err := v.EachEarlier(n, func(old Notice) (bool, error) {
		found = found || matches(old)
		return !found, nil
	})
	return found, err
}

// OnlyForNamed reports whether a notice goes only to named people. An update or a cancellation also goes wherever an
// earlier message went, whatever its own audience says.
func (v *View) OnlyForNamed(n Notice) (bool, error) {
	if !n.Audience.NamedOnly {
		return false, nil
	}
	wasWider, err := v.AnyEarlier(n, func(old Notice) bool { return !old.Audience.NamedOnly })
	return !wasWider, err
}

// MaxFollowed limits the messages that one walk along a warning's chain visits.
const MaxFollowed = 64

// NewerWarnings lists the warnings in force that contradict a cancellation or an expiry: later ones for the
// same hazard, and earlier ones at least as grave as the ended warning. Their recipients must not be told
// that the danger is over. For any other kind of notice the list is empty.
func (v *View) NewerWarnings(ending Notice) ([]fusion.ID, error) {
	if ending.Kind != WarningCancelled && ending.Kind != WarningExpired {
		return nil, nil
	}
	return kv.Ask(v.r, func(r kv.Source) (newer []fusion.ID) {
		ended := ending.hazards()
		var endedNotices []Notice
		for _, id := range ending.Replaces {
			old, _ := kv.Get[Notice](r, NoticeKey(id))
			ended = append(ended, old.hazards()...)
			endedNotices = append(endedNotices, old)
		}
		for _, k := range kv.Keys(r, table.Notice.Named(table.OpenNoticeTag), kv.NoLimit) {
			n, _ := kv.Get[Notice](r, NoticeKey(k.LastID()))
			realOrSameExercise := n.Exercise == "" || n.Exercise == ending.Exercise
			ofSiteBelow := n.Watched != 0
			if !n.Kind.Warns() || ofSiteBelow || !realOrSameExercise {
				continue
			}
			laterForHazard := n.cameAfter(ending) && mayShareHazard(ended, n.hazards())
			if laterForHazard || slices.ContainsFunc(endedNotices, n.asGraveAs) {
				newer = append(newer, n.ID)
			}
		}
		return newer
	})
}

// asGraveAs reports whether a warning names one of another's hazards, with the same colour or a graver one.
func (n Notice) asGraveAs(other Notice) bool {
	if other.Warning == nil || n.ID == other.ID {
		return false
	}
	return slices.ContainsFunc(n.Warning.Parts, func(ours warning.Part) bool {
		return slices.ContainsFunc(other.Warning.Parts, func(theirs warning.Part) bool {
			milder := theirs.Colour != warning.NoColour && ours.Colour > theirs.Colour // red is the smallest
			return ours.Hazard != "" && ours.Hazard == theirs.Hazard && !milder
		})
	})
}

// cameAfter reports whether n is later than other. With one sender it compares the times of sending, since links may
// reorder messages. With two it compares the arrivals, since their clocks may differ.
func (n Notice) cameAfter(other Notice) bool {
	sameSender := other.Warning != nil && other.Warning.ID.Sender == n.Warning.ID.Sender
	if sameSender && !other.Warning.ID.Sent.Equal(n.Warning.ID.Sent) {
		return n.Warning.ID.Sent.After(other.Warning.ID.Sent)
	}
	return n.At >= other.At
}

func (n Notice) hazards() (list []warning.Hazard) {
	if n.Warning != nil {
		for _, p := range n.Warning.Parts {
			list = append(list, p.Hazard)
		}
	}
	return list
}

// mayShareHazard is true unless all hazards are known and differ: a missing all-clear does less harm than a
// wrong one.
func mayShareHazard(ended, warned []warning.Hazard) bool {
	return len(ended) == 0 || slices.Contains(ended, "") ||
		slices.ContainsFunc(warned, func(h warning.Hazard) bool { return h == "" || slices.Contains(ended, h) })
}

// Warned reports whether a notice is meant for a recipient, who doesn't merely get it for having got an earlier one.
func (r Recipient) Warned() bool { return r.Why != "" && r.Why != GotEarlier }
