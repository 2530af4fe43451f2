// Package leaks runs a server in a test, and fails the test if anything that the server started is still
// there after its Run has returned. The tests of every package with a Run method use it.
package leaks
