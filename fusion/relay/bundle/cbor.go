package bundle

import (
	"encoding/binary"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
)

// Major types of CBOR (RFC 8949 §3.1).
const (
	majorUint = iota
	majorNegative
	majorBytes
	majorText
	majorArray
	majorMap
	majorTag
	majorSimple
)

// The additional information: the low five bits of an item's first octet. Values below infoUint8 are the
// argument itself.
const (
	infoMask       = 31
	infoFalse      = 20 // with majorSimple
	infoTrue       = 21
	infoUint8      = 24 // the argument follows in one octet
	infoUint16     = 25
	infoUint32     = 26
	infoUint64     = 27
	infoIndefinite = 31
)

const (
	indefiniteArray = majorArray<<5 | infoIndefinite
	breakCode       = majorSimple<<5 | infoIndefinite
)

// reader reads CBOR items from a slice. After the first error everything reads as zero.
type reader struct {
	buf []byte
	pos int
	err error
}

func (r *reader) fail(sentinel *fusion.Error, format string, args ...any) {
	if r.err == nil {
		r.err = refuse(sentinel, "octet %d: "+format, append([]any{r.pos}, args...)...)
	}
}

// head reads the head of an item (RFC 8949 §3). indefinite is also set for the break code.
func (r *reader) head() (major byte, arg uint64, indefinite bool) {
	if r.err != nil {
		return majorSimple, 0, false
	}
	if r.pos >= len(r.buf) {
		r.fail(ErrTruncated, "no item")
		return majorSimple, 0, false
	}
	first := r.buf[r.pos]
	r.pos++
	major, info := first>>5, first&infoMask
	if info < infoUint8 {
		return major, uint64(info), false
	}
	if info == infoIndefinite {
		return major, 0, true
	}
	size := 1 << (info - infoUint8)
	if info > infoUint64 {
		r.fail(ErrMalformed, "additional information %d", info)
		return majorSimple, 0, false
	}
	if len(r.buf)-r.pos < size {
		r.fail(ErrTruncated, "a number")
		return majorSimple, 0, false
	}
	for _, o := range r.buf[r.pos : r.pos+size] {
		arg = arg<<8 | uint64(o)
	}
	r.pos += size
	return major, arg, false
}

// uint reads an unsigned integer.
func (r *reader) uint() uint64 {
	major, arg, indefinite := r.head()
	switch {
	case r.err != nil:
		return 0
	case major == majorNegative:
		r.fail(ErrNegative, "a number")
		return 0
	case major != majorUint || indefinite:
		r.fail(ErrMalformed, "a number is wanted")
		return 0
	}
	return arg
}

// int reads an integer that fits 64 bits with its sign.
func (r *reader) int() int64 {
	major, arg, indefinite := r.head()
	if r.err != nil {
		return 0
	}
	if major > majorNegative || indefinite || arg>>63 != 0 {
		r.fail(ErrMalformed, "an integer is wanted")
		return 0
	}
	if major == majorNegative {
		return -1 - int64(arg)
	}
	return int64(arg)
}

// bool reads true or false.
func (r *reader) bool() bool {
	major, arg, indefinite := r.head()
	isBool := major == majorSimple && !indefinite && (arg == infoFalse || arg == infoTrue)
	if r.err == nil && !isBool {
		r.fail(ErrMalformed, "true or false is wanted")
	}
	return r.err == nil && arg == infoTrue
}

// bytes reads a byte string of definite length. It shares memory with the input, but has no spare capacity to
// append into.
func (r *reader) bytes() []byte { return r.string(majorBytes) }

// text reads a text string of definite length.
func (r *reader) text() []byte {
	b := r.string(majorText)
	if !utf8.Valid(b) {
		r.fail(ErrMalformed, "text that is not UTF-8")
	}
	return b
}

func (r *reader) string(want byte) []byte {
	major, n, indefinite := r.head()
	switch {
	case r.err != nil:
		return nil
	case major != want || indefinite:
		r.fail(ErrMalformed, "a string of type %d is wanted", want)
		return nil
	case n > uint64(len(r.buf)-r.pos):
		r.fail(ErrTruncated, "a string of %d", n)
		return nil
	}
	from := r.pos
	r.pos += int(n)
	return r.buf[from:r.pos:r.pos]
}

// list is the state of an array that is being read.
type list struct {
	left       uint64
	indefinite bool
}

// array begins an array.
func (r *reader) array() list {
	major, n, indefinite := r.head()
	if r.err == nil && major != majorArray {
		r.fail(ErrMalformed, "an array is wanted")
	}
	return list{n, indefinite}
}

// more reports whether the array has another item. If not, it consumes the array's end.
func (r *reader) more(l *list) bool {
	if r.err != nil {
		return false
	}
	if !l.indefinite {
		if l.left == 0 {
			return false
		}
		l.left--
		return true
	}
	if r.pos >= len(r.buf) {
		r.fail(ErrTruncated, "no end of an array")
		return false
	}
	if r.buf[r.pos] == breakCode {
		r.pos++
		return false
	}
	return true
}

// next moves to the array's next item, which must exist.
func (r *reader) next(l *list) *reader {
	if !r.more(l) {
		r.fail(ErrMalformed, "an array is too short")
	}
	return r
}

// end consumes the array's end, which must follow.
func (r *reader) end(l *list) {
	if r.more(l) {
		r.fail(ErrMalformed, "an array is too long")
	}
}

// maxDepth limits the nesting of items that are skipped.
const maxDepth = 8

// item skips one item of any kind and returns its octets.
func (r *reader) item() []byte {
	from := r.pos
	r.skip(maxDepth)
	if r.err != nil {
		return nil
	}
	return r.buf[from:r.pos:r.pos]
}

func (r *reader) skip(depth int) {
	major, n, indefinite := r.head()
	if r.err != nil {
		return
	}
	if depth == 0 {
		r.fail(ErrTooLarge, "items within items")
		return
	}
	switch major {
	case majorUint, majorNegative:
		if indefinite {
			r.fail(ErrMalformed, "a number without a length")
		}
	case majorBytes, majorText:
		r.skipString(major, n, indefinite)
	case majorArray, majorMap:
		if major == majorMap && n > 1<<62 { // keeps the doubling below from overflowing
			r.fail(ErrTruncated, "a map of %d", n)
		}
		if major == majorMap {
			n *= 2 // a key and a value for each entry
		}
		for l := (list{n, indefinite}); r.more(&l); {
			r.skip(depth - 1)
		}
	case majorTag:
		r.skip(depth - 1)
	case majorSimple:
		if indefinite {
			r.fail(ErrMalformed, "an end without a beginning")
		}
	}
}

func (r *reader) skipString(major byte, n uint64, indefinite bool) {
	if indefinite {
		for l := (list{indefinite: true}); r.more(&l); {
			r.string(major)
		}
		return
	}
	if n > uint64(len(r.buf)-r.pos) {
		r.fail(ErrTruncated, "a string of %d", n)
		return
	}
	r.pos += int(n)
}

// done checks that the whole input was read.
func (r *reader) done() error {
	if r.err == nil && r.pos != len(r.buf) {
		r.fail(ErrTrailing, "%d more", len(r.buf)-r.pos)
	}
	return r.err
}

// appendHead writes an item's head in its shortest form.
func appendHead(dst []byte, major byte, n uint64) []byte {
	m := major << 5
	switch {
	case n < infoUint8:
		return append(dst, m|byte(n))
	case n <= 0xff:
		return append(dst, m|infoUint8, byte(n))
	case n <= 0xffff:
		return binary.BigEndian.AppendUint16(append(dst, m|infoUint16), uint16(n))
	case n <= 0xffffffff:
		return binary.BigEndian.AppendUint32(append(dst, m|infoUint32), uint32(n))
	default:
		return binary.BigEndian.AppendUint64(append(dst, m|infoUint64), n)
	}
}

func appendUint(dst []byte, n uint64) []byte { return appendHead(dst, majorUint, n) }

func appendInt(dst []byte, n int64) []byte {
	if n < 0 {
		return appendHead(dst, majorNegative, uint64(-1-n))
	}
	return appendHead(dst, majorUint, uint64(n))
}

func appendArray(dst []byte, n int) []byte { return appendHead(dst, majorArray, uint64(n)) }

func appendBytes(dst, b []byte) []byte {
	return append(appendHead(dst, majorBytes, uint64(len(b))), b...)
}

func appendBool(dst []byte, yes bool) []byte {
	if yes {
		return append(dst, majorSimple<<5|infoTrue)
	}
	return append(dst, majorSimple<<5|infoFalse)
}
