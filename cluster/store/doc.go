// Package store keeps the state in badger, in small transactions (get, set, delete, scan). The last applied
// index is written in the same transaction as the change itself.
//
// Invariants: a transaction, or the load of a whole state, takes effect completely or not at all, even after
// kill -9 or a power cut. Values are stored in the LSM tree, never in the value log, whose fsync errors
// badger only logs. Writes are refused before the disk is so full that badger would crash with SIGBUS
// (Guard). No read, saved state or compaction relies on a block that hasn't been verified (verifier).
//
// Only this package imports badger. It doesn't import Raft, because field terminals use it, too.
// cluster/DESIGN.md has the reasons for its design.
package store
