// Package dangerzone raises an alert when somebody enters a danger zone (危险区), or is still in one after an
// order to evacuate. It also sends the person a message. cmd/server runs it.
//
// The leader compares the last locations of its site's own people with the zones of all sites, and those of
// one branch below it with the zones of another. The record keeps who has been reported, so that a restart or
// a new leader repeats nothing.
package dangerzone
