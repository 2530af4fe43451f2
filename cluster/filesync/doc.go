// Package filesync stores the site's files (attachments, recordings), which commands name by their hash. A
// majority of the voters has a file on disk before the command that names it is proposed, and in the end
// every node has it.
//
// Nodes ask one another which files they have, and push and fetch them in ranges, over their own connections
// to the node port (mux.Files). The package imports no Raft and no TLS: connections and the list of voters
// are passed in. Imported by cluster and cmd.
//
// Base maps travel the same way, but package basemap keeps them, and asks for each range.
//
// Invariants:
//   - A file counts only when it is complete, its hash was checked, and it is synced. An interrupted transfer
//     continues.
//   - Spread returns nil only if a majority of the voters have confirmed that they have the file and keep it
//     for two days.
//   - Sending has a limited rate, and background fetching an even lower one: the Raft log and speech come
//     first.
//   - Frames, lists, connections and waits are limited. A node that lies can spoil its own answer, but never a
//     file.
package filesync
