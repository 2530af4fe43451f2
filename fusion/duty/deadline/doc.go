// Package deadline keeps the deadlines of incident reports right when the wall clock jumps. The node that leads
// compares its wall clock with the time that has really passed, and tells the record of a difference. A
// countdown then goes on with the time that was left.
//
// Imported by cmd.
package deadline
