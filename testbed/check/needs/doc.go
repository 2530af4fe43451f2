// Package needs marks the tests that need more than Go: another program, a browser, root, or much time.
//
// The command decides what a mark does:
//   - "make test" (go test -short) skips every marked test, so it runs the same tests on every machine.
//   - "go test" skips a test if the machine lacks what it needs, and names that.
//   - "make test-all" (GUANTONG_TEST_ALL=1) fails such a test, so it can't pass by leaving tests out. Only a user
//     who isn't root may still lack a right.
//
// Put the mark into the helper that starts the program, so that new tests inherit it. A mark may end the
// test, so call it from the test's own goroutine.
//
// Only tests and their helpers may import it.
package needs
