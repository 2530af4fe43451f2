package state

import (
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// noticeAgain sends a notice again to a site that was restored from a backup. A site below gets only messages
// that still apply, or that end a warning which it has. So its people aren't warned of something that is
// over.
func (c *change) noticeAgain(n Notice, dest fusion.Site) {
	above := slices.Contains(n.Above, dest)
	down := !above && c.clusterReached(ObstaclesSince)
	switch {
	case down && owes(c, dest, noticeRef(n.ID)): // endedAgain has sent it
	case n.Open() || n.Kind == WarningCancelled || above:
		c.sendNotice(n, []fusion.Site{dest})
	case down:
		c.endedAgain(n, dest)
	}
}

// endedAgain sends a site a message that it has lost and that has ended since. The site needs it if it
// replaces an unexpired message, or if its area says whom the warning's cancellation must reach. The
// warning's last message is sent first, so that the lost message ends on arrival.
func (c *change) endedAgain(n Notice, dest fusion.Site) {
	last := c.lastMessage(n)
	noneHeld := func(fusion.ID) bool { return false }
	endsEarlier := slices.ContainsFunc(c.predecessors(n, noneHeld), c.unexpired)
	namesTheArea := last.Kind == WarningCancelled && c.unexpired(n)
	if !endsEarlier && !namesTheArea {
		return
	}
	if last.ID != n.ID && !owes(c, dest, noticeRef(last.ID)) {
		held := func(id fusion.ID) bool { return slices.Contains(n.Replaces, id) }
		c.sendNotice(c.referringBack(last, held), []fusion.Site{dest})
	}
	c.sendNotice(n, []fusion.Site{dest})
}

// lastMessage follows a warning's messages from n to the newest.
func (c *change) lastMessage(n Notice) Notice {
	for range maxRelated {
		next, there := kv.Get[Notice](c, noticeKey(n.ReplacedBy))
		if !there {
			break
		}
		n = next
	}
	return n
}

func (c *change) unexpired(n Notice) bool {
	end := n.Warning.End()
	return end.IsZero() || c.moment().until(MillisOf(end)) > 0
}

// predecessors lists the messages that a notice replaces, directly or not, the latest first. It goes no
// further back than a message that the other site holds.
func (c *change) predecessors(n Notice, held func(fusion.ID) bool) (list []Notice) {
	seen := map[fusion.ID]bool{n.ID: true}
	for queue := slices.Clone(n.Replaces); len(queue) > 0 && len(list) < maxRelated; queue = queue[1:] {
		old, _ := kv.Get[Notice](c, noticeKey(queue[0]))
		if old.Warning == nil || seen[old.ID] {
			continue
		}
		seen[old.ID] = true
		list = append(list, old)
		if !held(old.ID) {
			queue = append(queue, old.Replaces...)
		}
	}
	return list
}

// referringBack returns a copy of a message that also refers to its predecessors, as far as they fit. It thus
// ends the one that a site holds, without the updates in between. Its ID stays the same.
func (c *change) referringBack(n Notice, held func(fusion.ID) bool) Notice {
	for _, old := range slices.Backward(c.predecessors(n, held)) {
		w, id := *n.Warning, old.Warning.ID
		if w.Replaces(old.Warning.Warning) {
			continue
		}
		w.Refers = slices.Concat(w.Refers, []warning.ID{id})
		if len(w.Refers) > MaxReferences || len(c.Encode(&w)) > MaxWarningSize {
			break
		}
		n.Warning = &w
	}
	return n
}
