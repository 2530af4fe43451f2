package sip

import (
	"strings"
	"testing"
)

func TestDigestMatchesTheStandard(t *testing.T) {
	// RFC 2617 §3.5, and the same values with SHA-256 (RFC 7616 §3.4) computed with Python's hashlib.
	challenge := `Digest realm="testrealm@host.com", qop="auth,auth-int", algorithm=%s, nonce="dcd98b7102dd2f0e8b11d0f600bfb0c093", opaque="5ccc069c403ebaf9f0171e9517f40e41"`
	want := map[string]string{"MD5": "6629fae49393a05397450978507c4ef1", "SHA-256": "5abdd07184ba512a22c53f41470e5eea7dcaa3a93a59b630c13dfe0a5dc6e38b"}
	for alg, response := range want {
		got, err := Authorize([]string{strings.Replace(challenge, "%s", alg, 1)}, "Mufasa", "Circle Of Life", "GET", "/dir/index.html", "0a4f113b", 1)
		if err != nil || !strings.Contains(got, `response="`+response+`"`) {
			t.Errorf("%s: %s, %v", alg, got, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("SIP/2.0 200 OK\r\nVia: SIP/2.0/UDP 127.0.0.1;branch=z9hG4bK1\r\n\r\n"))
	f.Add([]byte("INVITE sip:1@x SIP/2.0\r\nv: a\r\n b\r\nl: 3\r\n\r\nabcd"))
	f.Fuzz(func(t *testing.T, in []byte) {
		if m, err := Parse(in); err == nil {
			challengeOf(m.Get("www-authenticate"))
			if _, err := Parse(m.Bytes()); err != nil && m.Method+m.Reason != "" && !strings.ContainsAny(m.Reason+m.URI, "\r\n") {
				t.Errorf("the re-encoded message doesn't parse: %q", m.Bytes())
			}
		}
	})
}
