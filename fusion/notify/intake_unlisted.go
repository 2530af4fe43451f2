package notify

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A weather service's list often names no end, and drops a warning without lifting it. Such a warning is in force
// while it is listed.

// A dropped warning ends when the list has lacked it for unlistedFor, since lists are empty now and then. It never
// ends in this way before it is assumedLife old.
const unlistedFor = time.Hour

// renewAfter is the age at which a listed warning is renewed, since every site ends it after LongestLife.
const renewAfter = LongestLife - 2*assumedLife

const (
	renewedNote  = "the service still lists the warning, and has named no end"
	unlistedNote = "the service no longer lists the warning, and has named no end"
)

// List is all that a weather service lists at one moment.
type List struct {
	Source   string // as in Received
	Warnings []warning.Warning
}

// has reports whether the list has a notice's warning, even if we renewed it, or another service brought it first.
func (l List) has(n state.Notice) bool {
	w := n.Warning.Warning
	names := append(slices.Clone(w.Refers), w.ID)
	return slices.ContainsFunc(l.Warnings, func(x warning.Warning) bool {
		isEntry := func(id warning.ID) bool { return id.Sender == x.ID.Sender && id.Identifier == x.ID.Identifier }
		return slices.ContainsFunc(names, isEntry) || sameMessage(x, w)
	})
}

// unlisted remembers since when each open warning has been missing from the lists that this node has read.
type unlisted struct {
	mu    sync.Mutex
	since map[fusion.ID]time.Time // monotonic
}

// note records which open warnings a list lacks, and returns those of its source that no list has had for unlistedFor.
func (u *unlisted) note(l List, open []state.Notice) (dropped []state.Notice) {
	u.mu.Lock()
	defer u.mu.Unlock()
	missing := make(map[fusion.ID]time.Time)
	for _, n := range open {
		since, isOwn := u.since[n.ID], n.Source == Label(l.Source)
		if l.has(n) || (since.IsZero() && !isOwn) {
			continue
		}
		if missing[n.ID] = cmp.Or(since, time.Now()); isOwn && time.Since(missing[n.ID]) >= unlistedFor {
			dropped = append(dropped, n)
		}
	}
	u.since = missing
	return dropped
}

// ReceiveList ends the warnings without an end that their service has dropped, and renews those that it has listed
// for long. Call it only with a list that was read whole: a warning doesn't end because its source is away.
func (s *Sender) ReceiveList(ctx context.Context, l List) error {
	s.receiving.Lock()
	defer s.receiving.Unlock()
	open, err := state.Look(s.deps.Record, endlessFromLists)
	if err != nil {
		return err
	}
	now := s.deps.Now()
	age := func(n state.Notice) time.Duration { return now.Sub(time.UnixMilli(int64(n.At))) }
	for _, n := range s.unlisted.note(l, open) {
		if age(n) >= assumedLife {
			err = cmp.Or(err, s.write(ctx, command.NoticeAdd, endingOf(n, now)))
		}
	}
	for _, n := range open {
		if age(n) >= renewAfter && n.Source == Label(l.Source) && l.has(n) {
			err = cmp.Or(err, s.write(ctx, command.NoticeAdd, renewalOf(n)))
		}
	}
	return err
}

// endlessFromLists returns the open warnings that have come in a service's list, and have no end.
func endlessFromLists(v *state.View) (list []state.Notice, _ error) {
	ids, err := v.OpenNotices()
	for i := 0; i < len(ids) && err == nil; i++ {
		var n state.Notice
		n, err = v.Notice(ids[i])
		wasListed := n.Original != nil && n.Original.Type == listEntryType
		if wasListed && n.Kind.Warns() && n.Warning.End().IsZero() {
			list = append(list, n)
		}
	}
	return list, err
}

// endingOf returns an update that only ends a warning. A cancellation would be an all-clear, which nobody has given.
func endingOf(n state.Notice, now time.Time) state.Notice {
	w := updateOf(n, "unlisted")
	if now.After(w.ID.Sent) {
		w.ID.Sent = now.Truncate(time.Second).In(warning.Beijing())
	}
	setEnd(&w, w.ID.Sent)
	return state.Notice{Warning: &state.StoredWarning{Warning: w}, Source: n.Source, Notes: warning.Notes{unlistedNote}}
}

// renewalOf returns an update that changes nothing. It keeps its old date, so that any lifting is later.
func renewalOf(n state.Notice) state.Notice {
	return state.Notice{Warning: &state.StoredWarning{Warning: updateOf(n, "renewed")}, Source: n.Source,
		Original: n.Original, Notes: warning.Notes{renewedNote}}
}

func updateOf(n state.Notice, purpose string) warning.Warning {
	w := n.Warning.Warning
	w.Kind, w.Refers, w.Parts = warning.Update, append(slices.Clone(w.Refers), w.ID), slices.Clone(w.Parts)
	w.Refers = w.Refers[max(len(w.Refers)-state.MaxReferences, 0):]
	w.ID.Identifier, w.ID.Sent = n.ID.Derive(purpose).String(), w.ID.Sent.Truncate(time.Second).Add(time.Second)
	return w
}
