package sipstack

import (
	"bytes"
	"regexp"
	"strconv"
)

// bodyLength finds the body's length in a message's headers: "Content-Length: 120" or "l: 120".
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
	digitsStart, digitsEnd := at[2], at[3]
	body := b[end+4 : n]
	stated, err := strconv.Atoi(string(b[digitsStart:digitsEnd]))
	if err != nil || stated >= len(body) {
		return n
	}
	onlyPaddingFollows := len(bytes.Trim(body[stated:], "\r\n\t \x00")) == 0
	if onlyPaddingFollows || !miscounted(b[:end], body, stated) {
		return n
	}
	actual := strconv.Itoa(len(body))
	extraDigits := len(actual) - (digitsEnd - digitsStart)
	if n+extraDigits > len(b) {
		return n
	}
	copy(b[digitsEnd+extraDigits:n+extraDigits], b[digitsEnd:n])
	copy(b[digitsStart:], actual)
	return n + extraDigits
}

// miscounted reports whether the octets after the stated length belong to the body. In MANSCDP documents (the
// XML of GB/T 28181 cameras) they always do. In other messages they do only if counting characters instead of
// octets can explain the surplus.
func miscounted(headers, body []byte, stated int) bool {
	nonASCII := 0
	for _, c := range body {
		if c >= 0x80 {
			nonASCII++
		}
	}
	return len(body)-stated <= nonASCII || bytes.Contains(bytes.ToUpper(headers), []byte("MANSCDP"))
}
