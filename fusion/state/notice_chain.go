package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// MaxEarlier limits how far back the messages of a warning are followed.
const MaxEarlier = 64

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

// AnyEarlier reports whether a notice follows a message that matches.
func (v *View) AnyEarlier(n Notice, matches func(Notice) bool) (found bool, _ error) {
	err := v.EachEarlier(n, func(old Notice) (bool, error) {
		found = found || matches(old)
		return !found, nil
	})
	return found, err
}

// OnlyForNamed reports whether a notice goes only to named people. A change also goes wherever an earlier message
// went, whatever its own audience says.
func (v *View) OnlyForNamed(n Notice) (bool, error) {
	if !n.Audience.NamedOnly {
		return false, nil
	}
	wasWider, err := v.AnyEarlier(n, func(old Notice) bool { return !old.Audience.NamedOnly })
	return !wasWider, err
}

// maxFollowed limits the messages that are followed from a cancellation.
const maxFollowed = 64

// isLocalChange reports whether a message is an update that a dispatcher wrote at one of our sites.
func isLocalChange(w warning.Warning) bool {
	return w.Kind == warning.Update && strings.HasPrefix(w.ID.Sender, ownSender)
}

// localChanges lists the updates and extensions that dispatchers made to the messages which an issuer now
// cancels. The issuer doesn't know of them, so its cancellation can't name them. The search is breadth-first.
func (c *change) localChanges(cancel warning.Warning) (ids []fusion.ID) {
	queue, seen := []warning.Warning{cancel}, map[fusion.ID]bool{NoticeID(cancel): true}
	for i := 0; i < min(len(queue), maxFollowed); i++ {
		w := queue[i]
		for _, other := range c.relatedWarnings(w) {
			id, byIssuer := NoticeID(other), other.ID.Sender == cancel.ID.Sender
			switch {
			case seen[id]:
			case byIssuer && w.Replaces(other): // an earlier message of the issuer: search on from it
				seen[id] = true
				queue = append(queue, other)
			case byIssuer || !isLocalChange(other) || other.Status != w.Status: // no local change of this warning
			case other.Replaces(w) || referToSame(other, w, cancel.ID.Sender):
				seen[id] = true
				queue = append(queue, other)
				ids = append(ids, id)
			}
		}
	}
	return ids
}

// referToSame reports whether two messages refer to the same message of an issuer. A site may never have got that
// one, for example because only a local change included its area.
func referToSame(a, b warning.Warning, issuer string) bool {
	return slices.ContainsFunc(a.Refers, func(x warning.ID) bool {
		return x.Sender == issuer && slices.ContainsFunc(b.Refers, func(y warning.ID) bool { return y.Identifier == x.Identifier })
	})
}

// endLocalChanges makes a cancellation replace the local changes of its warning, and returns them. Those that
// were replaced already are left out, since their successors lead to their recipients.
func (c *change) endLocalChanges(cancel *Notice) (ended []Notice) {
	for _, id := range c.localChanges(cancel.Warning.Warning) {
		old, _ := kv.Get[Notice](c, noticeKey(id))
		unreplaced := old.ReplacedBy.IsZero() && !slices.Contains(cancel.Replaces, id)
		if unreplaced && len(ended) < maxReplaced && c.Roomy() {
			ended = append(ended, c.replaceNotice(old, cancel))
		}
	}
	return ended
}

// endLateChange ends a local change that arrives after the issuer's cancellation of what it changes.
func (c *change) endLateChange(n *Notice, earlier []Notice) {
	for _, old := range earlier {
		if old.Cause != NoticeCancelled || !n.Open() {
			continue
		}
		cancel, there := kv.Get[Notice](c, noticeKey(old.ReplacedBy))
		if there && slices.Contains(c.localChanges(cancel.Warning.Warning), n.ID) {
			n.replaceBy(cancel, c.at())
		}
	}
}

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
