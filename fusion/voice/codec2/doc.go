// Package codec2 encodes speech at lower bit rates than Opus, with the helper programs c2enc and c2dec (Debian
// package codec2). Live speech uses 2400 bit/s, for links between sites that have no more to spare. Recordings for
// thin bearers use 1300 bit/s: ten seconds take 1.8 kB.
//
// Live speech never waits for a helper. A helper that dies is restarted, and the speech in it is lost. Closing an
// encoder or decoder ends its program. The number of programs is limited.
//
// If the programs aren't installed, Find fails, and everything else works as before.
//
// 700 bit/s isn't used, because one of the four voices of package testbed/check/speech loses every third syllable there.
package codec2
