// Package bubble runs tests in the virtual time of testing/synctest. All tests use it in place of
// synctest.Test.
//
// It runs them on one processor. With more, the race detector has been seen to crash when two of them fire timers of
// one bubble at once.
package bubble
