// Octets writes the data that thin bearers carry for given messages, one in each line: encoded texts and
// frames. A test runs it on two kinds of processors, because both ends of a thin link must write the same
// octets on any machine.
package main
