// Package adapter runs a transport that is a program of its own, in any language. The server starts the program, or
// that connects from another machine. It speaks package protocol, in any of three roles: packets to other sites,
// handsets, and a radio system's speech. Custody, keys, floor and inbox stay in the server.
//
// An Adapter supervises the program. Each run or connection of it is a session, and the roles join the sessions to the
// server.
//
// Invariants:
//
//   - An input is acknowledged only once it is stored, and its repetition is stored once.
//   - The goroutine that reads the program never waits for the record or for the program, so no flood keeps it
//     from an SOS.
//   - A program that dies, hangs, floods or writes nonsense is a fault of its gateway for ten minutes.
//   - A program speaks only for the peers and units that the configuration or the address book gives it.
//   - One node has a remote adapter at a time, and the next one knows which texts have left.
//
// The server and the field terminal use this package.
package adapter
