package beidou

import "time"

// handleReport handles a report of the terminal.
func (s *session) handleReport(x any) {
	now := s.cfg.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status.Heard = now
	switch x := x.(type) {
	case Card:
		s.card(now, x)
	case Beams:
		s.status.Beams = x
	case Feedback:
		switch sends := x.Command == "TXA" || x.Command == "TCQ"; {
		case sends && s.out != nil:
			s.answered(x)
		// It sent a message that it had first refused.
		case sends && x.Reason == Sent && s.status.Condition.works():
			s.sent(s.late, s.status.Card)
			s.late = nil
		}
	case Received:
		s.received(x)
	case Report:
		if s.cfg.Located != nil {
			s.todo = append(s.todo, func() { s.cfg.Located(x, x.measured(now)) })
		}
	}
}

// card handles a report about the card. The caller holds mu.
func (s *session) card(now time.Time, c Card) {
	if s.cfg.Bits > 0 && c.Number != 0 {
		c.Bits = s.cfg.Bits
	}
	if is := s.status.Card; c.Number == 0 && c.Generation != is.Generation && (is.Number != 0 || is.Generation == 3) {
		return // a card doesn't answer questions of the other generation
	}
	if c.Number != s.status.Card.Number {
		s.cfg.Cards.release(s.Terminal)
	}
	was := s.status.Condition
	s.status.Card = c
	switch {
	case c.Number == 0 || c.Bits == 0:
		s.setCondition(Cardless)
	case !s.cfg.Cards.claim(c.Number, s.Terminal):
		s.setCondition(Doubled)
	case was != Held:
		s.setCondition(Ready)
	}
	if s.status.Condition != was {
		s.log.Info("a Beidou terminal speaks", "condition", string(s.status.Condition), "card", c.Number.String(), "period", c.Period, "bits", c.Bits)
		if s.status.Condition == Ready {
			s.ask = now.Add(checkEvery)
		}
	}
	s.signalChange()
}

// received handles a message. The caller holds mu.
func (s *session) received(m Received) {
	s.status.Received++
	if m.Coding != Code {
		if s.cfg.Words != nil {
			s.todo = append(s.todo, func() { s.cfg.Words(m.From, m.Text()) })
		}
		return
	}
	if l := s.links[m.From]; l != nil {
		l.Hear(m.Payload)
		return
	}
	s.status.Strange++
}

// sent records that the card has sent the next part of a message, or one that this program doesn't know
// (nil). The caller holds mu.
func (s *session) sent(q *queued, card Card) {
	s.note(card) // the period starts now, since the terminal sent before it reported that
	s.status.Sent++
	s.setCondition(Ready)
	s.status.Why = Sent
	if q == nil {
		return
	}
	if q.parts, q.tries = q.parts[1:], 0; len(q.parts) == 0 {
		s.done(q, nil)
	}
}

// answered handles the terminal's answer to the part that it was given. Only a message that can never be sent
// is dropped. The caller holds mu.
func (s *session) answered(f Feedback) {
	q, card := s.out, s.outCard
	s.out = nil
	if f.Reason == Sent {
		s.sent(q, card)
		return
	}
	s.status.Refused++
	s.log.Info("a Beidou terminal did not send", "reason", f.Reason, "wait", f.Wait)
	if q.unwanted {
		s.done(q, ErrTakenBack)
	}
	wait := card.Period
	switch f.Reason {
	case PeriodNotOver:
		if wait = f.Wait + time.Second; card.Generation == 3 { // the terminal reports whole seconds
			s.late, wait = q, f.Wait+lateFor
		}
	case Garbled:
		if q.tries++; q.tries < maxGarbled {
			wait = time.Second
		}
	case NoPermission:
		s.done(q, ErrForbidden)
		wait = 0
	case NoCard:
		s.setCondition(Cardless)
		s.ask = s.cfg.Now()
	case Inhibited, Silence, NoSignal, LowPower:
		s.setCondition(Held)
		s.status.Why = f.Reason
		if wait = heldFor; f.Reason == NoSignal {
			wait = noSignalFor
		}
	// It may have been sent: the card's period starts, but the message is repeated, after others of its
	// level.
	default:
		s.note(card)
		if s.outbox.remove(q) {
			s.outbox.add(q)
		}
		return
	}
	s.todo = append(s.todo, func() { s.kept(s.cfg.Cards.refused(card.Number, wait)) })
}
