package beidou

import (
	"context"
	"errors"
	"io"
	"time"
)

const (
	askEvery     = 5 * time.Second  // until the card has been reported
	checkEvery   = time.Minute      // to notice a changed card
	silentFor    = 3 * time.Minute  // after this time without data the port is reopened
	answerWithin = 15 * time.Second // limit for the answer to a request to send
	maxGarbled   = 3
	heldFor      = time.Minute // pause for a card that may not send
	noSignalFor  = 10 * time.Second
	// Time after the period in which the terminal may send a refused message itself.
	lateFor = 10 * time.Second
)

// session is the connection to a plugged-in terminal. One goroutine runs it, another one reads.
type session struct {
	*Terminal
	port  io.ReadWriteCloser
	heard chan any
	gone  chan error

	ask     time.Time // when to ask for the card again
	outCard Card      // the card that has the message out
	limit   time.Time // until when its answer is awaited
	late    *queued   // refused because the period wasn't over; the terminal may still send it
	todo    []func()  // actions that run does without the lock: writing and callbacks
	failed  error     // the port's error
}

// read passes the terminal's reports to run.
func (s *session) read(ctx context.Context) error {
	var split Splitter
	buf := make([]byte, 1024)
	for {
		n, err := s.port.Read(buf)
		split.Feed(buf[:n], func(x Sentence) {
			said, bad := Read(x)
			if bad != nil {
				split.Bad++
				return
			}
			select {
			case s.heard <- said:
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

// run asks and sends whatever is due.
func (s *session) run(ctx context.Context) error {
	s.mu.Lock()
	s.setCondition(Mute)
	s.status.Heard, s.ask = s.cfg.Now(), s.cfg.Now()
	s.mu.Unlock()
	for {
		next := s.due()
		s.carryOut()
		if s.failed != nil {
			return s.failed
		}
		timer := time.NewTimer(max(next.Sub(s.cfg.Now()), 0))
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-s.gone:
			return errors.Join(errGone, err)
		case x := <-s.heard:
			s.handleReport(x)
			s.carryOut()
		case <-s.poke:
		case <-timer.C:
		}
		timer.Stop()
	}
}

func (s *session) carryOut() {
	for _, f := range s.todo {
		f()
	}
	s.todo = s.todo[:0]
}

func (s *session) write(x ...Sentence) {
	var b []byte
	for _, x := range x {
		b = x.Append(b)
	}
	s.todo = append(s.todo, func() {
		if _, err := s.port.Write(b); err != nil {
			s.failed = err
		}
	})
}

// done removes a message and tells its sender, unless that was done before.
func (s *session) done(q *queued, err error) {
	if s.outbox.remove(q) {
		s.todo = append(s.todo, func() { q.done(err) })
	}
}

// due does whatever is due and returns when it has to be called again.
func (s *session) due() (next time.Time) {
	now := s.cfg.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	silent := s.status.Heard.Add(silentFor)
	if !now.Before(silent) {
		s.failed = errSilent
		return now
	}
	if !now.Before(s.ask) {
		s.askCard(now)
	}
	next = earlier(silent, s.ask)
	for _, q := range s.outbox.take(func(q *queued) bool {
		return q != s.out && !q.Expires.IsZero() && now.After(q.Expires)
	}) {
		s.todo = append(s.todo, func() { q.done(ErrExpired) })
	}
	if s.out != nil && now.Before(s.limit) {
		return earlier(next, s.limit)
	}
	if s.out != nil {
		s.answered(Feedback{Reason: Unexplained})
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
	if s.ask = now.Add(askEvery); s.status.Condition.works() {
		s.ask = now.Add(checkEvery)
	}
	if g != 3 || !known {
		s.write(NewSentence("CCICA", "0", "00"))
	}
	if g != 2 || !known {
		s.write(NewSentence("CCICR", "0", "00"))
	}
	if g == 2 {
		s.write(NewSentence("CCRMO", "BSI", "2", "0"))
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
	s.out, s.outCard, s.limit, s.late = q, card, now.Add(answerWithin), nil
	coding := Code
	if q.Text != "" {
		coding = s.cfg.Dialect.words()
	}
	// Before writing: if the process dies in between, the card waits instead of sending too early.
	s.note(card)
	s.write(s.cfg.Dialect.request(card.Generation, q.To, coding, q.parts[0]))
}

// note records that the card sends now.
func (s *session) note(c Card) {
	s.todo = append(s.todo, func() { s.kept(s.cfg.Cards.sent(c.Number)) })
}

func (s *session) kept(err error) {
	if err != nil {
		s.log.Warn("a restart will make the Beidou card wait", "error", err)
	}
}

// words returns the coding of texts for people.
func (d Dialect) words() Coding {
	if d.Text == 0 {
		return Mixed
	}
	return d.Text
}

// split splits a message into parts that fit the card.
func (s *session) split(q *queued, card Card) (err error) {
	q.splitFor = card
	if q.Text != "" {
		coding := s.cfg.Dialect.words()
		q.parts, err = cutWords(coding, q.Text, card.Octets(coding))
		return err
	}
	if len(q.Packet) > card.Octets(Code) || len(q.Packet) == 0 {
		return ErrTooLarge
	}
	q.parts = [][]byte{q.Packet}
	return nil
}
