package sipstack

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/input"
)

var (
	uriStart   = regexp.MustCompile(`(?i)<(?:sips?|tel):`) // <sip:, <sips: or <tel:
	quotedPair = regexp.MustCompile(`\\(.?)`)              // a backslash and the character that it escapes
)

// blankName replaces the display name of an address by spaces, so that offsets in the value stay valid. It
// reports false if the value doesn't begin with a name.
func blankName(value string) (blanked, name string, ok bool) {
	at := uriStart.FindStringIndex(value)
	if at == nil {
		return value, "", false
	}
	name, quoted := strings.CutPrefix(strings.TrimSpace(value[:at[0]]), `"`)
	if !quoted && (name == "" || strings.Contains(name, ":")) { // a colon: a list that begins with a bare URI
		return value, "", false
	}
	return strings.Repeat(" ", at[0]) + value[at[0]:], strings.TrimSuffix(name, `"`), true
}

// anyName makes the parser of an address header accept every display name. In GBK a character may end with
// the octet of a backslash, which would escape the closing quote. The name stays as it came, for our answers.
func anyName(parse sip.HeaderParser) sip.HeaderParser {
	return func(key []byte, value string) (sip.Header, error) {
		h, err := parse(key, value)
		if err == nil && utf8.ValidString(value) {
			return h, nil
		}
		blanked, name, ok := blankName(value)
		if !ok {
			return h, err
		}
		h, err = parse(key, blanked)
		switch h := h.(type) {
		case *sip.FromHeader:
			h.DisplayName = name
		case *sip.ToHeader:
			h.DisplayName = name
		}
		return h, err
	}
}

// AddressURI returns the URI in a header such as P-Asserted-Identity, whatever its display name is.
func AddressURI(value string) (u sip.Uri, err error) {
	if _, err = sip.ParseAddressValue(value, &u, nil); err == nil {
		return u, nil
	}
	blanked, _, _ := blankName(value)
	_, err = sip.ParseAddressValue(blanked, &u, nil)
	return u, err
}

// DisplayName decodes a display name in UTF-8 or GB18030. Gateways cut long names, also inside a character.
func DisplayName(raw string) string { return quotedPair.ReplaceAllString(decodeName(raw), "$1") }

func decodeName(raw string) string {
	// UTF-8 that was cut inside its last character.
	if whole := wholeRunes(raw); whole != raw && utf8.ValidString(whole) && strings.ContainsFunc(whole, threeOctets) {
		return whole
	}
	// A whole name, or GB18030 that was cut after the first octet of a character.
	for _, octets := range []string{raw, raw[:max(0, len(raw)-1)]} {
		if text, err := input.Phrase([]byte(octets)); err == nil {
			return text
		}
	}
	return strings.ToValidUTF8(raw, "")
}

// wholeRunes removes a character of UTF-8 that is cut off at the end.
func wholeRunes(s string) string {
	for i := len(s) - 1; i >= max(0, len(s)-utf8.UTFMax); i-- {
		if utf8.RuneStart(s[i]) && !utf8.FullRuneInString(s[i:]) {
			return s[:i]
		}
	}
	return s
}

// threeOctets is true for Chinese characters in UTF-8. GBK text that is read as UTF-8 rarely yields such a
// character, so finding one suggests that the text really is UTF-8.
func threeOctets(r rune) bool { return utf8.RuneLen(r) == 3 }
