// Package remote connects the video switches of neighbours: the nodes of a site, and other sites.
//
//	x := remote.New(remote.Config{Switch: sw, …})
//	x.Up(remote.Neighbour{Site: 3}, way)     // the link is up
//	x.Hear(remote.Neighbour{Site: 3}, datagram)
//	x.Down(remote.Neighbour{Site: 3}, way)
//
// Each side tells the other which sources it may watch, and they appear in the other's switch like its own.
// If somebody watches one there, a single stream of it is sent, however many watch. At the sending switch the
// neighbour is a viewer (video.Sink), at the receiving one it is an origin (video.Borrowed).
//
// Invariants:
//   - Nothing here waits for a neighbour, and memory is bounded whatever it sends.
//   - Streams stay within the Room of the Way, and a key frame is sent as evenly as everything else.
//   - Another site learns only of sources in groups that it shares or forwards, and can offer sources only in those
//     groups.
//   - Packets are passed on in order. Missing ones stay a gap.
//   - If a link fails, views don't end. Viewers are told, and pictures continue when a link is back.
//
// The package knows no links itself: cluster/live reaches nodes, and fusion/talk/intersite reaches sites. Only cmd
// imports it. DESIGN.md explains the protocol.
package remote
