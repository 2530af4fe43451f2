// Package forms turns what an administrator has filled in on a page into entries of the configuration. From there on
// such a device is checked and opened like one of the file.
//
// Invariants:
//
//   - Only the keys that a form lists are ever set, whatever the record holds.
//   - No value names a program or a file, except a serial port or a sound card of the node.
//   - A secret is written to no disk but the record's, and goes to no address for which it wasn't typed.
//
// Package server uses it.
package forms
