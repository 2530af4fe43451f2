package telephones

import (
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// Transfer transfers the other end to a colleague, in the make's way. If that succeeds, it leaves the call.
func (c *Call) Transfer(ctx context.Context, number string) error {
	to := c.phone.identity(number)
	if c.phone.cfg.Transfer != Blind {
		consult := c.phone.Dial
		if c.phone.cfg.Transfer == WhileRinging {
			consult = c.phone.ring
		}
		other, err := consult(ctx, number)
		if err != nil {
			return err
		}
		defer other.end()
		to += "?Replaces=" + url.QueryEscape(other.replaces())
	}
	m := c.request("REFER")
	m.Add("refer-to", "<"+to+">")
	m.Add("referred-by", "<"+c.phone.identity(c.phone.cfg.User)+">")
	_, res, err := c.phone.sendRequest(ctx, m, &c.seq)
	if err != nil {
		return err
	}
	if res.Status >= 300 {
		return fmt.Errorf("REFER: %d %s", res.Status, res.Reason)
	}
	if c.phone.cfg.Leaves { // this make doesn't wait for the result
		return c.Hang(ctx)
	}
	for {
		select {
		case result := <-c.transferred: // a SIP status, such as "180 Ringing" or "200 OK"
			switch {
			case strings.HasPrefix(result, "1"):
				continue
			case strings.HasPrefix(result, "2"):
				return c.Hang(ctx)
			}
			return fmt.Errorf("the transfer ended with %s", result)
		case <-c.done:
			return nil
		case <-ctx.Done():
			return fmt.Errorf("nobody says what became of the transfer: %w", ctx.Err())
		}
	}
}

// replaces identifies the call for a Replaces header (RFC 3891).
func (c *Call) replaces() string {
	return c.id + ";to-tag=" + sip.Parameter(c.remote, "tag") + ";from-tag=" + sip.Parameter(c.local, "tag")
}

// ring calls a number, and returns the call as soon as it rings there.
func (p *Phone) ring(ctx context.Context, number string) (*Call, error) {
	c, err := p.newCall(token(), nil)
	if err != nil {
		return nil, err
	}
	c.local = "<" + p.identity(p.cfg.User) + ">;tag=" + token()
	c.remote = "<" + p.identity(number) + ">"
	c.target = p.identity(number)
	m := c.request("INVITE")
	p.attachSDP(m, c.describe(p.cfg.offers(), "sendrecv", false))
	failed := make(chan error, 1)
	p.running.Go(func() { failed <- c.invite(ctx, m, true) }) // this also fails when the transfer takes the call
	select {
	case res := <-c.rang:
		c.mu.Lock()
		c.remote = res.Get("to")
		c.mu.Unlock()
		return c, nil
	case err := <-failed:
		return c, err
	case <-ctx.Done():
		c.end()
		return nil, fmt.Errorf("calls %s, and it doesn't ring: %w", number, ctx.Err())
	}
}
