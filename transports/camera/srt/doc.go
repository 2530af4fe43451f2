// Package srt receives the pictures of drones and encoders that send with SRT (draft-sharabayko-srt). Door
// receives the streams that call us, and New makes a gateway for a sender that we call. Each stream is an
// MPEG transport stream, whose pictures go to a source of the switch.
//
// Invariants:
//   - Only configured streams are accepted. They need their stream ID and a passphrase, or, if the sender has
//     none, a listed address.
//   - Memory is bounded, even if a stream has no tables, no pictures or pictures without an end.
//
// Only cmd imports it. The protocol is implemented by gosrt, the transport stream by astits.
package srt
