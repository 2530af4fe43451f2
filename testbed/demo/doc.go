// Package demo is the demonstration: an invented county in a typhoon, and a page that cuts it. README.md describes it.
//
// Invariants:
//   - Everything listens on loopback. The page and the log-ins are behind a key that is made at the start.
//   - When Run returns, no process and no file is left.
//
// Only cmd/guantong-demo imports it.
package demo
