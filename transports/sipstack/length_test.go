package sipstack

import (
	"fmt"
	"strings"
	"testing"
)

// A length counted in characters is corrected, and a right one stays.
func TestADatagramsEndCounts(t *testing.T) {
	const head = "MESSAGE sip:x SIP/2.0\r\ncontent-length : %d\r\nContent-Type: Application/MANSCDP+xml\r\n\r\n%s"
	const invite = "INVITE sip:x SIP/2.0\r\nContent-Type: application/sdp\r\nl: %d\r\n\r\n%s"
	document, sdp := "<Response>"+strings.Repeat("坝", 40)+"</Response>", "v=0\r\ns="+strings.Repeat("张三的电话", 8)+"\r\nm=audio 4000 RTP/AVP 8\r\n"
	for _, c := range []struct {
		head, body string
		stated     int
	}{
		{head, document, len([]rune(document))}, {head, document, len(document)}, {head, document, 0},
		{invite, sdp, len([]rune(sdp))}, {invite, sdp, len(sdp)},
	} {
		b := make([]byte, 1000)
		n := copy(b, fmt.Sprintf(c.head, c.stated, c.body))
		if got := string(b[:fixContentLength(b, n)]); got != fmt.Sprintf(c.head, len(c.body), c.body) {
			t.Errorf("%d: %q", c.stated, got)
		}
	}
	// These stay unchanged: they are no message, or padding or other data follows the body.
	for _, text := range []string{"", "x", fmt.Sprintf(head, 1, "x\r\n\x00"), fmt.Sprintf(invite, 1, "xyz"), fmt.Sprintf(invite, 1, "x\xd5 and other things")} {
		if got := text[:fixContentLength([]byte(text), len(text))]; got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}
