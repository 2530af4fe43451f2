// Package needs marks the tests that need more than Go: another program, a browser, root, or much time.
//
// A marked test is skipped by "go test -short", which "make check" runs. It is skipped even if the machine
// has what it needs, so "make check" runs the same tests everywhere. "make test" runs the marked tests too.
//
// Put the mark into the helper that starts the program, so that new tests inherit it. A mark may end the
// test, so call it from the test's own goroutine.
//
// Only tests and their helpers may import it.
package needs
