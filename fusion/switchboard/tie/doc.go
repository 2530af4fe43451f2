// Package tie provides tie lines (专线): telephone calls between two sites of the tree, over the sites' own links.
//
// Each site's switchboard sees an ordinary switchboard.Line, and records the call. The two ends repeat their state
// until the other has it, so a call goes on when its datagrams take another bearer or another route.
//
// Invariants:
//
//   - Only the two sites can read a call, and nobody else can speak in their names.
//   - A call counts as answered only when somebody at the other site is on the line.
//   - A call for which no live way exists ends within seconds, with the cause switchboard.NoWay.
//
// Package intersite carries the datagrams. Only cmd imports this package. See ../DESIGN.md.
package tie
