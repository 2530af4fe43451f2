// Package relay runs a node's relay, which brings everything that other sites must get to them. It gives
// package queue the links, the time and the record, and carries out what that decides.
//
// One lock protects the queues. Each link has a goroutine that receives and one that sends. The sender asks
// for a frame only when the link has room, so the choice is made at the last moment. Other goroutines propose
// commands to the record, one at a time for each neighbour. While those wait for a quorum, links stop
// reading.
//
// One more goroutine fetches the contents (attachments and recordings) that this site lacks. It alone opens
// and writes their files, so a slow disk delays only the links.
//
// Everything here can stop at any moment: the record has all that matters. See DESIGN.md, which begins by
// following one message. Package cmd imports this package.
package relay
