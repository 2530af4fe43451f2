// Package quota limits what one user, address or device may take of a node: how often (Rate), how much at once
// (Tally), and how many wrong passwords (Lockouts). Each node counts for itself, in memory. The API, the rules of
// dispatch and the gateways use it.
package quota
