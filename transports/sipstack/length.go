package sipstack

import (
	"bytes"
	"regexp"
	"strconv"
)

// bodyLength finds the body's length in a message's headers.
var bodyLength = regexp.MustCompile(`(?i)\r\n(?:Content-Length|l)[ \t]*:[ \t]*([0-9]{1,5})`)

// fixContentLength corrects the Content-Length of a datagram of n octets and returns the datagram's new length.
// Some devices count characters instead of octets; with Chinese text the end of the body would be cut off.
func fixContentLength(b []byte, n int) int {
	end := bytes.Index(b[:n], []byte("\r\n\r\n"))
	if end < 0 {
		return n
	}
	at := bodyLength.FindSubmatchIndex(b[:end])
	if at == nil {
		return n
	}
	body := b[end+4 : n]
	stated, err := strconv.Atoi(string(b[at[2]:at[3]])) // at[2:4] are the bounds of the digits
	// Leave the header alone unless more of the body, and not just padding, follows the stated length.
	if err != nil || stated >= len(body) || len(bytes.Trim(body[stated:], "\r\n\t \x00")) == 0 ||
		!miscounted(b[:end], body, stated) {
		return n
	}
	actual := strconv.Itoa(len(body))
	extraDigits := len(actual) - (at[3] - at[2])
	if n+extraDigits > len(b) {
		return n
	}
	copy(b[at[3]+extraDigits:n+extraDigits], b[at[3]:n])
	copy(b[at[2]:], actual)
	return n + extraDigits
}

// miscounted reports whether the octets after the stated length belong to the body. In cameras' MANSCDP
// documents they always do. In other messages there may be something else, so there may be only as many as
// the miscounted characters explain.
func miscounted(headers, body []byte, stated int) bool {
	nonASCII := 0
	for _, c := range body {
		if c >= 0x80 {
			nonASCII++
		}
	}
	return len(body)-stated <= nonASCII || bytes.Contains(bytes.ToUpper(headers), []byte("MANSCDP"))
}
