package notify

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
)

const (
	// firstTries is how long the nodes have for a first text or call, before a person counts as unreachable.
	firstTries = unsentWait + 5*time.Second
	// otherGatewayFor is how long another node's gateway counts as working after its last text.
	otherGatewayFor = 2 * time.Minute
)

// noteObstacles records whom a notice can't reach, and why.
func (s *Sender) noteObstacles(ctx context.Context, l *live) error {
	if !s.knowsObstacles.Load() {
		return nil
	}
	var found []state.Finding
	err := s.deps.Record.View(func(v *state.View) error {
		looks := 0
		for _, p := range l.people {
			if p.Reached() || !s.dueForJudging(l, p) {
				continue
			}
			if err := p.look(v); err != nil {
				return err
			}
			if obstacle := s.obstacle(l, p); obstacle != p.Unreachable {
				found = append(found, state.Finding{Notice: l.ID, Unit: p.Unit, What: state.FoundObstacle,
					Reason: string(obstacle)})
			}
			p.judged = time.Now()
			if looks++; looks == looksAtOnce || len(found) == state.MaxListed {
				break
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.note(ctx, found)
}

// dueForJudging reports whether to look for a person's obstacle now. A withheld all-clear is noted at once, since
// any other obstacle advises the dispatcher to pass it on.
func (s *Sender) dueForJudging(l *live, p *person) bool {
	if l.withheldFrom(p) && p.Unreachable != state.WarnedAgain {
		return true
	}
	return time.Since(p.judged) >= lookAgain && !s.tooEarly(p)
}

// withheldFrom reports whether a newer warning has come before a person's all-clear could leave.
func (l *live) withheldFrom(p *person) bool {
	return p.text.Outcome != state.AttemptSent && !p.text.UnderWay() && l.overtakenFor(p)
}

// tooEarly reports whether a person's first tries are still to come, or an attempt is about to tell more.
func (s *Sender) tooEarly(p *person) bool {
	wait := firstTries
	switch {
	case p.text.Outcome == state.AttemptFailed: // a refused text must not be shown as waiting
		wait = 0
	case p.Sent.Means == state.ByPage:
		wait += s.cfg.PageWait
	}
	return time.Since(p.listed) < wait || p.text.UnderWay() || p.Calling && p.Unreachable != ""
}

// obstacle returns why a person isn't reached, or "" if a way is still open. A text that has left may have arrived,
// since many gateways report nothing.
func (s *Sender) obstacle(l *live, p *person) state.Obstacle {
	telephones := len(s.telephones(l.Exercise, p))
	switch text, call := p.text.Outcome, p.call.Outcome; {
	case l.withheldFrom(p):
		return state.WarnedAgain
	case p.waitsForTerminal() && !p.Calling && len(s.gatewaysTo(l.Notice, p)) == 1:
		return state.TerminalSilent
	case text == state.AttemptSent:
		return ""
	case (call == state.AttemptAnswered || call == state.AttemptConfirmed) && p.call.Reason != "":
		return state.Obstacle(p.call.Reason) // Unspoken or CutShort
	case (call == state.AttemptNoAnswer || call == state.AttemptBusy) && p.Calls >= telephones:
		return state.NoAnswer
	case text == state.AttemptFailed:
		return state.TextFailed
	case text == state.AttemptPostponed:
		return state.GatewayDown
	}
	gateways := s.gatewaysTo(l.Notice, p)
	switch call := p.call.Outcome; {
	case len(gateways) > 0 && s.allResting(gateways):
		return state.GatewayDown
	case len(gateways) > 0 || s.textedElsewhere(p):
		return ""
	case call == state.AttemptFailed || call == state.AttemptPostponed:
		return state.CallFailed
	case p.Calling:
		return ""
	}
	return s.obstacleWithoutTexts(p, telephones)
}

// obstacleWithoutTexts returns why no call reaches a person who can't get texts, or "" if one will be made.
func (s *Sender) obstacleWithoutTexts(p *person, telephones int) state.Obstacle {
	switch {
	case telephones > 0 && p.OnCallList() && s.cfg.Lines > 0 && s.deps.Means.Caller != nil:
		return ""
	case telephones > 0:
		return state.NotCalled
	case len(p.contact.Mobiles) > 0:
		return state.NoGateway
	case p.Unit.InBook():
		return state.NoAddress
	}
	return state.Offline
}

// gatewaysTo lists this node's gateways that may text a notice to a person.
func (s *Sender) gatewaysTo(n state.Notice, p *person) (names []string) {
	for _, t := range s.deps.Means.Texters {
		number, _ := t.Address(Person{Unit: p.Unit, Name: p.Name, Mobiles: p.contact.Mobiles}, n.Exercise)
		if number != "" && s.texts(n) {
			names = append(names, t.Name())
		}
	}
	return names
}

// allResting reports whether each of some gateways has put its last text off.
func (s *Sender) allResting(names []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	works := func(name string) bool { return s.gateways[name] == nil || s.gateways[name].rest == 0 }
	return !slices.ContainsFunc(names, works)
}

// textedElsewhere reports whether a person may be waiting for a gateway that only another node has.
func (s *Sender) textedElsewhere(p *person) bool {
	for name, at := range s.texted {
		ours := slices.ContainsFunc(s.deps.Means.Texters, func(t Texter) bool { return t.Name() == name })
		if name != "" && !ours && time.Since(at) < otherGatewayFor {
			return Person{Mobiles: p.contact.Mobiles}.Mobile() != ""
		}
	}
	return false
}
