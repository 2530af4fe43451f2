package sipstack

import (
	"testing"

	"github.com/emiago/sipgo/sip"
)

func TestShortHeaderNamesAreTheLongOnes(t *testing.T) {
	const text = "REFER sip:a@b SIP/2.0\r\nv: SIP/2.0/UDP c;branch=z9hG4bK1\r\nf: <sip:c@b>;tag=1\r\nt: <sip:a@b>;tag=2\r\ni: 1\r\nCSeq: 1 REFER\r\n" +
		"r: <sip:d@b?Replaces=1%3Bto-tag%3D2>\r\nb: <sip:c@b>\r\nk: timer, replaces\r\nx: 90;refresher=uac\r\no: dialog\r\ne: gzip\r\nl: 0\r\n\r\n"
	m, err := Parser().ParseSIP([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	req := m.(*sip.Request)
	if !Complete(req) || req.ReferTo() == nil || req.ReferTo().Address.User != "d" || req.ReferredBy() == nil {
		t.Errorf("%s", req)
	}
	for name, want := range map[string]string{"Supported": "timer, replaces", "Session-Expires": "90;refresher=uac", "Event": "dialog", "Content-Encoding": "gzip"} {
		if h := req.GetHeader(name); h == nil || h.Value() != want {
			t.Errorf("%s: %v", name, h)
		}
	}
}
