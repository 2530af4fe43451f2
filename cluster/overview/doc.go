// Package overview lets every node answer for the whole site: how its nodes are, how other sites are reached and
// how messages travel there, how the gateways are, and where telephones are registered.
//
// The nodes tell each other what they know, by package gossip. Nothing here waits for another node longer than a
// person would, and nothing is recorded, except where clients reach a node.
//
// The answers are bodies of the client API (clients/wire). Imported by cmd.
package overview
