package bundle

// maxParts limits the fragments that one bundle is cut into or reassembled from.
const maxParts = 1 << 16

// Fragments cuts the bundle into fragments of at most size octets each, which share its memory. A bundle that
// fits is returned itself.
func (b *Bundle) Fragments(size int) ([]*Bundle, error) {
	raw, err := b.Append(nil)
	if err != nil || len(raw) <= size {
		return []*Bundle{b}, err
	}
	if b.Primary.Is(MustNotFragment) || b.Primary.Source.IsNone() {
		return nil, refuse(ErrFragment, "bundle must not be cut")
	}
	var all []*Bundle
	for rest, offset := b.Payload(), 0; len(rest) > 0 || len(all) == 0; {
		f := b.fragmentAt(uint64(offset))
		empty, err := f.Append(nil)
		if err != nil {
			return nil, err
		}
		room := min(size-len(empty), len(rest))
		for room > 0 && len(empty)+headGrowth(room)+room > size { // a longer payload needs a longer CBOR head
			room--
		}
		if room < 1 || len(all) == maxParts {
			return nil, refuse(ErrTooSmall, "fragments of %d octets", size)
		}
		f.Blocks[len(f.Blocks)-1].Data = rest[:room:room]
		all = append(all, f)
		rest, offset = rest[room:], offset+room
	}
	return all, nil
}

// headGrowth returns how many octets longer a payload's CBOR head is than that of an empty payload.
func headGrowth(length int) int { return len(appendHead(nil, majorBytes, uint64(length))) - 1 }

// fragmentAt returns a fragment of b without its payload.
func (b *Bundle) fragmentAt(offset uint64) *Bundle {
	f := &Bundle{Primary: b.Primary, Blocks: make([]Block, 0, len(b.Blocks))}
	p := &f.Primary
	if !p.Is(IsFragment) {
		p.Flags |= IsFragment
		p.Offset, p.Total = 0, uint64(len(b.Payload()))
	}
	p.Offset += offset
	for _, c := range b.Blocks {
		if c.Type == PayloadBlock {
			c.Data = nil
		}
		if c.Type == PayloadBlock || offset == 0 || c.Flags&Replicate != 0 {
			f.Blocks = append(f.Blocks, c)
		}
	}
	return f
}
