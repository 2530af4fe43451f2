package input

import (
	"regexp"
	"strings"
)

// international matches telephone numbers such as +86139…, which begin with a plus but are no formula.
var international = regexp.MustCompile(`^\+\d+(、\+?\d+)*$`)

// ToCell protects text from being calculated as a formula by a spreadsheet: after an apostrophe it is shown
// unchanged.
func ToCell(text string) string {
	trimmed := strings.TrimSpace(text)
	if trimmed == "" || !strings.ContainsRune("=+-@＝＋－＠", []rune(trimmed)[0]) || international.MatchString(text) {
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
