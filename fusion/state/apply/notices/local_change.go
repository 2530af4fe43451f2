package notices

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A local change is an update that a dispatcher makes to an outside issuer's warning. The issuer doesn't know of
// it, so the issuer's cancellation doesn't refer to it. This file makes that cancellation end the local changes
// too.

// isLocalChange reports whether a message is an update that a dispatcher wrote at one of our sites.
func isLocalChange(w warning.Warning) bool {
	return w.Kind == warning.Update && strings.HasPrefix(w.ID.Sender, state.OwnSender)
}

// localChanges lists the local changes of the warning that cancel ends. It searches the related messages
// breadth-first.
func localChanges(c *apply.Change, cancel warning.Warning) (ids []fusion.ID) {
	queue, seen := []warning.Warning{cancel}, map[fusion.ID]bool{state.NoticeID(cancel): true}
	for i := 0; i < min(len(queue), state.MaxFollowed); i++ {
		w := queue[i]
		for _, other := range relatedWarnings(c, w) {
			id, byIssuer := state.NoticeID(other), other.ID.Sender == cancel.ID.Sender
			switch {
			case seen[id]:
			case byIssuer && w.Replaces(other): // an earlier message of the issuer: search on from it
				seen[id] = true
				queue = append(queue, other)
			case byIssuer || !isLocalChange(other) || other.Status != w.Status: // no local change of this warning
			case other.Replaces(w) || referToSame(other, w, cancel.ID.Sender): // a local change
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
		return x.Sender == issuer && slices.ContainsFunc(b.Refers, func(y warning.ID) bool {
			return y.Identifier == x.Identifier
		})
	})
}

// endLocalChanges makes a cancellation replace the local changes of its warning, and returns them. Those that
// were replaced already are left out, since their successors lead to their recipients.
func endLocalChanges(c *apply.Change, cancel *state.Notice) (ended []state.Notice) {
	for _, id := range localChanges(c, cancel.Warning.Warning) {
		old, _ := kv.Get[state.Notice](c, state.NoticeKey(id))
		unreplaced := old.ReplacedBy.IsZero() && !slices.Contains(cancel.Replaces, id)
		if unreplaced && len(ended) < maxReplaced && c.Roomy() {
			ended = append(ended, replaceNotice(c, old, cancel))
		}
	}
	return ended
}

// endLateChange ends a local change that arrives after the issuer's cancellation of what it changes.
func endLateChange(c *apply.Change, n *state.Notice, earlier []state.Notice) {
	for _, old := range earlier {
		if old.Cause != state.NoticeCancelled || !n.Open() {
			continue
		}
		cancel, there := kv.Get[state.Notice](c, state.NoticeKey(old.ReplacedBy))
		if there && slices.Contains(localChanges(c, cancel.Warning.Warning), n.ID) {
			replaceBy(n, cancel, c.At())
		}
	}
}
