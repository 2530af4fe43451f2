// Package thin simulates a slow path between two ends in virtual time, with a rate, a delay, bursts of loss,
// changed octets, outages and half duplex. All randomness comes from a seed. The path asks an end for a frame
// whenever the end's transmitter is free, as a modem does. Messages returns texts that are typical for such a
// path.
//
// Imported by tests and the drills.
package thin
