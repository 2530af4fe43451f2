package telephones

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// login is the last challenge, with the number of answers to it.
type login struct {
	header     string // header for the answer
	challenges []string
	count      int
}

// These limit how often a request is sent.
const (
	maxAuthTries  = 3 // after challenges, the first of which may be due to an old nonce
	maxGlareTries = 5 // after 491 Request Pending
)

// sendRequest sends a request, and answers challenges. It returns the request as it was last sent, and the
// final answer.
func (p *Phone) sendRequest(ctx context.Context, m *sip.Message, seq *int) (sent, final *sip.Message, err error) {
	for try := 1; ; try++ {
		if sent, err = p.addHeaders(m, seq, try > 1); err != nil {
			return nil, nil, err
		}
		if final, err = p.exchange(ctx, sent); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", m.Method, err)
		}
		switch {
		case (final.Status == 401 || final.Status == 407) && try < maxAuthTries:
			p.challenged(final)
			continue
		case final.Status == 491 && try < maxGlareTries && jobs.Pause(ctx, 200*time.Millisecond):
			continue // both ends changed the call at the same time
		}
		refused := final.Status >= 300 && !p.expectedRefusal(m, final)
		p.mu.Lock()
		p.requests++
		if refused {
			p.refusals = append(p.refusals, fmt.Sprintf("%s: %d %s", m.Method, final.Status, final.Reason))
		}
		p.mu.Unlock()
		return sent, final, nil
	}
}

// expectedRefusal reports whether a refusal is normal: a transfer has taken the call while it rang, or both
// ends hang up at once.
func (p *Phone) expectedRefusal(m, final *sip.Message) bool {
	p.mu.Lock()
	c := p.calls[m.Get("call-id")]
	p.mu.Unlock()
	switch m.Method {
	case "INVITE":
		return final.Status == 487 || final.Status == 603 // Request Terminated, Decline
	case "BYE":
		return final.Status == 481 && c == nil // Call Does Not Exist
	}
	return false
}

func (p *Phone) challenged(res *sip.Message) {
	l := login{header: "authorization", challenges: res.All("www-authenticate")}
	if res.Status == 407 {
		l = login{header: "proxy-authorization", challenges: res.All("proxy-authenticate")}
	}
	if p.cfg.OldDigest {
		for i, c := range l.challenges {
			l.challenges[i] = strings.Replace(c, `qop="auth",`, "", 1)
		}
	}
	p.mu.Lock()
	p.login = l
	p.mu.Unlock()
}

// addHeaders adds the headers that the make sends with every request.
func (p *Phone) addHeaders(m *sip.Message, seq *int, authorize bool) (*sip.Message, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	*seq++
	out := *m
	out.Header = append([]sip.Field{{Name: "via", Value: p.via()}}, m.Header...)
	out.Add("cseq", fmt.Sprintf("%d %s", *seq, m.Method))
	out.Add("max-forwards", "70")
	out.Add("user-agent", p.cfg.Agent)
	out.Header = append(out.Header, p.cfg.Headers...)
	reusesNonce := p.cfg.Keeps
	if len(p.login.challenges) > 0 && (authorize || reusesNonce) {
		if !p.cfg.SameCount || p.login.count == 0 { // SameCount: the make's nonce count stays 1
			p.login.count++
		}
		credentials, err := sip.Authorize(p.login.challenges, p.cfg.User, p.cfg.Password, m.Method, m.URI, token(), p.login.count)
		if err != nil {
			return nil, err
		}
		out.Add(p.login.header, credentials)
	}
	return &out, nil
}

func (p *Phone) via() string {
	v := fmt.Sprintf("SIP/2.0/%s %s;branch=z9hG4bK%s", strings.ToUpper(p.transport()), p.advertised(p.wire.localAddr()), token())
	if !p.cfg.NoRport {
		v += ";rport"
	}
	return v
}

func (p *Phone) write(m *sip.Message) error {
	return p.wire.send(m.Spelled(p.cfg.Spelling.name), m.Peer)
}

// exchange performs a client transaction (RFC 3261 §17.1).
func (p *Phone) exchange(ctx context.Context, m *sip.Message) (*sip.Message, error) {
	answers := make(chan *sip.Message, 16)
	p.mu.Lock()
	p.waiting[m.Branch()] = answers
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		delete(p.waiting, m.Branch())
		p.mu.Unlock()
	}()
	retransmit := time.NewTicker(500 * time.Millisecond)
	defer retransmit.Stop()
	if err := p.write(m); err != nil {
		return nil, err
	}
	for responded := false; ; {
		select {
		case <-retransmit.C:
			if p.transport() == "udp" && (!responded || m.Method != "INVITE") {
				_ = p.write(m) // the next repetition may arrive
			}
		case res := <-answers:
			responded = true
			if res.Status < 200 {
				p.handleProvisional(m, res)
				continue
			}
			if m.Method == "INVITE" && res.Status >= 300 {
				return res, p.write(relatedRequest(m, res, "ACK", m.Get("via")))
			}
			return res, nil
		case <-p.closed:
			return nil, errors.New("the plug is pulled")
		case <-ctx.Done():
			if m.Method == "INVITE" { // a provisional answer may be on its way
				p.cancel(m, answers)
			}
			return nil, fmt.Errorf("no answer: %w", ctx.Err())
		}
	}
}

// cancelWait is how long a cancelled INVITE waits for its final answer.
const cancelWait = 2 * time.Second

// cancel cancels an INVITE that nobody has answered (RFC 3261 §9.1).
func (p *Phone) cancel(invite *sip.Message, answers <-chan *sip.Message) {
	c := relatedRequest(invite, invite, "CANCEL", invite.Get("via"))
	c.URI = invite.URI
	if p.write(c) != nil {
		return
	}
	timeout := time.After(cancelWait)
	for {
		select {
		case res := <-answers:
			if res.Status >= 200 && strings.HasSuffix(res.Get("cseq"), "INVITE") {
				_ = p.write(relatedRequest(invite, res, "ACK", invite.Get("via"))) // if it is lost, the server repeats its answer
				return
			}
		case <-timeout:
			return
		}
	}
}

// handleProvisional handles a provisional answer: it reports ringing, and acknowledges the answer if it
// requires that (RFC 3262).
func (p *Phone) handleProvisional(invite, res *sip.Message) {
	p.mu.Lock()
	c := p.calls[invite.Get("call-id")]
	p.mu.Unlock()
	if c != nil && res.Status >= 180 {
		select {
		case c.rang <- res:
		default:
		}
	}
	number := res.Get("rseq")
	if number == "" || c == nil {
		return
	}
	m := &sip.Message{Method: "PRACK", URI: sip.Angled(res.Get("contact")), Header: []sip.Field{{Name: "from", Value: invite.Get("from")}, {Name: "to", Value: res.Get("to")},
		{Name: "call-id", Value: invite.Get("call-id")}, {Name: "rack", Value: number + " " + invite.Get("cseq")}}}
	p.running.Go(func() { _, _, _ = p.sendRequest(context.Background(), m, &c.seq) }) // Refused shows a refusal
}

// relatedRequest returns a request that belongs to an INVITE and its answer, with the same sequence number.
func relatedRequest(invite, res *sip.Message, method, via string) *sip.Message {
	number, _, _ := strings.Cut(invite.Get("cseq"), " ")
	m := &sip.Message{Method: method, URI: invite.URI, Header: []sip.Field{
		{Name: "via", Value: via}, {Name: "from", Value: invite.Get("from")}, {Name: "to", Value: res.Get("to")}, {Name: "call-id", Value: invite.Get("call-id")},
		{Name: "cseq", Value: number + " " + method}, {Name: "max-forwards", Value: "70"},
	}}
	if contact := sip.Angled(res.Get("contact")); contact != "" {
		m.URI = contact
	}
	return m
}
