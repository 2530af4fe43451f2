// Package summary describes a map that was read from a file. It stands apart from package drawing, so that a client
// which shows it links no reader.
package summary
