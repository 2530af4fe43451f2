// Package presence knows which units are online, by which means (console, telephone, radio) and at which node
// of the site.
//
// A Board keeps this in memory, and package gossip shares it with the other nodes. At the leading node, LastSeen
// writes it to the record, and Positions frees the positions (席位) whose dispatchers have had no console for a while.
package presence
