package sipstack

import (
	"bytes"
	"regexp"
	"strconv"
)

// bodyLength finds the body's length in a message's headers.
var bodyLength = regexp.MustCompile(`(?i)\r\n(?:Content-Length|l)[ \t]*:[ \t]*([0-9]{1,5})`)

// mend corrects the Content-Length of a datagram of n octets and returns the datagram's new length. Some
// devices count characters instead of octets; with Chinese text the end of the body would be cut off.
func mend(b []byte, n int) int {
	end := bytes.Index(b[:n], []byte("\r\n\r\n"))
	if end < 0 {
		return n
	}
	at := bodyLength.FindSubmatchIndex(b[:end])
	if at == nil {
		return n
	}
	body := b[end+4 : n]
	said, err := strconv.Atoi(string(b[at[2]:at[3]]))
	if err != nil || said >= len(body) || len(bytes.Trim(body[said:], "\r\n\t \x00")) == 0 || !miscounted(b[:end], body, said) {
		return n
	}
	right := strconv.Itoa(len(body))
	longer := len(right) - (at[3] - at[2])
	if n+longer > len(b) {
		return n
	}
	copy(b[at[3]+longer:n+longer], b[at[3]:n])
	copy(b[at[2]:], right)
	return n + longer
}

// miscounted reports whether the octets after the stated length belong to the body. In cameras' MANSCDP
// documents they always do. In other messages there may be something else, so there may be only as many as
// the miscounted characters explain.
func miscounted(headers, body []byte, said int) bool {
	wide := 0
	for _, c := range body {
		if c >= 0x80 {
			wide++
		}
	}
	return len(body)-said <= wide || bytes.Contains(bytes.ToUpper(headers), []byte("MANSCDP"))
}
