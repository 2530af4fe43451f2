// Package op defines what crosses between sites: an op, a void (numbers that will never come) and an
// acknowledgement of numbers. Each travels as a letter: canonical CBOR (RFC 8949 §4.2.1) with the signature
// of its author.
//
// An op carries one number for each destination. The numbers of one origin, incarnation and destination have
// no gaps. They are signed, so nobody on the way can give one to another op. A destination acknowledges the
// numbers that are in its record, as ops or as voids. Once all are acknowledged, the origin owes it nothing.
//
// Open reads whatever Seal writes. No input makes it panic or exceed the package's limits. A letter that was
// only read, and not opened, may be forged.
//
// The package does no I/O. Package state/apply applies ops, and package relay carries them.
package op
