// Package outpost runs a whole small site in memory: its state, its relay and its keys. Bearers are connected
// to it as in the server. It works in real time and in a bubble of testing/synctest.
//
// Imported by tests and the drills.
package outpost
