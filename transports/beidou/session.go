package beidou

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"
)

// A terminal sends with a subscriber card, like a SIM card. The card's period is the least time between two
// messages. A sentence is one line of the serial protocol, which has two generations: BDS-2 and BDS-3.

const (
	unknownCardInterval = 5 * time.Second   // between queries, until the card has been reported
	knownCardInterval   = 30 * time.Second  // between later queries, to notice a changed card
	silenceTimeout      = 100 * time.Second // after this time without data the port is reopened
	feedbackTimeout     = 15 * time.Second  // limit for the answer to a request to send
	maxGarbled          = 3                 // quick attempts if the terminal reports a wrong checksum
	heldPause           = time.Minute       // pause for a card that may not send
	noSignalPause       = 10 * time.Second
	// Time after the period in which the terminal may send a refused message itself.
	lateSendWindow = 10 * time.Second
)

// session is the connection to a plugged-in terminal. One goroutine runs it, another one reads. The
// terminal gets one message at a time (inFlight), at most once in its card's period, and answers with a
// Feedback.
type session struct {
	*Terminal
	port    io.ReadWriteCloser
	reports chan any // decoded sentences; see Read
	readErr chan error

	nextCardQuery    time.Time
	inFlightCard     Card      // the card that is sending inFlight
	feedbackDeadline time.Time // for inFlight
	lastAttempt      attempt
	refusedAsEarly   *queued  // refused because the period wasn't over; the terminal may still send it
	deferred         []func() // actions that run does without the lock: writing and callbacks
	portErr          error
}

// read passes the terminal's reports to run.
func (s *session) read(ctx context.Context) error {
	var splitter Splitter
	port, buf := s.ear.At(s.port), make([]byte, 1024)
	for {
		n, err := port.Read(buf)
		splitter.Feed(buf[:n], func(x Sentence) {
			report, decodeErr := Read(x)
			if decodeErr != nil {
				splitter.Bad++
			}
			if report == nil {
				if unknown, ok := foreignOf(x, s.cfg.IsHandset); ok {
					report = unknown
				} else if decodeErr != nil {
					return
				}
			}
			if report != nil {
				s.ear.Understood()
			}
			select {
			case s.reports <- report:
			case <-ctx.Done():
			}
		})
		s.mu.Lock()
		s.status.Bad += uint64(splitter.Bad)
		s.mu.Unlock()
		splitter.Bad = 0
		if err != nil {
			return err
		}
	}
}

// run is the session's event loop. It returns when ctx ends or the port fails.
func (s *session) run(ctx context.Context) error {
	s.mu.Lock()
	s.setCondition(Mute) // until the terminal answers
	s.status.Heard, s.nextCardQuery = s.cfg.Now(), s.cfg.Now()
	s.mu.Unlock()
	for {
		next := s.doDueWork()
		s.runDeferred()
		if s.portErr != nil {
			return s.portErr
		}
		timer := time.NewTimer(max(next.Sub(s.cfg.Now()), 0))
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-s.readErr:
			return errors.Join(errGone, err)
		case x := <-s.reports:
			s.handleReport(x)
			s.runDeferred()
		case <-s.poke: // a message was queued
		case <-timer.C:
		}
		timer.Stop()
	}
}

func (s *session) runDeferred() {
	for _, f := range s.deferred {
		f()
	}
	s.deferred = s.deferred[:0]
}

func (s *session) deferWrite(sentences ...Sentence) {
	var b []byte
	for _, x := range sentences {
		b = x.Append(b)
	}
	s.deferred = append(s.deferred, func() {
		if _, err := s.port.Write(b); err != nil {
			s.portErr = err
		}
	})
}

// complete removes a message and tells its sender, unless that was done before.
func (s *session) complete(q *queued, err error) {
	if s.outbox.Remove(q) {
		s.deferred = append(s.deferred, func() { q.done(err) })
	}
}

// doDueWork handles timeouts, queries the card and sends. It returns the time at which it is due again.
func (s *session) doDueWork() (next time.Time) {
	now := s.cfg.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	silenceDeadline := s.status.Heard.Add(silenceTimeout)
	if !now.Before(silenceDeadline) {
		s.portErr = errSilent
		return now
	}
	if !now.Before(s.nextCardQuery) {
		s.askCard(now)
	}
	next = earlier(silenceDeadline, s.nextCardQuery)
	expired := s.outbox.RemoveIf(func(q *queued) bool {
		return q != s.inFlight && !q.Expires.IsZero() && now.After(q.Expires)
	})
	for _, q := range expired {
		s.deferred = append(s.deferred, func() { q.done(ErrExpired) })
	}
	if s.inFlight != nil && now.Before(s.feedbackDeadline) {
		return earlier(next, s.feedbackDeadline)
	}
	if s.inFlight != nil { // the terminal hasn't answered in time
		s.handleFeedback(Feedback{Reason: Unexplained})
		return now
	}
	if !s.status.Condition.works() { // there is no usable card
		return next
	}
	maySendAt := s.cfg.Cards.next(s.status.Card.Number, s.status.Card.Period)
	switch {
	case now.Before(maySendAt):
		return earlier(next, maySendAt)
	case s.outbox.First() != nil:
		q, again := s.choose(now, maySendAt)
		if q != nil {
			s.send(q, now)
		}
		return earlier(next, again)
	}
	// The card may send and nothing waits, so an earlier refusal is no longer shown. Sent means "no refusal".
	s.setCondition(Ready)
	s.status.Why = Sent
	return next
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// askCard asks for the card, and for the beams if the terminal doesn't report them itself. Until the card is
// known, it asks in the sentences of both generations.
func (s *session) askCard(now time.Time) {
	generation, known := s.status.Card.Generation, s.status.Card.Number != 0
	s.nextCardQuery = now.Add(unknownCardInterval)
	if s.status.Condition.works() {
		s.nextCardQuery = now.Add(knownCardInterval)
	}
	if generation != 3 || !known {
		s.deferWrite(NewSentence("CCICA", "0", "00")) // BDS-2: query the card
	}
	if generation != 2 || !known || s.reported.Guessed { // the card may be one of BDS-3
		s.deferWrite(NewSentence("CCICR", "0", "00")) // BDS-3: query the card
	}
	if generation == 2 {
		s.deferWrite(NewSentence("CCRMO", "BSI", "2", "0")) // request the beams
	}
	if s.cfg.Time != nil {
		s.deferWrite(NewSentence("CCRMO", "ZDA", "2", "0")) // request the time
	}
}

// send passes the next part of a message to the terminal.
func (s *session) send(q *queued, now time.Time) {
	card := s.status.Card
	if q.parts == nil || q.splitFor != card {
		if err := s.split(q, card); err != nil {
			s.complete(q, err)
			return
		}
	}
	s.inFlight, s.inFlightCard = q, card
	s.feedbackDeadline = now.Add(feedbackTimeout)
	s.refusedAsEarly = nil
	// Before writing: if the process dies in between, the card waits instead of sending too early.
	s.recordSend(card)
	payload := q.parts[0]
	if q.envelope != nil { // only now: an app may take two parts with the same time for one
		payload = q.envelope.wrap(payload, now)
	}
	s.request(card, q.To, s.codingOf(q), payload)
}

// recordSend records that the card sends now.
func (s *session) recordSend(c Card) {
	s.deferred = append(s.deferred, func() { s.logSaveError(s.cfg.Cards.sent(c.Number)) })
}

func (s *session) logSaveError(err error) {
	if err != nil {
		s.log.Warn("a restart will make the Beidou card wait", "error", err)
	}
}

// codingOf returns the coding of a message that was split.
func (s *session) codingOf(q *queued) Coding {
	if q.Text == "" || q.envelope != nil {
		return Code
	}
	return cmp.Or(s.cfg.Dialect.Text, Mixed)
}

// split cuts a text into parts that fit the card. A binary packet must fit as a whole.
func (s *session) split(q *queued, card Card) (err error) {
	q.splitFor = card
	if q.Text != "" {
		q.envelope = s.envelopeFor(q.To)
		room := card.Octets(s.codingOf(q))
		if q.envelope != nil {
			room -= q.envelope.size()
		}
		q.parts, err = splitText(s.codingOf(q), q.Text, room)
		return err
	}
	if len(q.Packet) > card.Octets(Code) || len(q.Packet) == 0 {
		return ErrTooLarge
	}
	q.parts = [][]byte{q.Packet}
	return nil
}
