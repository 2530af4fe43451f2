package sipstack

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
)

// Random returns 64 random bits. crypto/rand never fails.
func Random() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:])
	return binary.BigEndian.Uint64(b[:])
}

// Tag returns a random text for the tag of a dialog, a Call-ID or a branch.
func Tag() string { return fmt.Sprintf("%016x", Random()) }
