package notices

import (
	"cmp"
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file links the messages of one warning. An update or a cancellation refers to earlier messages by their
// identifiers, and replaces them. It is an orphan while none of those has arrived here.

const (
	maxReplaced = 16  // messages that one notice names as replaced
	maxRelated  = 256 // messages with one identifier that are compared
)

// linkRelated ends the messages that a new one replaces, and returns them. Messages arrive in any order, so
// the new one may itself be replaced already.
func linkRelated(c *apply.Change, n *state.Notice) (earlier []state.Notice) {
	w := n.Warning.Warning
	indexIdentifiers(c, *n)
	for _, other := range relatedWarnings(c, w) {
		switch {
		case other.Replaces(w) && n.Open():
			successor := linkOrphan(c, state.NoticeID(other), n.ID)
			replaceBy(n, successor, c.At())
		case w.Replaces(other) && len(earlier) < maxReplaced && c.Roomy():
			old, _ := kv.Get[state.Notice](c, state.NoticeKey(state.NoticeID(other)))
			earlier = append(earlier, replaceNotice(c, old, n))
		}
	}
	if n.Kind == state.WarningCancelled {
		// It also ends the updates that our dispatchers have made to the issuer's warning.
		earlier = append(endLocalChanges(c, n), earlier...)
		if len(earlier) == 0 && refersToOwn(w) {
			// "original warning unknown; those in force here stay". Our IDs mean nothing to people.
			n.Title = cmp.Or(n.Title, "原预警不详，本站现有预警不变")
		}
		titleCancellation(c, n, earlier)
	} else if isLocalChange(w) { // an update by one of our dispatchers, not by the issuer
		endLateChange(c, n, earlier) // ends it if the issuer has cancelled the warning already
	}
	n.Orphan = w.Kind != warning.Alert && len(earlier) == 0 // it updates or cancels something that we never got
	completeCancellation(c, *n)
	return earlier
}

// refersToOwn reports whether a message updates or cancels a warning that a Guantong site wrote.
func refersToOwn(w warning.Warning) bool {
	return len(w.Refers) > 0 && strings.HasPrefix(w.Refers[0].Sender, state.OwnSender)
}

// completeCancellation handles a warning that arrives after its own cancellation, and gives the cancellation
// its title and colour. If the late warning replaces an earlier message, the cancellation's recipients are
// chosen again, so that the cancellation reaches the people who got that message.
func completeCancellation(c *apply.Change, late state.Notice) {
	if late.Cause != state.NoticeCancelled {
		return
	}
	cancellation, _ := kv.Get[state.Notice](c, state.NoticeKey(late.ReplacedBy))
	if !slices.Equal(cancellation.Replaces, []fusion.ID{late.ID}) {
		return // the cancellation has its title from another message
	}
	fillFromWarning(&cancellation)
	titleCancellation(c, &cancellation, []state.Notice{late})
	// ListWasLost: people may have got the late warning before this site was restored from a backup.
	if cancellation.Open() && (len(late.Replaces) > 0 || state.ListWasLost(c, late)) {
		cancellation.Listed = 0 // its list of recipients counts as incomplete again
	}
	SaveNotice(c, cancellation)
}

// replaceNotice makes a new message follow an old one, and returns the old one, which has ended.
func replaceNotice(c *apply.Change, old state.Notice, n *state.Notice) state.Notice {
	n.Replaces = append(n.Replaces, old.ID)
	if old.Open() {
		replaceBy(&old, *n, c.At())
		closeNotice(c, old)
	}
	return old
}

// replaceBy ends n, with a later message as its successor. The caller saves n.
func replaceBy(n *state.Notice, later state.Notice, at state.Millis) {
	n.ReplacedBy, n.Ended, n.Cause = later.ID, at, state.NoticeReplaced
	if later.Kind == state.WarningCancelled {
		n.Cause = state.NoticeCancelled
	}
}

// linkOrphan links a notice to its predecessor, which has arrived after it. It returns the successor.
func linkOrphan(c *apply.Change, successor, predecessor fusion.ID) state.Notice {
	n, _ := kv.Get[state.Notice](c, state.NoticeKey(successor))
	if n.Orphan {
		n.Orphan, n.Replaces = false, []fusion.ID{predecessor}
		SaveNotice(c, n)
	}
	return n
}

// relatedWarnings returns the other messages that share an identifier with w: without their parts, and the
// newest first.
func relatedWarnings(c *apply.Change, w warning.Warning) (list []warning.Warning) {
	seen := map[fusion.ID]bool{state.NoticeID(w): true}
	for _, name := range identifiers(w) {
		scanned := 0
		kv.Each(c, identifierKey(name), nil, kv.Descending, func(k kv.Key, other warning.Warning) bool {
			if !seen[k.LastID()] {
				seen[k.LastID()] = true
				list = append(list, other)
			}
			scanned++
			return scanned < maxRelated
		})
	}
	slices.SortStableFunc(list, func(a, b warning.Warning) int { return b.ID.Sent.Compare(a.ID.Sent) })
	return list
}

// indexIdentifiers indexes a message, without its parts, under its identifiers.
func indexIdentifiers(c *apply.Change, n state.Notice) {
	w := n.Warning.Warning
	for _, name := range identifiers(w) {
		c.Save(noticeIdentifierKey(n, name), warning.Warning{ID: w.ID, Kind: w.Kind, Status: w.Status, Refers: w.Refers})
	}
}

// identifiers lists the message's own identifier and those that it refers to.
func identifiers(w warning.Warning) []string {
	names := []string{w.ID.Identifier}
	for _, ref := range w.Refers {
		names = append(names, ref.Identifier)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// identifierKey returns the prefix under which the messages that have an identifier, or refer to it,
// are indexed. An identifier is the issuer's name for a message.
func identifierKey(identifier string) kv.Key {
	sum := sha256.Sum256([]byte(identifier))
	return table.Notice.Named("w").ID(fusion.ID(sum[:16]))
}

func noticeIdentifierKey(n state.Notice, identifier string) kv.Key {
	return identifierKey(identifier).Time(n.Warning.ID.Sent.UnixMilli()).ID(n.ID)
}
