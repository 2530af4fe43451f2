package sipstack

import (
	"fmt"
	"testing"

	"github.com/emiago/sipgo/sip"
)

// The examples of RFC 7616 §3.9.1.
func TestDigestExamplesOfTheStandard(t *testing.T) {
	const a1 = "Mufasa:http-auth@example.org:Circle of Life"
	secret := Secret{md5Hex(a1), sha256Hex(a1)}
	for alg, response := range map[string]string{
		"MD5":     "8ca523f5e9506fed4657c9700eebdbec",
		"SHA-256": "753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1",
	} {
		c, ok := parseCredentials(`Digest username="Mufasa", realm="http-auth@example.org", uri="/dir/index.html", algorithm=` + alg +
			`, nonce="7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v", nc=00000001, cnonce="f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ", qop=auth, response="` +
			response + `", opaque="FQhe/qaU925kfnzjCev0ciny7QMkPqMAFRtzCUYo5tdS"`)
		if !ok {
			t.Fatal("not parsed")
		}
		if !c.Prove(secret, "GET") {
			t.Errorf("%s: the right response is refused", alg)
		}
		if c.Prove(secret, "PUT") {
			t.Errorf("%s: a response for another method is taken", alg)
		}
		if c.Prove(Secret{}, "GET") {
			t.Errorf("%s: a response is accepted for an empty secret", alg)
		}
	}
}

func FuzzCredentials(f *testing.F) {
	f.Add(`Digest username="a\"b", realm="r", nonce="n", uri="sip:x", response="0", qop=auth, nc=00000001, cnonce="c"`)
	f.Fuzz(func(t *testing.T, s string) {
		if c, ok := parseCredentials(s); ok {
			_ = c.Count()
			_ = c.Prove(Secret{"x", "y"}, "INVITE")
		}
	})
}

func TestCredentialsForAProxyAreNotForUs(t *testing.T) {
	digest := func(realm string) string {
		return fmt.Sprintf("Proxy-Authorization: Digest username=\"u\", realm=\"%s\", nonce=\"n\", uri=\"sip:x\", response=\"0\"\r\n", realm)
	}
	for headers, want := range map[string]string{
		digest("exchange"):                         "exchange",
		digest("exchange") + digest("guantong"):    "guantong",
		digest("guantong") + digest("exchange"):    "guantong",
		"Authorization: Basic x\r\n" + digest("a"): "a",
		"": "",
	} {
		m, err := sip.ParseMessage([]byte("INVITE sip:110@x SIP/2.0\r\nCSeq: 1 INVITE\r\n" + headers + "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got, ok := CredentialsFor(m.(*sip.Request), "guantong"); got.Realm != want || ok != (want != "") {
			t.Errorf("%q: %q", headers, got.Realm)
		}
	}
}
