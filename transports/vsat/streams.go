package vsat

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"
)

// outStream is the outgoing stream of one precedence level. Each frame is preceded by its length.
type outStream struct {
	pending []byte   // not sent yet
	offset  uint64   // offset of pending
	limit   uint64   // end of the other end's window
	lost    []*piece // lost pieces, by offset
}

func (s *outStream) add(frame []byte) {
	s.pending = append(binary.AppendUvarint(s.pending, uint64(len(frame))), frame...)
}

// requeue queues a piece to be sent again.
func (s *outStream) requeue(p *piece) {
	i, _ := slices.BinarySearchFunc(s.lost, p, func(a, b *piece) int { return cmp.Compare(a.offset, b.offset) })
	if i < len(s.lost) && s.lost[i] == p {
		return
	}
	s.lost = slices.Insert(s.lost, i, p)
}

// dropAcked removes pieces that have arrived after all.
func (s *outStream) dropAcked() {
	for len(s.lost) > 0 && s.lost[0].acked {
		s.lost = s.lost[1:]
	}
}

// ready reports whether anything may be sent.
func (s *outStream) ready() bool {
	s.dropAcked()
	return len(s.lost) > 0 || (len(s.pending) > 0 && s.offset < s.limit)
}

// cut returns the next piece with at most room octets, lost ones first, or nil if nothing may be sent.
func (s *outStream) cut(level, room int) *piece {
	s.dropAcked()
	if len(s.lost) > 0 {
		p := s.lost[0]
		if len(p.data) > room {
			first := &piece{level: level, offset: p.offset, data: p.data[:room]}
			p.offset, p.data = p.offset+uint64(room), p.data[room:]
			return first
		}
		s.lost = s.lost[1:]
		return p
	}
	n := min(len(s.pending), room)
	if s.limit < s.offset+uint64(n) {
		n = int(max(s.limit, s.offset) - s.offset)
	}
	if n <= 0 {
		return nil
	}
	p := &piece{level: level, offset: s.offset, data: slices.Clone(s.pending[:n])}
	s.pending = s.pending[:copy(s.pending, s.pending[n:])]
	s.offset += uint64(n)
	return p
}

var (
	errTooMuch = errors.New("vsat: more than was allowed, or in too many pieces")
	errFrame   = errors.New("vsat: a frame of an impossible length")
)

// maxSegments is the most pieces out of order that a level keeps.
const maxSegments = 16384

// segment is a piece that arrived out of order.
type segment struct {
	offset uint64
	data   []byte
}

func (s segment) end() uint64 { return s.offset + uint64(len(s.data)) }

// inStream is the incoming stream of one level.
type inStream struct {
	next      uint64 // everything before this offset has arrived
	assembled []byte // received in order, but not a complete frame yet
	early     []segment
	frames    [][]byte
	taken     uint64 // octets of the frames that were read
	window    uint64
}

// limit returns the end of the window.
func (s *inStream) limit() uint64 { return s.taken + s.window }

// add adds received data and returns how many frames it has completed.
func (s *inStream) add(offset uint64, data []byte) (frames int, err error) {
	end := offset + uint64(len(data))
	if end > s.limit() {
		return 0, errTooMuch
	}
	if offset > s.next {
		return 0, s.keep(offset, data)
	}
	if end <= s.next {
		return 0, nil
	}
	s.assembled = append(s.assembled, data[s.next-offset:]...)
	s.next = end
	for len(s.early) > 0 && s.early[0].offset <= s.next {
		if e := s.early[0]; e.end() > s.next {
			s.assembled = append(s.assembled, e.data[s.next-e.offset:]...)
			s.next = e.end()
		}
		s.early[0] = segment{}
		s.early = s.early[1:]
	}
	return s.extractFrames()
}

// keep stores a piece that arrived too early.
func (s *inStream) keep(offset uint64, data []byte) error {
	i, found := slices.BinarySearchFunc(s.early, offset, func(e segment, o uint64) int { return cmp.Compare(e.offset, o) })
	alreadyStored := found && len(s.early[i].data) >= len(data)
	coveredByPrevious := i > 0 && s.early[i-1].end() >= offset+uint64(len(data))
	if alreadyStored || coveredByPrevious {
		return nil
	}
	if len(s.early) >= maxSegments {
		return errTooMuch
	}
	kept := segment{offset, slices.Clone(data)}
	if found {
		s.early[i] = kept
		return nil
	}
	s.early = slices.Insert(s.early, i, kept)
	return nil
}

// extractFrames moves complete frames out of the data received in order.
func (s *inStream) extractFrames() (frames int, err error) {
	rest := s.assembled
	for {
		n, size := binary.Uvarint(rest) // size is 0 if the length is incomplete, and negative if it overflows
		if size < 0 || (size > 0 && (n == 0 || n > maxFrame)) {
			return frames, errFrame
		}
		if size == 0 || uint64(len(rest)-size) < n {
			break
		}
		s.frames = append(s.frames, slices.Clone(rest[size:size+int(n)]))
		rest = rest[size+int(n):]
		frames++
	}
	s.assembled = s.assembled[:copy(s.assembled, rest)]
	return frames, nil
}

// take returns the next complete frame, or nil.
func (s *inStream) take() []byte {
	if len(s.frames) == 0 {
		return nil
	}
	f := s.frames[0]
	s.frames[0] = nil
	s.frames = s.frames[1:]
	s.taken += uint64(len(f) + uvarintSize(uint64(len(f))))
	return f
}

func uvarintSize(v uint64) int {
	n := 1
	for ; v >= 1<<7; v >>= 7 {
		n++
	}
	return n
}
