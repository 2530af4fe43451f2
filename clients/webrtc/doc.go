// Package webrtc serves the media of browsers, from the SDP offer to the encrypted packet.
//
// One UDP socket serves all sessions (RFC 7983 tells STUN, DTLS and SRTP apart by the first octet). A session is
// negotiated once: the page's microphone and a few receive slots (Config.Slots). Whatever the page hears later, in
// whatever group, is sent on one of these slots, so nothing is ever negotiated again. Sessions are ICE-lite, DTLS server
// and SRTP, without a PeerConnection of pion/webrtc; DESIGN.md says why. Package participant takes its sessions into
// conversations.
//
// Pictures have their own sessions (OpenVideo), which package pictures connects with sources. Speech never waits for
// them.
//
// What always holds:
//   - Deliver and the path of a talker's packet allocate nothing, and wait for nothing but the socket.
//   - A silent session has no goroutine of its own, and the number of handshakes at once is limited.
//   - DTLS and SRTP are accepted only from an address that passed an authenticated STUN check, and media is sent only
//     with fresh consent (RFC 7675).
//   - A slot never sends two packets with the same sequence number (the nonce of AES-GCM is made of it).
//   - Nothing that arrives can cause a panic or make memory grow without bound; unusable packets are counted in Stats.
//
// Only this package and clients/sdk/media use pion/webrtc, ice, dtls, srtp and stun. clients/participant,
// clients/pictures, clients/api and cmd import this package.
package webrtc
