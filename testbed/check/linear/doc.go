// Package linear checks whether the answers that a site gave to its clients could have come from a single
// machine that does one thing after another (linearizability). Histories are recorded through the public API,
// and porcupine checks them.
//
// There is a small model for each check. Log: accepted messages get growing numbers. Register: a definition
// is changed only by a client that saw its last revision. Ratchet: a receipt only moves forward. Lock: one
// client talks at a time. An operation without a known result may have taken effect at any time after the
// request, or never.
//
// Invariants: all times are of one monotonic clock; a request that was repeated under the same ID is one
// operation, from the first attempt to the answer.
//
// Only this package uses porcupine. Only tests and the drills import it.
package linear
