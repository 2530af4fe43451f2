// Package sipstack receives and sends SIP messages (RFC 3261) for every gateway that speaks SIP: telephones
// and cameras. It adds to the SIP stack what an open network and real devices need:
//
//   - limits on what a sender may send, applied before anything about the sender is stored (Guard, Screen,
//     Connections);
//   - digest authentication, both asked for (Challenge, Nonces, Credentials) and answered (Proof);
//   - the address that answers go to (Receive, Back), and connections that stay bound to their sender (Keep);
//   - reading addresses, bodies and lengths as devices write them (User, Body);
//   - building our own requests (Request) and opening connections for them (Opened).
//
// A source is known once it has logged in or is a configured peer. Any other source is a stranger.
//
// Invariants:
//   - A peer that connects to us can't make us connect to somebody else. The stack forgets a connection when
//     it ends, and would then send the answer to a request that it has just read to whatever address the Via
//     header names.
//   - A stranger costs no memory. It is answered from its request alone until it shows a nonce that was sent
//     to its address.
package sipstack
