// Command summary makes the output of "go test -json" readable, and says which tests a run left out. The Makefile
// uses it:
//
//	summary run LOG COMMAND...   runs the command and keeps its output in LOG; prints packages and failures
//	summary left-out LOG...      counts the tests that passed, and the skipped ones by what they need
package main
