package inbox

import (
	"strings"
	"time"
	"unicode"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// MaxOutsideText limits the octets of a text from outside. It leaves room for the gateway's label.
const MaxOutsideText = state.MaxText - 4*state.MaxName

// lateAfter is the age from which a text counts as late. A wrong clock can't explain so much: SMS operators refuse
// requests that are signed with such a clock.
const lateAfter = 20 * time.Minute

// LateMark returns the words that precede a text which has waited long, and none for any other. They also keep it
// from confirming a warning that was sent in the meantime.
func LateMark(sent time.Time) string {
	if sent.IsZero() || time.Since(sent) <= lateAfter {
		return ""
	}
	return sent.In(fusion.Beijing()).Format("（1月2日15时04分发出）") // "sent at …"
}

// Printable removes what a message can't contain. Telephones send form feeds and other control characters.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, strings.ToValidUTF8(text, ""))
}
