package satphone

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
)

const (
	ringTimeout    = 8 * time.Second // an incoming call that hasn't rung for this long is over
	setupLimit     = 2 * time.Minute // until an outgoing call is answered
	pollSetupEvery = time.Second     // interval for reading the state of a call until it is answered
	pollCallEvery  = 5 * time.Second
	answerLimit    = 20 * time.Second
	listingGrace   = 3 * time.Second // how long a new call may be missing from the modem's list
)

// The fields of an answer to AT+CLCC, which lists the modem's calls, and their values (3GPP 27.007 §7.18).
const (
	clccStatus = 2
	clccMode   = 3
	clccNumber = 5

	statusActive   = "0"
	statusAlerting = "3" // the other telephone rings; higher values are unanswered incoming calls
	modeVoice      = "0"
)

// Values for the last arguments of newLine and of Events.Answered.
const (
	outgoingCall, incomingCall = true, false
	onlyRinging, pickedUp      = true, false
)

// Dial implements switchboard.Dialler. A phone has one line. Dial only notes the call: the session, the
// goroutine that talks to the modem, dials it in serveCall.
func (p *Phone) Dial(_ context.Context, to switchboard.Target) (switchboard.Line, error) {
	digits := strings.NewReplacer(" ", "", "-", "").Replace(to.Digits)
	if !Dialable(digits) {
		return nil, fusion.E(fusion.BadRequest, "digits_bad", "")
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.cfg.Sound == nil:
		return nil, fusion.E(fusion.BadRequest, "no_audio_port", "%s has no audio port", p.cfg.Name)
	case p.status.Condition != Ready:
		return nil, fusion.E(fusion.CutOff, "trunk_unreachable", "%s", p.cfg.Name)
	case p.call != nil:
		return nil, fusion.E(fusion.Busy, "calls_full", "")
	}
	p.call = p.newLine(switchboard.Caller{Digits: digits, Trunk: p.cfg.Name}, outgoingCall)
	p.call.noRingLimit = to.Patient
	p.wake()
	return p.call, nil
}

// Registered implements switchboard.Dialler. No unit is registered at a phone.
func (p *Phone) Registered(fusion.Number) bool { return false }

func (p *Phone) currentCall() *line {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.call
}

// endCall ends a call and tells the switchboard, both only once.
func (p *Phone) endCall(l *line, cause switchboard.Cause) {
	p.mu.Lock()
	if p.call == l {
		p.call = nil
	}
	p.mu.Unlock()
	if l.end() {
		p.cfg.Events.Ended(l, cause)
	}
}

// handleRing handles RING and +CLIP (the caller's number), which the modem repeats in turn while a call
// rings.
func (s *session) handleRing(ctx context.Context, kind, rest string) error {
	s.lastRingAt = time.Now()
	number := ""
	if kind == "+CLIP" {
		number = fields(rest)[0]
	}
	if l := s.currentCall(); l != nil {
		return nil // a repetition, or the line is in use
	}
	if kind != "+CLIP" && len(s.unsolicited) > 0 && strings.HasPrefix(s.unsolicited[0], "+CLIP:") {
		return nil // the modem's next queued message has the caller's number
	}
	if number == "" {
		a, err := s.optional(ctx, "AT+CLCC") // optional ignores a modem's refusal
		if err != nil {
			return err
		}
		for _, x := range a {
			if f := fields(x); len(f) > clccNumber {
				number = f[clccNumber]
			}
		}
	}
	from := switchboard.Caller{Digits: number, Trunk: s.cfg.Name}
	if s.cfg.Sound == nil {
		s.reportMissed(from)
		return s.hangUp(ctx)
	}
	l := s.newLine(from, incomingCall)
	s.mu.Lock()
	taken := s.call != nil // a call was dialled in the meantime
	if !taken {
		s.call = l
	}
	s.mu.Unlock()
	if taken {
		return nil // if the dialled call fails, this one is still ringing
	}
	s.cfg.Incoming.Incoming(l, "") // a modem reports no dialled number
	return nil
}

// reportMissed reports a call to a phone without sound, so that dispatchers can call back in another way.
func (s *session) reportMissed(from switchboard.Caller) {
	m := transports.MissedCall{At: time.Now(), Number: from.Digits, Cause: transports.MissedNoSound}
	s.updateStatus(func(x *Status) { x.Missed = m })
	if board, ok := s.cfg.Incoming.(switchboard.MissedCalls); ok {
		board.Missed(from, "", string(m.Cause))
	}
}

// endStaleCall ends a call that was left over from a crash or a disconnected port, because it would cost
// money. An incoming call that is still ringing goes on.
func (s *session) endStaleCall(ctx context.Context) error {
	if s.currentCall() != nil { // a modem that always echoes is set up again at each poll
		return nil
	}
	listedCalls, err := s.optional(ctx, "AT+CLCC")
	if err != nil {
		return err
	}
	for _, x := range listedCalls {
		if f := fields(x); len(f) > clccMode && f[clccMode] == modeVoice && f[clccStatus] <= statusAlerting {
			return s.hangUp(ctx)
		}
	}
	return nil
}

// hangUp tells the modem to end the call. It falls back to ATH for modems without AT+CHUP.
func (s *session) hangUp(ctx context.Context) error {
	_, err := s.do(ctx, "AT+CHUP", "", localTimeout)
	if _, ok := errors.AsType[refusal](err); ok {
		_, err = s.optional(ctx, "ATH")
	}
	return err
}

// remoteHungUp handles the modem's message that the call is over.
func (s *session) remoteHungUp() {
	if l := s.currentCall(); l != nil {
		s.endCall(l, l.endCause())
	}
}

// serveCall does what is due for the current call, and returns the time at which it is due again.
func (s *session) serveCall(ctx context.Context) (next time.Time, err error) {
	l := s.currentCall()
	if l == nil {
		return time.Now().Add(pollEvery), nil
	}
	now := time.Now()
	state, hangCause, answer := l.pending()
	switch {
	case hangCause != "": // the switchboard wants to hang up
		err := s.hangUp(ctx)
		s.endCall(l, hangCause)
		return now, err
	case state == dialling: // the modem hasn't been told to dial yet
		return now, s.dial(ctx, l)
	case answer != nil: // the switchboard wants to answer
		_, err := s.do(ctx, "ATA", "", answerLimit)
		if _, ok := errors.AsType[refusal](err); ok {
			s.endCall(l, switchboard.NoAnswer)
			return now, nil
		}
		if err != nil {
			return now, err // the session ends, and with it the call
		}
		if err := s.startSound(ctx, l); err != nil {
			s.log.WarnContext(ctx, "a call has no sound", "error", err)
			l.Hang(switchboard.Failed)
		}
		return now, nil
	case state == ringingIn && now.Sub(s.lastRingAt) > ringTimeout:
		s.endCall(l, switchboard.NoAnswer)
		return now, nil
	case state == ringingIn:
		return s.lastRingAt.Add(ringTimeout + time.Second), nil
	case !now.Before(s.callPollAt):
		return now, s.pollCall(ctx, l, state)
	}
	return s.callPollAt, nil
}

// dial starts an outgoing call. Some modems answer OK when the call has started, and others when it was
// answered, so pollCall reads the call's state.
func (s *session) dial(ctx context.Context, l *line) error {
	l.setState(ringingOut)
	s.callPollAt = time.Now()
	_, err := s.do(ctx, "ATD"+l.caller.Digits+";", "", setupLimit)
	var r refusal
	switch {
	case errors.Is(err, errNoAnswer):
		s.endCall(l, causeOf(err))
		return nil
	case errors.As(err, &r):
		s.endCall(l, switchboard.Failed)
		return nil
	}
	return err
}

func causeOf(err error) switchboard.Cause {
	if strings.Contains(err.Error(), "BUSY") {
		return switchboard.BusyHere
	}
	return switchboard.NoAnswer
}

// pollCall asks the modem for the call's state (3GPP 27.007 §7.18).
func (s *session) pollCall(ctx context.Context, l *line, state callState) error {
	s.callPollAt = time.Now().Add(pollSetupEvery)
	if state == connected {
		s.callPollAt = time.Now().Add(pollCallEvery)
	}
	listedCalls, err := s.do(ctx, "AT+CLCC", "", localTimeout)
	if _, ok := errors.AsType[refusal](err); ok {
		// This modem lacks AT+CLCC, so polling is useless. Its OK after dialling meant that the call was
		// answered.
		s.callPollAt = time.Now().Add(time.Hour)
		if state == ringingOut {
			return s.handleAnswered(ctx, l)
		}
		return nil
	}
	if err != nil {
		return err
	}
	callStatus := ""
	for _, x := range listedCalls {
		if f := fields(x); len(f) > clccMode && f[clccMode] == modeVoice {
			callStatus = f[clccStatus]
		}
	}
	switch {
	case callStatus == "": // the modem lists no call
		if state == connected || time.Since(l.began) > listingGrace {
			s.endCall(l, l.endCause())
		}
	case callStatus == statusActive && state == ringingOut:
		return s.handleAnswered(ctx, l)
	case callStatus == statusAlerting && l.noteAlerting(): // only the first time
		s.cfg.Events.Answered(l, onlyRinging)
	case l.noRingLimit && callStatus == statusAlerting: // let it ring
	case state == ringingOut && time.Since(l.began) > setupLimit:
		l.Hang(switchboard.NoAnswer)
	}
	return nil
}

// handleAnswered starts the sound of an outgoing call that was answered.
func (s *session) handleAnswered(ctx context.Context, l *line) error {
	if err := s.startSound(ctx, l); err != nil {
		s.log.WarnContext(ctx, "a call has no sound", "error", err)
		l.Hang(switchboard.Failed)
		return nil
	}
	s.cfg.Events.Answered(l, pickedUp)
	return nil
}

// startSound opens the audio port and starts the sound of a call.
func (s *session) startSound(ctx context.Context, l *line) error {
	s.callPollAt = time.Now().Add(pollCallEvery)
	sound, err := s.cfg.Sound(ctx)
	if err != nil {
		return err
	}
	l.begin(sound)
	return nil
}
