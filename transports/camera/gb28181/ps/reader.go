package ps

import (
	"bytes"
	"encoding/binary"
)

// A program stream interleaves video and sound (the elementary streams) in PES packets. Between them stand
// pack headers, which we skip, and a map with the type of each stream. Each begins with a start code.

// Types of elementary streams (ISO/IEC 13818-1 table 2-34, GB/T 28181-2022 §C.2.4).
const (
	AAC   = 0x0f
	MPEG4 = 0x10
	H264  = 0x1b
	H265  = 0x24
	SVAC  = 0x80
	G711A = 0x90
	G711U = 0x91
)

// Start codes of the system layer: 00 00 01 and one of these.
const (
	codeEnd       = 0xb9
	codePack      = 0xba
	codeSystem    = 0xbb
	codeMap       = 0xbc
	codeSound     = 0xc0 // … 0xdf
	codeVideo     = 0xe0 // … 0xef
	codeLastVideo = 0xef
)

// Piece is a part of an elementary stream.
type Piece struct {
	Type   byte   // stream type in the map; 0: unknown
	Video  bool   // video, otherwise sound
	Starts bool   // the first piece of its packet; PTS and HasPTS apply to this piece
	HasPTS bool   // the packet has a presentation time
	PTS    uint64 // in units of 90 kHz, 33 bits
	Data   []byte // valid only during the call; empty only for an empty packet
}

// Counts counts what a Reader couldn't use.
type Counts struct {
	Garbage uint64 // other data in place of a start code
	Headers uint64 // inconsistent headers
}

// maxHeader is the longest header to wait for. A map has at most 1018 octets after its length (ISO/IEC
// 13818-1 §2.5.4.2).
const maxHeader = 2048

// Sizes in octets, from the beginning of the start code.
const (
	startCodeSize = 4 // 00 00 01 and the code
	prefixSize    = 6 // with the 16-bit length of what follows
	pesHeaderSize = 9 // with two octets of flags and the length of the optional fields
	mpeg1PackSize = 12
	mpeg2PackSize = 14 // without stuffing
	minMapSize    = 16
)

const (
	crcSize = 4
	ptsSize = 5
	flagPTS = 0x80
)

// The functions that read a header return its length, or one of these.
const (
	incomplete = 0
	invalid    = -1
)

// Reader parses a program stream. It is for one goroutine.
type Reader struct {
	Bad Counts

	onPiece   func(Piece)
	types     [256]byte // by stream ID
	unparsed  []byte    // an incomplete header
	skip      int       // octets to skip
	remaining int       // remaining octets of the current packet
	unbounded bool      // the current packet has no length and ends at the next start code
	resyncing bool      // data is missing: search for a start code
	piece     Piece     // describes the current packet
}

// NewReader makes a reader that calls onPiece for each piece.
func NewReader(onPiece func(Piece)) *Reader { return &Reader{onPiece: onPiece} }

// Lost says that data before the next Write is missing.
func (r *Reader) Lost() {
	r.unparsed = r.unparsed[:0]
	r.skip, r.remaining = 0, 0
	r.unbounded, r.resyncing = false, true
}

// Middle reports whether the stream is inside a packet or a header, so that more data must follow.
func (r *Reader) Middle() bool {
	return r.skip > 0 || r.remaining > 0 || len(r.unparsed) > 0 || r.resyncing
}

// Write takes the next octets of the stream.
func (r *Reader) Write(b []byte) {
	if len(r.unparsed) > 0 {
		r.unparsed = append(r.unparsed, b...)
		b = r.unparsed
	}
	for len(b) > 0 {
		n := r.next(b)
		if n == 0 {
			break // needs more data
		}
		b = b[n:]
	}
	r.unparsed = append(r.unparsed[:0], b...)
}

// next uses some octets of b and returns how many. It returns 0 if it needs more.
func (r *Reader) next(b []byte) int {
	switch {
	case r.skip > 0:
		n := min(r.skip, len(b))
		r.skip -= n
		return n
	case r.remaining > 0:
		n := min(r.remaining, len(b))
		r.remaining -= n
		r.emit(b[:n])
		return n
	case r.unbounded || r.resyncing:
		return r.scanToStartCode(b)
	}
	n := r.readHeader(b)
	tooLong := n == incomplete && len(b) > maxHeader
	if tooLong || n == invalid {
		r.Bad.Headers++
		r.resyncing = true
		return 1 // the search for a start code begins at the next octet
	}
	return n
}

func (r *Reader) emit(b []byte) {
	r.piece.Data = b
	r.onPiece(r.piece)
	r.piece.Starts = false
}

// scanToStartCode finds the next start code, and emits the data before it if that belongs to a packet.
func (r *Reader) scanToStartCode(b []byte) int {
	at, found := findStartCode(b)
	if !found {
		at = max(len(b)-3, 0) // a start code may begin there
	}
	if at > 0 && r.unbounded {
		r.emit(b[:at])
	}
	if found {
		r.unbounded, r.resyncing = false, false
		if at == 0 {
			return r.next(b) // returning 0 would ask for more data
		}
	}
	return at
}

// findStartCode finds the next start code of the system layer.
func findStartCode(b []byte) (int, bool) {
	for from := 0; ; {
		i := bytes.Index(b[from:], []byte{0, 0, 1})
		if i < 0 || from+i+3 >= len(b) {
			return 0, false
		}
		if c := b[from+i+3]; c >= codeEnd && c <= codeLastVideo {
			return from + i, true
		}
		from += i + 3
	}
}

// readHeader reads the header that begins with the start code at b[0].
func (r *Reader) readHeader(b []byte) int {
	if len(b) < startCodeSize {
		return incomplete
	}
	if b[0] != 0 || b[1] != 0 || b[2] != 1 || b[3] < codeEnd {
		r.Bad.Garbage++
		r.resyncing = true
		return 1 // skip one octet, then search for a start code
	}
	switch c := b[3]; {
	case c == codeEnd:
		return startCodeSize
	case c == codePack:
		return readPackHeader(b)
	case len(b) < prefixSize:
		return incomplete
	case c == codeMap:
		return r.readProgramMap(b)
	case c >= codeSound && c <= codeLastVideo:
		return r.readPESHeader(b)
	}
	// Skip everything else, such as system headers and padding.
	r.skip = int(binary.BigEndian.Uint16(b[startCodeSize:]))
	return prefixSize
}

func readPackHeader(b []byte) int {
	switch {
	case len(b) < 5:
		return incomplete
	case b[4]>>4 == 2: // MPEG-1
		return lengthIfComplete(b, mpeg1PackSize)
	case b[4]>>6 != 1: // not MPEG-2 either
		return invalid
	case len(b) < mpeg2PackSize:
		return incomplete
	}
	return lengthIfComplete(b, mpeg2PackSize+int(b[mpeg2PackSize-1]&7)) // the last 3 bits count the stuffing
}

func lengthIfComplete(b []byte, n int) int {
	if len(b) < n {
		return incomplete
	}
	return n
}

// readProgramMap reads the type of each stream (ISO/IEC 13818-1 §2.5.4). It ignores the checksum, which
// devices get wrong.
func (r *Reader) readProgramMap(b []byte) int {
	size := prefixSize + int(binary.BigEndian.Uint16(b[startCodeSize:]))
	if size < minMapSize || size > maxHeader {
		return invalid
	}
	if len(b) < size {
		return incomplete
	}
	at := 10 + int(binary.BigEndian.Uint16(b[8:])) // skip the program's descriptors, whose length is at 8
	// The 16-bit length of the list of entries comes next.
	if at+2 > size-crcSize {
		return invalid
	}
	end := min(at+2+int(binary.BigEndian.Uint16(b[at:])), size-crcSize)
	// Each entry has a type, a stream ID, a 16-bit length and descriptors of that length.
	for at += 2; at+4 <= end; at += 4 + int(binary.BigEndian.Uint16(b[at+2:])) {
		streamType, streamID := b[at], b[at+1]
		r.types[streamID] = streamType
	}
	return size
}

// readPESHeader reads the header of a PES packet (ISO/IEC 13818-1 §2.4.3.6).
func (r *Reader) readPESHeader(b []byte) int {
	if len(b) < pesHeaderSize {
		return incomplete
	}
	length, optionalSize := int(binary.BigEndian.Uint16(b[startCodeSize:])), int(b[pesHeaderSize-1])
	// The flags begin with the bits 10. The length is 0 (unbounded), or includes the header's last 3 fixed
	// octets and its optional fields.
	badFlags := b[6]>>6 != 0b10
	tooShort := length > 0 && length < 3+optionalSize
	if badFlags || tooShort {
		return invalid
	}
	if len(b) < pesHeaderSize+optionalSize {
		return incomplete
	}
	r.piece = Piece{Type: r.types[b[3]], Video: b[3] >= codeVideo, Starts: true}
	if b[7]&flagPTS != 0 && optionalSize >= ptsSize {
		r.piece.HasPTS, r.piece.PTS = true, readTimestamp(b[pesHeaderSize:])
	}
	r.remaining = length - 3 - optionalSize
	r.unbounded = length == 0
	if r.unbounded {
		r.remaining = 0
	} else if r.remaining == 0 {
		r.emit(nil)
	}
	return pesHeaderSize + optionalSize
}

// readTimestamp reads a 33-bit time from five octets.
func readTimestamp(b []byte) uint64 {
	return uint64(b[0]>>1&7)<<30 | uint64(b[1])<<22 | uint64(b[2]>>1)<<15 | uint64(b[3])<<7 | uint64(b[4]>>1)
}
