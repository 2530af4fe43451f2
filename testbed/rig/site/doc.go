// Package site runs several real guantong processes as the nodes of one site, and causes faults in them. A
// node can be killed or stopped, it can be cut off from others, its disk can hang or be full, and its clock
// can be wrong (package skew).
//
// With Config.Apart every node has a network namespace of its own, with the address 10.77.N.2. Its only way
// to the others leads through the caller's namespace, 10.77.N.1. There a link can be cut silently, without
// resets, like a cable or a radio path. The caller must be in network and mount namespaces of its own
// (Unshare). Then nothing is visible outside, and everything disappears with the caller, even after kill -9.
// Without Config.Apart all nodes are on loopback, on ports of their own, and links can't be cut.
//
// With Config.IPv6 the addresses are fd77:0:0:N::2 and ::1. With Config.Tunnel the path between two nodes has
// an MTU of 1280, as in a tunnel whose ICMP messages are blocked. Config.Beside puts two sites into one
// network.
//
// With Config.Disk every node's data is on an ext4 of its own on a loop device, which can hang (FIFREEZE) and
// fill up. That needs root.
//
// Invariants:
//   - Every process is ended by its ID, and dies with the caller.
//   - Nothing listens beyond loopback and the namespaces that this package creates.
//   - A frozen disk is thawed before its process is killed, because a process that waits for the disk can't
//     be killed.
//
// Only tests and the drills may import it.
package site
