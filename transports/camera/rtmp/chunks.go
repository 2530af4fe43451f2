package rtmp

import (
	"bufio"
	"encoding/binary"
	"io"
	"slices"
	"time"

	"github.com/bluenviron/gortmplib/pkg/message"
	"github.com/bluenviron/gortmplib/pkg/rawmessage"
)

// Limits of what a sender has begun and not finished.
const (
	maxChunkStreams = 256
	maxUnfinished   = 2 * maxPicture // octets
)

const (
	firstChunkSize = 128
	extendedTime   = 0xffffff // in a header: the time follows in four octets
	lastShortID    = 63       // the library knows no higher IDs of chunk streams
)

// chunkReader joins chunks into messages (RTMP 1.0 §5.3). Unlike the library's, it takes long IDs of chunk streams,
// and senders that don't repeat an extended timestamp.
type chunkReader struct {
	in         *bufio.Reader
	size       int // of a chunk
	streams    map[int]*chunkStream
	unfinished int
}

// chunkStream is the last header of a chunk stream, and its message so far.
type chunkStream struct {
	time, delta uint32
	extended    uint32 // the header's extended timestamp; 0: it had none
	length      int
	kind        byte
	stream      uint32
	body        []byte
}

func newChunkReader(r io.Reader) *chunkReader {
	return &chunkReader{in: bufio.NewReader(r), size: firstChunkSize, streams: make(map[int]*chunkStream)}
}

// read returns the next message.
func (r *chunkReader) read() (*rawmessage.Message, error) {
	for {
		id, s, err := r.readHeader()
		if err != nil {
			return nil, err
		}
		had := len(s.body)
		n := min(r.size, s.length-had)
		if r.unfinished += n; r.unfinished > maxUnfinished {
			return nil, errTooLarge
		}
		if err := r.readBody(s, n); err != nil {
			return nil, err
		}
		if len(s.body) == s.length {
			m := &rawmessage.Message{ChunkStreamID: byte(min(id, lastShortID)), Type: s.kind, MessageStreamID: s.stream,
				Timestamp: time.Duration(s.time) * time.Millisecond, Body: s.body}
			r.abort(id)
			return m, nil
		}
	}
}

// readBody takes memory only as the octets come, since a stranger may announce any length.
func (r *chunkReader) readBody(s *chunkStream, n int) error {
	for n > 0 {
		had, step := len(s.body), min(n, maxOther)
		s.body, n = slices.Grow(s.body, step)[:had+step], n-step
		if _, err := io.ReadFull(r.in, s.body[had:]); err != nil {
			return err
		}
	}
	return nil
}

// abort forgets the message of a chunk stream.
func (r *chunkReader) abort(id int) {
	if s := r.streams[id]; s != nil {
		r.unfinished -= len(s.body)
		s.body = nil
	}
}

func (r *chunkReader) readHeader() (id int, s *chunkStream, err error) {
	format, id, err := r.readID()
	if err != nil {
		return 0, nil, err
	}
	if s = r.streams[id]; s == nil {
		if format > 1 || len(r.streams) == maxChunkStreams { // librtmp begins its pings with format 1
			return 0, nil, errUnreadable
		}
		s = &chunkStream{}
		r.streams[id] = s
	}
	if format == 3 {
		if s.body == nil {
			s.time += s.delta
		}
		return id, s, r.skipRepeatedTime(s)
	}
	r.abort(id) // a new header ends a message that was cut short
	return id, s, r.readFields(format, s)
}

func (r *chunkReader) readID() (format byte, id int, err error) {
	first, err := r.in.ReadByte()
	if format, id = first>>6, int(first&lastShortID); err != nil || id > 1 {
		return format, id, err
	}
	var more [2]byte
	_, err = io.ReadFull(r.in, more[:id+1])
	return format, lastShortID + 1 + int(binary.LittleEndian.Uint16(more[:])), err
}

func (r *chunkReader) readFields(format byte, s *chunkStream) error {
	var b [11]byte
	if _, err := io.ReadFull(r.in, b[:[...]int{11, 7, 3}[format]]); err != nil {
		return err
	}
	if format <= 1 {
		s.length, s.kind = int(uint24(b[3:])), b[6]
	}
	if format == 0 {
		s.stream = binary.BigEndian.Uint32(b[7:]) // in the library's order of octets
	}
	at := uint24(b[:])
	if s.extended = 0; at == extendedTime {
		if _, err := io.ReadFull(r.in, b[:4]); err != nil {
			return err
		}
		at = binary.BigEndian.Uint32(b[:])
		s.extended = at
	}
	if format == 0 {
		s.time, s.delta = at, 0
	} else {
		s.time, s.delta = s.time+at, at
	}
	if s.length > maxPicture && message.Type(s.kind) == message.TypeVideo {
		return errTooLarge
	}
	return nil
}

// skipRepeatedTime skips an extended timestamp if the sender repeats it in a chunk without a header. The
// specification of 2012 says that it must, and that of 2009 that it must not.
func (r *chunkReader) skipRepeatedTime(s *chunkStream) error {
	if s.extended == 0 {
		return nil
	}
	b, err := r.in.Peek(4)
	if err != nil {
		return err
	}
	if at := binary.BigEndian.Uint32(b); at == s.extended || at == s.time {
		_, err = r.in.Discard(4)
	}
	return err
}

func uint24(b []byte) uint32 { return uint32(b[0])<<16 | uint32(b[1])<<8 | uint32(b[2]) }
