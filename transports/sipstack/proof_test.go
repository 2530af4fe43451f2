package sipstack

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"
)

const user, password = "8000", `pass "word"`

// server sends its challenges one after the other and checks each answer.
type server struct {
	t          *testing.T
	challenges []string // each is a status code, a header name and its value
	secret     func(realm string) Secret
	requests   int
}

func (s *server) answer(req *sip.Request) (*sip.Response, error) {
	for _, h := range Proved(req) {
		c, ok := parseCredentials(h.Value())
		// A blank after a comma is allowed only inside the realm.
		if !ok || !c.Prove(s.secret(c.Realm), req.Method) || strings.Contains(h.Value(), ", ") && !strings.Contains(c.Realm, ", ") {
			s.t.Errorf("%s: %s", req.Method, h.Value())
		}
	}
	s.requests++
	if s.requests > len(s.challenges) {
		return sip.NewResponseFromRequest(req, 200, "OK", nil), nil
	}
	var code int
	head, header, _ := strings.Cut(s.challenges[s.requests-1], " ")
	if _, err := fmt.Sscan(head, &code); err != nil {
		s.t.Fatal(err)
	}
	m, err := sip.ParseMessage([]byte(fmt.Sprintf("SIP/2.0 %d No\r\nCSeq: 1 %s\r\n%s\r\n\r\n", code, req.Method, header)))
	if err != nil {
		s.t.Fatal(err)
	}
	return m.(*sip.Response), nil
}

func secretFor(realm string) Secret {
	a1 := user + ":" + realm + ":" + password
	return Secret{md5Hex(a1), sha256Hex(a1)}
}

func build(method sip.RequestMethod) *sip.Request {
	req := sip.NewRequest(method, sip.Uri{Scheme: "sip", User: "110", Host: "exchange.example"})
	req.SetBody([]byte("v=0"))
	return req
}

// Exchanges, proxies and platforms ask for credentials in many ways, and for every method.
func TestEveryChallengeIsAnswered(t *testing.T) {
	const www, proxy = "401 WWW-Authenticate: ", "407 Proxy-Authenticate: "
	for name, c := range map[string]struct {
		challenges []string
		requests   int
		code       int
		added      int // credentials in the last request
	}{
		"nobody asks":               {nil, 1, 200, 0},
		"without qop":               {[]string{www + `Digest realm="x",nonce="n"`}, 2, 200, 1},
		"by a proxy, with qop":      {[]string{proxy + `Digest realm="x", nonce="n", qop="auth,auth-int", algorithm=MD5`}, 2, 200, 1},
		"qop without quotes":        {[]string{www + `Digest realm="x", qop=auth,auth-int, nonce="n"`}, 2, 200, 1},
		"an empty qop":              {[]string{www + `Digest realm="x", qop="", nonce="n"`}, 2, 200, 1},
		"commas and quotes":         {[]string{www + `Digest realm="a, \"b\"", nonce="n", qop="auth , auth-int"`}, 2, 200, 1},
		"names in capitals":         {[]string{www + `DIGEST Realm="x",Nonce="n",Algorithm="md5"`}, 2, 200, 1},
		"SHA-256":                   {[]string{www + `Digest realm="x", nonce="n", algorithm=SHA-256, qop="auth"`}, 2, 200, 1},
		"one that we know of two":   {[]string{www + `Digest realm="x", nonce="n", algorithm=AKAv1-MD5` + "\r\nWWW-Authenticate: " + `Digest realm="x", nonce="m", algorithm=MD5`}, 2, 200, 1},
		"the first of two":          {[]string{www + `Digest realm="x", nonce="n", algorithm=SHA-256` + "\r\nWWW-Authenticate: " + `Digest realm="x", nonce="n", algorithm=MD5`}, 2, 200, 1},
		"two in one header":         {[]string{www + `Digest realm="x", nonce="n", algorithm=AKAv1-MD5, Digest realm="x", nonce="n"`}, 2, 200, 1},
		"an exchange and its proxy": {[]string{proxy + `Digest realm="x", nonce="n"`, www + `Digest realm="y", nonce="n"`}, 3, 200, 2},
		"two proxies":               {[]string{proxy + `Digest realm="x", nonce="n"`, proxy + `Digest realm="y", nonce="n"`}, 3, 200, 2},
		"two proxies at once":       {[]string{proxy + `Digest realm="x", nonce="n"` + "\r\nProxy-Authenticate: " + `Digest realm="y", nonce="n"`}, 2, 200, 2},
		"an old nonce":              {[]string{www + `Digest realm="x", nonce="n"`, www + `Digest realm="x", nonce="m", stale=TRUE`}, 3, 200, 1},
		"a wrong password":          {[]string{www + `Digest realm="x", nonce="n"`, www + `Digest realm="x", nonce="m"`}, 2, 401, 1},
		"always an old nonce":       {[]string{www + `Digest realm="x", nonce="n"`, www + `Digest realm="x", nonce="m", stale=true`, www + `Digest realm="x", nonce="o", stale=true`}, 3, 401, 1},
		"no digest":                 {[]string{www + `Basic realm="x"`}, 1, 401, 0},
		"no challenge":              {[]string{"401 X: y"}, 1, 401, 0},
	} {
		for _, method := range []sip.RequestMethod{sip.REGISTER, sip.INVITE, sip.BYE, sip.REFER, sip.MESSAGE, sip.SUBSCRIBE, sip.NOTIFY} {
			s := &server{t: t, challenges: c.challenges, secret: secretFor}
			var last *sip.Request
			res, err := Proof{User: user, Password: password}.Send(func() *sip.Request {
				last = build(method)
				return last
			}, s.answer)
			if err != nil || res.StatusCode != c.code || s.requests != c.requests || len(Proved(last)) != c.added {
				t.Errorf("%s, %s: %v, %v after %d requests, %d credentials",
					name, method, res, err, s.requests, len(Proved(last)))
			}
		}
	}
}

// Send gives up when the far end keeps asking, whatever it asks for.
func TestAskingEnds(t *testing.T) {
	n := 0
	res, err := Proof{User: user}.Send(func() *sip.Request { return build(sip.BYE) }, func(req *sip.Request) (*sip.Response, error) {
		n++
		res := sip.NewResponseFromRequest(req, 401+6*(n%2), "No", nil) // 407 and 401 in turn
		for _, name := range []string{"WWW-Authenticate", "Proxy-Authenticate"} {
			res.AppendHeader(sip.NewHeader(name, fmt.Sprintf(`Digest realm="%d", nonce="%d", stale=true`, n/4, n)))
		}
		return res, nil
	})
	if err != nil || !Challenged(res) || n > 20 {
		t.Errorf("%v, %v after %d requests", res, err, n)
	}
	p := Proof{}
	if err := p.Take(res); !errors.Is(err, ErrUnprovable) {
		t.Errorf("without a user: %v", err)
	}
}

// The expected response to our challenge is right, and simple devices can read the challenge.
func TestAChallenge(t *testing.T) {
	req := build(sip.REGISTER)
	res := Challenge{Realm: `a, "b"`, Nonce: "n", Algorithms: []string{"SHA-256", "MD5"}, Stale: true}.Answer(req)
	list := res.GetHeaders("WWW-Authenticate")
	if len(list) != 2 || list[0].Value() != `Digest realm="a, \"b\"",nonce="n",qop="auth",algorithm=SHA-256,stale=true` {
		t.Errorf("%v", list)
	}
	if h := (Challenge{Realm: "3402000000", Nonce: "n", Algorithms: []string{"MD5"}, Plain: true}).Answer(req).GetHeader("WWW-Authenticate"); h.Value() != `Digest realm="3402000000",nonce="n",algorithm=MD5` {
		t.Error(h)
	}
	p := Proof{User: user, Password: password}
	if err := p.Take(res); err != nil {
		t.Fatal(err)
	}
	p.Add(req)
	c, ok := CredentialsFor(req, "")
	if !ok || !c.Prove(secretFor(`a, "b"`), sip.REGISTER) || c.Count() != 1 {
		t.Errorf("%+v", c)
	}
}
