package locations

import (
	"errors"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// MaxBatch limits a batch, in octets.
const MaxBatch = 512 << 10

// maxAudience is more octets than any set of sites takes.
const maxAudience = 2 << 10

// ErrMalformed means that a neighbour has broken the protocol.
var ErrMalformed = errors.New("a batch of locations is too large or can't be read")

// batch is the message that brings fixes (locations of units) to a neighbour. Watchers are the sites for which the
// sender asks for fixes, and an audience is the sites that may show a fix. A receiver ignores unknown fields.
type batch struct {
	Watchers  *[]byte   `cbor:"1,keyasint,omitempty"` // a tree.Set; nil: no news
	Audiences [][]byte  `cbor:"2,keyasint,omitempty"` // each a tree.Set
	Fixes     []wireFix `cbor:"3,keyasint,omitempty"`
}

type wireFix struct {
	_                  struct{} `cbor:",toarray"`
	Unit               fusion.Number
	Lat, Lon, Accuracy float64
	At                 state.Millis
	Exercise           string
	Audience           uint // index in batch.Audiences
	Urgent             bool
	Signer             fusion.Site
	Signature          []byte
}

func packed(sites tree.Set) []byte {
	data, _ := sites.MarshalBinary() // it never fails
	return data
}

// signedText is what a fix's signature covers. Adding 0 turns -0 into 0, as the record may do.
func signedText(x state.SharedFix) []byte {
	f := x.Fix
	return fmt.Appendf(nil, "guantong location/1 %d %d %b %b %b %d %t %x %x",
		x.Signer, f.Unit, f.Lat+0, f.Lon+0, f.Accuracy+0, f.At, x.Urgent, f.Exercise, packed(x.Audience))
}

func encode(watchers *tree.Set, fixes []state.SharedFix) ([]byte, error) {
	var b batch
	if watchers != nil {
		data := packed(*watchers)
		b.Watchers = &data
	}
	var audiences []tree.Set
	for _, x := range fixes {
		f, i := x.Fix, slices.Index(audiences, x.Audience)
		if i < 0 {
			i = len(audiences)
			audiences, b.Audiences = append(audiences, x.Audience), append(b.Audiences, packed(x.Audience))
		}
		b.Fixes = append(b.Fixes, wireFix{Unit: f.Unit, Lat: f.Lat, Lon: f.Lon, Accuracy: f.Accuracy, At: f.At,
			Exercise: f.Exercise, Audience: uint(i), Urgent: x.Urgent, Signer: x.Signer, Signature: x.Signature})
	}
	return command.Marshal(b)
}

func decode(data []byte) (watchers *tree.Set, fixes []state.SharedFix, _ error) {
	var b batch
	if len(data) > MaxBatch || command.UnmarshalLoose(data, &b) != nil || len(b.Fixes) > state.MaxFixes {
		return nil, nil, ErrMalformed
	}
	if b.Watchers != nil {
		if watchers = new(tree.Set); watchers.UnmarshalBinary(*b.Watchers) != nil {
			return nil, nil, ErrMalformed
		}
	}
	for _, w := range b.Fixes {
		x := state.SharedFix{Urgent: w.Urgent, Signer: w.Signer, Signature: w.Signature,
			Fix: state.Fix{Unit: w.Unit, Lat: w.Lat, Lon: w.Lon, Accuracy: w.Accuracy, At: w.At, Exercise: w.Exercise}}
		if w.Audience >= uint(len(b.Audiences)) || len(b.Audiences[w.Audience]) > maxAudience ||
			x.Audience.UnmarshalBinary(b.Audiences[w.Audience]) != nil {
			return nil, nil, ErrMalformed
		}
		fixes = append(fixes, x)
	}
	return watchers, fixes, nil
}
