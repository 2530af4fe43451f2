package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// This file keeps the Sender's copy of the open notices and their recipients, and refreshes it from the record.

// openNotice is this node's copy of an open notice and of the site's own recipients. Its times are on the
// monotonic clock, so deadlines keep their length when the wall clock jumps.
type openNotice struct {
	state.Notice
	arrived    time.Time
	lastCalled time.Time // when this node last began a call for it
	expired    bool      // nothing is sent, and the leader is about to end it unless its age is unknown
	standing   standing
	lastChange uint64 // the number of the last change to its recipients that was read
	catchingUp bool   // there are more changes to read
	byUnit     map[fusion.Number]*person
	tally      state.Tally
	people     []*person // those who must confirm come first
	// inheritedStarts has the people who have yet to confirm a message that this one replaces, each with the
	// time at which their deadline began.
	inheritedStarts map[fusion.Number]time.Time
	newer           []*openNotice // for a cancellation or an expiry: the warnings that have overtaken it

	order fusion.ID // for which it is a call list, if any

	outlets   map[string]seenAttempt // by medium and name
	published bool                   // this node has nothing more to announce or publish
}

// person is a recipient.
type person struct {
	state.Recipient
	listedAt, takenAt time.Time
	deadlineBegan     time.Time   // since when they have had to confirm this message, or one that it replaces
	text, call        seenAttempt // the latest attempt of each kind

	contact           state.Contact
	contactReadAt     time.Time
	latestOrder       string    // the order that has followed the one of this call list
	stillWarned       string    // words about an order or a warning that still holds after this one ends
	underOrder        bool      // stillWarned names an order
	gateways          []string  // this node's gateways that reach the contact; nil: not known yet
	noTelephoneUntil  time.Time // no telephone was found; this node doesn't look again until then
	postponed         int       // calls in a row that didn't get through
	obstacleCheckedAt time.Time // by the leader; zero after each change
}

// takenByDispatcher reports whether a dispatcher has taken over calling the person.
func (p *person) takenByDispatcher() bool { return p.Taken.By != "" }

// listComplete reports whether a notice's first list of recipients has been written to its end.
func listComplete(n state.Notice) bool { return n.Listed != 0 }

// distributedBelow reports whether a site below distributes a notice, and only shows it to us because
// somebody is overdue there.
func distributedBelow(n state.Notice) bool { return n.Watched != 0 }

// seenAttempt is an attempt, and when it ended.
type seenAttempt struct {
	state.Attempt
	ended time.Time
}

// currentOutcome returns the outcome, unless the person's numbers have changed since.
func (a seenAttempt) currentOutcome() state.AttemptEnd {
	if a.OldNumbers {
		return ""
	}
	return a.Outcome
}

// updateAttempt replaces an attempt by its latest state.
func (s *Sender) updateAttempt(old *seenAttempt, a state.Attempt) {
	if old.Attempt != a {
		*old = seenAttempt{a, s.toMonotonic(a.Ended)}
	}
}

// toMonotonic converts a time from the record, which this node sees for the first time, to the monotonic
// clock. The wall clock is trusted for its age only just after a start: later, anything new must be recent.
func (s *Sender) toMonotonic(at state.Millis) time.Time {
	const startupPeriod, maxAge = time.Minute, 5 * time.Second
	if s.deps.Jumps != nil {
		at = state.Millis(s.deps.Jumps().Start(int64(at)))
	}
	age := max(0, s.deps.Now().Sub(time.UnixMilli(int64(at))))
	if time.Since(s.began) > startupPeriod {
		age = min(age, maxAge)
	}
	return time.Now().Add(-min(age, LongestLife))
}

// maxChangesPerRound limits the changes of one notice that a round reads.
const maxChangesPerRound = 5000

// refresh reads what has changed in the record.
func (s *Sender) refresh() error {
	stale := s.stale.Swap(false) // a notice itself or the set of field terminals has changed
	err := s.deps.Record.View(func(v *state.View) error {
		if stale {
			if err := s.terminals.refresh(v); err != nil {
				return err
			}
		}
		ids, err := v.OpenNotices()
		if err == nil {
			s.lives.keepOnly(ids)
		}
		if err != nil || len(ids) == 0 {
			s.notices = nil
			return err
		}
		if err := s.readNotices(v, ids, stale); err != nil {
			return err
		}
		for _, notice := range s.notices {
			if err := s.readChanges(v, notice); err != nil {
				return err
			}
			notice.standing, _ = s.standingOf(notice.Notice)
			notice.expired = notice.hasExpired()
		}
		return nil
	})
	if err != nil && stale {
		s.stale.Store(true) // the next refresh tries again
	}
	return err
}

// readNotices makes s.notices the notices with the given IDs. If stale is set, all of them are read anew.
func (s *Sender) readNotices(v *state.View, ids []fusion.ID, stale bool) error {
	site, err := v.Site()
	known := make(map[fusion.ID]*openNotice, len(s.notices))
	for _, notice := range s.notices {
		known[notice.ID] = notice
	}
	notices := make([]*openNotice, len(ids))
	for i := 0; i < len(ids) && err == nil; i++ {
		notice := known[ids[i]]
		if notice == nil {
			notice = &openNotice{byUnit: make(map[fusion.Number]*person), outlets: make(map[string]seenAttempt)}
		}
		notices[i] = notice
		awaitsList := !listComplete(notice.Notice) && !distributedBelow(notice.Notice) // also true of a new entry
		if stale || awaitsList {
			was := notice.Notice
			var n state.Notice
			if n, err = v.Notice(ids[i]); err == nil {
				notice.Notice = n
				// Check the outlets again if the notice has begun or ceased to concern this site (Elsewhere),
				// or if it replaces others: a message that came late may have added to what must be
				// withdrawn.
				notice.published = notice.published && n.Elsewhere == was.Elsewhere && len(n.Replaces) == 0
			}
			if notice.At != was.At { // its time of arrival is new to this node
				notice.arrived, notice.inheritedStarts = s.toMonotonic(notice.At), deadlineStarts(known, notice.Replaces)
				notice.order, err = v.OrderOfCallList(n)
			}
		}
	}
	if err == nil && (stale || len(notices) != len(s.notices)) {
		err = readNewer(v, notices)
	}
	if err == nil {
		slices.SortFunc(notices, func(a, b *openNotice) int {
			return cmp.Or(moreUrgent(a.Notice, b.Notice), a.arrived.Compare(b.arrived))
		})
		s.site, s.notices = site.Number, notices
	}
	return err
}

// readNewer links each cancellation or expiry to the open warnings that have overtaken it.
func readNewer(v *state.View, notices []*openNotice) error {
	for _, l := range notices {
		ids, err := v.NewerWarnings(l.Notice)
		if err != nil {
			return err
		}
		l.newer = slices.DeleteFunc(slices.Clone(notices), func(other *openNotice) bool { return !slices.Contains(ids, other.ID) })
	}
	return nil
}

// hasNewerWarningFor reports whether a person is under a newer warning, and so mustn't be told that the
// danger is over.
func (l *openNotice) hasNewerWarningFor(p *person) bool {
	return slices.ContainsFunc(l.newer, func(w *openNotice) bool { return w.byUnit[p.Unit] != nil && w.byUnit[p.Unit].Warned() })
}

// hasNewerWarningHere reports whether a newer warning concerns anybody at this site.
func (l *openNotice) hasNewerWarningHere() bool {
	return slices.ContainsFunc(l.newer, func(w *openNotice) bool { return !w.Elsewhere })
}

// deadlineStarts returns when the deadline began for each person who has yet to confirm one of the given
// notices. An update must not restart these deadlines. A mere deputy has no deadline.
func deadlineStarts(known map[fusion.ID]*openNotice, ids []fusion.ID) map[fusion.Number]time.Time {
	since := make(map[fusion.Number]time.Time)
	for _, id := range ids {
		for _, p := range cmp.Or(known[id], &openNotice{}).people {
			if p.MustConfirm && !p.Answered() && !p.onlyDeputy() {
				since[p.Unit] = p.deadlineBegan
			}
		}
	}
	return since
}

// moreUrgent orders notices: real ones before exercises, then by precedence, and danger before its end.
func moreUrgent(a, b state.Notice) int {
	return cmp.Or(firstIf(a.Exercise == "", b.Exercise == ""), cmp.Compare(a.Level(), b.Level()),
		firstIf(a.Kind != state.WarningCancelled, b.Kind != state.WarningCancelled))
}

// firstIf orders two things so that one with a property comes before one without.
func firstIf(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// readChanges applies the record's latest changes of this site's recipients to the copy of a notice.
func (s *Sender) readChanges(v *state.View, notice *openNotice) error {
	changes, err := v.RecipientChanges(notice.ID, notice.lastChange, maxChangesPerRound)
	if err != nil {
		return err
	}
	unsorted := false
	for _, r := range changes {
		notice.lastChange = r.Change
		if r.Site != s.site {
			continue
		}
		r.Deputy = v.CurrentNumber(r.Deputy)
		p := notice.byUnit[r.Unit]
		if p == nil {
			p = &person{}
			notice.byUnit[r.Unit], notice.people = p, append(notice.people, p)
		}
		if r.Listed != p.Listed { // a new person, or a new duty
			p.listedAt, unsorted = s.toMonotonic(r.Listed), true
			p.deadlineBegan = cmp.Or(notice.inheritedStarts[r.Unit], p.listedAt)
		}
		if r.Why == state.MergedAway {
			notice.handOver(p, v.CurrentNumber(r.Unit))
		}
		if r.Taken != p.Taken {
			p.takenAt = s.toMonotonic(r.Taken.At)
		}
		if r.Renumbered != p.Renumbered { // the person's telephone numbers have changed
			p.contactReadAt, p.noTelephoneUntil = time.Time{}, time.Time{}
		}
		// Replace the person's old share of the tally by the new one.
		notice.tally.Add(p.Tally(), -1)
		notice.tally.Add(r.Tally(), 1)
		p.Recipient, p.obstacleCheckedAt = r, time.Time{}
		// Note which gateways other nodes are using.
		if a := r.Last(state.ByText); a.ID != p.text.ID && a.Node != s.deps.Node &&
			a.Outcome != state.AttemptPostponed {
			s.remoteTextAt[a.Via] = time.Now()
		}
		s.updateAttempt(&p.text, r.Last(state.ByText))
		s.updateAttempt(&p.call, r.Last(state.ByCall))
	}
	if unsorted {
		slices.SortStableFunc(notice.people, func(a, b *person) int { return firstIf(a.MustConfirm, b.MustConfirm) })
	}
	notice.catchingUp = len(changes) == maxChangesPerRound
	if notice.catchingUp {
		jobs.Poke(s.wakeRounds)
	}
	return nil
}

// How long notices stay open if nothing else ends them.
const (
	LongestLife  = 30 * 24 * time.Hour // a warning without an end
	callListLife = 24 * time.Hour
	endingLife   = 6 * time.Hour // a cancellation or an expiry
)

// hasExpired reports whether nothing may be sent for a notice because of its age.
func (l *openNotice) hasExpired() bool {
	age := time.Since(l.arrived)
	switch {
	case l.Kind == state.CallList:
		return age >= callListLife
	case !l.Kind.Warns():
		return age >= endingLife
	case l.Warning.End().IsZero():
		return age >= LongestLife
	}
	return l.standing != inForce
}

// rule returns the rule by which a person is called. Rules count from 1; 0 means no call.
func (l *openNotice) rule(p *person) state.CallRule {
	if p.Rule < 1 || p.Rule > len(l.Rules) {
		return state.CallRule{}
	}
	return l.Rules[p.Rule-1]
}

// contactTTL is how long a person's entry in the address book is cached.
const contactTTL = 30 * time.Second

// loadContact reads a person's entry in the address book, unless it was read lately.
func (p *person) loadContact(v *state.View) (err error) {
	if p.contactReadAt.IsZero() || time.Since(p.contactReadAt) >= contactTTL {
		if p.contact, err = v.Contact(v.CurrentNumber(p.Unit)); err == nil {
			p.contactReadAt, p.gateways = time.Now(), nil
		}
	}
	return err
}

// handOver is for a person who was merged into another unit. It passes their deadline, and their role as a deputy,
// to the present number.
func (l *openNotice) handOver(former *person, present fusion.Number) {
	if former.Unit == 0 { // this node never saw the row in use
		return
	}
	if former.MustConfirm {
		l.inheritedStarts[present] = former.deadlineBegan
	}
	for _, p := range l.people {
		if p.Deputy == former.Unit {
			p.Deputy = present
		}
	}
}
