package dispatch

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// MasksTextsFor reports whether an actor reads others' messages and logs, but not the mobile numbers in them.
func (s *Masks) MasksTextsFor(by *Actor) bool { return s.MasksFor(by) && by.May(identity.ReplayAll) }

var (
	jsonText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	// An ID or a time may contain what looks like a mobile number, but goes on before or behind it.
	beforeNumber = regexp.MustCompile(`(?:^|[^0-9A-Za-z\\]|\\[nrt]|\\u[0-9a-f]{4})(?:[A-Za-z]*[A-Zg-z]|0|86|0086)?$`)
	goesOn       = regexp.MustCompile(`^[0-9a-f]`)
)

// MaskJSON hides the mobile numbers in all texts of a document, so that no route or field can be forgotten. The
// result has the same length.
func MaskJSON(document []byte) []byte {
	return jsonText.ReplaceAllFunc(document, func(text []byte) []byte {
		masked := slices.Clone(text)
		for _, m := range fusion.MobileInText.FindAllSubmatchIndex(text, -1) {
			const lookBack = 12
			if beforeNumber.Match(text[max(0, m[0]-lookBack):m[0]]) && !goesOn.Match(text[m[1]:]) {
				copy(masked[m[4]:], bytes.Repeat([]byte("*"), m[5]-m[4]))
			}
		}
		return masked
	})
}
