// Package warning defines a warning (预警) independently of the format in which it arrives or leaves.
//
// A Warning is one message: it issues, updates or cancels. Each of its Parts says which hazard threatens which
// area, when and how badly, in one or more languages.
//
// An area often can't tell whether it covers something: division codes say nothing about a location, and a
// polygon says nothing about a division. The answer is then Unknown, which never means safe.
//
// The package has no I/O, no clock and no goroutines. The packages fusion/warning/capxml and
// transports/warnings/broadcast read and write the formats.
package warning
