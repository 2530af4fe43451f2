package sipstack

import (
	"errors"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"
)

const (
	sdpText  = "v=0\r\nm=audio 4000 RTP/AVP 8\r\n"
	location = "Content-Type: application/pidf+xml\r\nContent-ID: <a@b>\r\n\r\n<presence/>\r\n"
)

func TestTheDescriptionIsFoundAmongOtherBodies(t *testing.T) {
	for name, c := range map[string]struct {
		typ, disposition, body string
		found                  bool
		err                    error
	}{
		"alone":              {"application/sdp", "", sdpText, true, nil},
		"with a parameter":   {"Application/SDP; charset=utf-8", "session", sdpText, true, nil},
		"without a type":     {"", "", sdpText, true, nil},
		"after the location": {"multipart/mixed; boundary=x", "", "--x\r\n" + location + "--x\r\nContent-Type: application/sdp\r\n\r\n" + sdpText + "\r\n--x--\r\n", true, nil},
		"before ISUP":        {`multipart/mixed;boundary="a b"`, "", "--a b\r\nContent-Type: application/sdp\r\n\r\n" + sdpText + "\r\n--a b\r\nContent-Type: application/ISUP;version=itu\r\n\r\n\x01\x00\r\n--a b--\r\n", true, nil},
		"bodies in bodies":   {"multipart/mixed; boundary=x", "", "--x\r\nContent-Type: multipart/alternative; boundary=y\r\n\r\n--y\r\nContent-Type: application/sdp\r\n\r\n" + sdpText + "\r\n--y--\r\n--x--\r\n", true, nil},
		"without its end":    {"multipart/mixed; boundary=x", "", "--x\r\nContent-Type: application/sdp\r\n\r\n" + sdpText, true, nil},
		"location alone":     {"application/pidf+xml", "", "<presence/>", false, ErrOtherBody},
		"not needed":         {"application/isup", "signal;handling=optional", "\x01", false, nil},
		"nothing":            {"", "", "", false, nil},
	} {
		req := sip.NewRequest(sip.INVITE, sip.Uri{Host: "x"})
		req.AppendHeader(sip.NewHeader("Content-Type", c.typ))
		req.AppendHeader(sip.NewHeader("Content-Disposition", c.disposition))
		req.SetBody([]byte(c.body))
		got, err := Body(req, SDP)
		if !errors.Is(err, c.err) || (got != nil) != c.found {
			t.Errorf("%s: %q, %v", name, got, err)
			continue
		}
		if c.found && strings.TrimSpace(string(got)) != strings.TrimSpace(sdpText) {
			t.Errorf("%s: %q", name, got)
		}
	}
}
