// Package mux owns the port through which the nodes of a site reach one another (7400): a TCP listener with
// TLS 1.3, split by ALPN (RFC 7301) into a net.Listener for each protocol. Imported by cluster, cluster/live
// and cmd.
//
// The UDP port with the same number carries paths: QUIC connections between two nodes under the same rules,
// for traffic that must not wait behind a lost packet. Closing a Mux closes its paths. Nodes of other sites,
// called guests, use the UDP port, too, with a protocol and a TLS configuration of their own, which decides
// whom to accept. They can't reach the paths and listeners of the site's nodes.
//
// Invariants: a connection needs a node's certificate of this site's CA and incarnation, and the node must
// not be removed, except to greet. Only the protocols for joining and enrolling work without one; package member
// checks their tokens. Connections that are not TLS, too slow, too many from one source, or of an unknown protocol are
// closed and counted, and cost at most one limited handshake. Sessions are never resumed, so every connection
// is checked.
package mux
