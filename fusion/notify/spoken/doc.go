// Package spoken speaks warnings: a Caller makes telephone calls that ask for a key press, and an Announcer
// takes the floor in talk groups. Both take part in ordinary conversations, so all that they say is recorded.
//
// A Voice provides the sound, from a dispatcher's recording or from a speech program. The program gets the
// text on its standard input, never in an argument or through a shell. Each text is synthesised once, however
// many people are called.
//
// Invariants:
//
//   - A telephone rings even if the text can't be read out. It then plays a built-in sentence.
//   - Only the key confirms, because a voice mailbox answers too.
//   - The speech of an exercise begins and ends with 这是演练, whatever its text or recording says.
//
// Imported by cmd.
package spoken
