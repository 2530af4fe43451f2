package bundle

import "bytes"

// Hold limits what a Reassembler keeps.
type Hold struct {
	Payload uint64 // largest reassembled payload in octets
	Octets  int    // octets of everything kept; a quarter of it for one source
	Bundles int    // incomplete bundles
	Parts   int    // most gaps (missing ranges) in one bundle
	WaitMS  uint64 // longest wait for missing fragments, whatever the lifetime
}

// partCost is the memory that is counted for each block besides its octets. An incomplete bundle counts four
// times as much.
const partCost = 64

// Reassembler joins fragments (RFC 9171 §5.9). It copies what it keeps. It doesn't know which bundles are
// already complete: the caller must refuse their fragments by ID.
type Reassembler struct {
	limits     Hold
	incomplete map[Primary]*assembly
	sources    map[EID]int // octets kept for each source
	octets     int
}

// assembly is the fragments of one bundle.
type assembly struct {
	first    *Bundle // the fragment with offset 0, without the payload; nil: it hasn't come
	payload  []byte
	gaps     []gap // the parts of the payload that haven't come, in order
	cost     int   // what the bundle costs, as counted in Reassembler.octets
	deadline DTNTime
}

type gap struct{ from, to uint64 }

// NewReassembler makes a Reassembler.
func NewReassembler(h Hold) *Reassembler {
	return &Reassembler{limits: h, incomplete: map[Primary]*assembly{}, sources: map[EID]int{}}
}

// key returns the primary block that all fragments of a bundle have in common. It leaves out the CRC, which
// each fragmenting node may choose.
func (b *Bundle) key() Primary {
	k := b.Primary
	k.Flags &^= IsFragment
	k.CRC, k.Offset = NoCRC, 0
	return k
}

// Add takes a fragment, and returns the whole bundle once nothing is missing, otherwise nil. now may come
// from any clock that never goes back; it and maxWait are in milliseconds. A fragment that contradicts an
// earlier one (ErrOverlap) or finds no room (ErrFull) isn't kept.
func (a *Reassembler) Add(f *Bundle, now DTNTime, maxWait uint64) (*Bundle, error) {
	p := &f.Primary
	switch {
	case !p.Is(IsFragment):
		return nil, refuse(ErrFragment, "a whole bundle")
	case p.Total > a.limits.Payload:
		return nil, refuse(ErrTooLarge, "payload of %d octets", p.Total)
	}
	if err := f.check(); err != nil {
		return nil, err
	}
	key, cost := f.key(), 0
	s := a.incomplete[key]
	if s == nil {
		if len(a.incomplete) >= a.limits.Bundles {
			return nil, refuse(ErrFull, "%d bundles", len(a.incomplete))
		}
		s = &assembly{deadline: saturatingAdd(now, min(maxWait, a.limits.WaitMS))}
		cost = 4*partCost + int(p.Total)
	}
	// Only the first fragment has all blocks. It is kept, and becomes the whole bundle in the end.
	first := s.first
	if p.Offset == 0 && first == nil {
		first = f.Clone()
		first.Blocks[len(first.Blocks)-1].Data = nil
		for i := range first.Blocks {
			cost += partCost + len(first.Blocks[i].Data)
		}
	}
	source := p.Source.NodeID()
	if cost > a.limits.Octets-a.octets || cost > a.limits.Octets/4-a.sources[source] {
		return nil, refuse(ErrFull, "%d octets held, %d of them for %s", a.octets, a.sources[source], source)
	}
	if s.payload == nil && p.Total > 0 {
		s.payload, s.gaps = make([]byte, p.Total), []gap{{0, p.Total}}
	}
	if err := s.put(p.Offset, f.Payload(), a.limits.Parts); err != nil {
		return nil, err
	}
	a.incomplete[key], s.first = s, first
	s.cost += cost
	a.octets += cost
	a.sources[source] += cost
	if len(s.gaps) > 0 || first == nil {
		return nil, nil
	}
	a.drop(key)
	first.Primary.Flags &^= IsFragment
	first.Primary.Total = 0
	first.Blocks[len(first.Blocks)-1].Data = s.payload
	return first, nil
}

// saturatingAdd stops at the largest time instead of overflowing: ^t is the room that is left above t.
func saturatingAdd(t DTNTime, ms uint64) DTNTime { return t + DTNTime(min(ms, ^uint64(t))) }

// put fills gaps with a fragment's octets. Where it overlaps earlier fragments, it must equal them.
func (s *assembly) put(offset uint64, data []byte, maxGaps int) error {
	if len(data) == 0 {
		return nil
	}
	end := offset + uint64(len(data))
	var gaps []gap
	for _, g := range s.gaps {
		if from, to := max(g.from, offset), min(g.to, end); from < to {
			copy(s.payload[from:to], data[from-offset:])
		}
		if to := min(g.to, offset); g.from < to {
			gaps = append(gaps, gap{g.from, to})
		}
		if from := max(g.from, end); from < g.to {
			gaps = append(gaps, gap{from, g.to})
		}
	}
	switch {
	case !bytes.Equal(s.payload[offset:end], data):
		return refuse(ErrOverlap, "octets %d to %d", offset, end)
	case len(gaps) > maxGaps:
		return refuse(ErrFull, "%d gaps", len(gaps))
	}
	s.gaps = gaps
	return nil
}

// Forget drops everything kept of a fragment's bundle.
func (a *Reassembler) Forget(f *Bundle) {
	if key := f.key(); a.incomplete[key] != nil {
		a.drop(key)
	}
}

// drop removes an incomplete bundle.
func (a *Reassembler) drop(key Primary) {
	s := a.incomplete[key]
	delete(a.incomplete, key)
	a.octets -= s.cost
	source := key.Source.NodeID()
	a.sources[source] -= s.cost
	if a.sources[source] <= 0 {
		delete(a.sources, source)
	}
}

// Expire drops bundles that have waited too long.
func (a *Reassembler) Expire(now DTNTime) {
	for key, s := range a.incomplete {
		if s.deadline <= now {
			a.drop(key)
		}
	}
}
