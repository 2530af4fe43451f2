// Package speech applies the commands of recorded bursts and of the log of telephone calls.
package speech
