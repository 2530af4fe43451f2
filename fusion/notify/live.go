package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// live is this node's copy of an open notice and of its own recipients. Its times are on the monotonic clock, so
// deadlines keep their length when the wall clock jumps.
type live struct {
	state.Notice
	came   time.Time
	over   bool   // it has had its time, and the leader is about to end it
	after  uint64 // the last change that was read
	behind bool   // there are more changes to read
	byUnit map[fusion.Number]*person
	tally  state.Tally
	people []*person // those who must confirm come first
	// owing says since when people have had to confirm the messages that this one replaces.
	owing map[fusion.Number]time.Time
	newer []*live // for a cancellation or an expiry: the warnings that have overtaken it

	outlets   map[string]seenAttempt // by medium and name
	published bool                   // this node has nothing more to announce or publish
}

// person is a recipient.
type person struct {
	state.Recipient
	listed, taken time.Time
	owes          time.Time   // since when the person has had to confirm this message, or one that it replaces
	text, call    seenAttempt // the latest ones

	contact   state.Contact
	looked    time.Time // when contact was read
	gateways  []string  // this node's gateways that reach the person by that contact; nil: not known yet
	noCall    time.Time // until then, this node needn't look for a telephone again
	postponed int       // calls in a row that didn't get through
	judged    time.Time // when the leader last looked for an obstacle; zero after each change
}

// seenAttempt is an attempt, and when it ended.
type seenAttempt struct {
	state.Attempt
	ended time.Time
}

// see replaces an attempt by its latest state.
func (s *Sender) see(old *seenAttempt, a state.Attempt) {
	if old.Attempt != a {
		*old = seenAttempt{a, s.steady(a.Ended)}
	}
}

// steady returns a time of the record, which this node sees for the first time, on the monotonic clock. Only
// after a start must the wall clock tell how long ago that was.
func (s *Sender) steady(at state.Millis) time.Time {
	const starting, fresh = time.Minute, 5 * time.Second
	age := max(0, s.deps.Now().Sub(time.UnixMilli(int64(at))))
	if time.Since(s.began) > starting {
		age = min(age, fresh)
	}
	return time.Now().Add(-min(age, longestLife))
}

// changesAtOnce limits the changes of one notice that a round reads.
const changesAtOnce = 5000

// refresh reads what has changed in the record.
func (s *Sender) refresh() error {
	stale := s.stale.Swap(false)
	err := s.deps.Record.View(func(v *state.View) error {
		if stale {
			if err := s.field.refresh(v); err != nil {
				return err
			}
		}
		version, err := v.ClusterVersion()
		if err != nil {
			return err
		}
		s.knowsObstacles.Store(version >= state.ObstaclesSince)
		ids, err := v.OpenNotices()
		if err != nil || len(ids) == 0 {
			s.notices = nil
			return err
		}
		if err := s.readNotices(v, ids, stale); err != nil {
			return err
		}
		for _, l := range s.notices {
			if err := s.readChanges(v, l); err != nil {
				return err
			}
			l.over = l.hadItsTime(s.deps.Now())
		}
		return nil
	})
	if err != nil && stale {
		s.stale.Store(true)
	}
	return err
}

func (s *Sender) readNotices(v *state.View, ids []fusion.ID, stale bool) error {
	site, err := v.Site()
	known := make(map[fusion.ID]*live, len(s.notices))
	for _, l := range s.notices {
		known[l.ID] = l
	}
	notices := make([]*live, len(ids))
	for i := 0; i < len(ids) && err == nil; i++ {
		l := known[ids[i]]
		if l == nil {
			l = &live{byUnit: make(map[fusion.Number]*person), outlets: make(map[string]seenAttempt)}
		}
		if notices[i] = l; stale || l.Listed == 0 && l.Watched == 0 {
			was := l.Notice
			var n state.Notice
			if n, err = v.Notice(ids[i]); err == nil {
				l.Notice, l.published = n, l.published && n.Elsewhere == was.Elsewhere
			}
			if l.At != was.At {
				l.came, l.owing = s.steady(l.At), owing(known, l.Replaces)
			}
		}
	}
	if err == nil && (stale || len(notices) != len(s.notices)) {
		err = readNewer(v, notices)
	}
	if err == nil {
		slices.SortFunc(notices, func(a, b *live) int { return cmp.Or(moreUrgent(a.Notice, b.Notice), a.came.Compare(b.came)) })
		s.site, s.notices = site.Number, notices
	}
	return err
}

func readNewer(v *state.View, notices []*live) error {
	for _, l := range notices {
		ids, err := v.NewerWarnings(l.Notice)
		if err != nil {
			return err
		}
		l.newer = slices.DeleteFunc(slices.Clone(notices), func(other *live) bool { return !slices.Contains(ids, other.ID) })
	}
	return nil
}

// overtakenFor reports whether a person is under a newer warning, and so mustn't be told that the danger is over.
func (l *live) overtakenFor(p *person) bool {
	return slices.ContainsFunc(l.newer, func(w *live) bool { return w.byUnit[p.Unit] != nil && w.byUnit[p.Unit].Warned() })
}

// overtakenHere reports whether a newer warning concerns anybody at this site.
func (l *live) overtakenHere() bool {
	return slices.ContainsFunc(l.newer, func(w *live) bool { return !w.Elsewhere })
}

// owing returns since when people have had to confirm some notices. An update must not restart their deadlines.
func owing(known map[fusion.ID]*live, ids []fusion.ID) map[fusion.Number]time.Time {
	since := make(map[fusion.Number]time.Time)
	for _, id := range ids {
		for _, p := range cmp.Or(known[id], &live{}).people {
			if p.MustConfirm && !p.Answered() && !p.onlyDeputy() {
				since[p.Unit] = p.owes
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

func (s *Sender) readChanges(v *state.View, l *live) error {
	changes, err := v.RecipientChanges(l.ID, l.after, changesAtOnce)
	if err != nil {
		return err
	}
	before := len(l.people)
	for _, r := range changes {
		if l.after = r.Change; r.Site != s.site {
			continue
		}
		p := l.byUnit[r.Unit]
		if p == nil {
			p = &person{listed: s.steady(r.Listed)}
			p.owes = cmp.Or(l.owing[r.Unit], p.listed)
			l.byUnit[r.Unit], l.people = p, append(l.people, p)
		}
		if r.Taken != p.Taken {
			p.taken = s.steady(r.Taken.At)
		}
		l.tally.Add(p.Tally(), -1)
		l.tally.Add(r.Tally(), 1)
		p.Recipient, p.judged = r, time.Time{}
		if a := r.Last(state.ByText); a.ID != p.text.ID && a.Node != s.deps.Node &&
			a.Outcome != state.AttemptPostponed {
			s.texted[a.Via] = time.Now()
		}
		s.see(&p.text, r.Last(state.ByText))
		s.see(&p.call, r.Last(state.ByCall))
	}
	if len(l.people) > before {
		slices.SortStableFunc(l.people, func(a, b *person) int { return firstIf(a.MustConfirm, b.MustConfirm) })
	}
	if l.behind = len(changes) == changesAtOnce; l.behind {
		jobs.Poke(s.work)
	}
	return nil
}

// How long notices stay open if nothing else ends them.
const (
	longestLife  = 30 * 24 * time.Hour // a warning without an end
	callListLife = 24 * time.Hour
	endingLife   = 6 * time.Hour // a cancellation or an expiry
)

// hadItsTime reports whether a notice should end. A warning's end must have come by the wall clock, and by the
// time that has really passed: a clock that jumps ahead must not end it.
func (l *live) hadItsTime(wall time.Time) bool {
	age := time.Since(l.came)
	switch {
	case l.Kind == state.CallList:
		return age >= callListLife
	case !l.Kind.Warns():
		return age >= endingLife
	}
	end := l.Warning.End()
	if end.IsZero() {
		return age >= longestLife
	}
	left := min(end.Sub(time.UnixMilli(int64(l.At))), end.Sub(l.Warning.ID.Sent))
	return !wall.Before(end) && age >= min(left, longestLife)
}

func (l *live) rule(p *person) state.CallRule {
	if p.Rule < 1 || p.Rule > len(l.Rules) {
		return state.CallRule{}
	}
	return l.Rules[p.Rule-1]
}

// lookAgain is how soon a change in the address book counts.
const lookAgain = 30 * time.Second

// look reads a person's entry in the address book, unless it was read lately.
func (p *person) look(v *state.View) (err error) {
	if p.looked.IsZero() || time.Since(p.looked) >= lookAgain {
		if p.contact, err = v.Contact(p.Unit); err == nil {
			p.looked, p.gateways = time.Now(), nil
		}
	}
	return err
}
