package notify

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	quickTextTries     = 5                // tries for one person in the first minute
	maxTextTries       = 20               // in all, over three hours
	maxTextPause       = 15 * time.Minute // between tries
	undelivered        = "the network couldn't deliver the text"
	undeliverable      = "undeliverable"  // the code of that failure
	textRetryPause     = 5 * time.Second  // the pause after a failure, times the number of tries
	textTimeout        = 10 * time.Minute // a Beidou card may send only once in some minutes
	maxLookupsPerRound = 2000             // people whose addresses one round looks up
)

// textDue returns when a person should get a text, or false if none is due.
func (s *Sender) textDue(p *person) (time.Time, bool) {
	last := p.text
	tries := p.Texts - p.Renumbered.Texts // since the person's numbers last changed
	newlyAskedToStandIn := p.StandIn.Open && !last.StandIn
	needsTextAtNewNumber := last.OldNumbers && !p.Settled()
	needsNoText := (p.Reached() && !p.StandIn.Open) || p.Settled()
	neverTexted := last.ID.IsZero()
	switch {
	case (newlyAskedToStandIn || needsTextAtNewNumber) && !last.UnderWay(): // to stand in is to act as a deputy
		return p.listedAt, true
	case needsNoText || tries >= maxTextTries:
	case tries >= quickTextTries && (last.Detail == undelivered || last.Reason == undeliverable):
		// Give up: the gateway works, and charges for each try.
	case last.Outcome == state.AttemptPostponed && last.Reason == OutOfReach:
		return last.ended.Add(outOfReachPause), true
	case p.waitsForTerminal(): // its link may be down, so a mobile gets the text too
		return last.ended.Add(s.cfg.PageWait), true
	case neverTexted && p.Sent.Means == state.BySite: // the county or their township has texted them
	case neverTexted && p.Sent.Means == state.ByPage: // their page may confirm first, which saves the text
		return p.listedAt.Add(s.cfg.PageWait), true
	case neverTexted:
		return p.listedAt, true
	case last.Outcome == state.AttemptFailed && last.Reason == NumberLimited:
		return last.ended.Add(max(s.numberPause(last.Via), textPause(tries))), true
	case last.Outcome == state.AttemptFailed || last.Outcome == state.AttemptPostponed || last.Outcome == state.AttemptInterrupted:
		return last.ended.Add(textPause(tries)), true
	}
	return time.Time{}, false
}

// textPause returns the pause after the given number of tries. The later pauses are long, to outlast a
// gateway's fault such as an empty account.
func textPause(tries int) time.Duration {
	if tries < quickTextTries {
		// An untried gateway needn't wait, so this pause lets a modem at another node have the text first.
		return textRetryPause * time.Duration(max(tries, 1))
	}
	return min(time.Minute<<(tries-quickTextTries), maxTextPause)
}

// plannedText is a text that this node is about to claim.
type plannedText struct {
	Text
	unit   fusion.Number
	texter Texter
	others []string // the other gateways that reach the person, unless they have failed the text twice
}

// sendTexts fills the gateways with the texts that are due.
func (s *Sender) sendTexts(ctx context.Context, now time.Time) error {
	room := s.room()
	for _, notice := range s.notices {
		if len(room) == 0 || len(notice.people) == 0 || notice.expired || !s.sendsAsText(notice.Notice) {
			continue
		}
		texts, err := state.Look(s.deps.Record, func(v *state.View) ([]plannedText, error) {
			return s.planTexts(v, notice, now, room)
		})
		if err != nil {
			return err
		}
		if err := s.claimTexts(ctx, notice, texts); err != nil {
			return err
		}
	}
	return nil
}

// sendsAsText reports whether a notice is sent as a text at all.
func (s *Sender) sendsAsText(n state.Notice) bool {
	return n.Kind != state.WarningExpired || s.cfg.TextExpiry
}

// room returns how many more texts each gateway takes now, if it takes any. A node that doesn't lead leaves a
// gateway to the node that is using it: together they would exceed its rate.
func (s *Sender) room() map[string]int {
	leads := s.deps.Leads()
	s.mu.Lock()
	defer s.mu.Unlock()
	room := make(map[string]int)
	for _, t := range s.texters() {
		if s.gateways[t.Name()] == nil {
			s.gateways[t.Name()] = &gateway{refusals: make(map[fusion.ID]refusals)}
		}
		if (t.Name() == terminalsName && s.terminals.none()) || isElsewhere(t) {
			continue
		}
		if !leads && time.Since(s.remoteTextAt[t.Name()]) < maxBackoff {
			continue
		}
		if g := s.gateways[t.Name()]; g.sending < s.cfg.Texts && !time.Now().Before(g.pausedUntil) {
			room[t.Name()] = s.cfg.Texts - g.sending
		}
	}
	return room
}

func (s *Sender) planTexts(v *state.View, notice *openNotice, now time.Time, room map[string]int) (texts []plannedText, err error) {
	lookups, choice := 0, s.newGatewayChoice(notice.ID, room)
	for _, p := range notice.people {
		if len(room) == 0 || len(texts) == state.MaxFindings || lookups == maxLookupsPerRound {
			break
		}
		due, wanted := s.textDue(p)
		early := now.Before(due)
		if !wanted || (early && !p.textFailedBy(now)) || notice.hasNewerWarningFor(p) {
			continue
		}
		// Skip the look-up if none of the gateways that are known to reach the person would get the text.
		if p.gateways != nil && time.Since(p.contactReadAt) < contactTTL && choice.best(p, early) == "" {
			continue
		}
		if err := notice.prepare(v, p); err != nil {
			return nil, err
		}
		lookups++
		if lookups == maxLookupsPerRound {
			jobs.Poke(s.wakeRounds)
		}
		if t, ok := s.route(notice, p, choice, early); ok {
			texts = append(texts, t)
			choice.use(t.texter.Name())
		}
	}
	return texts, nil
}

// route finds the gateways that reach a person, and words the text for the best of them.
func (s *Sender) route(notice *openNotice, p *person, choice gatewayChoice, early bool) (t plannedText, ok bool) {
	who := Person{Unit: p.Unit, Name: p.Name, Mobiles: p.contact.Mobiles}
	texters, characters := s.texters(), 0
	p.gateways = []string{} // not nil, which means "not known yet"
	for _, texter := range texters {
		number, _ := texter.Address(who, notice.Exercise)
		if number != "" && !p.gotCutTextBy(texter.Name()) && (texter.Name() != terminalsName || !p.waitsForTerminal()) {
			p.gateways = append(p.gateways, texter.Name())
		}
	}
	best := choice.best(p, early)
	for _, texter := range texters {
		if name := texter.Name(); name == best {
			t.texter = texter
			t.To, characters = texter.Address(who, notice.Exercise)
		} else if slices.Contains(p.gateways, name) && p.textsBy(name) < 2 {
			t.others = append(t.others, name)
		}
	}
	if t.To == "" {
		return t, false
	}
	t.unit, t.ID, t.Level, t.Exercise = p.Unit, textID(notice.ID, p.Recipient), notice.Level(), notice.Exercise
	if round := p.Renumbered.Round; round > 0 && t.texter.Name() != terminalsName {
		t.ID = t.ID.Derive("numbers " + strconv.Itoa(round)) // a text to new numbers is no repetition
	}
	t.wording = p.shortText(notice.Notice, characters)
	t.Text.Text = t.wording.String()
	t.describe(notice.Notice, *p)                         // a copy, since the gateway reads it while the rounds go on
	t.SendCut = len(t.others) == 0 || p.textsBy(best) > 0 // a part is better than nothing
	t.Expires, t.brief = time.Now().Add(textTimeout), isBrief(notice.Notice)
	return t, true
}

// textID returns the ID of a person's text. A request to stand in is a new text, which gateways must not take for
// a repetition.
func textID(notice fusion.ID, r state.Recipient) fusion.ID {
	if r.StandIn.Round > 0 {
		notice = state.StandInID(notice, r.StandIn.Round)
	}
	return notice.Derive("text " + r.Unit.String())
}

func (s *Sender) claimTexts(ctx context.Context, notice *openNotice, texts []plannedText) error {
	if len(texts) == 0 {
		return nil
	}
	claims := make([]state.Claim, len(texts))
	for i, t := range texts {
		claims[i] = state.Claim{Unit: t.unit, Attempt: s.deps.NewID(), After: notice.byUnit[t.unit].text.ID,
			Via: t.texter.Name()}
	}
	claimed, err := s.claim(ctx, notice, state.ByText, claims)
	for i, t := range texts {
		if claimed[claims[i].Attempt] {
			s.sendText(ctx, &attempt{id: claims[i].Attempt, means: state.ByText, via: t.texter.Name(),
				notice: notice.Notice, unit: t.unit}, t)
		}
	}
	return err
}

func (s *Sender) sendText(ctx context.Context, a *attempt, t plannedText) {
	f := state.Finding{Notice: a.notice.ID, Unit: a.unit, What: state.FoundDelivered, Means: state.ByText, Via: a.via}
	fail := func(note string) {
		f.What, f.Attempt, f.Outcome, f.Note = state.FoundEnded, a.id, state.AttemptFailed, note
		f.Reason = undeliverable
		s.commitAsync(ctx, f)
	}
	t.Undelivered = func(words string) { fail(Label(a.via + " answered: " + words)) }
	t.Delivered = func(ok bool) {
		if ok {
			s.commitAsync(ctx, f)
		} else {
			fail(undelivered)
		}
	}
	s.mu.Lock()
	g := s.gateways[a.via]
	g.begin(a.notice.ID)
	s.mu.Unlock()
	s.start(ctx, a, textTimeout, func(ctx context.Context) result {
		began := time.Now()
		err := s.sendOrWithdraw(ctx, a.notice.ID, t)
		r := resultOf(state.AttemptSent, err)
		atGateway := r.outcome
		pause, limited := errors.AsType[NumberPause](err)
		if limited {
			s.numberPauses.Store(a.via, time.Duration(pause))
		}
		if limited || errors.Is(err, ErrCut) { // the gateway works, and mustn't be slowed down
			atGateway = state.AttemptSent
		}
		if r.reason == OutOfReach {
			atGateway = state.AttemptSent
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		g.end(a.notice.ID, atGateway, time.Since(began))
		return r
	})
}
