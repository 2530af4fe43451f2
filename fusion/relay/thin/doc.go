// Package thin turns the queue's letters into the packets of thin links, and back. It does no I/O: package relay runs it
// on devices, and package virtual in virtual time.
//
// A Pair codes, encrypts and authenticates what two neighbours say to each other. A Stream fills the packets of a Beidou
// card or a radio net, for all its neighbours. An End is one link: it receives, and also sends where no Stream does,
// on a path that keeps the order or to a neighbour of release 0.4. See ../THIN.md.
package thin
