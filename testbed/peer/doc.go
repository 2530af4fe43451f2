// Package peer runs real programs for drills and tests: guantong servers, consoles in Chromium and Firefox,
// the telephone baresip and others. It also emulates devices that drills can't have, such as Beidou terminals.
//
// Invariants:
//   - Each process leads its own process group, ends with this one (PR_SET_PDEATHSIG), and is killed by its
//     ID, never by name.
//   - Everything listens on loopback only, unless a server is given another address.
//   - A passive tap records what a page plays, without the page's knowledge: see console.js. Its times are
//     those of the machine's monotonic clock, so that pages on one machine can be compared.
//   - A server's CPU time and memory are those of its own process, read from /proc.
//
// Only tests and the drills may import it.
package peer
