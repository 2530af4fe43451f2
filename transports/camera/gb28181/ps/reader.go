package ps

import (
	"bytes"
	"encoding/binary"
)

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
	codeEnd    = 0xb9
	codePack   = 0xba
	codeSystem = 0xbb
	codeMap    = 0xbc
	codeSound  = 0xc0 // … 0xdf
	codeVideo  = 0xe0 // … 0xef
	codeLast   = 0xef
)

// Piece is a part of an elementary stream.
type Piece struct {
	Type   byte   // stream type in the map; 0: unknown
	Video  bool   // video, otherwise sound
	Starts bool   // the first piece of its packet; PTS and HasPTS are set only here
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
	held      []byte    // an incomplete header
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
	r.held = r.held[:0]
	r.skip, r.remaining = 0, 0
	r.unbounded, r.resyncing = false, true
}

// Middle reports whether the stream is inside a packet or a header, so that more data must follow.
func (r *Reader) Middle() bool {
	return r.skip > 0 || r.remaining > 0 || len(r.held) > 0 || r.resyncing
}

// Write takes the next octets of the stream.
func (r *Reader) Write(b []byte) {
	if len(r.held) > 0 {
		r.held = append(r.held, b...)
		b = r.held
	}
	for len(b) > 0 {
		n := r.next(b)
		if n == 0 {
			break // needs more data
		}
		b = b[n:]
	}
	r.held = append(r.held[:0], b...)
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
	n := r.header(b)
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
	at, found := startCode(b)
	if !found {
		at = max(len(b)-3, 0) // a start code may begin there
	}
	if at > 0 && r.unbounded {
		r.emit(b[:at])
	}
	if found {
		r.unbounded, r.resyncing = false, false
		if at == 0 {
			return r.next(b)
		}
	}
	return at
}

// startCode finds the next start code of the system layer.
func startCode(b []byte) (int, bool) {
	for from := 0; ; {
		i := bytes.Index(b[from:], []byte{0, 0, 1})
		if i < 0 || from+i+3 >= len(b) {
			return 0, false
		}
		if c := b[from+i+3]; c >= codeEnd && c <= codeLast {
			return from + i, true
		}
		from += i + 3
	}
}

// header reads the header that begins with the start code at b[0].
func (r *Reader) header(b []byte) int {
	if len(b) < startCodeSize {
		return incomplete
	}
	if b[0] != 0 || b[1] != 0 || b[2] != 1 || b[3] < codeEnd {
		r.Bad.Garbage++
		r.resyncing = true
		return 1
	}
	switch c := b[3]; {
	case c == codeEnd:
		return startCodeSize
	case c == codePack:
		return packHeader(b)
	case len(b) < prefixSize:
		return incomplete
	case c == codeMap:
		return r.programMap(b)
	case c >= codeSound && c <= codeLast:
		return r.packet(b)
	}
	r.skip = int(binary.BigEndian.Uint16(b[startCodeSize:]))
	return prefixSize
}

func packHeader(b []byte) int {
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

// programMap reads the type of each stream (ISO/IEC 13818-1 §2.5.4). It ignores the checksum, which devices
// get wrong.
func (r *Reader) programMap(b []byte) int {
	n := prefixSize + int(binary.BigEndian.Uint16(b[startCodeSize:]))
	if n < minMapSize || n > maxHeader {
		return invalid
	}
	if len(b) < n {
		return incomplete
	}
	at := 10 + int(binary.BigEndian.Uint16(b[8:])) // skip the program's descriptors, whose length is at 8
	if at+2 > n-crcSize {
		return invalid
	}
	end := min(at+2+int(binary.BigEndian.Uint16(b[at:])), n-crcSize)
	// Each entry has a type, a stream ID, a 16-bit length and descriptors of that length.
	for at += 2; at+4 <= end; at += 4 + int(binary.BigEndian.Uint16(b[at+2:])) {
		r.types[b[at+1]] = b[at]
	}
	return n
}

// packet reads the header of a PES packet (ISO/IEC 13818-1 §2.4.3.6).
func (r *Reader) packet(b []byte) int {
	if len(b) < pesHeaderSize {
		return incomplete
	}
	length, optionalSize := int(binary.BigEndian.Uint16(b[startCodeSize:])), int(b[pesHeaderSize-1])
	// The flags begin with the bits 10. The length is 0 (unbounded), or includes the header's last 3 fixed
	// octets and its optional fields.
	if b[6]>>6 != 2 || (length > 0 && length < 3+optionalSize) {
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
