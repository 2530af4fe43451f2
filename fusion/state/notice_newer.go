package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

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
			old, _ := kv.Get[Notice](r, noticeKey(id))
			ended = append(ended, old.hazards()...)
			endedNotices = append(endedNotices, old)
		}
		for _, k := range kv.Keys(r, tNotice.Named(openNoticeTag), noLimit) {
			n, _ := kv.Get[Notice](r, noticeKey(k.LastID()))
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

// cameAfter goes by the sender's clock if both have one sender, since a link may bring them in any order.
// The clocks of two senders may differ.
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

// Warned reports whether a recipient is meant by a warning, and doesn't only get it because of an earlier one.
func (r Recipient) Warned() bool { return r.Why != "" && r.Why != GotEarlier }
