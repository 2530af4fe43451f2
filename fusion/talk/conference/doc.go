// Package conference applies the rules of conferences (会商) at a node, and records who participates.
//
// During a conference its group is full-duplex; package talk provides that. The conference itself is an
// object in the record (state.Conference): the chair, who was called, muted or removed, raised hands,
// decisions. So every node of the site has the same rules, and they survive the loss of a node. A Keeper
// follows the record and answers questions at once from memory (talk.House).
//
// Invariants:
//
//   - The rules come only from the record, and hold at a node as soon as it has them.
//   - People who join within 200 ms share a command, which takes up to a hundred of them. So a large
//     conference doesn't flood the record.
//   - A short loss of the network doesn't count as leaving. Somebody without a seat for Config.Grace has
//     left, and the next in line becomes the chair.
//   - If a node is lost, the leading node records that its people have left. It also ends a conference in
//     which nobody has been for half an hour.
package conference
