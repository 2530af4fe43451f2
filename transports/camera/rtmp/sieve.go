package rtmp

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/bluenviron/gortmplib/pkg/message"
	"github.com/bluenviron/gortmplib/pkg/rawmessage"

	"github.com/guantong-net/guantong/fusion/video/frame"
)

// Limits of what a sender sends, in octets.
const (
	maxPicture    = frame.MaxPicture
	maxOther      = 16 << 10 // a command, or a piece of sound
	maxWithoutKey = 32 << 10
)

// maxForeign is how many video messages in a row may have a codec that we can't show. Fewer are stray ones.
const maxForeign = 10

// handshakeSize is what a sender sends before its messages: C0, C1 and C2.
const handshakeSize = 1 + 1536 + 1536

const typeAggregate = 22 // several messages in one (RTMP 1.0 §7.1.6)

// sieve stands between a sender and the library, and passes on only the messages that we need. The library parses
// commands by recursion without a limit, so a large one would overflow the stack and end the program.
type sieve struct {
	from      allowance
	to        io.Writer
	handshake io.LimitedReader
	in        *chunkReader
	out       *rawmessage.Writer
	passed    bytes.Buffer
	onStray   func()
	foreign   int   // video messages in a row
	err       error // what has ended the connection
}

// allowance is a reader that fails once its octets are used up.
type allowance struct {
	io.Reader
	left   int64
	onData func() // may be nil
}

func (a *allowance) Read(p []byte) (int, error) {
	if a.left <= 0 {
		return 0, errStranger
	}
	n, err := a.Reader.Read(p)
	if a.left -= int64(n); n > 0 && a.onData != nil {
		a.onData()
	}
	return n, err
}

func newSieve(sender io.ReadWriter, onStray func()) *sieve {
	s := &sieve{from: allowance{Reader: sender, left: maxWithoutKey}, to: sender, onStray: onStray}
	s.handshake = io.LimitedReader{R: &s.from, N: handshakeSize}
	s.in, s.out = newChunkReader(&s.from), &rawmessage.Writer{BW: &s.passed}
	s.out.Initialize()
	return s
}

// admit lets the sender send without a limit. onData is called whenever something comes.
func (s *sieve) admit(onData func()) { s.from.left, s.from.onData = math.MaxInt64, onData }

func (s *sieve) Read(p []byte) (int, error) {
	if s.handshake.N > 0 {
		return s.handshake.Read(p)
	}
	for s.passed.Len() == 0 && s.err == nil {
		m, err := s.in.read()
		if err == nil {
			err = s.sift(m)
		}
		s.err = cmp.Or(s.err, err)
	}
	if s.passed.Len() == 0 {
		return 0, s.err
	}
	return s.passed.Read(p)
}

func (s *sieve) Write(p []byte) (int, error) {
	n, err := s.to.Write(p)
	s.err = cmp.Or(s.err, err)
	return n, err
}

// sift passes a message on if it is needed.
func (s *sieve) sift(m *rawmessage.Message) error {
	if len(m.Body) == 0 {
		return nil
	}
	switch kind := message.Type(m.Type); kind {
	case message.TypeSetChunkSize:
		return s.setChunkSize(m)
	case message.TypeAbortMessage:
		if len(m.Body) == 4 {
			s.in.abort(int(binary.BigEndian.Uint32(m.Body)))
		}
	case typeAggregate:
		return s.siftAggregate(m)
	case message.TypeVideo:
		return s.siftVideo(m)
	case message.TypeAudio, message.TypeCommandAMF0, message.TypeSetWindowAckSize:
		if len(m.Body) <= maxOther {
			return s.out.Write(m)
		} else if kind == message.TypeCommandAMF0 {
			return errTooLarge
		}
		s.onStray()
	}
	return nil
}

func (s *sieve) siftVideo(m *rawmessage.Message) error {
	var name string
	switch isExtended, codec := m.Body[0]&0x80 != 0, m.Body[0]&0x0f; {
	case !isExtended && codec != message.CodecH264 && codec != message.CodecH265:
		name = fmt.Sprint("Flash's codec ", codec)
	case isExtended && bytes.HasPrefix(m.Body[1:], []byte("av01")):
		name = "AV1"
	case isExtended && bytes.HasPrefix(m.Body[1:], []byte("vp0")):
		name = "VP8 or VP9"
	default:
		s.foreign = 0
		return s.out.Write(m)
	}
	if s.foreign++; s.foreign > maxForeign {
		return errCodec(name)
	}
	s.onStray()
	return nil
}

// siftAggregate passes on the pictures and sound in a list of FLV tags. Their times count from the first one.
func (s *sieve) siftAggregate(m *rawmessage.Message) error {
	const headSize, tailSize = 11, 4
	timeOf := func(tag []byte) uint32 { return uint32(tag[7])<<24 | uint24(tag[4:]) }
	for tags := m.Body; len(tags) >= headSize; {
		end := headSize + int(uint24(tags[1:]))
		if end > len(tags) {
			s.onStray()
			break
		}
		part := *m
		part.Type, part.Body = tags[0], tags[headSize:end]
		part.Timestamp += time.Duration(timeOf(tags)-timeOf(m.Body)) * time.Millisecond
		if kind := message.Type(part.Type); kind == message.TypeVideo || kind == message.TypeAudio {
			if err := s.sift(&part); err != nil {
				return err
			}
		}
		tags = tags[min(end+tailSize, len(tags)):]
	}
	return nil
}

// setChunkSize changes the size on both sides of the sieve.
func (s *sieve) setChunkSize(m *rawmessage.Message) error {
	if len(m.Body) != 4 || binary.BigEndian.Uint32(m.Body) == 0 {
		return errUnreadable
	}
	size := binary.BigEndian.Uint32(m.Body)
	s.in.size = int(min(size, math.MaxInt32))
	size = min(size, maxPicture)
	binary.BigEndian.PutUint32(m.Body, size)
	defer s.out.SetChunkSize(size) // the message itself still goes in chunks of the old size
	return s.out.Write(m)
}
