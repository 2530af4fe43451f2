// Package rival runs other programs that replicate data on several nodes, so that Guantong can be compared
// with them in the same run on the same machine. They are etcd-server (Raft, one log for everything) and
// nats-server with JetStream (Raft, one log for each stream), in the releases that the folder programs pins.
// NATSTree is nats-server as a tree of leaf nodes, for the comparison with a tree of sites. Mumble is mumble-server
// with clients of its own protocol, for the comparison of forwarded speech.
//
// Invariants:
//   - Every acknowledged write was synced on a majority, as in Guantong. etcd always does so. nats-server
//     does so from 2.10 on with sync_interval: always. An older one says so in its Version.
//   - Clients and, if possible, servers use TLS 1.3. All clients share one connection to each node, and
//     their requests don't wait for each other.
//   - The client protocols are implemented here from their public documents, as far as necessary: NATS
//     (PUB, SUB, MSG, JetStream's API subjects), and gRPC over HTTP/2 with two of etcd's messages.
//   - Everything is on loopback, and every process dies with the caller.
//
// Only tests and the drills import it.
package rival
