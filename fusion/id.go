package fusion

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
)

// ID names one object for ever: it is the 16-byte request ID under which the object was first accepted,
// and the only key of deduplication. The zero ID names nothing.
type ID [16]byte

// ErrBadID reports text that is not 32 hexadecimal digits.
var ErrBadID = errors.New("fusion: an ID is 32 hexadecimal digits")

// DatedID makes an ID from 64 random bits and the second in which it is made. A thin link then sends only the random
// half, since it carries the time anyway. Clients may still choose any other ID.
//
// The second half repeats the first, XORed with the time. It must be random too, since some keys hold only an ID's end.
func DatedID(random [8]byte, unixSeconds int64) (id ID) {
	copy(id[:], random[:])
	binary.BigEndian.PutUint64(id[len(random):], binary.BigEndian.Uint64(random[:])^uint64(unixSeconds)<<32)
	return id
}

// Dated returns the parts of a DatedID. ok is false for any other ID.
func (id ID) Dated() (random [8]byte, unixSeconds int64, ok bool) {
	random = [8]byte(id[:])
	unixSeconds = int64(binary.BigEndian.Uint32(id[:]) ^ binary.BigEndian.Uint32(id[len(random):]))
	return random, unixSeconds, DatedID(random, unixSeconds) == id
}

// ParseID reads the form that String writes.
func ParseID(s string) (ID, error) {
	var id ID
	err := id.UnmarshalText([]byte(s))
	return id, err
}

// IsZero reports whether the ID names nothing.
func (id ID) IsZero() bool { return id == ID{} }

// String gives 32 lower-case hexadecimal digits.
func (id ID) String() string { return hex.EncodeToString(id[:]) }

// MarshalText implements encoding.TextMarshaler; the zero ID is empty text.
func (id ID) MarshalText() ([]byte, error) {
	if id.IsZero() {
		return []byte{}, nil
	}
	return hex.AppendEncode(nil, id[:]), nil
}

// UnmarshalText implements encoding.TextUnmarshaler; empty text is the zero ID.
func (id *ID) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		*id = ID{}
		return nil
	}
	if len(text) != 2*len(id) {
		return ErrBadID
	}
	var out ID
	if _, err := hex.Decode(out[:], text); err != nil {
		return ErrBadID
	}
	*id = out
	return nil
}

// Derive returns the ID for a part of a request, which is the same each time the request is repeated.
func (id ID) Derive(what string) ID {
	sum := sha256.Sum256(append(id[:], what...))
	return ID(sum[:len(id)])
}
