package notify

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// lister writes the lists of recipients, at the leader. It runs concurrently with the Sender's rounds, so that
// the first people get a warning while thousands are still being listed.
type lister struct {
	*Sender
	known       map[fusion.ID]*listing
	people      []resident // as read at readAt
	readAt      time.Time
	lastFailure string

	peopleOutdated bool // the address book has changed since readAt
}

// listing is an open notice as the lister knows it.
type listing struct {
	notice     state.Notice
	listedAt   time.Time                // when it was last listed by this node
	duties     map[fusion.Number]string // of those who are on its list; nil: not read yet
	peopleRead bool                     // the lister has read the people since the notice came
	ofOrder    bool                     // it is the call list of an open order, which people may still join
	ofRoster   bool                     // it names duties, which a change of shift gives to others
	rules      []state.CallRule
	firstSeen  time.Time
	outdated   bool // the address book has changed since listedAt

	word       countysWord // as at the last listing
	leavesSome bool        // the last listing has left people to the county
	compared   map[fusion.Site]comparison
	comparing  pace
}

// relistEvery is how soon a warning finds people who have entered its area.
const relistEvery = time.Minute

// relistPause is how soon it finds those who have entered the address book. A crowd that enrols shares one listing.
const relistPause = 5 * time.Second

// peopleTTL is how long the site's people are cached.
const peopleTTL = relistEvery / 2

func (l *lister) run(ctx context.Context) {
	jobs.Poke(l.wakeLister)
	for range jobs.EveryOrPoked(ctx, roundEvery, l.wakeLister) {
		if !l.deps.Leads() {
			clear(l.known)
			l.people = nil
			continue
		}
		l.logNewFailure(ctx, &l.lastFailure, "the recipients of a warning aren't listed", l.step(ctx))
	}
}

// step lists only one notice, so that a new and urgent one doesn't have to wait for all others.
func (l *lister) step(ctx context.Context) error {
	var entry *listing
	var unlisted []state.Recipient
	err := l.deps.Record.View(func(v *state.View) (err error) {
		if entry, err = l.next(v); entry == nil || err != nil {
			return err
		}
		if entry.outdated && l.peopleOutdated {
			l.people = nil
		}
		entry.outdated = false
		unlisted, err = l.choose(v, entry)
		return err
	})
	if err != nil {
		return err
	} else if entry == nil {
		return l.compareLists(ctx)
	}
	if err := l.list(ctx, entry, unlisted); err != nil {
		entry.listedAt, entry.duties = time.Now(), nil // other notices get their turn first
		return err
	}
	entry.listedAt = time.Now()
	if entry.notice, err = state.Look(l.deps.Record, func(v *state.View) (state.Notice, error) {
		return v.Notice(entry.notice.ID)
	}); err != nil {
		clear(l.known)
	}
	jobs.Poke(l.wakeLister)
	return err
}

// next returns the notice to list now, or nil.
func (l *lister) next(v *state.View) (*listing, error) {
	if l.peopleChanged.Swap(false) {
		l.peopleOutdated = true
		for _, entry := range l.known {
			entry.outdated = true
		}
	}
	ids, err := v.OpenNotices()
	open := make(map[fusion.ID]*listing, len(ids))
	for i := 0; i < len(ids) && err == nil; i++ {
		entry := cmp.Or(l.known[ids[i]], &listing{firstSeen: time.Now()})
		// An orphaned cancellation has come before its warning.
		awaitsWarning := entry.notice.Orphan && entry.notice.Kind == state.WarningCancelled
		open[ids[i]] = entry
		// Read a new notice, and read those again that a later message may change.
		if entry.notice.ID.IsZero() || distributedBelow(entry.notice) || awaitsWarning {
			if entry.notice, err = v.Notice(ids[i]); err == nil {
				_, entry.ofOrder, err = v.OpenOrderOf(entry.notice)
			}
		}
		if entry.leavesSome {
			if word, _, _ := entry.readCountysWord(v); word != entry.word { // after an error it lists again too
				entry.listedAt = time.Time{}
			}
		}
	}
	if err != nil {
		return nil, err
	}
	l.known = open
	due := slices.DeleteFunc(slices.Collect(maps.Values(open)), func(x *listing) bool { return !x.due(l.Sender) })
	if len(due) == 0 {
		if time.Since(l.readAt) > peopleTTL {
			l.people = nil
		}
		return nil, nil
	}
	return slices.MinFunc(due, func(a, b *listing) int {
		return cmp.Or(firstIf(!listComplete(a.notice), !listComplete(b.notice)),
			a.listedAt.Compare(b.listedAt), moreUrgent(a.notice, b.notice), cmp.Compare(a.notice.At, b.notice.At))
	}), nil
}

// due reports whether a notice must be listed now: for the first time, or again if it is a warning in force or
// the call list of an order or a roster. A warning that concerns nobody here (Elsewhere) is listed only once.
func (x *listing) due(s *Sender) bool {
	n := x.notice
	standing, _ := s.standingOf(n)
	switch {
	case distributedBelow(n) || standing != inForce:
		return false
	case !listComplete(n):
		return true
	}
	mayGrow := x.leavesSome || ((n.Kind.Warns() || x.ofOrder || x.ofRoster) && !n.Elsewhere)
	age := time.Since(x.listedAt)
	return mayGrow && (age >= relistEvery || (x.outdated && age >= relistPause))
}

// choose returns the people who are missing on a notice's list, or have a new duty: first those who must
// confirm, then those with a connected page.
func (l *lister) choose(v *state.View, entry *listing) (unlisted []state.Recipient, err error) {
	if entry.ofOrder && listComplete(entry.notice) {
		if _, entry.ofOrder, err = v.OpenOrderOf(entry.notice); !entry.ofOrder {
			return nil, err
		}
	}
	if err := cmp.Or(l.readPeople(v, entry), entry.readDuties(v)); err != nil {
		return nil, err
	}
	_, now := l.standingOf(entry.notice)
	onDuty, err1 := l.OnDuty(v)
	cfg, err2 := l.cfg.forNotice(v, entry.notice.ID)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	entry.ofRoster = entry.notice.Kind == state.CallList && len(entry.notice.Audience.Duties) > 0 && !onDuty.Empty()
	if entry.rules = entry.notice.Rules; len(entry.rules) == 0 {
		entry.rules = cfg.rulesOf(entry.notice.Kind)
	}
	all, err := chooseAmong(v, l.people, onDuty, entry.notice, cfg, now, l.deps.Listening)
	unlisted = slices.DeleteFunc(all, func(r state.Recipient) bool {
		duty, listed := entry.duties[r.Unit]
		return listed && (duty == r.Duty || wentOffDuty(onDuty, r, duty))
	})
	for i, r := range unlisted {
		unlisted[i].MustConfirm = mustConfirm(r, entry.rules)
		if !r.Unit.InBook() && l.deps.Listening(r.Unit) {
			unlisted[i].Sent.Means = state.ByPage
		}
	}
	slices.SortStableFunc(unlisted, func(a, b state.Recipient) int {
		return cmp.Or(firstIf(a.MustConfirm, b.MustConfirm), firstIf(a.Sent.Means != "", b.Sent.Means != ""))
	})
	if err != nil {
		return nil, err
	}
	unlisted, err = l.leaveToCounty(v, entry, unlisted)
	return unlisted, cmp.Or(err, l.markTwins(v, entry.notice, unlisted))
}

// readPeople reads the people anew for a new notice, since those who were entered just before must get it too.
func (l *lister) readPeople(v *state.View, entry *listing) (err error) {
	newerThanCache := !listComplete(entry.notice) && !entry.peopleRead
	if l.people != nil && time.Since(l.readAt) <= peopleTTL && !newerThanCache {
		return nil
	}
	if l.people, err = residentsAndGuests(v); err != nil {
		return err
	}
	l.readAt, l.peopleOutdated = time.Now(), false
	for _, other := range l.known {
		other.peopleRead = true
	}
	return nil
}

func mustConfirm(r state.Recipient, rules []state.CallRule) bool {
	return r.Rule > 0 && r.Rule <= len(rules) && rules[r.Rule-1].Confirm
}

func (x *listing) readDuties(v *state.View) error {
	if x.duties != nil {
		return nil
	}
	site, err := v.Site()
	if err != nil {
		return err
	}
	x.duties = make(map[fusion.Number]string)
	return v.EachRecipient(x.notice.ID, site.Number, 0, func(r state.Recipient) bool {
		if r.Site == site.Number {
			x.duties[r.Unit] = r.Duty
		}
		return r.Site == site.Number
	})
}

// list commits the recipients in chunks, and sends a push message to those who have no connected page.
// People who are only in the address book (InBook) have no phone to push to.
func (l *lister) list(ctx context.Context, entry *listing, unlisted []state.Recipient) error {
	n := entry.notice
	for more := len(unlisted) > 0 || !listComplete(n); more; { // even an empty list must be marked complete
		chunk := unlisted[:min(len(unlisted), state.MaxListed)]
		unlisted = unlisted[len(chunk):]
		more = len(unlisted) > 0
		if err := l.write(ctx, command.NoticeList, state.NoticeListing{Notice: n.ID, Rules: entry.rules,
			Recipients: chunk, Complete: !more}); err != nil {
			return err
		}
		for _, r := range chunk {
			entry.duties[r.Unit] = r.Duty
			if !r.Unit.InBook() && r.Sent.Means == "" && n.Kind != state.WarningExpired {
				text := ShortText(ForReader(n, r), state.Recipient{Part: r.Part}, OneSMS)
				l.deps.Push(ctx, r.Unit, n.ID, text, n.Exercise)
			}
		}
	}
	return nil
}
