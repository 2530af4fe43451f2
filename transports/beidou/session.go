package beidou

import (
	"context"
	"errors"
	"io"
	"time"
)

const (
	askEvery        = 5 * time.Second  // until the card has been reported
	checkEvery      = time.Minute      // to notice a changed card
	silenceTimeout  = 3 * time.Minute  // after this time without data the port is reopened
	feedbackTimeout = 15 * time.Second // limit for the answer to a request to send
	maxGarbled      = 3                // quick attempts if the terminal reports a wrong checksum
	heldPause       = time.Minute      // pause for a card that may not send
	noSignalPause   = 10 * time.Second
	// Time after the period in which the terminal may send a refused message itself.
	lateSendWindow = 10 * time.Second
)

// session is the connection to a plugged-in terminal. One goroutine runs it, another one reads. The
// terminal gets one message at a time (inFlight), at most once in its card's period, and answers with a
// Feedback.
type session struct {
	*Terminal
	port    io.ReadWriteCloser
	reports chan any
	readErr chan error

	nextCardQuery    time.Time
	inFlightCard     Card      // the card that is sending inFlight
	feedbackDeadline time.Time // for inFlight
	late             *queued   // refused because the period wasn't over; the terminal may still send it
	deferred         []func()  // actions that run does without the lock: writing and callbacks
	portErr          error
}

// read passes the terminal's reports to run.
func (s *session) read(ctx context.Context) error {
	var split Splitter
	buf := make([]byte, 1024)
	for {
		n, err := s.port.Read(buf)
		split.Feed(buf[:n], func(x Sentence) {
			report, decodeErr := Read(x)
			if decodeErr != nil {
				split.Bad++
				return
			}
			select {
			case s.reports <- report:
			case <-ctx.Done():
			}
		})
		s.mu.Lock()
		s.status.Bad += uint64(split.Bad)
		s.mu.Unlock()
		split.Bad = 0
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
		case <-s.poke:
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

func (s *session) write(sentences ...Sentence) {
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

// done removes a message and tells its sender, unless that was done before.
func (s *session) done(q *queued, err error) {
	if s.outbox.remove(q) {
		s.deferred = append(s.deferred, func() { q.done(err) })
	}
}

// doDueWork handles timeouts, queries the card and sends. It returns when it has to be called again.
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
	expired := s.outbox.removeIf(func(q *queued) bool {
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
	if !s.status.Condition.works() {
		return next
	}
	at := s.cfg.Cards.next(s.status.Card.Number, s.status.Card.Period)
	switch {
	case now.Before(at):
		return earlier(next, at)
	case s.outbox.first() != nil:
		s.send(now)
		return now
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
	g, known := s.status.Card.Generation, s.status.Card.Number != 0
	s.nextCardQuery = now.Add(askEvery)
	if s.status.Condition.works() {
		s.nextCardQuery = now.Add(checkEvery)
	}
	if g != 3 || !known {
		s.write(NewSentence("CCICA", "0", "00")) // BDS-2: query the card
	}
	if g != 2 || !known {
		s.write(NewSentence("CCICR", "0", "00")) // BDS-3: query the card
	}
	if g == 2 {
		s.write(NewSentence("CCRMO", "BSI", "2", "0")) // request the beams
	}
}

// send passes the next part of the most urgent message to the terminal.
func (s *session) send(now time.Time) {
	q, card := s.outbox.first(), s.status.Card
	if q.parts == nil || q.splitFor != card {
		if err := s.split(q, card); err != nil {
			s.done(q, err)
			return
		}
	}
	s.inFlight, s.inFlightCard = q, card
	s.feedbackDeadline = now.Add(feedbackTimeout)
	s.late = nil
	coding := Code // binary
	if q.Text != "" {
		coding = s.cfg.Dialect.textCoding()
	}
	// Before writing: if the process dies in between, the card waits instead of sending too early.
	s.recordSend(card)
	s.write(s.cfg.Dialect.request(card.Generation, q.To, coding, q.parts[0]))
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

// textCoding returns the coding of texts for people.
func (d Dialect) textCoding() Coding {
	if d.Text == 0 {
		return Mixed
	}
	return d.Text
}

// split splits a message into parts that fit the card.
func (s *session) split(q *queued, card Card) (err error) {
	q.splitFor = card
	if q.Text != "" {
		coding := s.cfg.Dialect.textCoding()
		q.parts, err = splitText(coding, q.Text, card.Octets(coding))
		return err
	}
	if len(q.Packet) > card.Octets(Code) || len(q.Packet) == 0 {
		return ErrTooLarge
	}
	q.parts = [][]byte{q.Packet}
	return nil
}
