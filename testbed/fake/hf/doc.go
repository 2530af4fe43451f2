// Package hf emulates shortwave modems and the frequency between them. The modems take VARA's commands and
// repeat lost frames themselves. The channel fades, loses frames in bursts, carries one direction at a time,
// and needs time to set up a link. It runs in real time, or in a bubble of testing/synctest.
//
// The modems are strict. They answer WRONG to a command that is unknown or doesn't fit at that moment, and
// lose data that is sent without a link. Faults counts both.
//
// Channel is a frequency for any number of KISS modems, with collisions and hidden stations.
//
// Config.Mercury and MercuryChannel give the modems the limits that Mercury's documents state.
//
// It also connects two real direwolf modems by their sound (Direwolves). Sky fades the sound of real
// waveforms (AFSK, DATAC3).
//
// Tests and the drills import it.
package hf
