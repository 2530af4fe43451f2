// Package rtsp speaks RTSP (RFC 2326) in both directions. New makes a camera that we call while somebody
// watches it. Server lets clients publish pictures and play ours.
//
// Invariants:
//   - Publishing and playing take the password of one of our telephones (digest, RFC 2617). Guessing is
//     slowed down.
//   - A connection without a log-in is closed after 10 s, and keeps nobody out (camera.Lobby). A session ends
//     within 10 s if its account is deleted or loses the right.
//   - Memory is bounded whatever a camera or player does, and others aren't affected.
//
// Only cmd imports it. The protocol itself is gortsplib's.
package rtsp
