// Package owners tells who has a radio or a handset. The address book says so, and a gateway's configuration may too.
//
// Invariants:
//
//   - A look-up never waits for the record, so live speech and a call for help may ask.
//   - A radio has one owner in a system. The configuration goes before the address book.
//   - A radio's number is only a claim. It gives a name, and no rights.
//
// The gateways under transports and cmd use this package.
package owners
