// Package input cleans up what people type, paste and copy: numbers, codes, names and angles with full-width
// digits, Chinese punctuation, invisible characters and separators.
//
// Each function returns the plain value, or an empty one if it can't read the text. The console has the same
// functions (clients/console/src/input), and testdata/cases.json checks that both give the same results.
//
// Text and Reader turn files into UTF-8. Phrase, Words and Salvage read what devices send in unknown codings and
// envelopes. The console has no such functions.
package input
