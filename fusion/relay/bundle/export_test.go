package bundle

// Size returns how many octets Append writes.
func (b *Bundle) Size() int {
	raw, _ := b.Append(nil)
	return len(raw)
}

// Octets returns how many octets are kept.
func (a *Reassembler) Octets() int { return a.octets }

// Bundles returns how many incomplete bundles are kept.
func (a *Reassembler) Bundles() int { return len(a.incomplete) }

// SetAge sets the bundle's age in milliseconds, as nodes without a clock do.
func (b *Bundle) SetAge(ms uint64) { b.set(AgeBlock, Replicate, appendUint(nil, ms)) }

// IPNAt is IPN for node numbers of an allocator other than the default one (RFC 9758 §3.2).
func IPNAt(allocator, node uint32, service uint64) EID {
	return EID{scheme: schemeIPN, node: uint64(allocator)<<32 | uint64(node), service: service}
}

// Covered reports whether an operation of that source on that target has passed.
func Covered(all []Outcome, service BlockType, target uint64, source EID) bool {
	for _, o := range all {
		if o.Result == Passed && o.Service == service && o.Target == target && o.Source == source {
			return true
		}
	}
	return false
}
