// Package radio connects half-duplex channels of foreign radio systems to talk groups: a repeater's time
// slot, an analogue radio, a modem.
//
// A gateway tells a Channel what it hears (Carrier, Speech, Gone) and transmits for it (Air). The Channel
// requests the floor when a radio talks, keys the transmitter when somebody talks in a group, chooses between
// groups, and prevents loops. Machine makes these decisions and has no side effects.
//
// Invariants:
//
//   - No first syllable is lost: speech waits for the floor and for the transmitter.
//   - A radio's speech is heard in order and at its own pace, however it arrives.
//   - A radio that was refused or revoked isn't heard until it releases the key and presses it again.
//   - A burst is never sent to the radio net that it came from, whichever gateway heard it (see DESIGN.md).
//   - Only one of our transmitters sends to a net at a time.
//   - A radio's identity is a claim. It gives no rights and no precedence.
//   - An emergency waits for nothing that can be avoided.
//
// The radio gateways under transports and cmd use this package.
package radio
