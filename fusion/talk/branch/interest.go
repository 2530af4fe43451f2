package branch

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
)

// MaxListeners is the largest count of listeners that a site states.
const MaxListeners = 1 << 20

// Interest is what a site tells a neighbour about one group. It covers the sender's whole side of their link.
// The zero value withdraws an earlier one.
type Interest struct {
	Joins  bool `cbor:"1,keyasint,omitempty"` // the receiver is the sender's way to the group
	Admits bool `cbor:"2,keyasint,omitempty"` // the sender has accepted the receiver's join
	// Sites share the group. They are named in a join, and in both directions for a conference.
	Sites Sites `cbor:"3,keyasint,omitzero"`
	// Attended says that somebody is in the group, if only as a monitor or on hold.
	Attended bool `cbor:"4,keyasint,omitempty"`
	Hearing  int  `cbor:"5,keyasint,omitempty"` // the number of listeners that a talker is shown
	// Passes says that the sender doesn't share the group. The answer then has its Definition.
	Passes     bool       `cbor:"6,keyasint,omitempty"`
	Definition Definition `cbor:"7,keyasint,omitzero"`
	// Watches are the sites on the receiver's side whose cameras in the group the sender's side asks for.
	Watches Sites `cbor:"8,keyasint,omitzero"`
}

// Valid reports whether an Interest from outside is within its limits.
func (i Interest) Valid() bool {
	return i.Hearing >= 0 && i.Hearing <= MaxListeners && i.Definition.TalkLimit >= 0
}

// Definition is all that a site on the way learns of a group.
type Definition struct {
	Sharers   Sites         `cbor:"1,keyasint"` // including the home site
	Duplex    bool          `cbor:"2,keyasint,omitempty"`
	TalkLimit time.Duration `cbor:"3,keyasint,omitempty"`
}

func (d Definition) known() bool { return !d.Sharers.Empty() }

// Sites is a set of sites that always fits into a datagram. It is written as runs of numbers, or as a bitmap
// if the runs are no shorter. The length tells which.
type Sites struct{ tree.Set }

const bitmapSize = int(fusion.MaxSite)/8 + 1

// MarshalBinary implements encoding.BinaryMarshaler.
func (s Sites) MarshalBinary() ([]byte, error) {
	if runs, err := s.Set.MarshalBinary(); err != nil || len(runs) < bitmapSize {
		return runs, err
	}
	bitmap := make([]byte, bitmapSize)
	for site := range s.All() {
		bitmap[site/8] |= 1 << (site % 8)
	}
	return bitmap, nil
}

// UnmarshalBinary implements encoding.BinaryUnmarshaler.
func (s *Sites) UnmarshalBinary(data []byte) error {
	if len(data) != bitmapSize {
		return s.Set.UnmarshalBinary(data)
	}
	*s = Sites{}
	for site := range fusion.Site(fusion.MaxSite + 1) {
		if data[site/8]&(1<<(site%8)) != 0 {
			s.Add(site)
		}
	}
	return nil
}
