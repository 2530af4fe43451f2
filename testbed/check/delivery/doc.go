// Package delivery writes messages and files at servers, records what they have acknowledged, and counts what
// is lost, changed, or there more than once.
//
// Invariants:
//   - A request without an answer is repeated under the same ID until it is answered, or refused for good.
//     Nobody knows whether the server has applied it, and it must be applied once.
//   - An entry is made after the answer and before the next request. So everything in a Ledger was
//     acknowledged.
//   - A ledger in a file is synced, and belongs on a disk that isn't under test.
//
// Only tests and testbed import it.
package delivery
