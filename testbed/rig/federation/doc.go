// Package federation runs several sites with real guantong processes, and links between them that can be cut,
// restored and slowed down. It also has consoles (Desk) and people who talk at them (Speaker). Messages and
// files are written and counted with testbed/check/delivery.
//
// The sites are enrolled as operators do it: each gets the other one's card. Every link is a link.Link. That
// carries UDP, so it works for the bearers internet and vsat.
//
// Invariants:
//   - Close ends every process. Each also ends with the caller.
//
// Only tests and testbed import it.
package federation
