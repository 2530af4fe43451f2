// Package bubble runs tests in the virtual time of testing/synctest. All tests use it in place of
// synctest.Test.
//
// It runs them on one processor. In Go 1.26 the timers of a bubble share one context of the race detector,
// which can crash when two processors fire such timers at once.
package bubble
