package bundle

import (
	"github.com/guantong-net/guantong/fusion"
)

// The blocks in this file change on the way. Each is decoded only when it is needed, because it may be
// encrypted for another node.

// read decodes the block of a type. Found is false if there is none.
func (b *Bundle) read(t BlockType, parse func(r *reader)) (found bool, err error) {
	c := b.First(t)
	if c == nil {
		return false, nil
	}
	r := reader{buf: c.Data}
	parse(&r)
	if err := r.done(); err != nil {
		return true, refuse(ErrMalformed, "block of type %d: %v", t, err)
	}
	return true, nil
}

// set replaces the data of the block of a type. If there is none, it adds one with these flags.
func (b *Bundle) set(t BlockType, flags BlockFlags, data []byte) {
	if c := b.First(t); c != nil {
		c.Data = data
		return
	}
	b.Add(Block{Type: t, Flags: flags, Data: data})
}

// SetPreviousNode says that node forwards the bundle.
func (b *Bundle) SetPreviousNode(node EID) { b.set(PreviousNodeBlock, 0, appendEID(nil, node, false)) }

// maxHops is the highest hop limit (RFC 9171 §4.4.3).
const maxHops = 255

// Hops returns how many hops the bundle may take, and how many it has taken (RFC 9171 §4.4.3).
func (b *Bundle) Hops() (limit, count uint64, found bool, err error) {
	found, err = b.read(HopCountBlock, func(r *reader) {
		l := r.array()
		limit, count = r.next(&l).uint(), r.next(&l).uint()
		r.end(&l)
		if r.err == nil && (limit == 0 || limit > maxHops) {
			r.fail(ErrMalformed, "hop limit %d", limit)
		}
	})
	return limit, count, found, err
}

// SetHops sets the hop limit, 1 to 255, and the number of hops taken. Every fragment carries them.
func (b *Bundle) SetHops(limit uint8, count uint64) {
	b.set(HopCountBlock, Replicate, appendUint(appendUint(appendArray(nil, 2), uint64(max(limit, 1))), count))
}

// Precedence returns the precedence that the bundle claims, or routine if it has none or an invalid one.
func (b *Bundle) Precedence() fusion.Precedence {
	p := uint64(fusion.Routine)
	found, err := b.read(PrecedenceBlock, func(r *reader) { p = r.uint() })
	if !found || err != nil || p > uint64(fusion.Routine) {
		return fusion.Routine
	}
	return fusion.Precedence(p)
}

// SetPrecedence sets the bundle's precedence. Routine needs no block. Every fragment carries it.
func (b *Bundle) SetPrecedence(p fusion.Precedence) {
	if c := b.First(PrecedenceBlock); c != nil && p >= fusion.Routine {
		b.Remove(c.Number)
		return
	}
	if p < fusion.Routine {
		b.set(PrecedenceBlock, Replicate, appendUint(nil, uint64(p)))
	}
}

// SetQoS adds or replaces ION's class of service (formerly ECOS: flags, class, ordinal, label) for a
// precedence. Routine is bulk, priority is standard, and the rest is expedited, with gaps between the
// ordinals. Flash and above goes by all routes.
func (b *Bundle) SetQoS(p fusion.Precedence) {
	const (
		allRoutes = 1 // a flag
		standard  = 1 // the classes; bulk is 0
		expedited = 2
	)
	q := [4]uint64{}
	switch p {
	case fusion.FlashOverride:
		q = [4]uint64{allRoutes, expedited, 240}
	case fusion.Flash:
		q = [4]uint64{allRoutes, expedited, 160}
	case fusion.Immediate:
		q = [4]uint64{0, expedited}
	case fusion.Priority:
		q = [4]uint64{0, standard}
	}
	data := appendArray(nil, len(q))
	for _, n := range q {
		data = appendUint(data, n)
	}
	b.set(QoSBlock, Replicate, data)
}
