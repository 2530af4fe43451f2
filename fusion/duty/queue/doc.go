// Package queue is the duty room's one list of what needs a human: the open matters, with orders, warnings and dark
// sites. It is read from the record, so every node has the same.
//
// A Watch takes what no dispatcher comes for to the ladder of package escalation. DESIGN.md gives the reasons.
//
// clients/api serves the queue, clients/situation shows it on large screens, and cmd/server runs the Watch.
package queue
