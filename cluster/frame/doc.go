// Package frame reads and writes what nodes send each other: a length of four octets, big-endian, and then a
// value in CBOR. An error travels as a Refusal.
//
// Imported by cluster/forward, cluster/member and cluster/filesync.
package frame
