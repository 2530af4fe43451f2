package beidou

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/help"
)

// The terminal answers each request to send with a Feedback. A BDS-3 terminal that refuses a message because
// the card's period (least time between messages) isn't over may still send it later; s.refusedAsEarly remembers that
// message. Functions in s.deferred run after mu is released.

// handleReport handles a report of the terminal.
func (s *session) handleReport(x any) {
	now := s.cfg.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.status.Heard = now
	switch x := x.(type) {
	case Card:
		s.handleCard(now, x)
	case selfCheck:
		s.selfCheck = x
		s.status.Card = s.usableCard()
		s.signalChange()
	case Beams:
		s.status.Beams = x
	case Feedback:
		switch aboutSend := x.Command == "TXA" || x.Command == "TCQ"; { // the send commands of BDS-2 and BDS-3
		case aboutSend && s.inFlight != nil:
			s.handleFeedback(x)
		case aboutSend && x.Reason == Sent && s.status.Condition.works():
			// The terminal sent a message that it had first refused.
			s.handleSent(s.refusedAsEarly, s.status.Card)
			s.refusedAsEarly = nil
		}
	case Received:
		s.handleMessage(now, x)
	case foreign:
		s.handleForeign(now, x)
	case time.Time:
		if s.cfg.Time != nil {
			s.deferred = append(s.deferred, func() { s.cfg.Time(x) })
		}
	case Report: // a location
		if s.cfg.Located != nil {
			s.deferred = append(s.deferred, func() { s.cfg.Located(x, x.measuredAt(now)) })
		}
	}
}

// handleCard handles a report about the card. The caller holds mu.
func (s *session) handleCard(now time.Time, c Card) {
	hasCard := c.Number != 0
	// The card is queried in both generations, BDS-2 and BDS-3, but answers only in its own. So a "no card"
	// from the other generation doesn't replace a known card. If both say "no card", the report of BDS-3 is
	// kept.
	current := s.status.Card
	keepCurrent := current.Number != 0 || current.Generation == 3
	if !hasCard && c.Generation != current.Generation && keepCurrent {
		return
	}
	if hasCard && c.Number == current.Number && c.Generation < current.Generation {
		return // the older sentence misstates the level of a card of BDS-3
	}
	if hasCard && c.Number != s.sizes.card {
		s.sizes = newSizeFinder(c.Number)
	}
	if c.Number != s.status.Card.Number {
		s.cfg.Cards.release(s.Terminal)
	}
	was := s.status.Condition
	s.reported = c
	c = s.usableCard()
	s.status.Card = c
	switch {
	case !hasCard:
		s.setCondition(Cardless)
	case !s.cfg.Cards.claim(c.Number, s.Terminal): // another terminal has this card number
		s.setCondition(Doubled)
	case was != Held: // Held: the terminal refuses to send for now, which this report doesn't change
		s.setCondition(Ready)
	}
	if s.status.Condition != was {
		s.log.Info("a Beidou terminal speaks", "condition", string(s.status.Condition), "card", c.Number.String(), "period", c.Period, "bits", c.Bits)
		if s.status.Condition == Ready {
			s.nextCardQuery = now.Add(knownCardInterval)
		}
	}
	s.signalChange()
}

// handleMessage handles a message. The caller holds mu.
func (s *session) handleMessage(now time.Time, m Received) {
	_, isPeer := s.peer(m.From)
	if s.isForAnotherCard(m) {
		s.status.Overheard++
		if c := contentOf(m.Payload); !isPeer && (c.isSOS || help.MayBe(c.text)) { // its recipient may be cut off
			s.passOn(now, m.From, c)
		}
		return
	}
	s.status.Received++
	switch l := s.links[m.From]; {
	case m.Coding == Code && l != nil: // the binary coding of packets
		l.hear(m.Payload)
	case s.cfg.IsHandset(m.From) && (m.Coding != Code || !isPeer):
		s.passOn(now, m.From, s.readHandset(m))
	case m.Coding != Code:
		s.passOn(now, m.From, content{text: m.Text()})
	default: // a visiting team's handset, or a packet from a card to which we have no link
		if c := contentOf(m.Payload); !isPeer && (c.profile != "" || help.MayBe(c.text)) {
			s.passOn(now, m.From, c)
		} else {
			s.status.Strange++
		}
	}
}

// isForAnotherCard finds the messages that a command terminal overhears. The caller holds mu.
func (s *session) isForAnotherCard(m Received) bool {
	ours := []Number{0, s.reported.Number, s.reported.Broadcast, s.cfg.Broadcast}
	if s.reported.Number == 0 || slices.Contains(ours, m.To) {
		return false
	}
	// A command card's packet may go to a broadcast address that our card doesn't report.
	sender, fromPeer := s.peer(m.From)
	_, toPeer := s.peer(m.To)
	mayBeBroadcast := m.Coding == Code && fromPeer && !sender.Subordinate && !toPeer
	return !mayBeBroadcast
}

func (t *Terminal) peer(card Number) (p Peer, listed bool) {
	if i := slices.IndexFunc(t.cfg.Peers, func(p Peer) bool { return p.Card == card }); i >= 0 {
		return t.cfg.Peers[i], true
	}
	return p, false
}

// passOn reports what a person has sent. The caller holds mu.
func (s *session) passOn(now time.Time, from Number, c content) {
	s.deferred = append(s.deferred, func() {
		var lat, lon *float64
		if p := c.place; p != nil {
			if lat, lon = &p.Lat, &p.Lon; s.cfg.Located != nil {
				s.cfg.Located(Report{Card: from, Lat: p.Lat, Lon: p.Lon}, now)
			}
		}
		if c.isSOS && s.cfg.Help != nil {
			s.cfg.Help(from, c.text, lat, lon)
		} else if s.cfg.Words != nil {
			s.cfg.Words(from, c.text)
		}
	})
}

// handleSent records that the card has sent the next part of q. If q is nil, the card has sent a message
// that this program doesn't know. The caller holds mu.
func (s *session) handleSent(q *queued, card Card) {
	s.recordSend(card) // the period starts now, since the terminal sent before it reported that
	s.status.Sent++
	s.setCondition(Ready)
	s.status.Why, s.status.Unsent = Sent, 0
	if q == nil {
		return
	}
	s.sizes.sent(s.lastAttempt)
	s.signalChange() // a text may have found a smaller size
	if q.Text != "" {
		s.textLeftAt = s.cfg.Now()
	}
	q.parts, q.tries, q.seeksSize = q.parts[1:], 0, false
	if len(q.parts) == 0 {
		s.complete(q, nil)
	}
}

// handleFeedback handles the terminal's answer to the part that it was given. Only a message that can never
// be sent is dropped. The caller holds mu.
func (s *session) handleFeedback(f Feedback) {
	q, card := s.inFlight, s.inFlightCard
	s.inFlight = nil
	if f.Reason == Sent {
		s.handleSent(q, card)
		return
	}
	s.status.Refused++
	s.log.Info("a Beidou terminal did not send", "reason", f.Reason, "wait", f.Wait)
	if q.cancelled {
		s.complete(q, ErrTakenBack)
	}
	wait := card.Period
	switch f.Reason {
	case PeriodNotOver:
		wait = f.Wait + time.Second // the terminal reports whole seconds
		if card.Generation == 3 {
			s.refusedAsEarly, wait = q, f.Wait+lateSendWindow
		}
	case Garbled:
		q.tries++
		if q.tries < maxGarbled {
			wait = time.Second
		}
	case NoPermission:
		wait = 0
		if s.trySmaller(q) {
			break
		}
		if s.lastAttempt.to == card.Broadcast {
			s.stopBroadcasts()
		}
		s.complete(q, ErrForbidden)
	case NoCard:
		s.setCondition(Cardless)
		s.nextCardQuery = s.cfg.Now()
	case Inhibited, Silence, NoSignal, LowPower:
		s.setCondition(Held)
		s.status.Why = f.Reason
		wait = heldPause
		if f.Reason == NoSignal {
			wait = noSignalPause
		}
	// The outcome is unknown. The card's period starts in case the message was sent, and the message is
	// repeated after the others of its level in case it wasn't.
	default:
		s.status.Unsent++
		if answered := f.Command != ""; answered && s.status.Unsent >= unsentIsFault {
			s.trySmaller(q) // BDS-2 has no reason for a message that is too large
		}
		s.recordSend(card)
		if s.outbox.Remove(q) {
			s.outbox.Add(q.Level, q)
		}
		return
	}
	s.deferred = append(s.deferred, func() { s.logSaveError(s.cfg.Cards.refused(card.Number, wait)) })
}
