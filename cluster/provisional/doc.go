// Package provisional keeps the record of a node without a quorum: a snapshot of its last state, and in memory the
// commands that it has applied since. Package cluster stores those commands in the outbox, and builds the record
// anew from there after a restart.
package provisional
