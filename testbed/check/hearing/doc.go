// Package hearing measures whether a listener's device played what the talker said.
//
// First a recording is aligned with the reference. Align finds one lag for the whole by cross-correlation.
// Follow lets the lag vary by up to 100 ms, because a jitter buffer stretches and shortens speech, which
// people don't notice. Then:
//   - Spectral is the correlation of the two log-mel spectrograms over the frames that hold speech.
//   - STOI is the short-time objective intelligibility of Taal, Hendriks, Heusdens and Jensen (IEEE TASLP
//     19(7), 2011).
//   - Syllables finds each syllable of the reference in the recording, or names it as missing.
//   - ClippedHead and ClippedTail say how much of the reference's beginning and end is not there.
//
// Nothing here depends on where the sound came from. All functions are pure: the same samples give the same
// figures.
//
// Only tests and testbed may import it.
package hearing
