// Package power watches the power supply of a node. It asks upsd of Network UPS Tools (RFC 9271) whether a
// UPS is on battery, how full the battery is and how long it will last.
//
// Invariants:
//
//   - if upsd hangs, floods, sends nonsense or disappears, a query still takes limited time and memory;
//   - impossible numbers count as unknown, and so does the state when nothing was heard for Config.Stale.
//
// Ladder decides what a node on battery has to give up, and when. Shedder carries that out (减载): it ends speech,
// and stops the server in order when another node leads. Await tells when the server can start again.
//
// github.com/robbiet480/go.nut isn't used, because it has no limits for a connection or an answer, and panics
// on a line without quotes.
//
// Imported by cmd.
package power
