// Package chaos causes random faults in a site while clients send messages, edit groups, sign and talk. Then
// it checks all the answers that they got. A single machine that does one thing after another must have been
// able to give them (package linear). Everything acknowledged must be on every node exactly once. Two clients
// must never have had the floor of one group.
//
// The faults, their order, places and lengths come from a seed, so that a run can be repeated. What happens
// between them depends on the machine.
//
// Invariants:
//   - There is only one fault at a time, so a majority of the site can always go on, and must. After each
//     fault all nodes must agree again.
//   - Clients repeat a request under the same ID until it is answered, each time at another node, like the
//     Go client and the console.
//   - Grants of a node that is or was just cut off or stopped are counted separately, because an isolated
//     node manages the floor on its own.
//
// Only tests and the drills import it.
package chaos
