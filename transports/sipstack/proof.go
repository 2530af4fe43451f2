package sipstack

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/emiago/sipgo/sip"
	"github.com/icholy/digest"
)

// Proof answers a peer's challenges with our user and password. The exchange and each proxy on the way may
// send their own challenge. An unused Proof can be copied, to get a fresh one for each request.
type Proof struct {
	User, Password string

	challenges []realmChallenge
}

// realmChallenge is a challenge that we answer.
type realmChallenge struct {
	header  string // the header that our answer goes into
	chal    digest.Challenge
	count   int  // how many requests have used its nonce
	renewed bool // it replaced a challenge whose nonce was too old
}

var (
	// ErrRefused says that a peer doesn't accept our user or password.
	ErrRefused = errors.New("user or password is refused")
	// ErrUnprovable says that a peer asks for credentials that we can't give.
	ErrUnprovable = errors.New("no challenge that we can answer")
)

// maxRealms is how many realms may ask for credentials on the way of one request.
const maxRealms = 4

// Challenged reports whether an answer asks for credentials.
func Challenged(res *sip.Response) bool { return res.StatusCode == 401 || res.StatusCode == 407 }

// Send sends a request. While the answer asks for credentials that we have, it builds and sends the request
// again. It returns the last answer.
func (p Proof) Send(build func() *sip.Request, send func(*sip.Request) (*sip.Response, error)) (*sip.Response, error) {
	for {
		req := build()
		p.Add(req)
		res, err := send(req)
		if err != nil || !Challenged(res) {
			return res, err
		}
		if p.Take(res) != nil {
			return res, nil // the challenge can't be met, so it is the final answer
		}
	}
}

// Add puts the credentials into a request, which must have its body already.
func (p *Proof) Add(req *sip.Request) {
	for i := range p.challenges {
		a := &p.challenges[i]
		a.count++
		c, err := digest.Digest(&a.chal, digest.Options{
			Method: string(req.Method), URI: req.Recipient.String(), Username: p.User, Password: p.Password, Count: a.count,
			GetBody: func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(req.Body())), nil },
		})
		if err == nil { // never fails: Take has checked the challenge
			req.AppendHeader(sip.NewHeader(a.header, formatCredentials(c)))
		}
	}
}

// Proved returns the credentials of a request. The ACK of an INVITE carries the same ones (RFC 3261 §22.1).
func Proved(req *sip.Request) []sip.Header {
	return slices.Concat(req.GetHeaders("Authorization"), req.GetHeaders("Proxy-Authorization"))
}

// Take reads the challenges of a 401 or 407. For each realm it takes the first one that we can answer (RFC
// 3261 §22.3, RFC 8760 §2.4).
func (p *Proof) Take(res *sip.Response) error {
	if p.User == "" {
		return ErrUnprovable
	}
	challengeHeader, answerHeader := "WWW-Authenticate", "Authorization"
	if res.StatusCode == 407 {
		challengeHeader, answerHeader = "Proxy-Authenticate", "Proxy-Authorization"
	}
	realms := make(map[string]bool)
	for _, h := range res.GetHeaders(challengeHeader) {
		for _, c := range parseChallenges(h.Value()) {
			if realms[c.Realm] || !digest.CanDigest(&c) {
				continue
			}
			realms[c.Realm] = true
			if err := p.remember(answerHeader, c); err != nil {
				return err
			}
		}
	}
	if len(realms) == 0 {
		return ErrUnprovable
	}
	return nil
}

// remember keeps a challenge for the next request. If a realm asks again, we are refused, unless only the
// nonce was too old.
func (p *Proof) remember(header string, c digest.Challenge) error {
	for i := range p.challenges {
		a := &p.challenges[i]
		if a.header != header || a.chal.Realm != c.Realm {
			continue
		}
		freshNonceRefused := a.count == 1 && !c.Stale
		if a.renewed || freshNonceRefused {
			return ErrRefused
		}
		*a = realmChallenge{header: header, chal: c, renewed: true}
		return nil
	}
	if len(p.challenges) >= maxRealms {
		return fmt.Errorf("%w: more than %d realms ask", ErrUnprovable, maxRealms)
	}
	p.challenges = append(p.challenges, realmChallenge{header: header, chal: c})
	return nil
}
