package tcpcl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

// Limits of a session.
const (
	// The length of the segments that we send. An answer waits for one segment at most. More urgent bundles
	// wait for a whole bundle.
	segmentSize    = 16 << 10
	maxAnswers     = 4096             // received segments without an answer
	maxControl     = 1 << 20          // octets of answers that the peer doesn't read
	writeLimit     = time.Minute      // for writing one segment
	ackLimit       = 5 * time.Minute  // for the acknowledgement of a bundle
	messageLimit   = 10 * time.Minute // for receiving one message, however slowly
	graceLimit     = time.Second      // for transfers in progress if we end the session
	peerGraceLimit = 10 * time.Second // the same if the peer ends it
	upkeepEvery    = time.Second
)

// errOffence reports that the peer has violated the protocol.
var errOffence = errors.New("tcpcl: the peer does not keep to the protocol")

func offence(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errOffence, fmt.Sprintf(format, args...))
}

// outgoing is a bundle that we are sending.
type outgoing struct {
	relayNumber uint64 // the relay's number for it
	total       int
	written     int    // its octets in segments sent so far
	acked       uint64 // octets that the peer has acknowledged
	since       time.Time
}

// incoming is a bundle that we are receiving.
type incoming struct {
	id      uint64
	data    []byte
	length  uint64 // octets received so far
	total   uint64 // the length in its first segment; 0: not given
	dropped bool   // too large: its segments are acknowledged, but not kept
	refused bool
	reason  RefuseReason
}

// answer is the answer that we owe for a segment. Answers are sent in order.
type answer struct {
	ack    Ack
	refuse bool
	reason RefuseReason
	ready  bool // false until the relay has decided about a complete bundle
}

// session is an established session. It implements transports.BundleLink.
type session struct {
	conn      net.Conn
	peer      *Peer
	mine      Init // the parameters in our SESS_INIT
	theirs    Init
	early     []byte // octets that arrived after the SESS_INIT
	weDialled bool
	sends     bool // we may send bundles on it
	// fallback is set if a foreign node dialled this session and we dial that node too. It reports whether
	// our dialling fails; only then does this session carry our bundles.
	fallback func() bool
	remote   string
	profile  transports.Profile
	count    *Counters
	log      *slog.Logger
	now      func() time.Time

	events  chan bearer.Bundle
	done    chan struct{}
	wake    chan struct{} // wakes upkeep: something must be written, or the session may be finished
	running sync.WaitGroup

	writeLock chan struct{} // a semaphore of one
	buf       []byte        // used only by the goroutine that writes

	mu             sync.Mutex
	control        []byte // messages to write before the next segment
	lastWrite      time.Time
	in             *incoming
	answers        []*answer
	waiting        map[uint64]*answer   // answers that aren't ready, by the relay's number for the bundle
	arrived        uint64               // number of bundles passed to the relay
	sent           map[uint64]*outgoing // our unfinished transfers, by ID
	sentOrder      []uint64             // the IDs in sent, in order; some may be finished
	nextTransferID uint64               // the ID of the next transfer
	termSent       bool                 // SESS_TERM
	ended          bool
	endCause       error
	termReceived   bool
}

func newSession(conn net.Conn, peer *Peer, mine, theirs Init) *session {
	return &session{
		conn: conn, peer: peer, mine: mine, theirs: theirs,
		events: make(chan bearer.Bundle, 16), done: make(chan struct{}), wake: make(chan struct{}, 1),
		writeLock: make(chan struct{}, 1), waiting: make(map[uint64]*answer), sent: make(map[uint64]*outgoing),
	}
}

// start starts the session's goroutines.
func (s *session) start() {
	s.lastWrite = s.now()
	s.running.Go(s.read)
	s.running.Go(s.upkeep)
}

// Neighbour implements transports.BundleLink.
func (s *session) Neighbour() fusion.Site { return s.peer.Neighbour() }

// Carries implements transports.BundleLink.
func (s *session) Carries() []fusion.Site {
	if !s.sends {
		return nil
	}
	if s.fallback != nil && !s.fallback() {
		return nil // the session that we dial carries our bundles
	}
	return s.peer.Carries
}

// Profile implements transports.BundleLink.
func (s *session) Profile() transports.Profile { return s.profile }

// Remote implements transports.BundleLink.
func (s *session) Remote() string { return s.remote }

// Clear implements transports.BundleLink. It reports whether the peer is configured to work without TLS.
func (s *session) Clear() bool { return s.peer.Plain }

// Outgoing implements transports.BundleLink.
func (s *session) Outgoing() bool { return s.weDialled }

// Done implements transports.BundleLink.
func (s *session) Done() <-chan struct{} { return s.done }

// ReceiveBundle implements transports.BundleLink.
func (s *session) ReceiveBundle(ctx context.Context) (bearer.Bundle, error) {
	// Waiting events are returned first, even if the session has ended.
	select {
	case p := <-s.events:
		return p, nil
	default:
	}
	select {
	case p := <-s.events:
		return p, nil
	case <-s.done:
		return bearer.Bundle{}, s.closedError()
	case <-ctx.Done():
		return bearer.Bundle{}, ctx.Err()
	}
}

func (s *session) closedError() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return fmt.Errorf("%w: %w", transports.ErrClosed, s.endCause)
}

// emit passes an event to the reader of the link. If nobody reads, the peer has to wait.
func (s *session) emit(p bearer.Bundle) {
	select {
	case s.events <- p:
	case <-s.done:
	}
}

// Close implements transports.BundleLink. Transfers in progress have a moment to finish.
func (s *session) Close(reason string) { s.terminate(TermUnknown, errors.New(reason)) }

// closing reports whether the session has ended or is about to.
func (s *session) closing() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ended || s.termSent
}

// terminate begins to end the session (RFC 9174 §6.1).
func (s *session) terminate(reason TermReason, why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || s.termSent {
		return
	}
	s.termSent, s.endCause = true, why
	s.queueControl(Term{Reason: reason})
	time.AfterFunc(graceLimit, func() { s.end(why) })
}

// end closes the connection at once.
func (s *session) end(why error) {
	s.mu.Lock()
	if s.ended {
		s.mu.Unlock()
		return
	}
	s.ended = true
	s.endCause = cmp.Or(s.endCause, why)
	s.mu.Unlock()
	s.log.Debug("a TCPCL session is over", "peer", s.peer.Name, "why", why)
	close(s.done)
	// Closing TLS sends an alert, which must not block for long.
	_ = s.conn.SetDeadline(s.now().Add(graceLimit))
	_ = s.conn.Close()
}

// endWithError ends the session because of an error, and counts who caused it.
func (s *session) endWithError(err error) {
	var timeout net.Error
	switch {
	case errors.Is(err, errOffence), fusion.FaultOf(err) == fusion.BadRequest:
		s.count.Offences.Add(1)
	case errors.As(err, &timeout) && timeout.Timeout():
		s.count.Stalled.Add(1)
	}
	s.flush()
	s.end(err)
}

// queueControl queues a message before the next segment. The caller holds mu.
func (s *session) queueControl(m Message) {
	s.control = m.Append(s.control)
	jobs.Poke(s.wake)
}

// unexpected rejects a message of a type that violates the protocol. The caller holds mu.
func (s *session) unexpected(t Type, format string, args ...any) error {
	s.queueControl(Reject{Reason: RejectUnexpected, Header: t})
	return offence(format, args...)
}

// upkeep writes answers and keepalives, and detects a stalled peer.
func (s *session) upkeep() {
	ticker := time.NewTicker(upkeepEvery)
	defer ticker.Stop()
	for {
		select {
		case <-s.done:
			return
		case <-s.wake:
			s.flush()
		case <-ticker.C:
			s.checkTimers()
		}
	}
}

// flush writes the queued messages.
func (s *session) flush() {
	if err := s.write(nil); err != nil { // nil: no segment follows them
		s.end(err)
		return
	}
	s.mu.Lock()
	finished := s.finished()
	s.mu.Unlock()
	if finished {
		s.end(errors.New("it was ended in order"))
	}
}

// finished reports whether both ends have ended the session and no transfer is left. The caller holds mu.
func (s *session) finished() bool {
	receivingDone := s.in == nil && len(s.answers) == 0
	sendingDone := len(s.sent) == 0 && len(s.control) == 0
	return s.termSent && s.termReceived && receivingDone && sendingDone
}

// checkTimers sends a keepalive if it is due. It ends the session if a bundle has waited too long for its
// acknowledgement, or if the peer doesn't read our answers.
func (s *session) checkTimers() {
	now := s.now()
	s.mu.Lock()
	if every := s.keepalive(); every > 0 && now.Sub(s.lastWrite) >= every && len(s.control) == 0 {
		s.queueControl(Keepalive{})
	}
	for len(s.sentOrder) > 0 && s.sent[s.sentOrder[0]] == nil {
		s.sentOrder = s.sentOrder[1:]
	}
	late := len(s.sentOrder) > 0 && now.Sub(s.sent[s.sentOrder[0]].since) > ackLimit
	stalled := !s.termSent && (late || len(s.control) > maxControl)
	s.mu.Unlock()
	if stalled {
		s.count.Stalled.Add(1)
		s.terminate(TermIdle, errors.New("the peer does not acknowledge, or does not read"))
	}
}

// keepalive returns the agreed interval (RFC 9174 §4.7), or 0 for none.
func (s *session) keepalive() time.Duration {
	return time.Duration(min(s.mine.Keepalive, s.theirs.Keepalive)) * time.Second
}
