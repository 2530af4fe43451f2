// Package post serves neighbours of release 0.4 and field terminals. It splits frames into packets for devices that
// store and forward, such as a Beidou card. Such a device may send a short message once a minute. Most messages arrive,
// after seconds or minutes and in any order. Package link serves devices that keep the order.
//
// Machine is one end. It gets frames of package compact, received packets and the time, and returns packets
// to send and complete frames. A frame that fits into a packet is sent as it is. Several small ones share a
// packet. A larger one is split, and the receiver asks once for missing pieces.
//
// Property tests over paths that lose, repeat and reorder check these invariants:
//
//   - Each packet carries the most urgent frame. Interrupted frames go on later with their next piece.
//   - A frame arrives complete and unchanged, or not at all.
//   - An end with nothing to say is silent. Arrival is acknowledged by the ops in the frames, not here.
//   - No input makes it panic or exceed its limits.
//
// The package does no I/O. Package relay runs it.
package post
