// Package capout gives warnings to other systems as CAP 1.2. A Poster posts each message, and a Feed lists
// the current ones in Atom for a system that polls.
//
// A message that arrived as signed CAP 1.2 leaves unchanged, so that its signature stays valid. Imported by
// cmd.
package capout
