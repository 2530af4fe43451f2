package courier

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/envelope"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
)

// Upper limits of what the format adds, in octets.
const (
	packetOverhead = 256                      // a header, a signature and HPKE
	keyOverhead    = envelope.WrappedSize + 8 // a key for one site
	bundleOverhead = 8                        // its length, and its share of the packets
	sealedOverhead = envelope.Overhead + 56   // a relay.SealedLetter
	fileOverhead   = 4*packetOverhead + 2<<10 // the ends, and acknowledgements that grow while the file is written
)

// cargo is a letter with the parts of the file that have it.
type cargo struct {
	queue.StickLetter
	direct bool // in its destination's own part
	shared bool // in the part for the members: plain if any member may read it, and else in an envelope
	rank   int  // the lowest goes first
}

func (x *cargo) isHelp() bool  { return x.Claim.Class == op.Help || x.Claim.Vital }
func (x *cargo) isPlain() bool { return x.shared && x.Readers.AnyMember }
func (x *cargo) isSealed() bool {
	return x.shared && !x.Readers.Sites.Empty() && x.Octets+envelope.Overhead <= state.MaxSealed
}

// sortByUrgency puts calls for help first. The definition of a unit or group counts as the most urgent letter that
// needs it, which couldn't be shown otherwise.
func sortByUrgency(all []cargo) {
	type definition struct {
		dest fusion.Site
		name string
	}
	neededBy := make(map[definition]*cargo)
	for i := range all {
		x := &all[i]
		if x.rank = 1 + int(x.Precedence); x.isHelp() {
			x.rank, x.Precedence, x.Claim.Class = 0, min(x.Precedence, fusion.Flash), op.Help
		}
		for _, name := range x.Claim.Needs {
			if other := neededBy[definition{x.Dest, name}]; other == nil || x.rank < other.rank {
				neededBy[definition{x.Dest, name}] = x
			}
		}
	}
	for i := range all {
		x := &all[i]
		if other := neededBy[definition{x.Dest, x.Claim.Defines}]; other != nil {
			x.rank, x.Precedence = min(x.rank, other.rank), min(x.Precedence, other.Precedence)
			x.Claim.Class = min(x.Claim.Class, other.Claim.Class)
		}
	}
	slices.SortStableFunc(all, func(a, b cargo) int { return cmp.Compare(a.rank, b.rank) })
}

// scale adds up the room that letters take in a file. It never says too little.
type scale struct {
	members, old int              // numbers of sites
	octets       int64            // so far
	filled       map[tree.Set]int // octets in the last relay.Envelopes for some readers
}

func newScale(members, old, receivers int) *scale {
	keys := (members+old)*keyOverhead + 6*packetOverhead
	return &scale{members: members, old: old, filled: make(map[tree.Set]int),
		octets: int64(fileOverhead + keys + receivers*packetOverhead)}
}

func (s *scale) add(x *cargo) {
	copies := 0
	for _, has := range []bool{x.direct, x.isPlain(), x.isSealed(), x.isSealed() && x.isHelp() && s.old > 0} {
		if has {
			copies++
		}
	}
	octets := copies * (x.Octets + bundleOverhead)
	if x.isSealed() {
		octets += sealedOverhead
		if filled, begun := s.filled[x.Readers.Sites]; !begun || filled > perEnvelopes {
			octets += x.Readers.Sites.Len()*keyOverhead + 2*bundleOverhead
			s.filled[x.Readers.Sites] = 0
		}
		s.filled[x.Readers.Sites] += x.Octets
	}
	s.octets += withPackets(int64(octets))
}

// withPackets adds the overhead of the packets that some octets fill. Two packets in a row have at least perPacket.
func withPackets(octets int64) int64 { return octets + 2*packetOverhead*octets/perPacket + 1 }

// Portion returns an emit that passes on bundles until one reader's part of a file is full, and drops all later ones.
// room is for the whole file, which has the same bundles for each of its readers.
func Portion(room int64, readers int, emit func(bundle []byte) error) func([]byte) error {
	room = (room-fileOverhead)/int64(readers) - packetOverhead
	return func(bundle []byte) error {
		if room -= withPackets(int64(len(bundle) + bundleOverhead)); room < 0 {
			return nil
		}
		return emit(bundle)
	}
}

// split returns the most urgent letters that fit into some room, and the rest. The scale then has all of them.
func (s *scale) split(all []cargo, room int64) (loaded, left []cargo, used int64) {
	used = s.octets
	n := 0
	for i := range all {
		if s.add(&all[i]); s.octets <= room {
			n, used = i+1, s.octets
		}
	}
	return all[:n], all[n:], used
}
