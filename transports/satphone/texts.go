package satphone

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/warthog618/sms/encoding/tpdu"

	"github.com/guantong-net/guantong/fusion"
)

// A text consists of one or more messages (SMS), each encoded as a PDU. A received message lies in a slot of
// the modem's memory, usually on the SIM card, and s.stored has a copy. It is deleted only after its text was
// passed on (shown), so that a crash loses nothing.

const (
	maxStored       = 256
	defaultValidity = 24 * time.Hour
	deliverTimeout  = 10 * time.Second
)

// readOne reads a message that the modem has announced.
func (s *session) readOne(ctx context.Context, at slot) error {
	if err := s.selectMemory(ctx, at.memory); err != nil || s.wrongMemorySelected(at) {
		return err // readAll reads it later
	}
	lines, err := s.do(ctx, "AT+CMGR="+strconv.Itoa(at.index), "", localTimeout)
	if _, ok := errors.AsType[refusal](err); ok {
		return nil // the modem answered with an error, which need not end the session
	}
	if err != nil {
		return err
	}
	if len(lines) < 2 { // a message has two lines: its header and its PDU
		return nil
	}
	return s.handleStoredPDU(ctx, at, lines[1])
}

// readAll reads all stored messages, including those that came while no session was running.
func (s *session) readAll(ctx context.Context) error {
	before, readAny := s.stored, false
	s.stored = nil
	for _, memory := range memories {
		if err := s.selectMemory(ctx, memory); err != nil {
			return err
		}
		if s.memory != memory {
			continue // there is no such memory
		}
		if err := s.readMemory(ctx, memory); err != nil {
			return err
		}
		readAny = true
	}
	if !readAny { // no memory could be selected, so read the current one
		if err := s.readMemory(ctx, s.memory); err != nil {
			return err
		}
	}
	// Messages that were known before keep their state.
	for i := range s.stored {
		x := &s.stored[i]
		// The modem may have announced the message under another memory's name.
		same := func(o stored) bool { return o.index == x.index && o.pdu == x.pdu }
		if j := slices.IndexFunc(before, same); j >= 0 {
			x.receivedAt, x.shown = before[j].receivedAt, before[j].shown
		}
	}
	return nil
}

func (s *session) readMemory(ctx context.Context, memory string) error {
	lines, err := s.do(ctx, "AT+CMGL=4", "", 60*time.Second) // 4 lists all messages
	var r refusal
	if err != nil && !errors.As(err, &r) {
		return err
	}
	for i := 0; i+1 < len(lines); i += 2 { // each message has a line "index,status,…" and a line with its PDU
		f := fields(lines[i])
		index, err := strconv.Atoi(f[0])
		isOutgoing := len(f) > 1 && f[1] != "0" && f[1] != "1" // received messages are 0 (unread) or 1 (read)
		if err != nil || isOutgoing {
			continue
		}
		if err := s.handleStoredPDU(ctx, slot{memory, index}, lines[i+1]); err != nil {
			return err
		}
	}
	return nil
}

// handleStoredPDU stores a text until deliver passes it on. It handles status reports and relay packets at
// once.
func (s *session) handleStoredPDU(ctx context.Context, at slot, pdu string) error {
	t, err := decode(pdu)
	if err != nil {
		s.updateStatus(func(x *Status) { x.Bad++ })
		s.log.WarnContext(ctx, "a short message cannot be read", "error", err)
		if t = remainsOf(pdu, time.Now()); t == nil {
			return s.deleteFromModem(ctx, at)
		}
	}
	if len(s.stored) >= maxStored {
		return nil // it stays on the card, and readAll reads it again
	}
	if t.SmsType() == tpdu.SmsStatusReport {
		s.handleStatusReport(t)
		return s.deleteFromModem(ctx, at)
	}
	if packet, isPacket := packetIn(t); isPacket {
		s.handlePacket(t.OA.Number(), packet) // OA is the sender's address
		return s.deleteFromModem(ctx, at)
	}
	// Some modems have two names for one memory.
	same := func(o stored) bool { return o.index == at.index && o.pdu == pdu }
	if !slices.ContainsFunc(s.stored, same) {
		s.stored = append(s.stored, stored{slot: at, pdu: pdu, message: t, receivedAt: time.Now()})
	}
	return nil
}

func (s *session) deleteFromModem(ctx context.Context, at slot) error {
	if err := s.selectMemory(ctx, at.memory); err != nil || s.wrongMemorySelected(at) {
		return err // the message is delivered again, which does no harm
	}
	_, err := s.optional(ctx, "AT+CMGD="+strconv.Itoa(at.index))
	return err
}

// deliver passes on the texts that are due, and deletes from the card those that await no further part. A text
// that isn't accepted doesn't delay the ones behind it.
func (s *session) deliver(ctx context.Context) error {
	began := time.Now()
	texts := join(s.stored, began) // a long text comes in parts; it is final when no further part is awaited
	incomplete := 0
	for _, x := range texts {
		if !x.final {
			incomplete++
		}
	}
	s.updateStatus(func(x *Status) { x.Incomplete = incomplete })
	for _, x := range texts {
		if x.due && !s.passOn(ctx, x) {
			if time.Since(began) >= deliverTimeout {
				return nil // accepting texts is slow at the moment, and calls mustn't wait
			}
			continue
		}
		if !x.final {
			continue
		}
		for _, at := range x.parts {
			if err := s.deleteFromModem(ctx, at); err != nil {
				return err
			}
		}
		s.stored = slices.DeleteFunc(s.stored, func(have stored) bool {
			return slices.Contains(x.parts, have.slot)
		})
	}
	return nil
}

// passOn passes a text on. It reports false if that has to be tried again.
func (s *session) passOn(ctx context.Context, x text) bool {
	timeoutCtx, cancel := context.WithTimeout(ctx, deliverTimeout)
	defer cancel()
	switch err := s.cfg.Message(timeoutCtx, x.from, x.body, x.at); {
	case err == nil:
		s.updateStatus(func(x *Status) { x.Received++ })
		if x.missing > 0 {
			s.log.WarnContext(ctx, "a text is shown without some of its parts", "from", x.from, "missing", x.missing)
		}
	case isPermanent(err):
		s.updateStatus(func(x *Status) { x.Refused++ })
		s.log.WarnContext(ctx, "a short message can never be taken, and is deleted", "from", x.from, "error", err)
	default:
		s.log.WarnContext(ctx, "a short message stays on the card", "error", err)
		return false
	}
	for i := range s.stored {
		s.stored[i].shown = s.stored[i].shown || slices.Contains(x.parts, s.stored[i].slot)
	}
	return true
}

// isPermanent reports whether another attempt would fail the same way. Other errors and time-outs are
// temporary: even an unknown sender or recipient may be configured later.
func isPermanent(err error) bool {
	switch fusion.FaultOf(err) {
	case fusion.BadRequest, fusion.NotAllowed, fusion.Conflict:
		return true
	}
	return false
}

// send sends one message of the most urgent text that is due, and returns the time of its next run.
func (s *session) send(ctx context.Context) (next time.Time, err error) {
	now := time.Now()
	s.expire(now)
	s.mu.Lock()
	m, next := s.outbox.firstDue(now)
	ready := s.status.Condition == Ready
	if m != nil {
		m.sending = ready
	}
	s.mu.Unlock()
	switch {
	case m == nil:
		return next, nil
	case !ready:
		return time.Time{}, nil // the next poll looks again
	}
	if m.segments == nil {
		validity := defaultValidity
		if !m.Expires.IsZero() {
			validity = max(m.Expires.Sub(now), 5*time.Minute)
		}
		if m.segments, err = m.encode(s.encoder, validity); err != nil {
			s.settle(m, err)
			return now, nil
		}
		m.segmentsLeft = true
	}
	nextSegment := m.segments[0]
	lines, err := s.do(ctx, "AT+CMGS="+strconv.Itoa(nextSegment.octets), nextSegment.pdu, networkTimeout)
	if err != nil {
		return now, s.sendFailed(ctx, m, err)
	}
	s.mu.Lock()
	m.segments = m.segments[1:]
	m.tries, m.retryAt = 0, time.Time{}
	m.segmentsLeft = len(m.segments) > 0
	// The modem answers with the reference that the segment's delivery report will carry.
	if ref, err := strconv.Atoi(strings.TrimSpace(strings.Join(lines, ""))); err == nil {
		m.refs = append(m.refs, ref)
	}
	s.status.Sent++
	if len(m.refs) == 1 { // no earlier segment still awaits its report
		s.outbox.awaitReports(m)
	}
	s.mu.Unlock()
	if !m.segmentsLeft {
		s.settle(m, nil)
	}
	return now, nil
}

// sendFailed schedules another attempt, or gives the text up. The text pauses even if the modem hung; else it
// would be first again after each restart. Any error but a refusal is returned, and ends the session.
func (s *session) sendFailed(ctx context.Context, m *outgoing, err error) error {
	s.log.InfoContext(ctx, "a short message was not taken", "error", err)
	if !m.scheduleRetry(err, time.Now()) {
		s.settle(m, fmt.Errorf("%w: %w", ErrRefused, err))
	}
	s.mu.Lock()
	m.sending = false
	s.mu.Unlock()
	if _, ok := errors.AsType[refusal](err); ok {
		return nil
	}
	return err
}

// expire gives up the texts whose lifetime is over, even without a network or a modem, so that their senders
// can look for another way.
func (p *Phone) expire(now time.Time) {
	p.mu.Lock()
	late := p.outbox.RemoveIf(func(m *outgoing) bool { return !m.Expires.IsZero() && now.After(m.Expires) })
	p.mu.Unlock()
	for _, m := range late {
		m.done(ErrExpired)
	}
}

// settle removes a text from the queue and tells its sender the result, unless that was done before.
func (p *Phone) settle(m *outgoing, err error) {
	p.mu.Lock()
	removed := p.outbox.Remove(m)
	p.mu.Unlock()
	if removed {
		m.done(err)
	}
}

// handleStatusPDU handles the PDU of a status report.
func (s *session) handleStatusPDU(pdu string) {
	t, err := decode(pdu)
	if err != nil || t.SmsType() != tpdu.SmsStatusReport {
		s.updateStatus(func(x *Status) { x.Bad++ })
		return
	}
	s.handleStatusReport(t)
}

func (s *session) handleStatusReport(t *tpdu.TPDU) {
	s.mu.Lock()
	callback, delivered := s.outbox.applyStatusReport(t)
	s.mu.Unlock()
	if callback != nil {
		callback(delivered)
	}
}
