// Package disk simulates storage that hangs, fails or is full.
//
// Only tests and the drills import it.
package disk
