package state

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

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
