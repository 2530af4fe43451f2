// Package clock provides a hybrid logical clock (HLC). Its stamps put the messages of several sites into a
// common order for display. Correctness must never depend on that order.
//
// A stamp has 48 bits of milliseconds since 1970-01-01 UTC and a counter of 16 bits. A clock never returns
// the same stamp twice and never goes back, whatever the wall clock does. A foreign stamp that is more than
// MaxAhead ahead of the wall clock is refused.
//
// Jumps keep the steps of a wall clock out of ages and deadlines.
//
// The caller passes the wall clock's time in, stores the latest stamp, and prevents concurrent calls.
package clock
