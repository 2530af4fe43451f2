// Package program runs a helper program, such as ffmpeg, on one input.
package program
