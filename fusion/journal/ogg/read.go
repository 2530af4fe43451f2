package ogg

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// ErrFormat means that the data isn't an Ogg Opus stream.
var ErrFormat = errors.New("ogg: not an Ogg Opus stream")

// maxPacket limits one packet. 120 ms of Opus have at most 7662 octets (RFC 6716 §3.2), and comments fit into
// a page.
const maxPacket = maxSegments * fullSegment

// Reader reads an Ogg Opus stream packet by packet.
type Reader struct {
	r        io.Reader
	comments []string
	serial   uint32
	read     int64 // octets of complete, valid pages

	header  [headerBytes + maxSegments]byte
	body    []byte
	lacing  []byte // lengths of the page's unread segments; one shorter than fullSegment ends a packet
	packet  []byte
	last    bool   // this is the stream's last page
	granule uint64 // position of the last page that was read, in samples at 48 kHz
}

// NewReader makes a Reader and reads the headers.
func NewReader(r io.Reader) (*Reader, error) {
	o := &Reader{r: r}
	head, err := o.Next()
	if err != nil {
		return nil, err
	}
	const headSize, versionAt, channelsAt = 19, 8, 9 // RFC 7845 §5.1; the version's upper half is the major one
	if len(head) < headSize || !bytes.HasPrefix(head, []byte("OpusHead")) ||
		head[versionAt]>>4 != 0 || head[channelsAt] == 0 {
		return nil, ErrFormat
	}
	tags, err := o.Next()
	if err != nil {
		return nil, err
	}
	if o.comments, err = parseTags(tags); err != nil {
		return nil, err
	}
	return o, nil
}

func parseTags(p []byte) ([]string, error) {
	rest, ok := bytes.CutPrefix(p, []byte("OpusTags"))
	if !ok {
		return nil, ErrFormat
	}
	_, rest, ok = cutString(rest) // the vendor
	if !ok || len(rest) < 4 {
		return nil, ErrFormat
	}
	n := binary.LittleEndian.Uint32(rest)
	rest = rest[4:]
	var comments []string
	for range n {
		var c string
		if c, rest, ok = cutString(rest); !ok {
			return nil, ErrFormat
		}
		comments = append(comments, c)
	}
	return comments, nil
}

func cutString(p []byte) (s string, rest []byte, ok bool) {
	if len(p) < 4 {
		return "", nil, false
	}
	n := binary.LittleEndian.Uint32(p)
	if uint64(n) > uint64(len(p)-4) {
		return "", nil, false
	}
	return string(p[4 : 4+n]), p[4+n:], true
}

// Comments returns the stream's comments, in the form "KEY=value".
func (o *Reader) Comments() []string { return o.comments }

// Whole returns how many octets of complete, valid pages were read. The rest is damaged.
func (o *Reader) Whole() int64 { return o.read }

// Next returns the next packet, which is valid until the next call. io.EOF means that the stream has ended or
// is damaged.
func (o *Reader) Next() ([]byte, error) {
	o.packet = o.packet[:0]
	for {
		if len(o.lacing) == 0 {
			if o.last {
				return nil, io.EOF
			}
			if err := o.readPage(); err != nil {
				return nil, err
			}
			continue
		}
		n := int(o.lacing[0])
		o.lacing = o.lacing[1:]
		o.packet = append(o.packet, o.body[:n]...)
		o.body = o.body[n:]
		if len(o.packet) > maxPacket {
			return nil, fmt.Errorf("%w: packet too large", ErrFormat)
		}
		if n < fullSegment {
			return o.packet, nil
		}
	}
}

func (o *Reader) readPage() error {
	h := o.header[:headerBytes]
	if _, err := io.ReadFull(o.r, h); err != nil {
		return io.EOF
	}
	if string(h[:4]) != "OggS" || h[4] != 0 { // capture pattern and version
		return io.EOF
	}
	n := int(h[segmentsAt])
	full := o.header[:headerBytes+n]
	if _, err := io.ReadFull(o.r, full[headerBytes:]); err != nil {
		return io.EOF
	}
	size := 0
	for _, l := range full[headerBytes:] {
		size += int(l)
	}
	page := make([]byte, len(full)+size)
	copy(page, full)
	if _, err := io.ReadFull(o.r, page[len(full):]); err != nil {
		return io.EOF
	}
	if binary.LittleEndian.Uint32(page[checksumAt:]) != checksum(page) {
		return io.EOF
	}
	serial := binary.LittleEndian.Uint32(page[serialAt:])
	if o.read > 0 && serial != o.serial {
		return io.EOF
	}
	o.serial, o.last = serial, page[flagsAt]&flagLast != 0
	o.granule = binary.LittleEndian.Uint64(page[granuleAt:])
	o.lacing, o.body = page[headerBytes:len(full)], page[len(full):]
	o.read += int64(len(page))
	return nil
}
