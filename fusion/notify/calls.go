package notify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A notice's rule says when a person is first called, and for how many rounds; a round rings each of their
// telephones once. The site makes at most cfg.Lines calls at once, and a call to a mobile also needs an
// outside line. So only the most urgent of the calls that are due are claimed and made.

const (
	unsentWait      = 10 * time.Second // somebody whom no page or text has reached by then is called early
	nextNumberPause = 2 * time.Second  // between a person's telephones
	callRetryPause  = 10 * time.Second // after a call that didn't get through, or whose node failed
	maxPostponed    = 3                // postponed calls in a row; further ones count as failed
	maxTalkTime     = 6 * time.Minute  // a call's length after the ringing
)

// ownExtension stands in a list of telephone numbers for the person's extension, which needs no outside line.
const ownExtension = ""

// telephones lists a person's telephones in the order in which they ring. Somebody who is only in the
// address book (InBook) has no extension.
func (s *Sender) telephones(exercise string, p *person) (numbers []string) {
	if !p.Unit.InBook() && s.deps.Registered(p.Unit) {
		numbers = []string{ownExtension}
	}
	if noTrunk := s.deps.Means.NoTrunk; noTrunk != nil && noTrunk(exercise) {
		return numbers
	}
	return append(numbers, p.contact.Mobiles...)
}

// noSpeech reports whether texts can't be read out at present.
func (s *Sender) noSpeech() bool { return s.deps.Means.NoSpeech != nil && s.deps.Means.NoSpeech() }

// callsMade counts the calls to a person since they were last asked to stand in, or got new numbers. Both
// events begin the rounds anew, and store the count of calls at that moment.
func (p *person) callsMade() int { return max(0, p.Calls-max(p.StandIn.Calls, p.Renumbered.Calls)) }

// firstCall returns when a person is called for the first time.
func (l *openNotice) firstCall(p *person) time.Time {
	rule := l.rule(p)
	switch wait := duration(rule.Unread); {
	case p.Why == state.AsDeputy || p.StandIn.Open:
		return p.listedAt
	case p.Overdue != 0: // still overdue from the message that this one replaces
		return p.listedAt.Add(min(wait, unsentWait))
	case p.Read.At != 0:
		return p.listedAt.Add(duration(rule.Read))
	case p.Sent.At == 0 && !p.text.UnderWay(): // nothing has been sent to them
		return p.listedAt.Add(min(wait, unsentWait))
	default:
		return p.listedAt.Add(wait)
	}
}

// callDue returns when a person is called next, or false if no call is due. telephones is how many
// numbers they have. A round rings each of them once.
func (l *openNotice) callDue(p *person, telephones int) (time.Time, bool) {
	rule, last, calls := l.rule(p), p.call, p.callsMade()
	if !l.order.IsZero() && calls >= rule.Rounds*telephones { // an order's calls go on, at a slower pace
		rule.Rounds, rule.Again = calls+1, max(rule.Again, seconds(lateRoundPause))
	}
	switch {
	case !p.OnCallList() || last.UnderWay() || p.takenByDispatcher() || telephones == 0:
		return time.Time{}, false
	case last.ID.IsZero(): // not called yet
		return l.firstCall(p), true
	// Since the last call the person was asked to stand in, or got new numbers.
	case p.StandIn.Open && !last.StandIn, last.OldNumbers:
		return last.ended.Add(nextNumberPause), true
	// The person confirmed, but the request to stand in couldn't be read out. Another call is no use.
	case last.Outcome == state.AttemptConfirmed && p.Reached():
		return time.Time{}, false
	case last.Outcome == state.AttemptPostponed || last.Outcome == state.AttemptInterrupted:
		return last.ended.Add(callRetryPause), calls <= rule.Rounds*telephones
	case calls%telephones != 0: // the round goes on with the next telephone
		return last.ended.Add(nextNumberPause), calls < rule.Rounds*telephones
	}
	return last.ended.Add(duration(rule.Again)), calls < rule.Rounds*telephones
}

// plannedCall is a call that is due.
type plannedCall struct {
	notice  *openNotice
	person  *person
	due     time.Time
	digits  string // the number to dial, or ownExtension
	starved bool   // its notice is urgent, and has no call under way
}

// placeCalls fills the site's free lines.
func (s *Sender) placeCalls(ctx context.Context, now time.Time) error {
	if s.deps.Means.Caller == nil || len(s.notices) == 0 {
		s.lackLines.Store(false)
		s.dueOutside.Store(0)
		return nil
	}
	calls, err := state.Look(s.deps.Record, func(v *state.View) ([]plannedCall, error) { return s.planCalls(v, now) })
	for _, notice := range s.notices {
		if err == nil {
			err = s.claimCalls(ctx, notice, slices.DeleteFunc(slices.Clone(calls), func(c plannedCall) bool {
				return c.notice != notice
			}))
		}
	}
	return err
}

// compare orders calls: real ones first, then starved notices (so that one long list can't occupy all
// lines), people who must confirm, and more urgent notices. Among equals the call that has been due longest
// comes first, so that people who never answer can't occupy the lines either.
func (a plannedCall) compare(b plannedCall) int {
	if first := cmp.Or(firstIf(a.notice.Exercise == "", b.notice.Exercise == ""),
		a.compareTurns(b), firstIf(a.person.MustConfirm, b.person.MustConfirm)); first != 0 {
		return first
	}
	if a.notice == b.notice {
		return a.due.Compare(b.due)
	}
	return cmp.Or(moreUrgent(a.notice.Notice, b.notice.Notice), a.due.Compare(b.due))
}

// compareTurns puts a starved notice first, and of two the one that has waited longer for a line.
func (a plannedCall) compareTurns(b plannedCall) int {
	if a.starved && b.starved {
		return a.notice.lastCalled.Compare(b.notice.lastCalled)
	}
	return firstIf(a.starved, b.starved)
}

// shortlist keeps the calls for the free lines. Sorting all that are due would hold up the texts of a long list.
type shortlist struct {
	calls []plannedCall // the most urgent first; at most one for each person
	lines int
}

// hasRoomFor reports whether a line is left, or the call is more urgent than the last one on the list.
func (s *shortlist) hasRoomFor(c plannedCall) bool {
	return len(s.calls) < s.lines || c.compare(s.calls[len(s.calls)-1]) < 0
}

// add inserts a call by its urgency. Of two calls to one person, only the more urgent one stays.
func (s *shortlist) add(c plannedCall) {
	i := slices.IndexFunc(s.calls, func(other plannedCall) bool { return c.compare(other) < 0 })
	if i < 0 {
		i = len(s.calls)
	}
	same := func(other plannedCall) bool { return other.person.Unit == c.person.Unit }
	if !slices.ContainsFunc(s.calls[:i], same) {
		s.calls = slices.Insert(slices.DeleteFunc(s.calls, same), i, c)
		s.calls = s.calls[:min(len(s.calls), s.lines)]
	}
}

// planCalls returns the most urgent due calls that fit the free lines. It also updates the figures behind Waiting and
// WaitsForLine, and the limit of lines that this round's claims carry.
func (s *Sender) planCalls(v *state.View, now time.Time) ([]plannedCall, error) {
	underWay, err := v.NoticeCalls()
	best := shortlist{lines: min(s.cfg.Lines-len(underWay), state.MaxFindings)}
	if err != nil || best.lines <= 0 {
		s.lackLines.Store(false)
		return nil, err
	}
	outsideLines, realOutside := s.freeOutsideLines(underWay), 0
	for _, notice := range s.notices {
		starved := notice.Level() == fusion.Flash && notice.Kind != state.WarningCancelled &&
			!slices.ContainsFunc(underWay, func(b state.NoticeCall) bool { return b.Notice == notice.ID })
		for _, p := range notice.people {
			if notice.expired || !p.OnCallList() || now.Before(p.noTelephoneUntil) || notice.hasNewerWarningFor(p) {
				continue
			}
			// Filter by the earliest possible due time first, which needs no look-up in the address book.
			c := plannedCall{notice: notice, person: p, due: p.call.ended, starved: starved}
			if p.call.ID.IsZero() {
				c.due = notice.firstCall(p)
			}
			toSamePerson := func(b state.NoticeCall) bool { return b.Unit == p.Unit }
			if now.Before(c.due) || !best.hasRoomFor(c) || slices.ContainsFunc(underWay, toSamePerson) {
				continue
			}
			if err := notice.prepare(v, p); err != nil {
				return nil, err
			}
			numbers := s.telephones(notice.Exercise, p)
			if len(numbers) == 0 {
				p.noTelephoneUntil = time.Now().Add(callRetryPause)
			}
			if at, wanted := notice.callDue(p, len(numbers)); wanted && !now.Before(at) {
				digits := numbers[p.callsMade()%len(numbers)]
				if digits != ownExtension && notice.Exercise == "" {
					realOutside++
				}
				if digits == ownExtension || outsideLines > 0 {
					best.add(plannedCall{notice, p, at, digits, starved})
				}
			}
		}
	}
	s.lackLines.Store(min(realOutside, best.lines) > max(0, outsideLines))
	if realOutside >= best.lines { // the count stops when the shortlist is full
		realOutside = s.cfg.Lines
	}
	s.dueOutside.Store(int32(realOutside))
	calls := best.limitToOutsideLines(outsideLines)
	s.callLimit = len(underWay) + len(calls)
	return calls, nil
}

// Waiting returns how many real calls are due for an outside line, up to Config.Lines. The calls under way don't
// lessen that, since they may all end at once.
func (s *Sender) Waiting() int { return int(s.dueOutside.Load()) }

// WaitsForLine reports whether a real call is due, and lacks only an outside line.
func (s *Sender) WaitsForLine() bool { return s.lackLines.Load() }

// limitToOutsideLines leaves out the calls to mobiles for which there is no outside line.
func (s *shortlist) limitToOutsideLines(outside int) (calls []plannedCall) {
	for _, c := range s.calls {
		if c.digits != ownExtension {
			outside--
		}
		if c.digits == ownExtension || outside >= 0 {
			calls = append(calls, c)
		}
	}
	return calls
}

// freeOutsideLines returns how many more mobiles can be called. A call takes its line from its claim on, although it is
// dialled only when its speech is ready.
func (s *Sender) freeOutsideLines(underWay []state.NoticeCall) int {
	if s.deps.Means.OutsideLines == nil {
		return s.cfg.Lines
	}
	free := s.deps.Means.OutsideLines()
	for _, c := range underWay {
		toExtension := func(l *openNotice) bool {
			p := l.byUnit[c.Unit]
			return p != nil && p.call.ID == c.Attempt && p.call.Via == "extension"
		}
		if c.Node != s.deps.Node && !slices.ContainsFunc(s.notices, toExtension) {
			free--
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.running {
		if a.means == state.ByCall && a.via == "mobile" {
			free--
		}
	}
	return free
}

func (s *Sender) claimCalls(ctx context.Context, notice *openNotice, calls []plannedCall) error {
	if len(calls) == 0 {
		return nil
	}
	notice.lastCalled = time.Now()
	recording, err := s.recording(notice.Notice)
	if err != nil {
		return err
	}
	claims := make([]state.Claim, len(calls))
	for i, c := range calls {
		claims[i] = state.Claim{Unit: c.person.Unit, Attempt: s.deps.NewID(), After: c.person.call.ID, Via: "mobile"}
		if c.digits == ownExtension {
			claims[i].Via = "extension"
		}
	}
	got, err := s.claim(ctx, notice, state.ByCall, claims)
	for i, c := range calls {
		if got[claims[i].Attempt] {
			s.call(ctx, &attempt{id: claims[i].Attempt, means: state.ByCall, via: claims[i].Via, notice: notice.Notice,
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
	arrived, err := state.Look(s.deps.Record, func(v *state.View) (bool, error) {
		return v.FileReferenced(n.Recording.Hash)
	})
	if !arrived {
		return "", err
	}
	return n.Recording.Hash, err
}

// call makes a claimed call in the background. Its callbacks collect what the person has heard.
func (s *Sender) call(ctx context.Context, a *attempt, c plannedCall, recording string) {
	n, p := c.person.corrected(a.notice), c.person
	p.postponed++
	if p.call.Outcome != state.AttemptPostponed {
		p.postponed = 0
	}
	countsAsTry := p.postponed >= maxPostponed // endless postponing would keep the deputy from being called
	call := Call{ID: a.id, Unit: a.unit, Digits: c.digits, Ring: s.cfg.Ring,
		Speech: Speech{Text: SpokenText(n, p.Part), Recording: recording, Level: n.Level(), Exercise: n.Exercise}}
	if released(n, p.Recipient) {
		call.Recording = "" // it is for the people in the area
	}
	if p.underOrder {
		call.Recording = "" // it doesn't say that the order stands
		if n.Kind.Warns() { // an update that lifts the person's part has no Text for these words
			call.Text = OrderStands + call.Text
		}
	}
	var unspoken bool // the call's text can't be read out
	// A deputy first hears the names of the people whom they are asked to stand in for.
	if names := c.notice.standsFor(p); names != "" {
		call.Text = StandInText(names) + "。" + call.Text
		// A recording lacks the request to stand in, so it is played only if the text can't be read out.
		unspoken = s.noSpeech()
		if !unspoken {
			call.Recording = ""
		}
	}
	playsContent := true // false if only the built-in sentence is played, which lacks the notice's content
	call.Unspoken = func() { unspoken, playsContent = true, false }
	call.Answered = func() { a.answered.Store(true) }
	s.takeKeys(ctx, &call, a, p.Recipient, func() bool { return unspoken })
	var note string
	call.Unfinished = func(moved int) { note = fmt.Sprintf("报转移 %d 人但没按#，未计入，请核实", moved) }
	heard := false
	call.Heard = func() {
		heard = true
		if playsContent {
			s.commitAsync(ctx, state.Finding{Notice: n.ID, Unit: a.unit, What: state.FoundDelivered, Means: state.ByCall, Via: a.via})
		}
	}
	s.start(ctx, a, s.cfg.Ring+maxTalkTime, func(ctx context.Context) result {
		outcome, err := s.deps.Means.Caller.Call(ctx, call)
		r := resultOf(state.AttemptEnd(outcome), err)
		r.detail = cmp.Or(r.detail, note)
		if r.outcome == state.AttemptPostponed && countsAsTry {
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
