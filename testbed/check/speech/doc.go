// Package speech contains the reference speech for the drills: four short sentences, each in its own voice.
// It also reads and writes the WAV files that fake microphones and telephones play.
//
// The recordings were made once by espeak-ng (see Sentences for the words) and are part of the package, so
// that each run compares against the same samples on every machine. All sound is mono, 16 bit.
//
// Only tests and testbed may import it.
package speech
