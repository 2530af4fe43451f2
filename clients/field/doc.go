// Package field is a field terminal (野外终端). It lets a unit send and receive messages and report its location
// with nothing but its own disk. It exchanges all that with its home site over any bearer (链路) that is up.
//
// Record is the terminal's record: the state machine of a site (state/apply) on a store of its own, without
// Raft. Terminal connects it to package relay and to its bearers. Talk is live speech. API is the
// local HTTP interface for other programs on the machine.
//
// Invariants:
//
//   - What was answered with "accepted here" is on this disk, and goes to the home site once, whatever fails.
//   - Only programs of this machine's user can use the API.
//
// This package doesn't import cluster: cmd/terminal provides the Store. Imported by cmd. See DESIGN.md.
package field
