package gb28181

import (
	"bytes"
	"regexp"
	"strings"
)

// markup matches the start of an element, an end tag, a comment or CDATA: `<Item Num="1">`, `</Item>`,
// `<!--`, `<![CDATA[`.
var markup = regexp.MustCompile(`^<(/?[A-Za-z_][\w.:-]*(\s+[\w.:-]+\s*=\s*("[^"<]*"|'[^'<]*'))*\s*/?>|!--|!\[CDATA\[)`)

// tidy turns a device's text into valid XML. Some devices write control characters into it, or a "<" from
// damaged text, for example in <Address>.
func tidy(text []byte) []byte {
	text = bytes.Map(func(r rune) rune {
		control := r < ' ' && r != '\t' && r != '\n' && r != '\r'
		if control || r == 0xFFFE || r == 0xFFFF { // XML allows none of these
			return -1
		}
		return r
	}, text)
	out := make([]byte, 0, len(text)+16)
	for {
		plain, rest, found := bytes.Cut(text, []byte("<"))
		out = append(out, plain...)
		if !found {
			return out
		}
		if markup.Match(text[len(plain):]) {
			out = append(out, '<')
		} else {
			out = append(out, "&lt;"...)
		}
		text = rest
	}
}

// isOff reports whether a camera's status means off. The standard has only ON and OFF, but many devices write
// other words.
func isOff(status string) bool {
	switch strings.ToUpper(strings.TrimSpace(status)) {
	case "OFF", "OFFLINE", "0", "FALSE", "NO", "ERROR", "VLOST", "DEFECT", "离线": // VLOST: video lost; 离线: offline
		return true
	}
	return false
}
