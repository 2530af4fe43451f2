// Package order reaches a list of people, and records who has answered.
//
// A Giver gives an order that everybody must hear and confirm, such as 撤离 (evacuate). An order has three parts: a
// signal in all its groups and those patched to them, a message that must be signed for, and the list. See DESIGN.md.
//
// A RollCaller telephones each unit of its list instead (点名).
//
// Both keep their lists in the site's record (state.RollCall, through a Store), so every console shows them. The
// server runs one of each on every node, and clients/api calls them.
package order
