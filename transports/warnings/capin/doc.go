// Package capin receives warnings (预警) from other systems, in every format that package warningfile reads. A
// Sender takes them by HTTP, a Directory from files, and a Feed by polling. Each is a gateway, so dispatchers
// see whether it works.
//
// Invariants:
//
//   - A file is acknowledged, moved or remembered only after the record has its warnings.
//   - The record takes each warning once. So any number of nodes may watch one directory or poll one feed,
//     without agreeing on anything.
//   - A warning never ends because its source is silent or away. Only a service's list that was read whole can
//     show that the service has dropped it.
//
// Imported by cmd.
package capin
