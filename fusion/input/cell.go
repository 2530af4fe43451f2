package input

import (
	"regexp"
	"strings"
)

// Telephone numbers, which no spreadsheet calculates.
var international = regexp.MustCompile(`^\+\d+(、\+?\d+)*$`)

// ToCell protects text from being calculated as a formula by a spreadsheet: after an apostrophe it is shown
// unchanged.
func ToCell(text string) string {
	begin := strings.TrimSpace(text)
	if begin == "" || !strings.ContainsRune("=+-@＝＋－＠", []rune(begin)[0]) || international.MatchString(text) {
		return text
	}
	return "'" + text
}

// FromCell reverses ToCell.
func FromCell(cell string) string {
	if text, marked := strings.CutPrefix(cell, "'"); marked && ToCell(text) == cell {
		return text
	}
	return cell
}
