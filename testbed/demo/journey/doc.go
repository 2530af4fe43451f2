// Package journey joins what servers say about a message into its journey from one place to another.
//
// The sender's server says which bearer it has chosen. The receiver's server says by which bearer the message came,
// and that it is in its record. Only the last counts as an arrival. These facts may come in any order.
//
// Only the demonstration and its drill import it.
package journey
