package state

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The files of a gathered copy can't be edited. So a site keeps a list of the people who were erased since, and
// whoever reads a copy leaves them out.

// ErasedPerson is somebody whom gathered copies must no longer show.
type ErasedPerson struct {
	Site  fusion.Site   `cbor:"1,keyasint"` // that has erased them
	Unit  fusion.Number `cbor:"2,keyasint"`
	Names []NameDigest  `cbor:"3,keyasint"` // of all names that they have had
	At    Millis        `cbor:"4,keyasint"` // when this site learned of it
}

// NameDigest recognises a name without spelling it out.
type NameDigest uint64

// MaxErasedNames limits the names of one erased person: the past ones, and the last with and without its mark.
const MaxErasedNames = MaxPastNames + 2

// DigestOf returns the digest of a name.
func DigestOf(name string) NameDigest {
	sum := sha256.Sum256([]byte(name))
	return NameDigest(binary.BigEndian.Uint64(sum[:]))
}

// ErasedPeople lists the erased people whom a gathered copy may still have.
func (v *View) ErasedPeople() ([]ErasedPerson, error) { return all[ErasedPerson](v, ErasedPeopleKey()) }

// ErasedPeopleKey is followed by a site and a number: the numbers of an address book recur at each site.
func ErasedPeopleKey() kv.Key { return table.Timeline.Named("x") }
