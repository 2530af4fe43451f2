// Package telephone is the telephone gateway: a SIP registrar and user agent (RFC 3261) with the RTP legs of
// its calls, and the trunks to other SIP servers. The switchboard (fusion/switchboard) decides where calls go. Only
// cmd and tests import this package.
//
// Invariants:
//   - A source that hasn't shown that it receives our answers costs no memory. It is answered from its
//     datagram alone, with a challenge whose nonce is bound to its address. Its messages count against its
//     own limit and the one of all strangers, never against that of a registered telephone.
//   - Only the digest (RFC 7616) identifies an extension. A caller ID is a claim and gives no rights.
//   - The keys * and # go to the seat and are never heard in a conversation.
//   - A leg that only listens costs no timer, no ticker and no allocation per packet.
//   - Media is accepted only from where the signalling says, or from the source that it was latched to.
//     Nobody can take over a call.
//   - Video follows the rules of the sound, and never fails a call: the call then has sound alone.
//   - SRTP keys travel only over TLS. Secrets are never logged.
//   - A call ends when its peer stops answering OPTIONS, not because it is silent.
//
// Registrations are saved, and calls are not. Other nodes of the site learn of registrations (Deps.Told,
// Deps.Elsewhere).
package telephone
