package notify

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	// firstTryGrace is how long the nodes have for a first text or call, before a person counts as unreachable.
	firstTryGrace = unsentWait + 5*time.Second
	// lineWait is how long a first call may wait for a line, before the person is shown as not reached.
	lineWait = 30 * time.Second
	// remoteGatewayTTL is how long another node's gateway counts as working after its last text.
	remoteGatewayTTL = 2 * time.Minute
)

// noteObstacles records whom a notice can't reach, and why.
func (s *Sender) noteObstacles(ctx context.Context, notice *openNotice) error {
	var found []state.Finding
	err := s.deps.Record.View(func(v *state.View) error {
		lookups := 0
		for _, p := range notice.people {
			if p.Reached() || p.Why == state.MergedAway || !s.obstacleCheckDue(notice, p) {
				continue
			}
			if err := p.loadContact(v); err != nil {
				return err
			}
			obstacle := s.obstacle(notice, p)
			if obstacle == state.Offline && isGone(v, p.Unit) {
				obstacle = state.PersonGone
			}
			if obstacle != p.Unreachable {
				found = append(found, state.Finding{Notice: notice.ID, Unit: p.Unit, What: state.FoundObstacle,
					Reason: string(obstacle)})
			}
			p.obstacleCheckedAt = time.Now()
			lookups++
			if lookups == maxLookupsPerRound || len(found) == state.MaxListed {
				break
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return s.commitFindings(ctx, found)
}

func isGone(v *state.View, unit fusion.Number) bool {
	u, err := v.Unit(unit)
	return u.Revoked || (err != nil && fusion.FaultOf(err) == fusion.NotFound)
}

// obstacleCheckDue reports whether to look for a person's obstacle now. If an all-clear is withheld
// because of a newer warning, that is noted at once. With any other obstacle, the console would advise the
// dispatcher to pass the outdated all-clear on.
func (s *Sender) obstacleCheckDue(notice *openNotice, p *person) bool {
	if notice.withheldFrom(p) && p.Unreachable != state.WarnedAgain {
		return true
	}
	failedBefore := p.Unreachable == state.TextFailed || p.Unreachable == state.GatewayDown
	if failedBefore && p.text.currentOutcome() == state.AttemptSent {
		return true // another gateway has taken the text
	}
	return time.Since(p.obstacleCheckedAt) >= contactTTL && !s.tooEarly(p)
}

// withheldFrom reports whether a newer warning has come before a person's all-clear could leave.
func (l *openNotice) withheldFrom(p *person) bool {
	return p.text.Outcome != state.AttemptSent && !p.text.UnderWay() && l.hasNewerWarningFor(p)
}

// tooEarly reports whether a person's first tries are still to come, or an attempt's outcome is pending.
func (s *Sender) tooEarly(p *person) bool {
	wait := firstTryGrace
	switch {
	case p.text.Outcome == state.AttemptFailed: // a refused text must not be shown as waiting
		wait = 0
	case p.Sent.Means == state.ByPage:
		wait += s.cfg.PageWait
	}
	return time.Since(p.listedAt) < wait || p.text.UnderWay() || (p.Calling && p.Unreachable != "")
}

// obstacle returns why a person isn't reached, or "" if they may still be. A text that was sent may have
// arrived, since many gateways report nothing.
func (s *Sender) obstacle(notice *openNotice, p *person) state.Obstacle {
	telephones := len(s.telephones(notice.Exercise, p))
	allRung := p.Calls-p.Renumbered.Calls >= telephones // calls before a change of numbers don't count
	switch text, call := p.text.currentOutcome(), p.call.currentOutcome(); {
	case notice.withheldFrom(p):
		return state.WarnedAgain
	case p.waitsForTerminal() && !p.Calling && len(s.gatewaysTo(notice.Notice, p)) == 1: // the field terminal alone
		return state.TerminalSilent
	case text == state.AttemptSent, p.Sent.Means == state.BySite && text == "" && call == "":
		return ""
	case (call == state.AttemptAnswered || call == state.AttemptConfirmed) && p.call.Reason != "":
		return state.Obstacle(p.call.Reason) // Unspoken or CutShort
	case (call == state.AttemptNoAnswer || call == state.AttemptBusy) && allRung:
		return state.NoAnswer
	case text == state.AttemptFailed:
		return state.TextFailed
	case text == state.AttemptPostponed:
		return state.GatewayDown
	}
	gateways := s.gatewaysTo(notice.Notice, p)
	switch call := p.call.currentOutcome(); {
	case len(gateways) > 0 && s.allBackingOff(gateways):
		return state.GatewayDown
	case len(gateways) > 0 || s.textedElsewhere(p):
		return ""
	case call == state.AttemptFailed || call == state.AttemptPostponed:
		return state.CallFailed
	case p.Calling:
		return ""
	}
	switch obstacle := s.obstacleWithoutTexts(p, telephones); {
	case obstacle != "" || time.Since(notice.firstCall(p)) <= lineWait:
		return obstacle
	case p.takenByDispatcher():
		return state.CallsPaused
	case p.call.ID.IsZero(): // never called
		return state.LinesBusy
	}
	return ""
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
	case p.Unit.InBook(): // only in the address book, so there is no page either
		return state.NoAddress
	}
	return state.Offline
}

// gatewaysTo lists this node's gateways that may text a notice to a person.
func (s *Sender) gatewaysTo(n state.Notice, p *person) (names []string) {
	for _, t := range s.texters() {
		number, _ := t.Address(Person{Unit: p.Unit, Name: p.Name, Mobiles: p.contact.Mobiles}, n.Exercise)
		if number != "" && s.sendsAsText(n) {
			names = append(names, t.Name())
		}
	}
	return names
}

// allBackingOff reports whether each of the named gateways has postponed its last text.
func (s *Sender) allBackingOff(names []string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	works := func(name string) bool { return s.gateways[name] == nil || s.gateways[name].backoff == 0 }
	return !slices.ContainsFunc(names, works)
}

// textedElsewhere reports whether a person may be waiting for a gateway that only another node has.
func (s *Sender) textedElsewhere(p *person) bool {
	for name, at := range s.remoteTextAt {
		ours := slices.ContainsFunc(s.texters(), func(t Texter) bool { return t.Name() == name })
		if name != "" && !ours && time.Since(at) < remoteGatewayTTL {
			return Person{Mobiles: p.contact.Mobiles}.Mobile() != ""
		}
	}
	return false
}
