// Package rulebook lists the subjects of the record, and makes the machine that applies their commands.
package rulebook
