// Package compact encodes ops, acknowledgements, voids and bundles for thin bearers as frames of a few
// octets, which release 0.4 and field terminals read. Other sites get the records of package record.
//
// Fixed rules, similar to SCHC (RFC 8724), leave out what both ends know or can compute. A tag of 8
// or 4 octets proves that the other site of the pair made the frame. Frames aren't encrypted: anybody who
// hears one can read it.
//
// Open returns exactly the op that was sealed, octet for octet in its canonical form. It refuses a frame that
// was altered, opened before, or made for another pair, direction or incarnation. No input makes it panic or
// exceed its limits.
//
// Below this package, link splits frames into fragments for slow byte paths, and post into packets for Beidou
// cards, which may send only now and then. Package text codes texts, and report codes forms.
//
// The package does no I/O. The relay uses it through thin.Pair. See DESIGN.md.
package compact
