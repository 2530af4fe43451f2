package notify

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

const (
	unsentWait   = 10 * time.Second // somebody whom no page or text has reached by then is called early
	nextNumber   = 2 * time.Second  // between a person's telephones
	callAgain    = 10 * time.Second // after a call that didn't get through, or whose node failed
	maxPostponed = 3                // then such a call counts as a try, so that the deputy is called
	talkWithin   = 6 * time.Minute  // a call's length after the ringing
)

// telephones lists a person's telephones in the order in which they ring. "" is the extension.
func (s *Sender) telephones(exercise string, p *person) (numbers []string) {
	if !p.Unit.InBook() && s.deps.Registered(p.Unit) {
		numbers = []string{""}
	}
	if noTrunk := s.deps.Means.NoTrunk; noTrunk != nil && noTrunk(exercise) {
		return numbers
	}
	return append(numbers, p.contact.Mobiles...)
}

func (s *Sender) noSpeech() bool { return s.deps.Means.NoSpeech != nil && s.deps.Means.NoSpeech() }

// callsMade counts a person's calls. A request to stand in begins the rounds anew.
func (p *person) callsMade() int { return max(0, p.Calls-p.StandIn.Calls) }

// firstCall returns when a person is called for the first time.
func (l *live) firstCall(p *person) time.Time {
	rule := l.rule(p)
	switch wait := duration(rule.Unread); {
	case p.Why == state.AsDeputy || p.StandIn.Open:
		return p.listed
	case p.Overdue != 0: // for the message that this one replaces
		return p.listed.Add(min(wait, unsentWait))
	case p.Read.At != 0:
		return p.listed.Add(duration(rule.Read))
	case p.Sent.At == 0 && !p.text.UnderWay():
		return p.listed.Add(min(wait, unsentWait))
	default:
		return p.listed.Add(wait)
	}
}

// callDue returns when a person with so many telephones is called next, if they are.
func (l *live) callDue(p *person, telephones int) (time.Time, bool) {
	rule, last, calls := l.rule(p), p.call, p.callsMade()
	switch {
	case !p.OnCallList() || last.UnderWay() || p.Taken.By != "" || telephones == 0:
		return time.Time{}, false
	case last.ID.IsZero():
		return l.firstCall(p), true
	case p.StandIn.Open && !last.StandIn:
		return last.ended.Add(nextNumber), true
	case last.Outcome == state.AttemptConfirmed && p.Reached(): // the request couldn't be read out, so another call is no use
		return time.Time{}, false
	case last.Outcome == state.AttemptPostponed || last.Outcome == state.AttemptInterrupted:
		return last.ended.Add(callAgain), calls <= rule.Rounds*telephones
	case calls%telephones != 0:
		return last.ended.Add(nextNumber), calls < rule.Rounds*telephones
	}
	return last.ended.Add(duration(rule.Again)), calls < rule.Rounds*telephones
}

// plannedCall is a call that is due.
type plannedCall struct {
	notice *live
	person *person
	due    time.Time
	digits string
}

// placeCalls fills the site's free lines.
func (s *Sender) placeCalls(ctx context.Context, now time.Time) error {
	if s.deps.Means.Caller == nil || len(s.notices) == 0 {
		return nil
	}
	calls, err := state.Look(s.deps.Record, func(v *state.View) ([]plannedCall, error) { return s.planCalls(v, now) })
	for _, l := range s.notices {
		if err == nil {
			err = s.claimCalls(ctx, l, slices.DeleteFunc(slices.Clone(calls), func(c plannedCall) bool {
				return c.notice != l
			}))
		}
	}
	return err
}

// order puts the more urgent call first. Among equally urgent people the one who has waited longest comes first,
// so that those who never answer can't keep the lines.
func (a plannedCall) order(b plannedCall) int {
	if first := cmp.Or(firstIf(a.notice.Exercise == "", b.notice.Exercise == ""),
		firstIf(a.person.MustConfirm, b.person.MustConfirm)); first != 0 {
		return first
	}
	if a.notice == b.notice {
		return a.due.Compare(b.due)
	}
	return cmp.Or(moreUrgent(a.notice.Notice, b.notice.Notice), a.due.Compare(b.due))
}

// shortlist keeps the calls for the free lines. Sorting all that are due would hold up the texts of a long list.
type shortlist struct {
	calls []plannedCall // in order, one for a person
	lines int
}

func (s *shortlist) takes(c plannedCall) bool {
	return len(s.calls) < s.lines || c.order(s.calls[len(s.calls)-1]) < 0
}

func (s *shortlist) add(c plannedCall) {
	i := slices.IndexFunc(s.calls, func(other plannedCall) bool { return c.order(other) < 0 })
	if i < 0 {
		i = len(s.calls)
	}
	same := func(other plannedCall) bool { return other.person.Unit == c.person.Unit }
	if !slices.ContainsFunc(s.calls[:i], same) {
		s.calls = slices.Insert(slices.DeleteFunc(s.calls, same), i, c)
		s.calls = s.calls[:min(len(s.calls), s.lines)]
	}
}

// planCalls returns the calls for the free lines.
func (s *Sender) planCalls(v *state.View, now time.Time) ([]plannedCall, error) {
	busy, err := v.NoticeCalls()
	best := shortlist{lines: min(s.cfg.Lines-len(busy), state.MaxFindings)}
	if err != nil || best.lines <= 0 {
		return nil, err
	}
	for _, l := range s.notices {
		for _, p := range l.people {
			if l.over || !p.OnCallList() || now.Before(p.noCall) || l.overtakenFor(p) {
				continue
			}
			// Nobody is due earlier than this, and knowing it needs no address book.
			c := plannedCall{notice: l, person: p, due: p.call.ended}
			if p.call.ID.IsZero() {
				c.due = l.firstCall(p)
			}
			if now.Before(c.due) || !best.takes(c) || slices.ContainsFunc(busy, func(b state.NoticeCall) bool { return b.Unit == p.Unit }) {
				continue
			}
			if err := p.look(v); err != nil {
				return nil, err
			}
			numbers := s.telephones(l.Exercise, p)
			if len(numbers) == 0 {
				p.noCall = time.Now().Add(callAgain)
			}
			if at, wanted := l.callDue(p, len(numbers)); wanted && !now.Before(at) {
				best.add(plannedCall{l, p, at, numbers[p.callsMade()%len(numbers)]})
			}
		}
	}
	return best.calls, nil
}

func (s *Sender) claimCalls(ctx context.Context, l *live, calls []plannedCall) error {
	if len(calls) == 0 {
		return nil
	}
	recording, err := s.recording(l.Notice)
	if err != nil {
		return err
	}
	claims := make([]state.Claim, len(calls))
	for i, c := range calls {
		claims[i] = state.Claim{Unit: c.person.Unit, Attempt: s.deps.NewID(), After: c.person.call.ID, Via: "mobile"}
		if c.digits == "" {
			claims[i].Via = "extension"
		}
	}
	got, err := s.claim(ctx, l, state.ByCall, claims)
	for i, c := range calls {
		if got[claims[i].Attempt] {
			s.call(ctx, &attempt{id: claims[i].Attempt, means: state.ByCall, via: claims[i].Via, notice: l.Notice,
				unit: c.person.Unit}, c, recording)
		}
	}
	return err
}

// recording returns the hash of a notice's recording, if it has one that has arrived at this site.
func (s *Sender) recording(n state.Notice) (string, error) {
	if n.Recording == nil {
		return "", nil
	}
	here, err := state.Look(s.deps.Record, func(v *state.View) (bool, error) {
		return v.FileReferenced(n.Recording.Hash)
	})
	if !here {
		return "", err
	}
	return n.Recording.Hash, err
}

func (s *Sender) call(ctx context.Context, a *attempt, c plannedCall, recording string) {
	n, p := a.notice, c.person
	if p.postponed++; p.call.Outcome != state.AttemptPostponed {
		p.postponed = 0
	}
	counts := p.postponed >= maxPostponed
	call := Call{ID: a.id, Unit: a.unit, Digits: c.digits, Ring: s.cfg.Ring,
		Speech: Speech{Text: SpokenText(n, p.Part), Recording: recording, Level: n.Level(), Exercise: n.Exercise}}
	var unspoken bool
	if names := c.notice.standsFor(p); names != "" {
		call.Text = StandInText(names) + "。" + call.Text
		// A recording lacks the request, so it is played only if the text can't be read out.
		if unspoken = s.noSpeech(); !unspoken {
			call.Recording = ""
		}
	}
	delivers := true // the built-in sentence says nothing of the notice
	call.Unspoken = func() { unspoken, delivers = true, false }
	call.Answered = func() { a.answered.Store(true) }
	heard := false
	call.Heard = func() {
		if heard = true; delivers {
			s.later(ctx, state.Finding{Notice: n.ID, Unit: a.unit, What: state.FoundDelivered, Means: state.ByCall, Via: a.via})
		}
	}
	s.start(ctx, a, s.cfg.Ring+talkWithin, func(ctx context.Context) result {
		outcome, err := s.deps.Means.Caller.Call(ctx, call)
		r := resultOf(state.AttemptEnd(outcome), err)
		if r.outcome == state.AttemptPostponed && counts {
			r.outcome = state.AttemptFailed
		}
		if unspoken && err == nil {
			r.reason = state.NoSpeech
		} else if outcome == Answered && a.answered.Load() && !heard {
			r.reason = string(state.CutShort)
		}
		return r
	})
}
