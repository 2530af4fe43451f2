// Package soundfile converts between files of sound and PCM at codec.PCMRate.
package soundfile
