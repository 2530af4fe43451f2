// Package reference has only tests. They write the manual's pages of commands, roles, metrics and problems from
// the code, and the list of refusals' reasons for which the console needs texts. They fail when one is stale:
//
//	go test ./testbed/check/reference -update
//
// Metrics and problems are read from the parsed sources, since a running server shows only those of the parts and
// faults that it has. A test of cmd/server compares the metrics' page with a server's.
package reference
