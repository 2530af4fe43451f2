package satphone

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/desk"
	"github.com/guantong-net/guantong/transports"
)

const (
	ringEvery   = 8 * time.Second // an incoming call that hasn't rung for this long is over
	setupLimit  = 2 * time.Minute // until an outgoing call is answered
	lookSetup   = time.Second     // interval for reading the state of a call until it is answered
	lookUp      = 5 * time.Second
	answerLimit = 20 * time.Second
)

// Dial implements desk.Dialler for digits by this phone. A phone has one line.
func (p *Phone) Dial(_ context.Context, to desk.Target) (desk.Line, error) {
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
	p.call = p.newLine(desk.Caller{Digits: digits, Trunk: p.cfg.Name}, true)
	p.call.patient = to.Patient
	p.wake()
	return p.call, nil
}

// Registered implements desk.Dialler. No unit is registered at a phone.
func (p *Phone) Registered(fusion.Number) bool { return false }

func (p *Phone) current() *line {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.call
}

// hungUp ends a call and tells the switchboard, both only once.
func (p *Phone) hungUp(l *line, cause desk.Cause) {
	p.mu.Lock()
	if p.call == l {
		p.call = nil
	}
	p.mu.Unlock()
	if l.end() {
		p.cfg.Events.Ended(l, cause)
	}
}

// ringing handles RING and +CLIP, which the modem repeats in turn while a call rings.
func (s *session) ringing(ctx context.Context, kind, rest string) error {
	s.rang = time.Now()
	number := ""
	if kind == "+CLIP" {
		number = fields(rest)[0]
	}
	if l := s.current(); l != nil {
		return nil
	}
	if kind != "+CLIP" && len(s.news) > 0 && strings.HasPrefix(s.news[0], "+CLIP:") {
		return nil // the next line has the caller's number
	}
	if number == "" {
		a, err := s.may(ctx, "AT+CLCC")
		if err != nil {
			return err
		}
		for _, x := range a {
			if f := fields(x); len(f) > 5 {
				number = f[5]
			}
		}
	}
	from := desk.Caller{Digits: number, Trunk: s.cfg.Name}
	if s.cfg.Sound == nil {
		s.missed(from)
		return s.hook(ctx)
	}
	l := s.newLine(from, false)
	s.mu.Lock()
	taken := s.call != nil // a call was dialled in the meantime
	if !taken {
		s.call = l
	}
	s.mu.Unlock()
	if taken {
		return nil // if the dialled call fails, this one is still ringing
	}
	s.cfg.Incoming.Incoming(l, "")
	return nil
}

// missed reports a call to a phone without sound, so that dispatchers can call back in another way.
func (s *session) missed(from desk.Caller) {
	m := transports.MissedCall{At: time.Now(), Number: from.Digits, Cause: transports.MissedNoSound}
	s.set(func(x *Status) { x.Missed = m })
	if board, ok := s.cfg.Incoming.(desk.MissedCalls); ok {
		board.Missed(from, "", string(m.Cause))
	}
}

// clear ends a call that was left over from a crash or a disconnected port, because it would cost money. A
// call that is still ringing goes on.
func (s *session) clear(ctx context.Context) error {
	a, err := s.may(ctx, "AT+CLCC")
	if err != nil {
		return err
	}
	for _, x := range a {
		if f := fields(x); len(f) > 3 && f[3] == "0" && f[2] <= "3" {
			return s.hook(ctx)
		}
	}
	return nil
}

// hook hangs up.
func (s *session) hook(ctx context.Context) error {
	_, err := s.do(ctx, "AT+CHUP", "", quick)
	if _, ok := errors.AsType[refusal](err); ok {
		_, err = s.may(ctx, "ATH")
	}
	return err
}

// lost handles the modem's message that the call is over.
func (s *session) lost() {
	if l := s.current(); l != nil {
		s.hungUp(l, l.lostFor())
	}
}

// calls does what is due for the current call, and returns when it has to run again.
func (s *session) calls(ctx context.Context) (next time.Time, err error) {
	l := s.current()
	if l == nil {
		return time.Now().Add(pollEvery), nil
	}
	now := time.Now()
	state, hang, answer := l.wants()
	switch {
	case hang != "":
		err := s.hook(ctx)
		s.hungUp(l, hang)
		return now, err
	case state == dialling:
		return now, s.dial(ctx, l)
	case answer != nil:
		_, err := s.do(ctx, "ATA", "", answerLimit)
		if _, ok := errors.AsType[refusal](err); ok {
			s.hungUp(l, desk.NoAnswer)
			return now, nil
		}
		if err != nil {
			return now, err // the session ends, and with it the call
		}
		if err := s.talk(ctx, l); err != nil {
			s.log.WarnContext(ctx, "a call has no sound", "error", err)
			l.Hang(desk.Failed)
		}
		return now, nil
	case state == ringsHere && now.Sub(s.rang) > ringEvery:
		s.hungUp(l, desk.NoAnswer)
		return now, nil
	case state == ringsHere:
		return s.rang.Add(ringEvery + time.Second), nil
	case !now.Before(s.look):
		return now, s.follow(ctx, l, state)
	}
	return s.look, nil
}

// dial starts an outgoing call. Some modems answer OK when the call has started, and others when it was
// answered, so follow reads the call's state.
func (s *session) dial(ctx context.Context, l *line) error {
	l.set(ringsThere)
	s.look = time.Now()
	_, err := s.do(ctx, "ATD"+l.caller.Digits+";", "", setupLimit)
	var r refusal
	switch {
	case errors.Is(err, errNoAnswer):
		s.hungUp(l, causeOf(err))
		return nil
	case errors.As(err, &r):
		s.hungUp(l, desk.Failed)
		return nil
	}
	return err
}

func causeOf(err error) desk.Cause {
	if strings.Contains(err.Error(), "BUSY") {
		return desk.BusyHere
	}
	return desk.NoAnswer
}

// follow asks the modem for the call's state (3GPP 27.007 §7.18).
func (s *session) follow(ctx context.Context, l *line, state callState) error {
	s.look = time.Now().Add(lookSetup)
	if state == speaks {
		s.look = time.Now().Add(lookUp)
	}
	a, err := s.do(ctx, "AT+CLCC", "", quick)
	if _, ok := errors.AsType[refusal](err); ok { // no AT+CLCC here: OK has meant that the call was answered
		if s.look = time.Now().Add(time.Hour); state == ringsThere {
			return s.taken(ctx, l)
		}
		return nil
	}
	if err != nil {
		return err
	}
	there := ""
	for _, x := range a {
		if f := fields(x); len(f) > 3 && f[3] == "0" { // a voice call
			there = f[2]
		}
	}
	switch {
	case there == "":
		if state == speaks || time.Since(l.began) > 3*time.Second {
			s.hungUp(l, l.lostFor())
		}
	case there == "0" && state == ringsThere:
		return s.taken(ctx, l)
	case there == "3" && l.rings():
		s.cfg.Events.Answered(l, true)
	case l.patient && there == "3":
	case state == ringsThere && time.Since(l.began) > setupLimit:
		l.Hang(desk.NoAnswer)
	}
	return nil
}

// taken starts the sound of an outgoing call that was answered.
func (s *session) taken(ctx context.Context, l *line) error {
	if err := s.talk(ctx, l); err != nil {
		s.log.WarnContext(ctx, "a call has no sound", "error", err)
		l.Hang(desk.Failed)
		return nil
	}
	s.cfg.Events.Answered(l, false)
	return nil
}

// talk opens the audio port and starts the sound of a call.
func (s *session) talk(ctx context.Context, l *line) error {
	s.look = time.Now().Add(lookUp)
	sound, err := s.cfg.Sound(ctx)
	if err != nil {
		return err
	}
	l.begin(sound)
	return nil
}
