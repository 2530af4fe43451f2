package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// NewerWarnings lists the warnings in force that came after a cancellation or an expiry, for the hazard that it ends,
// and the earlier ones that are as grave as the one that it ends.
// Somebody whom one of them warns must not be told any more that the danger is over. For other notices it is empty.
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
		for _, k := range kv.Keys(r, tNotice.Named(openNoticeTag), 0) {
			n, _ := kv.Get[Notice](r, noticeKey(k.LastID()))
			realOrSameExercise := n.Exercise == "" || n.Exercise == ending.Exercise
			if !n.Kind.Warns() || n.Watched != 0 || !realOrSameExercise {
				continue
			}
			if n.cameAfter(ending) && mayShareHazard(ended, n.hazards()) || slices.ContainsFunc(endedNotices, n.asGraveAs) {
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
			milder := theirs.Colour != warning.NoColour && ours.Colour > theirs.Colour
			return ours.Hazard != "" && ours.Hazard == theirs.Hazard && !milder
		})
	})
}

// cameAfter goes by the sender's clock if both have one sender, since a link may bring them in any order.
// The clocks of two senders may differ.
func (n Notice) cameAfter(other Notice) bool {
	if other.Warning != nil && other.Warning.ID.Sender == n.Warning.ID.Sender && !other.Warning.ID.Sent.Equal(n.Warning.ID.Sent) {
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
