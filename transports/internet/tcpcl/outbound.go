package tcpcl

import (
	"encoding/binary"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports"
)

// SendBundle implements transports.BundleLink.
func (s *session) SendBundle(p bearer.Bundle) error {
	if p.Answer != bearer.NoAnswer { // p is no bundle, but the relay's answer to one that we received
		s.settle(p)
		return nil
	}
	if len(p.Data) == 0 || uint64(len(p.Data)) > s.theirs.TransferMRU || !s.sends {
		s.emit(bearer.Bundle{Answer: bearer.Refused, Transfer: p.Transfer})
		return nil
	}
	id, err := s.register(p)
	if err != nil {
		return err
	}
	size := int(min(s.theirs.SegmentMRU, segmentSize))
	for offset := 0; offset < len(p.Data); {
		n := min(size, len(p.Data)-offset)
		if !s.beginSegment(id, n) {
			return nil // the peer has refused it in the meantime
		}
		if err := s.write(segmentOf(id, p.Data, offset, n)); err != nil {
			s.endWithError(err)
			return s.closedError()
		}
		offset += n
	}
	return nil
}

// register assigns a transfer ID to a bundle. IDs start at zero (RFC 9174 §5.2.1).
func (s *session) register(p bearer.Bundle) (uint64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || s.termSent {
		return 0, transports.ErrClosed
	}
	id := s.nextTransferID
	s.nextTransferID++
	s.sent[id] = &outgoing{relayNumber: p.Transfer, total: len(p.Data), since: s.now()}
	s.sentOrder = append(s.sentOrder, id)
	return id, nil
}

// beginSegment records that a segment is being sent. It returns false if the transfer was refused.
func (s *session) beginSegment(id uint64, n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.sent[id]
	if o == nil {
		return false
	}
	o.written += n
	return true
}

// segmentOf makes a segment. If there are several, the first one has the transfer's length.
func segmentOf(id uint64, bundle []byte, offset, n int) *Segment {
	m := &Segment{Transfer: id, Data: bundle[offset : offset+n]}
	if offset == 0 {
		m.Flags |= Start
	}
	if offset+n == len(bundle) {
		m.Flags |= End
	}
	if m.Flags == Start {
		m.Items = []Item{{Type: TransferLength, Value: binary.BigEndian.AppendUint64(nil, uint64(len(bundle)))}}
	}
	return m
}

// write writes the waiting control messages, and then a segment if m isn't nil, in one call.
func (s *session) write(m *Segment) error {
	s.writeLock <- struct{}{}
	defer func() { <-s.writeLock }()
	s.mu.Lock()
	s.buf = append(s.buf[:0], s.control...)
	s.control = s.control[:0]
	s.mu.Unlock()
	if m != nil {
		s.buf = m.Append(s.buf)
	}
	if len(s.buf) == 0 {
		return nil
	}
	now := s.now()
	_ = s.conn.SetWriteDeadline(now.Add(writeLimit))
	_, err := s.conn.Write(s.buf)
	s.mu.Lock()
	s.lastWrite = now
	s.mu.Unlock()
	return err
}

func (s *session) handleAck(m Ack) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.sent[m.Transfer]
	switch {
	case o == nil && m.Transfer >= s.nextTransferID:
		return s.unexpected(AckType, "it acknowledges transfer %d, which was never sent", m.Transfer)
	case o == nil: // it was acknowledged or refused before
		s.count.Rejected.Add(1)
		s.queueControl(Reject{Reason: RejectUnexpected, Header: AckType})
		return nil
	case m.Length > uint64(o.written) || m.Length < o.acked:
		return s.unexpected(AckType, "it acknowledges %d octets of %d of transfer %d", m.Length, o.written, m.Transfer)
	}
	o.acked = m.Length
	if m.Length < uint64(o.total) {
		return nil
	}
	s.finish(m.Transfer, o, bearer.Taken)
	s.count.Sent.Add(1)
	return nil
}

func (s *session) handleRefuse(m Refuse) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.sent[m.Transfer]
	if o == nil {
		if m.Transfer >= s.nextTransferID {
			return s.unexpected(RefuseType, "it refuses transfer %d, which was never sent", m.Transfer)
		}
		return nil // the peer refuses each segment that was on its way
	}
	s.count.Refused.Add(1)
	result := bearer.Later
	switch m.Reason {
	case RefuseCompleted:
		result = bearer.Taken
	case RefuseNotAcceptable, RefuseExtension:
		result = bearer.Refused
	}
	s.finish(m.Transfer, o, result)
	return nil
}

// finish reports the result for a bundle. The caller holds mu, which is released during the report.
func (s *session) finish(id uint64, o *outgoing, result bearer.Answer) {
	delete(s.sent, id)
	if s.termSent {
		jobs.Poke(s.wake) // the session is ending, and may have waited only for this transfer
	}
	s.mu.Unlock()
	defer s.mu.Lock()
	s.emit(bearer.Bundle{Answer: result, Transfer: o.relayNumber})
}
