package roster

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// A spreadsheet program turns 331124100201 into 3.31124E+11, 0301 into 301, and 3-1 into a date. It keeps a cell that
// begins with an apostrophe as it is, so the export marks such texts, and the import takes the mark off.

var (
	// plainDigits matches the numbers that every spreadsheet saves in full, and lists, which it takes as text.
	plainDigits = regexp.MustCompile(`^[1-9]\d{0,10}$|^\d.*、`)
	// valueLike matches texts whose only letters are those of numbers, dates and times.
	valueLike = regexp.MustCompile(`(?i)^(\PL|[et年月日时分秒上下午]|[ap]m|` +
		`(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*)+$|^(true|false)$`)
)

// needsMark reports whether a spreadsheet, or our own reader of lists, would take a text for something else.
func needsMark(text string) bool {
	if text == "" || plainDigits.MatchString(text) {
		return false
	}
	meansMore := isPlaceholder(Duty, text) || isErrorValue(text) || isDitto(text) || isTotal(text) ||
		telephoneInName.MatchString(text)
	return meansMore || text[0] == '\'' || valueLike.MatchString(text)
}

func toCell(text string) string {
	if needsMark(text) {
		return "'" + text
	}
	return input.ToCell(text)
}

// fromCell reverses toCell.
func fromCell(cell string) string {
	if text, marked := strings.CutPrefix(cell, "'"); marked && needsMark(text) {
		return text
	}
	return input.FromCell(cell)
}

// isErrorValue reports whether a cell shows that a formula or a program has failed to fill it.
func isErrorValue(cell string) bool {
	const longest = len("#getting_data")
	return len(cell) <= longest && slices.Contains([]string{"n/a", "nan", "null", "#n/a", "#ref!", "#div/0!", "#value!",
		"#name?", "#null!", "#num!", "#spill!", "#calc!", "#getting_data"}, strings.ToLower(input.Compact(cell)))
}

// isMasked recognises a telephone number with hidden digits: 139****0001.
func isMasked(number string) bool { return strings.Contains(number, "**") }

// cellError is a refusal that names its cell, so that clients can word it in their user's language.
type cellError struct {
	error
	column column
	value  string
}

func (e cellError) Unwrap() error { return e.error }
