// Package rtmp receives the pictures of drones' apps and encoders that send by RTMP or RTMPS. A sender's address
// ends with a key, which says which source it is. The source is in the switch while its stream arrives.
//
// Invariants:
//   - Without a valid key a connection lasts seconds, and may send only a few kilobytes. It keeps nobody out.
//   - A revoked key's stream ends within keyCheck.
//   - A refused sender is told why, and every stream's end is logged with its reason. Keys never appear in
//     logs or states.
//
// Only cmd imports it. The protocol is implemented by gortmplib, except the joining of chunks.
package rtmp
