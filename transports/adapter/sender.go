package adapter

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	maxOutgoing = 3 * maxHandsets // an inbox offers a handset two texts at a time
	// textsToRadios is how many texts a radio system gets at once, so that a silent radio holds up no other.
	textsToRadios = 16
	// suspectPause holds back a text that two programs have died with, so that it can't block all others.
	suspectPause = 3 * maxPause
)

var (
	errDown      = fusion.E(fusion.CutOff, "gateway_down", "the adapter or its device is down")
	errQueueFull = fusion.E(fusion.Busy, "text_not_sent", "too much waits for the adapter")
	errExpired   = fusion.E(fusion.Busy, "text_not_sent", "the adapter didn't get to it in time")
	errWithdrawn = fusion.E(fusion.Conflict, "text_not_sent", "it was withdrawn")
	errUncertain = fusion.E(fusion.Broken, "text_uncertain", "the adapter ended over it, so it may have left")
)

// outgoing is a packet or a text.
type outgoing struct {
	message protocol.Message
	level   fusion.Precedence
	expires time.Time // zero: never
	// outlasts says that the next program gets it under the same ID, if this one dies with it.
	outlasts bool
	done     func(error)
	retry    bool // its addressee has failed before, so it goes after the others of its level
	// mayBeOff reports whether a refusal is no fault of the gateway. It may be nil.
	mayBeOff func() bool

	unanswered int // programs that have died with it
	notBefore  time.Time
}

// sender gives the program its packets and texts, the most urgent first, and keeps the device's period.
type sender struct {
	health *health
	atOnce int // each to another addressee
	wake   chan struct{}

	mu      sync.Mutex
	session *session // nil: the device is down
	waiting []*outgoing
	sending map[protocol.Word]bool // by addressee
	nextAt  time.Time
}

func newSender(s Settings, h *health) *sender {
	q := &sender{health: h, atOnce: 1, wake: make(chan struct{}, 1), sending: make(map[protocol.Word]bool)}
	if s.has(protocol.Radio) && !s.has(protocol.Packets) {
		q.atOnce = textsToRadios
	}
	return q
}

func (q *sender) isUp() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.session != nil
}

func (q *sender) attach(s *session) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.session = s
	jobs.Poke(q.wake)
}

// detach gives back all that no program has seen, so that it can take another way or be worded anew.
func (q *sender) detach() {
	q.mu.Lock()
	q.session = nil
	q.mu.Unlock()
	q.giveBack(func(x *outgoing) bool { return x.unanswered == 0 }, func(*outgoing) error { return errDown })
}

// add queues x. Unless it returns an error, x.done is called once.
func (q *sender) add(x *outgoing) (withdraw func(), err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.session == nil:
		return nil, errDown
	case len(q.waiting) >= maxOutgoing:
		return nil, errQueueFull
	}
	x.message.Precedence = x.level.String()
	q.waiting = append(q.waiting, x)
	jobs.Poke(q.wake)
	return func() { q.giveBack(func(other *outgoing) bool { return other == x }, withdrawn) }, nil
}

func withdrawn(x *outgoing) error {
	if x.unanswered > 0 {
		return errUncertain
	}
	return errWithdrawn
}

func (q *sender) giveBack(match func(*outgoing) bool, why func(*outgoing) error) {
	var taken []*outgoing
	q.mu.Lock()
	q.waiting = slices.DeleteFunc(q.waiting, func(x *outgoing) bool {
		matches := match(x)
		if matches {
			taken = append(taken, x)
		}
		return matches
	})
	q.mu.Unlock()
	for _, x := range taken {
		x.done(why(x))
	}
}

func (q *sender) giveBackAll() {
	q.giveBack(func(*outgoing) bool { return true }, func(*outgoing) error { return errDown })
}

func (q *sender) run(ctx context.Context) {
	defer q.giveBackAll()
	var sending sync.WaitGroup
	defer sending.Wait()
	for ctx.Err() == nil {
		now := time.Now()
		isExpired := func(x *outgoing) bool { return !x.expires.IsZero() && now.After(x.expires) }
		q.giveBack(isExpired, func(*outgoing) error { return errExpired })
		x, s, wait := q.next(now)
		if x != nil {
			answer := s.ask(x.message, protocol.SendWithin)
			sending.Go(func() { q.finish(x, <-answer) })
			continue
		}
		select {
		case <-ctx.Done():
		case <-q.wake:
		case <-time.After(wait):
		}
	}
}

// next takes what is to be sent now, or says when to look again.
func (q *sender) next(now time.Time) (_ *outgoing, _ *session, wait time.Duration) {
	const lookEvery = time.Second
	q.mu.Lock()
	defer q.mu.Unlock()
	if now.Before(q.nextAt) {
		return nil, nil, min(q.nextAt.Sub(now), lookEvery)
	}
	best := -1
	for i, x := range q.waiting {
		if !now.Before(x.notBefore) && !q.sending[x.message.To] && (best < 0 || x.goesBefore(q.waiting[best])) {
			best = i
		}
	}
	if best < 0 || len(q.sending) == q.atOnce || q.session == nil || q.session.ctx.Err() != nil {
		return nil, nil, lookEvery
	}
	x := q.waiting[best]
	q.waiting, q.nextAt = slices.Delete(q.waiting, best, best+1), now.Add(q.session.hello.Period())
	q.sending[x.message.To] = true
	return x, q.session, 0
}

func (x *outgoing) goesBefore(earlier *outgoing) bool {
	return x.level.Above(earlier.level) || (x.level == earlier.level && earlier.retry && !x.retry)
}

// finish takes the program's answer.
func (q *sender) finish(x *outgoing, err error) {
	defer func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		delete(q.sending, x.message.To)
		jobs.Poke(q.wake)
	}()
	switch unanswered := errors.Is(err, errUnanswered); {
	case unanswered && x.outlasts:
		q.putBack(x)
		return
	case unanswered:
	case err != nil && x.mayBeOff != nil && x.mayBeOff():
		q.health.count("out_of_reach")
	default:
		q.health.sent(transports.FaultNotSent, "send to "+string(x.message.To), err)
	}
	x.done(err)
}

func (q *sender) putBack(x *outgoing) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if x.unanswered++; x.unanswered > 1 {
		x.notBefore = time.Now().Add(suspectPause)
	}
	q.waiting = slices.Insert(q.waiting, 0, x)
}
