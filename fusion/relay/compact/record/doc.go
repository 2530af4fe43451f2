// Package record codes what crosses a thin link, bit by bit: ops, acknowledgements and notes. Several records are
// coded together, so that a time, a name or an ID that they share is sent once.
//
// It leaves out what both ends know (Context) or can compute. No record depends on an earlier packet or on the
// receiver's clock, so a loss or a restart spoils nothing else. Encode decodes its own result on trial, so a rule that
// forgets a field can't lose it.
//
// No input makes Decode panic or exceed its limits. Package thin encrypts and authenticates the result. See
// ../DESIGN.md.
package record
