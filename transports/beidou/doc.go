// Package beidou uses Beidou short-message terminals (北斗短报文) at a serial port. It implements the sentences of
// BDS-2 (interface 2.1) and BDS-3. A Terminal sends messages in the time slots of its card, the most urgent
// first, and reports messages, positions, beams and the card. Imported by cmd and testbed; see DESIGN.md.
//
// Invariants:
//
//   - No card sends before its period is over, even after a restart, a pulled plug or a clock change. If the
//     last time isn't known, it counts as now (Cards).
//   - A message that the terminal didn't send waits for the next slot. It is dropped only if the card may
//     not send even a smaller one to that recipient, if it has expired, if it has to make room for a more
//     urgent one, or if it is a packet that no longer fits. Its sender is told.
//   - A packet of the relay (Bearer) can be taken back until the terminal has it.
//   - Sentences are octets, since a payload may be raw GB 18030, cut anywhere. No input from the port causes
//     a panic or uses memory without limit.
//
// A card's number is only a claim of the network, so messages from a card have no special rights.
package beidou
